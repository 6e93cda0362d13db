/* SPDX-License-Identifier: MPL-2.0 */
/* feeds.c - Maintain the tables of feeds and peers, and run the fetch planner on them. */
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>

void feeds_forget_beat(struct node_feed *feed)
{
    feed->beat.size = 0;
    memset(&feed->replica.beat, 0, sizeof feed->replica.beat);
    feed->beat_peer = NO_PEER;
}

void feeds_drop_parked(struct node_feed *feed)
{
    while (feed->parked != NULL) {
        struct parked_event *next = feed->parked->next;

        free(feed->parked);
        feed->parked = next;
    }
    feed->parked_count = 0;
    feed->parked_bytes = 0;
}

void feeds_end_building(struct node_feed *feed)
{
    feed->building = false;
    free(feed->copy);
    feed->copy = NULL;
    free(feed->progress);
    feed->progress = NULL;
}

static void step(struct node *node, const struct replica_input *input,
                 struct replica_effects *out_effects)
{
    out_effects->count = 0;
    out_effects->next_ms = node->pending_work->tick_at_ms;
    replica_step(&node->feeds->replica, input, turn_now(node), out_effects);
    node->pending_work->tick_at_ms = out_effects->next_ms;
}

void feeds_tell(struct node *node, const struct replica_input *input)
{
    struct replica_effects effects;

    ASSERT(input->kind != INPUT_TICK);
    step(node, input, &effects);
    node->pending_work->tick_due |= replica_needs_tick(&node->feeds->replica, input);
    for (size_t i = 0; i < effects.count; i++) {
        const struct replica_effect *effect = &effects.list[i];

        ASSERT(effect->kind == EFFECT_RECOUNT);
        pending_work_recount(node, effect->feed, effect->tiers);
    }
}

void feeds_plan(struct node *node, struct replica_effects *out_wants)
{
    step(node, &(struct replica_input){ .kind = INPUT_TICK }, out_wants);
}

/* Return the position in by_code at which the origin is, or belongs. */
static size_t position_of(const struct feeds *feeds, const char *origin)
{
    size_t low = 0;
    size_t high = feeds->replica.feed_count;

    while (low < high) {
        const size_t middle = (low + high) / 2;

        if (strcmp(feeds->by_code[middle].code, origin) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

uint32_t feeds_find(const struct node *node, const char *origin)
{
    const struct feeds *feeds = node->feeds;
    const size_t at = position_of(feeds, origin);

    return at < feeds->replica.feed_count && strcmp(feeds->by_code[at].code, origin) == 0
               ? feeds->by_code[at].index
               : NO_PEER;
}

static void insert_code(struct feeds *feeds, const char origin[CODE_SIZE])
{
    const size_t count = feeds->replica.feed_count;
    const size_t at = position_of(feeds, origin);
    struct feed_code *entry = &feeds->by_code[at];

    memmove(entry + 1, entry, (count - at) * sizeof *entry);
    memcpy(entry->code, origin, CODE_SIZE);
    entry->index = (uint32_t)count;
}

uint32_t feeds_make(struct node *node, const char *origin)
{
    const uint32_t found = feeds_find(node, origin);
    struct node_feed *feed;

    if (found != NO_PEER)
        return found;
    if (node->feeds->replica.feed_count == ORIGINS_MAX ||
        (feed = calloc(1, sizeof *feed)) == NULL)
        return NO_PEER;
    feed_init(&feed->replica.feed, origin);
    memcpy(feed->stored.origin, feed->replica.feed.origin, CODE_SIZE);
    feed->replica.own = strcmp(origin, node->self->code) == 0;
    feed->beat_peer = NO_PEER;
    feed->replica.followed[TIER_FEDERATION] = true;
    feed->replica.followed[TIER_HQ] = node->self->is_hq || feed->replica.own;
    insert_code(node->feeds, feed->stored.origin);
    node->feeds->list[node->feeds->replica.feed_count] = feed;
    node->feeds->pointers[node->feeds->replica.feed_count] = &feed->replica;
    return (uint32_t)node->feeds->replica.feed_count++;
}

uint32_t feeds_find_peer(const struct node *node, const char *code)
{
    for (size_t i = 0; i < node->feeds->replica.peer_count; i++)
        if (strcmp(node->feeds->peers[i]->code, code) == 0)
            return (uint32_t)i;
    return NO_PEER;
}

uint32_t feeds_make_peer(struct node *node, const char *code)
{
    const uint32_t found = feeds_find_peer(node, code);
    struct replica_peer *peer;

    if (found != NO_PEER)
        return found;
    if (node->feeds->replica.peer_count == ORIGINS_MAX ||
        (peer = calloc(1, sizeof *peer)) == NULL)
        return NO_PEER;
    memcpy(peer->code, code, strlen(code) + 1);
    node->feeds->peers[node->feeds->replica.peer_count] = peer;
    return (uint32_t)node->feeds->replica.peer_count++;
}

void feeds_advanced(struct node *node, uint32_t index)
{
    const int64_t now = turn_now(node);

    node->pending_work->vector_known = false;
    node->pending_work->transfers_known = false;
    node->pending_work->erasures_known = false;
    node->pending_work->custody_known = false;
    node->pending_work->hint[index] = true;
    if (node->pending_work->hints_at_ms == 0)
        node->pending_work->hints_at_ms = now + HINT_AFTER_HEAD_MS;
    pending_work_vector(node, VECTOR_AFTER_CHANGE_MS);
    if (node->feeds->list[index]->replica.own &&
        node->pending_work->beat_at_ms > now + BEAT_AFTER_HEAD_MS)
        node->pending_work->beat_at_ms = now + BEAT_AFTER_HEAD_MS;
}

size_t feeds_order(const struct node *node, uint32_t out_order[ORIGINS_MAX])
{
    const size_t count = node->feeds->replica.feed_count;

    for (size_t i = 0; i < count; i++)
        out_order[i] = node->feeds->by_code[i].index;
    return count;
}

bool feeds_head(const struct node_feed *feed, struct head *out_head)
{
    const struct signed_head *head = &feed->stored.tier[TIER_FEDERATION].head;

    return head->size != 0 && head_read(signed_head_bytes(head), out_head) == OK;
}

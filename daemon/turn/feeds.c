/* SPDX-License-Identifier: MPL-2.0 */
/* feeds.c - Maintain the tables of feeds and peers, and run the fetch planner on them. */
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>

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
    node->pending_work->tick_due = true;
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

uint32_t feeds_find(const struct node *node, const char *origin)
{
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (strcmp(node->feeds->list[i]->replica.feed.origin, origin) == 0)
            return (uint32_t)i;
    return NO_PEER;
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
    node->pending_work->hint[index] = true;
    if (node->pending_work->hints_at_ms == 0)
        node->pending_work->hints_at_ms = now + HINT_AFTER_HEAD_MS;
    if (node->pending_work->vector_at_ms > now + VECTOR_AFTER_CHANGE_MS)
        node->pending_work->vector_at_ms = now + VECTOR_AFTER_CHANGE_MS;
    if (node->feeds->list[index]->replica.own &&
        node->pending_work->beat_at_ms > now + BEAT_AFTER_HEAD_MS)
        node->pending_work->beat_at_ms = now + BEAT_AFTER_HEAD_MS;
    node->pending_work->tick_due = true;
}

static int compare_feeds(const void *a, const void *b, void *context)
{
    const struct node *node = *(const struct node *const *)context;
    const uint32_t *left = a;
    const uint32_t *right = b;

    return strcmp(node->feeds->list[*left]->replica.feed.origin,
                  node->feeds->list[*right]->replica.feed.origin);
}

size_t feeds_order(const struct node *node, uint32_t out_order[ORIGINS_MAX])
{
    const size_t count = node->feeds->replica.feed_count;

    for (size_t i = 0; i < count; i++)
        out_order[i] = (uint32_t)i;
    qsort_r(out_order, count, sizeof *out_order, compare_feeds, &node);
    return count;
}

bool feeds_head(const struct node_feed *feed, struct head *out_head)
{
    const struct signed_head *head = &feed->stored.tier[TIER_FEDERATION].head;

    return head->size != 0 && head_read(signed_head_bytes(head), out_head) == OK;
}

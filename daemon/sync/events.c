/* SPDX-License-Identifier: MPL-2.0 */
/* events.c - Validate incoming events, then park or apply them, and forward them. */
#include "daemon/sync/events.h"
#include "daemon/core/freshness.h"
#include "daemon/core/quota.h"
#include "daemon/io/clock.h"
#include "daemon/records/apply.h"
#include "daemon/sync/beats.h"
#include "daemon/sync/broadcast_tree.h"
#include "daemon/sync/evidence.h"
#include "daemon/sync/hints.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/sync/push.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <stdlib.h>
#include <string.h>

/* An iterator over a message's changes. They are read twice, to validate and to store them. */
struct list_context {
    const struct change *changes;
    size_t count;
    size_t next;
};

static bool list_next(void *context, struct change *out_change)
{
    struct list_context *list = context;

    if (list->next == list->count)
        return false;
    *out_change = list->changes[list->next++];
    return true;
}

static void list_rewind(void *context)
{
    struct list_context *list = context;

    list->next = 0;
}

/* Note whether the origin's clock agrees with this node's. A different timestamp may only mean
 * that the change arrived late, but a matching one is unlikely to be chance. */
static void note_clock(struct node_feed *feed, const struct change *newest)
{
    const int64_t now_s = clock_wall_ms() / 1000;
    uint64_t updated;

    if (mp_map_get_uint(newest->value[TIER_FEDERATION], "updated", &updated) &&
        updated <= INT64_MAX)
        feed->clock_agrees = (int64_t)updated >= now_s - CLOCKS_APART_S &&
                             (int64_t)updated <= now_s + CLOCKS_APART_S;
}

enum status events_apply(struct node *node, uint32_t index, unsigned apply_tiers,
                         const struct head *head, struct slice envelope,
                         const struct wire_list *changes, unsigned list_tiers,
                         unsigned *out_applied, unsigned *out_paused)
{
    struct list_context context = { .changes = node->turn->changes };
    struct change_source source = { list_next, list_rewind, NULL, &context };
    struct wire_list list = *changes;

    while (wire_next_change(&list, list_tiers, &node->turn->changes[context.count]))
        context.count++;
    if ((list_tiers & TIERS_FEDERATION) && context.count != 0)
        note_clock(node->feeds->list[index], &node->turn->changes[context.count - 1]);
    return apply_list(node, index, apply_tiers, head, envelope, &source, out_applied,
                      out_paused);
}

/* Drop the parked hints that this peer's newer hint replaces. Otherwise each of them would be
 * verified again after every step of a fetch. */
static void drop_earlier_hints(struct node_feed *feed, uint32_t peer, unsigned tiers,
                               const struct head *head)
{
    for (struct parked_event **at = &feed->parked; *at != NULL;) {
        struct parked_event *parked = *at;

        if (parked->peer != peer || parked->hint_tiers != tiers ||
            parked->epoch != head->epoch || parked->seq >= head->seq) {
            at = &parked->next;
            continue;
        }
        *at = parked->next;
        feed->parked_count--;
        feed->parked_bytes -= parked->size;
        free(parked);
    }
}

static void park(struct node *node, uint32_t index, uint32_t peer, struct slice message,
                 const struct head *head, unsigned tiers, bool hint)
{
    struct node_feed *feed = node->feeds->list[index];
    struct parked_event **end = &feed->parked;
    struct parked_event *parked;

    if (hint)
        drop_earlier_hints(feed, peer, tiers, head);
    for (; *end != NULL; end = &(*end)->next)
        if ((*end)->size == message.size &&
            memcmp((*end)->bytes, message.data, message.size) == 0)
            return;
    if (feed->parked_count < PARKED_EVENTS_MAX &&
        feed->parked_bytes + message.size <= PARKED_BYTES_MAX &&
        (parked = malloc(sizeof *parked + message.size)) != NULL) {
        parked->next = NULL;
        parked->peer = peer;
        parked->hint_tiers = hint ? tiers : 0;
        parked->epoch = head->epoch;
        parked->seq = head->seq;
        parked->size = message.size;
        memcpy(parked->bytes, message.data, message.size);
        *end = parked;
        feed->parked_count++;
        feed->parked_bytes += message.size;
        node->turn->counters.events_parked++;
    }
    feeds_tell(node, &(struct replica_input){ .kind = INPUT_GAP,
                                              .peer = peer,
                                              .feed = index,
                                              .tiers = tiers,
                                              .epoch = head->epoch,
                                              .seq = head->seq,
                                              .first = hint });
}

void events_publish(struct node *node, uint32_t peer, uint32_t index,
                    const struct wire_event *event)
{
    const char *topic = broadcast_tree_note_event(node, peer, index);
    struct wire_list list = event->changes;
    struct mp_writer *writer;
    struct change change;

    if (node->self->listen[0] == '\0')
        return;
    writer = turn_writer(node);
    wire_write_event_begin(writer, TIERS_FEDERATION, event->since, event->head, list.count);
    /* A larger event is published as a hint. */
    while (writer->size <= PUSH_SIZE_MAX && wire_next_change(&list, event->tiers, &change))
        change_write(writer, &change, TIERS_FEDERATION);
    push_publish(node, index, topic, mp_writer_bytes(writer));
}

/* R13.4: Return the tiers that the event would advance, or 0 if it would advance none. */
static unsigned event_tiers(struct node *node, uint32_t index, const struct wire_event *event,
                            const struct head *head, unsigned *out_gaps,
                            const struct feed_mark **out_other)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct feed_term term;
    unsigned tiers = 0;

    roster_term_of(node, head->origin, &term);
    FOR_TIERS (tier, event->tiers) {
        if (!feed->replica.followed[tier] || feed->replica.tier[tier].damaged)
            continue;
        switch (feed_judge(&feed->replica.feed, (enum tier)tier, &term, head, event->since,
                           out_other)) {
        case FEED_EXTENDS:
            tiers |= 1u << tier;
            break;
        case FEED_GAP:
        case FEED_SNAPSHOT:
            *out_gaps |= 1u << tier;
            break;
        default:
            break;
        }
    }
    return tiers;
}

static void note_claim(struct node *node, uint32_t peer, uint32_t index, unsigned tiers,
                       const struct head *head)
{
    struct replica_peer *holder = node->feeds->peers[peer];

    /* A peer that delivers an event holds it. Do not plan a fetch yet, because the event itself
     * may be applied in a moment. */
    FOR_TIERS (tier, tiers)
        if (feed_compare(head->epoch, head->seq, holder->claim[index][tier].epoch,
                         holder->claim[index][tier].seq) > 0)
            holder->claim[index][tier] = (struct replica_claim){ head->epoch, head->seq };
}

static bool is_hint(const struct wire_event *event, const struct head *head)
{
    return event->since == head->seq;
}

/* R13.2: The same event can arrive from every peer. Its head is enough to tell that it was
 * already applied in every tier that this node follows, so the rest is not parsed. */
static bool event_known(struct node *node, uint32_t peer, struct slice message)
{
    const struct node_feed *feed;
    struct wire_event event;
    struct head head;
    uint32_t index;

    if (wire_peek_event(message, &event) != OK || head_read(event.head, &head) != OK ||
        (index = feeds_find(node, head.origin)) == NO_PEER)
        return false;
    feed = node->feeds->list[index];
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const struct feed_mark *mark = &feed->replica.feed.tier[tier];

        if ((event.tiers & (1u << tier)) && feed->replica.followed[tier] &&
            feed_compare(head.epoch, head.seq, mark->epoch, mark->seq) > 0)
            return false;
    }
    if (!feed_remembers(&feed->replica.feed, &head))
        return false;
    /* A hint, unlike a forwarded event, is sent only once the head is on the peer's disk. */
    if (feed->replica.own && is_hint(&event, &head))
        note_claim(node, peer, index, TIERS_FEDERATION, &head);
    return true;
}

/* R13.1, R13.3: Check the format, the origin and the signature, cheapest first. */
static bool event_proven(struct node *node, uint32_t peer, const struct wire_event *event,
                         struct head *out_head, uint32_t *out_index)
{
    if (head_read(event->head, out_head) != OK ||
        memcmp(out_head->federation, node->self->federation, HASH_SIZE) != 0) {
        node->turn->counters.events_refused++;
        return false;
    }
    if ((*out_index = feeds_find(node, out_head->origin)) == NO_PEER) {
        node->turn->counters.events_refused++;
        return false;
    }
    if (!peer_limits_allow_signature(node, peer))
        return false;
    if (!roster_read_head(node, event->head, out_head, out_index)) {
        peer_limits_note_bad_signature(node, peer);
        node->turn->counters.events_refused++;
        node->feeds->list[*out_index]->refused++;
        return false;
    }
    return true;
}

static void apply_event(struct node *node, uint32_t peer, uint32_t index, unsigned tiers,
                        const struct wire_event *event, const struct head *head,
                        struct slice message)
{
    const size_t writes = store_writes(&node->turn->txn);
    unsigned applied = 0;
    unsigned paused = 0;
    unsigned wrong;

    if (events_apply(node, index, tiers, head, event->head, &event->changes, event->tiers,
                     &applied, &paused) != OK)
        return;
    node->turn->writes_of_events += store_writes(&node->turn->txn) - writes;
    wrong = tiers & ~paused & ~applied;
    if (wrong != 0) {
        node->turn->counters.mismatches++;
        node->feeds->list[index]->refused++;
        feeds_tell(node, &(struct replica_input){ .kind = INPUT_HEARD,
                                                  .feed = index,
                                                  .tiers = wrong,
                                                  .epoch = head->epoch,
                                                  .seq = head->seq });
        feeds_tell(node,
                   &(struct replica_input){
                       .kind = INPUT_MISMATCH, .peer = peer, .feed = index, .tiers = wrong });
    }
    if (applied == 0)
        return;
    node->turn->counters.events_applied++;
    if (applied & TIERS_FEDERATION) {
        if (event->tiers == TIERS_FEDERATION ||
            BUG(HQ_TIER_PUBLISHED)) /* forward it as it is */
            push_publish(node, index, broadcast_tree_note_event(node, peer, index), message);
        else
            events_publish(node, peer, index, event);
    }
    events_unpark(node, index);
}

/* R11.3: No event follows a hint between a chapter and HQ, so there is nothing to wait for. */
static bool replaces_event(const struct node *node, uint32_t peer)
{
    return node->self->is_hq || strcmp(node->feeds->peers[peer]->code, "hq") == 0;
}

/* Follow the steps of PROTOCOL.md, section 13, in order. */
static void take(struct node *node, uint32_t peer, struct slice message)
{
    struct wire_event event;
    struct head head;
    uint32_t index;
    const struct feed_mark *other = NULL;
    struct node_feed *feed;
    unsigned tiers;
    unsigned gaps = 0;

    if (event_known(node, peer, message)) {
        node->turn->counters.events_known++;
        return;
    }
    if (wire_read_event(message, &event) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (!event_proven(node, peer, &event, &head, &index))
        return;
    feed = node->feeds->list[index];
    tiers = event_tiers(node, index, &event, &head, &gaps, &other);
    if (other != NULL) {
        evidence_on_fork(node, index, event.head, other);
        return;
    }
    if (feed->replica.own) { /* R13.6 */
        signing_note_proof(node, head.epoch, head.seq);
        if (node->signing->recovering)
            note_claim(node, peer, index, event.tiers, &head);
        return;
    }
    if (!feed->replica.fetchable || !quota_allows(&feed->quota, tiers | gaps, &head))
        return;
    note_claim(node, peer, index, event.tiers, &head);
    if (is_hint(&event, &head) && event.changes.count == 0 &&
        (gaps == 0 || !replaces_event(node, peer))) {
        if (gaps & TIERS_FEDERATION)
            hints_note(node, peer, index, &head);
        return;
    }
    if (feed->building || (tiers == 0 && gaps != 0)) {
        park(node, index, peer, message, &head, feed->building ? TIERS_FEDERATION : gaps,
             is_hint(&event, &head));
        return;
    }
    if (gaps != 0)
        feeds_tell(node, &(struct replica_input){ .kind = INPUT_GAP,
                                                  .peer = peer,
                                                  .feed = index,
                                                  .tiers = gaps,
                                                  .epoch = head.epoch,
                                                  .seq = head.seq });
    if (tiers != 0)
        apply_event(node, peer, index, tiers, &event, &head, message);
}

void events_on_message(struct node *node, struct link *link, struct slice message)
{
    take(node, link->peer, message);
}

/* Process the parked events again. Each is applied, dropped as known, or parked again. */
void events_unpark(struct node *node, uint32_t index)
{
    struct node_feed *feed = node->feeds->list[index];
    struct parked_event *list = feed->parked;

    push_announce(node, index);
    if (list == NULL || feed->unparking)
        return;
    feed->unparking = true;
    feed->parked = NULL;
    feed->parked_count = 0;
    feed->parked_bytes = 0;
    while (list != NULL) {
        struct parked_event *next = list->next;

        take(node, list->peer, slice_of(list->bytes, list->size));
        free(list);
        list = next;
    }
    feed->unparking = false;
}

/* R15.7: Check whether the origin has named no later head than this node's, at a time after an
 * event or a heartbeat proved one. */
static bool origin_lacks_proven(const struct node *node, const struct node_feed *feed)
{
    const struct replica_tier *tier = &feed->replica.tier[TIER_FEDERATION];
    const struct hq_beats *beats = &node->feeds->hq_beats;
    const int64_t now = turn_now(node);

    if (!replica_claim_newer(&tier->proven, &feed->replica.feed.tier[TIER_FEDERATION]) ||
        now - tier->proven_ms < freshness_window_ms(beats, now))
        return false;
    struct replica_feed without = feed->replica;

    without.tier[TIER_FEDERATION].proven = (struct replica_claim){ 0, 0 };
    if (beats_is_ahead(feed))
        memset(&without.beat, 0, sizeof without.beat);
    return freshness_state(&feed->replica, beats, node->self->is_hq, now) == STATE_BEHIND &&
           freshness_state(&without, beats, node->self->is_hq, now) == STATE_CURRENT;
}

void events_drop_lost(struct node *node)
{
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        struct node_feed *feed = node->feeds->list[i];

        if (!origin_lacks_proven(node, feed))
            continue;
        feeds_drop_parked(feed);
        if (beats_is_ahead(feed))
            feeds_forget_beat(feed);
        replica_disproved(&node->feeds->replica, i);
    }
}

/* SPDX-License-Identifier: MPL-2.0 */
/* hints.c - Send hints, and fetch the changes that do not arrive soon after one.
 *
 * A hint is an event with no changes, which starts and ends at the same head. It is therefore
 * signed and can reveal a fork. A node of any version that lacks the head treats it as a
 * gap. */
#include "daemon/sync/hints.h"
#include "daemon/sync/broadcast_tree.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/wire.h"

#include <string.h>

#define BULK_WAIT_MS_MAX 2000

/* --- sending ------------------------------------------------------------------------------ */

/* Chapters subscribe at HQ to all events except their own, so HQ sends a hint only to the
 * origin. */
static void send_hint(struct node *node, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];
    const struct signed_head *head = &feed->stored.tier[TIER_FEDERATION].head;
    struct mp_writer *writer = turn_writer(node);

    if (head->size == 0) /* the turn that stored it was rolled back */
        return;
    wire_write_event_begin(writer, TIERS_FEDERATION,
                           feeds_mark(node, index, TIER_FEDERATION)->seq,
                           signed_head_bytes(head), 0);
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];

        if (link->dialled || !link->greeted)
            continue;
        node->turn->out_has_hint = !BUG(HINT_BEFORE_FLUSH);
        if (!node->self->is_hq) {
            turn_publish(node, "", mp_writer_bytes(writer));
            return;
        }
        if (strcmp(node->feeds->peers[link->peer]->code, feed->replica.feed.origin) == 0)
            turn_send(node, link->handle, mp_writer_bytes(writer));
    }
}

static void send_due(struct node *node)
{
    struct pending_work *pending_work = node->pending_work;

    if (pending_work->hints_at_ms == 0 || turn_now(node) < pending_work->hints_at_ms)
        return;
    pending_work->hints_at_ms = 0;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        if (pending_work->hint[i])
            send_hint(node, i);
        pending_work->hint[i] = false;
    }
}

/* --- waiting ------------------------------------------------------------------------------ */

/* A hint can overtake a large event, so wait one more millisecond for each missing change. */
static void begin_wait(struct node *node, uint32_t index)
{
    struct hinted *hinted = &node->hints->of[index];
    const uint64_t mine = feeds_mark(node, index, TIER_FEDERATION)->seq;
    const uint64_t missing = hinted->head.seq > mine ? hinted->head.seq - mine : 0;

    hinted->from_seq = mine;
    hinted->until_ms = turn_now(node) + GAP_WAIT_MS +
                       (missing < BULK_WAIT_MS_MAX ? (int64_t)missing : BULK_WAIT_MS_MAX);
}

void hints_note(struct node *node, uint32_t peer, uint32_t index, const struct head *head)
{
    struct hinted *hinted = &node->hints->of[index];

    if (hinted->until_ms == 0 ||
        feed_compare(head->epoch, head->seq, hinted->head.epoch, hinted->head.seq) > 0) {
        hinted->head = (struct replica_claim){ head->epoch, head->seq };
        hinted->peer = peer;
    }
    if (hinted->until_ms == 0)
        begin_wait(node, index);
}

static void end_wait(struct node *node, uint32_t index)
{
    struct hinted *hinted = &node->hints->of[index];
    const struct node_feed *feed = node->feeds->list[index];
    const struct replica_claim *claim =
        &node->feeds->peers[hinted->peer]->claim[index][TIER_FEDERATION];

    hinted->until_ms = 0;
    if (feeds_mark(node, index, TIER_FEDERATION)->seq != hinted->from_seq || feed->building ||
        feed->replica.pull[TIER_FEDERATION].active) {
        begin_wait(node, index); /* the changes are arriving */
        return;
    }
    broadcast_tree_graft(node, index);
    /* Pass it on as a claim, not as verified. The roster may have retired the head's key by
     * now. */
    if (node->feeds->peers[hinted->peer]->up)
        feeds_tell(node, &(struct replica_input){ .kind = INPUT_CLAIM,
                                                  .peer = hinted->peer,
                                                  .feed = index,
                                                  .tiers = TIERS_FEDERATION,
                                                  .epoch = claim->epoch,
                                                  .seq = claim->seq });
}

void hints_turn(struct node *node)
{
    const int64_t now = turn_now(node);

    send_due(node);
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        struct hinted *hinted = &node->hints->of[i];

        if (hinted->until_ms == 0)
            continue;
        if (!replica_claim_newer(&hinted->head, feeds_mark(node, i, TIER_FEDERATION)))
            hinted->until_ms = 0;
        else if (now >= hinted->until_ms)
            end_wait(node, i);
    }
}

int64_t hints_next_ms(const struct node *node)
{
    int64_t due =
        node->pending_work->hints_at_ms != 0 ? node->pending_work->hints_at_ms : INT64_MAX;

    for (size_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (node->hints->of[i].until_ms != 0 && node->hints->of[i].until_ms < due)
            due = node->hints->of[i].until_ms;
    return due;
}

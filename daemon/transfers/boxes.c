/* SPDX-License-Identifier: MPL-2.0 */
/* boxes.c - Find removed boxes that the horizon has not passed, and decide when it does. */
#include "daemon/transfers/boxes.h"
#include "daemon/own/horizon.h"
#include "daemon/own/typed_records.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/transfer.h"

#define QUIET_MS (5 * 60000) /* the rest of a batch may never be answered */
#define LATEST_MS (60 * 60000)
#define RETRY_MS 250

static uint64_t purged_seq(const struct node *node)
{
    const uint64_t horizon = feeds_own_mark(node)->horizon;

    return node->horizon->withdrawn > horizon ? node->horizon->withdrawn : horizon;
}

/* A tombstone has no value, but its id is tied to the two chapters (R24.4). */
static bool is_outgoing(const struct node *node, const uint8_t id[ID_SIZE])
{
    struct transfer transfer = { .seq = 0 };

    memcpy(transfer.from, node->self->code, CODE_SIZE);
    memcpy(transfer.id, id, ID_SIZE);
    for (size_t i = 0; i < node->roster->count; i++) {
        memcpy(transfer.to, node->roster->list[i]->entry.code, CODE_SIZE);
        transfer_mark_id(&transfer);
        if (memcmp(transfer.id, id, ID_SIZE) == 0)
            return true;
    }
    return false;
}

void boxes_begin_pass(struct boxes *boxes)
{
    boxes->any_left = false;
    boxes->removed_seq = 0;
}

void boxes_note(struct node *node, struct boxes *boxes, const uint8_t id[ID_SIZE])
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct transfer transfer;
    struct change record;
    struct store_row row;

    if (typed_records_get(node, node->feeds->own, RECORD_TRANSFER, id, &record) &&
        transfer_read(&record, node->self->code, &transfer) && transfer.sealed.size != 0) {
        boxes->any_left = true;
        return;
    }
    if (node->turn->failed || store_get_row(&node->turn->txn, generation, id, &row) != OK ||
        row.type != RECORD_TRANSFER || row.seq[TIER_FEDERATION] <= purged_seq(node) ||
        row.seq[TIER_FEDERATION] <= boxes->removed_seq)
        return;
    if (memcmp(id + ID_SIZE - TRANSFER_PAIR_SIZE, boxes->incoming, TRANSFER_PAIR_SIZE) == 0)
        return;
    if (is_outgoing(node, id))
        boxes->removed_seq = row.seq[TIER_FEDERATION];
    else
        memcpy(boxes->incoming, id + ID_SIZE - TRANSFER_PAIR_SIZE, TRANSFER_PAIR_SIZE);
}

void boxes_end_pass(struct node *node, struct boxes *boxes)
{
    const int64_t now = turn_now(node);

    if (boxes->owed_seq == 0)
        boxes->first_ms = now;
    if (!boxes->any_left)
        boxes->due_ms = now;
    else if (boxes->removed_seq != boxes->owed_seq || BUG(PURGE_AWAITS_ANSWERS))
        boxes->due_ms = now + QUIET_MS;
    if (boxes->due_ms > boxes->first_ms + LATEST_MS)
        boxes->due_ms = boxes->first_ms + LATEST_MS;
    boxes->owed_seq = boxes->removed_seq;
}

/* The horizon cannot pass what HQ lacks (R13.16).  If it set out before HQ has everything, it
 * would stop on the way, and every node would compact twice. */
void boxes_turn(struct node *node, struct boxes *boxes)
{
    if (turn_now(node) < boxes_next_ms(boxes))
        return;
    boxes->due_ms = turn_now(node) + RETRY_MS;
    if (boxes->owed_seq <= purged_seq(node) || boxes->owed_seq > feeds_own_mark(node)->seq ||
        (horizon_hq_holds(node, boxes->owed_seq) &&
         turn_check(node, horizon_withdraw(node, boxes->owed_seq)) == OK))
        boxes->owed_seq = 0;
}

int64_t boxes_next_ms(const struct boxes *boxes)
{
    return boxes->owed_seq == 0 ? INT64_MAX : boxes->due_ms;
}

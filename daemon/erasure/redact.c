/* SPDX-License-Identifier: MPL-2.0 */
/* redact.c - Replace a row of tier hq with its hash. */
#include "daemon/erasure/redact.h"
#include "daemon/dissolution/whereabouts.h"
#include "daemon/gate/erased_trail.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

bool redact_is_due(const struct node *node, uint32_t feed)
{
    const struct feed_mark *hq = feeds_mark(node, feed, TIER_HQ);
    const struct feed_mark *federation = feeds_mark(node, feed, TIER_FEDERATION);

    return feed != node->feeds->own && hq->seq != 0 &&
           feed_compare(hq->epoch, hq->seq, federation->epoch, federation->seq) < 0;
}

/* The chapter is offline, so it cannot act on the erasure of a member who has moved on. */
static bool is_erased(struct node *node, uint32_t feed, const uint8_t member[ID_SIZE])
{
    struct trail_stop stop = trail_at(node->feeds->list[feed]->stored.origin, member);

    for (int i = 0; i < TRAIL_STOPS_MAX; i++) {
        if (erased_trail_covers(node, &stop))
            return true;
        if (trail_follow(node, RECORD_DEPARTURE, &stop, &stop) != OK)
            break;
    }
    return false;
}

static enum status replace(struct node *node, const struct store_feed *feed, struct change *row)
{
    const uint32_t generation = feed->tier[TIER_HQ].generation;
    const uint64_t bytes_before = digest_leaf_bytes(TIER_HQ, row);
    uint8_t value[DIGEST_REDACTED_SIZE];
    struct digest_sum sum;
    enum status status;

    digest_redact(feed->origin, row, value);
    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = store_put_row(&node->turn->txn, generation, row)) != OK ||
        (status = store_get_sum(&node->turn->txn, generation, TIER_HQ, &sum)) != OK)
        return status;
    sum.bytes = sum.bytes - bytes_before + digest_leaf_bytes(TIER_HQ, row);
    pending_work_compact(node);
    return store_put_sum(&node->turn->txn, generation, TIER_HQ, &sum);
}

enum status redact_row(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                       bool after_start)
{
    const struct store_feed *stored = &node->feeds->list[feed]->stored;
    struct change row = { .tiers = TIERS_HQ };
    struct store_row held;
    struct change current;

    /* A value of one byte is a tombstone or has no fields. */
    if (store_get_row(&node->turn->txn, stored->tier[TIER_HQ].generation, id, &held) != OK ||
        held.value[TIER_HQ].size <= 1 ||
        typed_records_read(node, feed, held.type, id, &current) != NOT_FOUND ||
        !(held.type == RECORD_OFFICE || is_erased(node, feed, id)))
        return OK;
    row.type = held.type;
    row.seq = held.seq[TIER_HQ];
    row.value[TIER_HQ] = held.value[TIER_HQ];
    memcpy(row.id, id, ID_SIZE);
    memcpy(row.salt, held.salt, SALT_SIZE);
    if (!digest_is_redacted(&row))
        return replace(node, stored, &row);
    if (after_start)
        pending_work_compact(node);
    return OK;
}

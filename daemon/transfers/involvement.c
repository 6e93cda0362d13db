/* SPDX-License-Identifier: MPL-2.0 */
/* involvement.c - Search a feed's transfers once, and afterwards only its new rows. */
#include "daemon/transfers/involvement.h"
#include "daemon/transfers/state.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#include <string.h>

bool involvement_read(const struct node *node, uint32_t feed, const struct change *record,
                      struct transfer *out_transfer)
{
    return transfer_read(record, node->feeds->list[feed]->replica.feed.origin, out_transfer) &&
           (feed == node->feeds->own || strcmp(out_transfer->to, node->self->code) == 0);
}

static bool is_relevant(const struct node *node, uint32_t feed, const struct change *record)
{
    struct transfer transfer;

    return record->type == RECORD_TRANSFER && involvement_read(node, feed, record, &transfer) &&
           (feed != node->feeds->own || transfer.dissolved[0] == '\0' ||
            transfer.state == TRANSFER_WITHDRAWN);
}

/* Return true only if all rows after `since` were read, and none is relevant. */
static bool has_gained_none(struct node *node, uint32_t feed, const struct involvement *since)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change row;
    enum status status = store_cursor_open(&node->turn->txn, since->basis.generation,
                                           TIERS_FEDERATION, since->seq, &cursor);

    while (status == OK && (status = store_cursor_next(&cursor, &row)) == OK)
        if (is_relevant(node, feed, &row))
            return false;
    return status == NOT_FOUND;
}

/* Move the iterator to the next relevant transfer. */
static bool find(struct typed_records *records)
{
    struct change record;

    while (typed_records_next(records, &record))
        if (is_relevant(records->node, records->feed, &record))
            return true;
    return false;
}

/* Transfers end in the order of their ids, so begin where the last search has succeeded. */
static bool has_any(struct node *node, uint32_t feed, struct involvement *last)
{
    struct change record;

    if (last->found.node != NULL &&
        ((typed_records_get(node, feed, RECORD_TRANSFER, last->found.after, &record) &&
          is_relevant(node, feed, &record)) ||
         find(&last->found)))
        return true;
    last->found = typed_records_of(node, feed, RECORD_TRANSFER);
    return find(&last->found);
}

bool involvement_in(struct node *node, uint32_t feed)
{
    struct involvement *last = &node->transfers->involvement[feed];
    const struct feed_basis basis = feed_basis_of(node, feed, TIER_FEDERATION);

    if (basis.generation == 0 || turn_read(node) == NULL ||
        typed_records_none(node, feed, RECORD_TRANSFER))
        return false;
    const bool is_unchanged =
        feed_basis_equal(last->basis, basis) && has_gained_none(node, feed, last);

    if (!is_unchanged && has_any(node, feed, last)) {
        last->basis = (struct feed_basis){ .generation = 0 };
        return true;
    }
    /* Rows beyond the head may still have gaps, so they are read again next time. */
    *last = (struct involvement){ .basis = basis,
                                  .seq = feeds_mark(node, feed, TIER_FEDERATION)->seq };
    return false;
}

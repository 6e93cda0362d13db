/* SPDX-License-Identifier: MPL-2.0 */
/* outgoing.c - Build each feed's index of outgoing transfers, and keep it up to date. */
#include "daemon/gate/outgoing.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define CATCH_UP_ROWS 4096 /* after many more changes than entries, building again is faster */

void outgoing_done(struct outgoing_indexes *indexes)
{
    for (size_t i = 0; i < ORIGINS_MAX; i++)
        id_table_done(&indexes->feeds[i].table);
}

static bool read_offer(const struct node *node, uint32_t feed, const struct change *record,
                       struct transfer *out_transfer)
{
    const char *code = node->feeds->list[feed]->replica.feed.origin;

    return record->type == RECORD_TRANSFER && transfer_read(record, code, out_transfer) &&
           strcmp(out_transfer->from, code) == 0;
}

static enum status add(struct node *node, uint32_t feed, const struct change *record)
{
    struct id_table *table = &node->outgoing_indexes->feeds[feed].table;
    const struct id_entry *entry = NULL;
    struct transfer transfer;
    uint8_t departure[ID_SIZE];

    if (!read_offer(node, feed, record, &transfer))
        return OK;
    erased_record_id(RECORD_DEPARTURE, transfer.member, departure);
    while ((entry = id_table_next(table, departure, entry)) != NULL)
        if (memcmp(entry->id, transfer.id, ID_SIZE) == 0)
            return OK;
    return id_table_add(table, departure, transfer.id);
}

static enum status build(struct node *node, uint32_t feed)
{
    struct outgoing_index *index = &node->outgoing_indexes->feeds[feed];
    struct typed_records records = typed_records_of(node, feed, RECORD_TRANSFER);
    struct change record;
    enum status status = OK;

    id_table_done(&index->table);
    index->seq = feeds_mark(node, feed, TIER_FEDERATION)->seq;
    while (status == OK && typed_records_next(&records, &record))
        status = add(node, feed, &record);
    return status;
}

/* This node's feed includes the rows that are not signed yet.  In any other feed, rows beyond
 * the head belong to a merge that is under way, and may have gaps. */
static enum status catch_up(struct node *node, uint32_t feed)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct outgoing_index *index = &node->outgoing_indexes->feeds[feed];
    const uint64_t end =
        feed == node->feeds->own ? UINT64_MAX : feeds_mark(node, feed, TIER_FEDERATION)->seq;
    struct change row;

    if (index->seq == end)
        return OK;
    enum status status = store_cursor_open(&node->turn->txn, index->basis.generation,
                                           TIERS_FEDERATION, index->seq, &cursor);

    while (status == OK && (status = store_cursor_next(&cursor, &row)) == OK &&
           row.seq <= end) {
        index->seq = row.seq;
        status = add(node, feed, &row);
    }
    return status == NOT_FOUND ? OK : status;
}

static enum status update(struct node *node, uint32_t feed)
{
    struct outgoing_index *index = &node->outgoing_indexes->feeds[feed];
    const struct feed_basis basis = feed_basis_of(node, feed, TIER_FEDERATION);
    const struct feed_mark *mark = feeds_mark(node, feed, TIER_FEDERATION);
    enum status status;

    if (turn_read(node) == NULL)
        return node->turn->error;
    if (basis.generation != 0 && feed_basis_equal(index->basis, basis) &&
        mark->seq <= index->seq + index->table.count + CATCH_UP_ROWS &&
        catch_up(node, feed) == OK)
        return OK;
    status = build(node, feed);
    index->basis = status == OK ? basis : (struct feed_basis){ .generation = 0 };
    return status;
}

enum status outgoing_search(struct node *node, uint32_t feed, const uint8_t departure[ID_SIZE],
                            struct outgoing_search *out_search)
{
    *out_search = (struct outgoing_search){ .node = node, .feed = feed };
    memcpy(out_search->departure, departure, ID_SIZE);
    return update(node, feed);
}

bool outgoing_next(struct outgoing_search *search)
{
    struct node *node = search->node;
    const struct id_table *table = &node->outgoing_indexes->feeds[search->feed].table;
    struct change record;

    while ((search->entry = id_table_next(table, search->departure, search->entry)) != NULL)
        if (typed_records_get(node, search->feed, RECORD_TRANSFER, search->entry->id,
                              &record) &&
            read_offer(node, search->feed, &record, &search->transfer))
            return true;
    return false;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* by_member.c - Build the index of outgoing transfers, and keep it up to date. */
#include "daemon/transfers/by_member.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/members/transfer.h"

#define CATCH_UP_ROWS 4096 /* after many more changes than entries, building again is faster */

static enum status add(struct node *node, struct id_table *table, const struct change *record)
{
    const struct id_entry *entry = NULL;
    struct transfer transfer;

    /* The members of a dissolved chapter are not HQ's own. */
    if (record->type != RECORD_TRANSFER ||
        !transfer_read(record, node->self->code, &transfer) ||
        strcmp(transfer.from, node->self->code) != 0 || transfer.dissolved[0] != '\0')
        return OK;
    while ((entry = id_table_next(table, transfer.member, entry)) != NULL)
        if (memcmp(entry->id, transfer.id, ID_SIZE) == 0)
            return OK;
    return id_table_add(table, transfer.member, transfer.id);
}

static enum status build(struct node *node, struct by_member *index)
{
    struct typed_records records = typed_records_of(node, node->feeds->own, RECORD_TRANSFER);
    struct change record;
    enum status status = OK;

    id_table_done(&index->table);
    index->seq = feeds_own_mark(node)->seq;
    while (status == OK && typed_records_next(&records, &record))
        status = add(node, &index->table, &record);
    return status;
}

static enum status catch_up(struct node *node, struct by_member *index)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change row;
    enum status status = store_cursor_open(&node->turn->txn, index->basis.generation,
                                           TIERS_FEDERATION, index->seq, &cursor);

    while (status == OK && (status = store_cursor_next(&cursor, &row)) == OK) {
        index->seq = row.seq;
        status = add(node, &index->table, &row);
    }
    return status == NOT_FOUND ? OK : status;
}

enum status by_member_update(struct node *node, struct by_member *index)
{
    const struct feed_basis basis = feed_basis_own(node);
    const struct feed_mark *mark = feeds_own_mark(node);
    enum status status;

    if (turn_read(node) == NULL)
        return node->turn->error;
    if (basis.generation != 0 && feed_basis_equal(index->basis, basis) &&
        mark->seq <= index->seq + index->table.count + CATCH_UP_ROWS &&
        catch_up(node, index) == OK)
        return OK;
    status = build(node, index);
    index->basis = status == OK ? basis : (struct feed_basis){ .generation = 0 };
    return status;
}

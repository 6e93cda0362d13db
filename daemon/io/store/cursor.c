/* SPDX-License-Identifier: MPL-2.0 */
/* cursor.c - Iterate over a generation's rows in order of sequence number. */
#include "daemon/io/store.h"

#include "daemon/io/store/row.h"
#include "daemon/io/store/table.h"

#include <string.h>

enum status store_cursor_open(struct store_txn *txn, uint32_t generation, unsigned tiers,
                              uint64_t after, struct store_cursor *out)
{
    struct table_scan scan = { 0 };
    enum status status = table_scan_open(txn, TABLE_RECORDS, SLICE_NONE, &scan);

    if (status == OK)
        *out = (struct store_cursor){ scan.cursor, generation, tiers, after, false, txn };
    return status;
}

static enum status next_row(struct store_cursor *cursor, struct change *out_change)
{
    uint8_t buffer[ROW_KEY_SIZE];
    const struct slice first = row_key(buffer, cursor->generation, cursor->after + 1);
    struct table_scan scan = { .cursor = cursor->handle,
                               .from = first,
                               .started = cursor->started,
                               .prefix = slice_of(first.data, sizeof cursor->generation),
                               .table = TABLE_RECORDS,
                               .txn = cursor->txn };
    struct slice key;
    struct slice value;
    enum status status;

    if (!cursor->started && cursor->after == UINT64_MAX)
        return NOT_FOUND; /* there is no higher sequence number */
    cursor->started = true;
    if ((status = table_scan_next(&scan, &key, &value)) != OK)
        return status;
    if (key.size == ROW_KEY_SIZE && !slice_begins(key, scan.prefix))
        return NOT_FOUND; /* damage to the next generation does not concern this one */
    return row_decode(key, value, out_change)
               ? OK
               : store_damaged_in(cursor->txn, cursor->generation);
}

enum status store_cursor_next(struct store_cursor *cursor, struct change *out_change)
{
    struct change row;
    enum status status;

    do {
        if ((status = next_row(cursor, &row)) != OK)
            return status;
        row.tiers &= cursor->tiers;
    } while (row.tiers == 0);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        if (!(row.tiers & (1u << tier)))
            row.value[tier] = SLICE_NONE;
    if (!(row.tiers & TIERS_HQ))
        memset(row.salt, 0, sizeof row.salt);
    *out_change = row;
    return OK;
}

void store_cursor_close(struct store_cursor *cursor)
{
    struct table_scan scan = { .cursor = cursor->handle };

    table_scan_close(&scan);
    cursor->handle = NULL;
}

enum status store_count_rows(struct store_txn *txn, uint32_t generation, uint64_t after,
                             uint64_t max, uint64_t *out_count)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change row;
    uint64_t count = 0;
    enum status status = store_cursor_open(txn, generation, TIERS_BOTH, after, &cursor);

    while (status == OK && count < max && (status = next_row(&cursor, &row)) == OK)
        count++;
    if (status != OK && status != NOT_FOUND)
        return status;
    *out_count = count;
    return OK;
}

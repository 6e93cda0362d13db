/* SPDX-License-Identifier: MPL-2.0 */
/* order.c - Check that each table holds its own keys, in ascending order.
 *
 * In a file copy of a running node, a leaf may have been reused for other keys.  It is then
 * well-formed, so check.c accepts it, but a search no longer finds the entries that it had. */
#include "daemon/io/store.h"

#include "daemon/io/store/table.h"

/* A table of one leaf is in order even if that leaf is another table's.  So also check the keys
 * of the chapter's own data that no signature covers. */
static bool fits(enum table table, struct slice key)
{
    return (table != TABLE_PRIVATE || key.size == ID_SIZE) &&
           (table != TABLE_HISTORY || key.size == sizeof(uint64_t));
}

static enum status check_table(struct store_txn *txn, enum table table)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    struct slice previous = slice_of_text("");
    struct slice key;
    struct slice value;
    uint64_t left = 0;
    enum status status;

    if ((status = table_count(txn, table, &left)) != OK ||
        (status = table_scan_open(txn, table, SLICE_NONE, &scan)) != OK)
        return status;
    for (; (status = table_scan_next(&scan, &key, &value)) == OK; left--) {
        if (left == 0 || slice_compare(previous, key) >= 0 || !fits(table, key))
            return STORE_DAMAGED;
        previous = key;
    }
    if (status != NOT_FOUND)
        return status;
    return left == 0 ? OK : STORE_DAMAGED;
}

enum status store_check_order(struct store *store)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status = store_begin_snapshot(store, &txn);
    struct store_txn stored = txn;

    stored.deferred = NULL; /* visit every entry that LMDB has counted */
    for (int table = 0; table < TABLE_COUNT && status == OK; table++)
        status = check_table(&stored, (enum table)table);
    return status;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* table.h - Get, put, delete and scan the entries of one LMDB table within a transaction.
 *
 * The other files in io/store/ use these wrappers instead of calling LMDB directly. The
 * wrappers convert errors and add each write to the write-ahead log (redo.h). */
#ifndef CHAPTERD_STORE_TABLE_H
#define CHAPTERD_STORE_TABLE_H

#include "daemon/io/store/state.h"

/* Open every table. `flags` is 0 or MDB_CREATE. Return STORE_DAMAGED if a table is missing. */
enum status table_open_all(MDB_txn *txn, unsigned flags,
                           MDB_dbi out_tables[TABLE_COUNT]) MUST_CHECK;

/* Get a value. Return NOT_FOUND if the key is absent. */
enum status table_get(struct store_txn *txn, enum table table, struct slice key,
                      struct slice *out_value) MUST_CHECK;
/* Get the first entry at or after `key`. An empty key selects the table's first entry. Return
 * NOT_FOUND if there is none. */
enum status table_seek(struct store_txn *txn, enum table table, struct slice key,
                       struct slice *out_key, struct slice *out_value) MUST_CHECK;
enum status table_put(struct store_txn *txn, enum table table, struct slice key,
                      struct slice value) MUST_CHECK;
/* Add an entry. If the key is present, change nothing and return EXISTS. */
enum status table_insert(struct store_txn *txn, enum table table, struct slice key,
                         struct slice value) MUST_CHECK;
/* Add an entry whose key is above all others, which fills pages better. The value is given in
 * two parts. */
enum status table_append(struct store_txn *txn, enum table table, struct slice key,
                         struct slice first, struct slice second) MUST_CHECK;
enum status table_delete(struct store_txn *txn, enum table table,
                         struct slice key) MUST_CHECK; /* OK even if the key is absent */
/* Write a key of records or by_id that is far from the last one, so the write may be deferred
 * (deferred.h). An empty value deletes the key. Only a key of by_id may be new. */
enum status table_scatter(struct store_txn *txn, enum table table, struct slice key,
                          struct slice value, bool is_new) MUST_CHECK;
/* The count ignores deferred writes. */
enum status table_count(struct store_txn *txn, enum table table,
                        uint64_t *out_count) MUST_CHECK;

/* A scan in ascending order, from the first entry at or after `from`. Do not write to the table
 * during a scan. In LMDB 0.9.24, a cursor can repeat an entry after a deletion. */
struct table_scan {
    MDB_cursor *cursor;
    struct slice from; /* not copied; must stay valid until the first step */
    bool started;
    /* If not empty, the scan may end at a key without this prefix. */
    struct slice prefix;
    enum table table;
    struct store_txn *txn;
    /* In by_id: LMDB's next entry, while deferred insertions are returned before it. */
    struct {
        bool is_read;
        enum status status;
        struct slice key;
        struct slice value;
    } ahead;
};
enum status table_scan_open(struct store_txn *txn, enum table table, struct slice from,
                            struct table_scan *out_scan) MUST_CHECK;
enum status table_scan_next(struct table_scan *scan, struct slice *out_key,
                            struct slice *out_value) MUST_CHECK; /* NOT_FOUND at the end */
enum status table_scan_previous(struct table_scan *scan, struct slice *out_key,
                                struct slice *out_value) MUST_CHECK;
void table_scan_close(struct table_scan *scan);

#endif

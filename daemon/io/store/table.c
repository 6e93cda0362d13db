/* SPDX-License-Identifier: MPL-2.0 */
/* table.c - Wrap LMDB's reads and writes, and add each write to the redo log.
 *
 * A write transaction keeps one cursor per table open at the position of its last use. */
#include "daemon/io/store/table.h"

#include "daemon/io/store/pack.h"
#include "daemon/io/store/status.h"

enum status table_open_all(MDB_txn *txn, unsigned flags, MDB_dbi tables[TABLE_COUNT])
{
#define STORE_TABLE_NAME(name, text) text,
    static const char *const names[TABLE_COUNT] = { STORE_TABLES(STORE_TABLE_NAME) };
#undef STORE_TABLE_NAME

    for (int i = 0; i < TABLE_COUNT; i++) {
        const int code = mdb_dbi_open(txn, names[i], flags, &tables[i]);

        if (code == MDB_NOTFOUND)
            return STORE_DAMAGED;
        if (code != 0)
            return status_of_lmdb(code);
    }
    return OK;
}

/* Remember the first failure of a write transaction. LMDB's transaction is unusable after it,
 * and later errors would hide the cause. */
static enum status result(struct store_txn *txn, int code)
{
    const enum status status = status_of_lmdb(code);

    if (status == OK || status == NOT_FOUND || status == EXISTS || !txn->writing)
        return status;
    if (txn->store->writer.status == OK)
        txn->store->writer.status = status_of_write(txn->store, code);
    return txn->store->writer.status;
}

[[gnu::cold]] static enum status record_failure(struct store_txn *txn, enum status status,
                                                uint32_t generation)
{
    if (txn->watcher != NULL && !txn->watcher(txn->watcher_context, status, generation))
        return status;
    if (txn->failure == OK)
        txn->failure = status;
    return status;
}

void store_note_damage(struct store_txn *txn, uint32_t generation)
{
    (void)record_failure(txn, STORE_DAMAGED, generation);
}

static enum status read_result(struct store_txn *txn, int code)
{
    if (code == 0)
        return OK;
    return code == MDB_NOTFOUND ? NOT_FOUND : record_failure(txn, result(txn, code), 0);
}

static MDB_val val_of(struct slice slice)
{
    return (MDB_val){ slice.size, (void *)(uintptr_t)slice.data };
}

static struct slice slice_of_val(const MDB_val *val)
{
    return (struct slice){ val->mv_data, val->mv_size };
}

static int keep_cursor(struct store_txn *txn, enum table table, MDB_cursor **slot)
{
    ASSERT(txn->handle != NULL && txn->writing);
    if (*slot != NULL)
        return 0;
    return mdb_cursor_open(txn->handle, txn->store->tables[table], slot);
}

enum status table_get(struct store_txn *txn, enum table table, struct slice key,
                      struct slice *out_value)
{
    MDB_val k = val_of(key);
    MDB_val v;
    enum status status;
    int code;

    ASSERT(txn->handle != NULL);
    if ((status = deferred_get(txn->deferred, table, key, out_value)) != AGAIN)
        return status;
    if (txn->writing) {
        MDB_cursor **cursor = &txn->store->writer.cursors[table];

        if ((code = keep_cursor(txn, table, cursor)) == 0)
            code = table == TABLE_BY_ID ? gaps_get(&txn->store->writer.gaps, *cursor, key, &v)
                                        : mdb_cursor_get(*cursor, &k, &v, MDB_SET_KEY);
    } else {
        code = mdb_get(txn->handle, txn->store->tables[table], &k, &v);
    }
    if (code != 0)
        return read_result(txn, code);
    *out_value = slice_of_val(&v);
    return OK;
}

enum status table_seek(struct store_txn *txn, enum table table, struct slice key,
                       struct slice *out_key, struct slice *out_value)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    const enum status status = table_scan_open(txn, table, key, &scan);

    return status != OK ? status : table_scan_next(&scan, out_key, out_value);
}

/* Log the write before LMDB performs it, because the key and value may be in a page that then
 * moves. */
static void note(struct store_txn *txn, enum table table, struct slice key,
                 const struct slice *value)
{
    txn->store->writer.writes++;
    redo_note(&txn->store->redo, table, key, value);
    if (txn->store->written != NULL) {
        mp_write_uint(txn->store->written, table);
        mp_write_bin(txn->store->written, key.data, key.size);
    }
}

/* A new row usually has the highest key.  If LMDB is told so, it leaves the last page full when
 * it begins another.  Otherwise it moves one row over, which wastes 5% of the table. */
static int cursor_put(struct store *store, MDB_cursor *cursor, MDB_val *k, MDB_val *v,
                      unsigned flags)
{
    if (cursor == store->writer.tail && !store->writer.tail_is_inside) {
        const int code = mdb_cursor_put(cursor, k, v, MDB_APPEND);

        if (code != MDB_KEYEXIST)
            return code;
        store->writer.tail_is_inside = true;
    }
    return mdb_cursor_put(cursor, k, v, flags);
}

/* If LMDB rejects the key, the transaction stays usable, so remove the write from the log
 * record. */
static int put_noted(struct store_txn *txn, enum table table, MDB_cursor *cursor,
                     struct slice key, const struct slice value[2], MDB_val *v, unsigned flags)
{
    const size_t before = txn->store->redo.body_size;
    MDB_val k = val_of(key);
    int code;

    note(txn, table, key, value);
    if ((code = cursor_put(txn->store, cursor, &k, v, flags)) != 0)
        txn->store->redo.body_size = before;
    return code;
}

static bool grows_with_members(enum table table)
{
    return table == TABLE_RECORDS || table == TABLE_BY_ID || table == TABLE_REMOVALS ||
           table == TABLE_PRIVATE || table == TABLE_PERSON_OF;
}

static enum status put(struct store_txn *txn, enum table table, struct slice key,
                       struct slice value, unsigned flags)
{
    MDB_cursor **cursor =
        table == TABLE_RECORDS ? &txn->store->writer.tail : &txn->store->writer.cursors[table];
    const struct slice parts[2] = { value, SLICE_NONE };
    MDB_val v = val_of(value);
    int code = keep_cursor(txn, table, cursor);

    if (table == TABLE_BY_ID)
        gaps_note_put(&txn->store->writer.gaps, key);
    if (code == 0)
        code = deferred_settle(txn->store, txn->handle, table, key);
    if (code == 0)
        code = put_noted(txn, table, *cursor, key, parts, &v, flags);
    if (code == 0 && grows_with_members(table))
        code = boundary_note_put(&txn->store->boundaries[table], *cursor);
    return result(txn, code);
}

enum status table_put(struct store_txn *txn, enum table table, struct slice key,
                      struct slice value)
{
    return put(txn, table, key, value, 0);
}

enum status table_insert(struct store_txn *txn, enum table table, struct slice key,
                         struct slice value)
{
    return put(txn, table, key, value, MDB_NOOVERWRITE);
}

enum status table_append(struct store_txn *txn, enum table table, struct slice key,
                         struct slice first, struct slice second)
{
    MDB_cursor **cursor = &txn->store->writer.cursors[table];
    const struct slice parts[2] = { first, second };
    MDB_val v = { first.size + second.size, NULL };
    int code = keep_cursor(txn, table, cursor);

    if (code == 0)
        code = put_noted(txn, table, *cursor, key, parts, &v, MDB_APPEND | MDB_RESERVE);
    if (code == MDB_KEYEXIST)
        return store_damaged(txn);
    if (code == 0) {
        struct packer packer = { v.mv_data };

        pack_bytes(&packer, first.data, first.size);
        pack_bytes(&packer, second.data, second.size);
    }
    return result(txn, code);
}

enum status table_delete(struct store_txn *txn, enum table table, struct slice key)
{
    MDB_cursor **cursor = &txn->store->writer.cursors[table];
    MDB_val k = val_of(key);
    MDB_val v;
    int code = keep_cursor(txn, table, cursor);

    if (code == 0)
        code = deferred_settle(txn->store, txn->handle, table, key);
    if (code == 0)
        code = mdb_cursor_get(*cursor, &k, &v, MDB_SET_KEY);
    if (code == 0) {
        note(txn, table, key, NULL);
        code = mdb_cursor_del(*cursor, 0);
    }
    return code == MDB_NOTFOUND ? OK : result(txn, code);
}

enum status table_scatter(struct store_txn *txn, enum table table, struct slice key,
                          struct slice value, bool is_new)
{
    const struct slice parts[2] = { value, SLICE_NONE };

    ASSERT(txn->handle != NULL && txn->writing);
    if (!deferred_add(txn->store, table, key, value, is_new))
        return value.size > 0 ? table_put(txn, table, key, value)
                              : table_delete(txn, table, key);
    note(txn, table, key, value.size > 0 ? parts : NULL);
    return OK;
}

enum status table_count(struct store_txn *txn, enum table table, uint64_t *out_count)
{
    MDB_stat stat;
    const int code = mdb_stat(txn->handle, txn->store->tables[table], &stat);

    if (code == 0)
        *out_count = stat.ms_entries;
    return read_result(txn, code);
}

enum status table_scan_open(struct store_txn *txn, enum table table, struct slice from,
                            struct table_scan *out_scan)
{
    MDB_cursor *cursor = NULL;
    int code;

    ASSERT(txn->handle != NULL);
    code = mdb_cursor_open(txn->handle, txn->store->tables[table], &cursor);
    if (code == 0)
        *out_scan =
            (struct table_scan){ .cursor = cursor, .from = from, .table = table, .txn = txn };
    return read_result(txn, code);
}

static enum status scan_to(struct table_scan *scan, MDB_cursor_op op, struct slice *out_key,
                           struct slice *out_value)
{
    MDB_val k = val_of(scan->from);
    MDB_val v;

    for (;;) {
        const int code = mdb_cursor_get(scan->cursor, &k, &v, op);

        if (code != 0)
            return read_result(scan->txn, code);
        *out_key = slice_of_val(&k);
        *out_value = slice_of_val(&v);
        if (deferred_get(scan->txn->deferred, scan->table, *out_key, out_value) != NOT_FOUND)
            return OK;
        /* Thousands of deferred deletions may follow the keys that the caller wants. */
        if (scan->prefix.size != 0 && !slice_begins(*out_key, scan->prefix))
            return NOT_FOUND;
        op = op == MDB_LAST || op == MDB_PREV ? MDB_PREV : MDB_NEXT;
    }
}

static enum status next_stored(struct table_scan *scan, struct slice *out_key,
                               struct slice *out_value)
{
    MDB_cursor_op op = MDB_NEXT;

    if (!scan->started)
        op = scan->from.size == 0 ? MDB_FIRST : MDB_SET_RANGE;
    scan->started = true;
    return scan_to(scan, op, out_key, out_value);
}

/* Return LMDB's next entry, unless a deferred insertion comes before it. */
static enum status next_merged(struct table_scan *scan, struct slice *out_key,
                               struct slice *out_value)
{
    bool after = scan->started;
    struct slice key;
    enum status status;

    if (!scan->ahead.is_read)
        scan->ahead.status = next_stored(scan, &scan->ahead.key, &scan->ahead.value);
    scan->ahead.is_read = true;
    if (scan->ahead.status != OK && scan->ahead.status != NOT_FOUND)
        return scan->ahead.status;
    while ((status = deferred_next_new(scan->txn->deferred, scan->from, after, &key)) == OK &&
           (scan->ahead.status != OK || slice_compare(key, scan->ahead.key) < 0)) {
        scan->from = key;
        after = true;
        if (deferred_get(scan->txn->deferred, scan->table, key, out_value) == OK) {
            *out_key = key;
            return OK;
        }
    }
    if (status == NO_MEMORY)
        return record_failure(scan->txn, status, 0);
    if ((status = scan->ahead.status) != OK)
        return status;
    scan->ahead.is_read = false;
    *out_key = scan->from = scan->ahead.key;
    *out_value = scan->ahead.value;
    return OK;
}

enum status table_scan_next(struct table_scan *scan, struct slice *out_key,
                            struct slice *out_value)
{
    return scan->table == TABLE_BY_ID && scan->txn->deferred != NULL
               ? next_merged(scan, out_key, out_value)
               : next_stored(scan, out_key, out_value);
}

enum status table_scan_previous(struct table_scan *scan, struct slice *out_key,
                                struct slice *out_value)
{
    ASSERT(scan->table != TABLE_BY_ID);
    if (!scan->started) {
        const enum status status = scan_to(scan, MDB_SET_RANGE, out_key, out_value);

        scan->started = true;
        if (status != OK)
            return status == NOT_FOUND ? scan_to(scan, MDB_LAST, out_key, out_value) : status;
    }
    return scan_to(scan, MDB_PREV, out_key, out_value);
}

void table_scan_close(struct table_scan *scan)
{
    if (scan->cursor != NULL)
        mdb_cursor_close(scan->cursor);
    scan->cursor = NULL;
}

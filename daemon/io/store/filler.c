/* SPDX-License-Identifier: MPL-2.0 */
/* filler.c - Bulk-load a new environment with entries in ascending order. */
#include "daemon/io/store/filler.h"

#include "daemon/io/store/env.h"
#include "daemon/io/store/status.h"
#include "daemon/io/store/table.h"

/* Keep the transactions small. A huge one spills its pages and holds its data in memory. */
#define PUTS_MAX 16384
#define BYTES_MAX ((size_t)64 * 1024 * 1024)
#define PAGE_BYTES 4096 /* what a write in no order adds to a transaction */

enum status filler_commit(struct filler *filler)
{
    MDB_txn *txn = filler->txn;

    filler->txn = NULL;
    filler->puts = 0;
    filler->bytes = 0;
    return txn == NULL ? OK : status_of_lmdb(mdb_txn_commit(txn));
}

/* The table handles remain valid after the transaction that opened them is committed. */
enum status filler_open(const char *path, uint64_t map_size, struct filler *out_filler)
{
    struct filler filler = { .env = NULL };
    enum status status = env_open(path, map_size, &filler.env);

    if (status == OK)
        status = status_of_lmdb(mdb_txn_begin(filler.env, NULL, 0, &filler.txn));
    if (status == OK)
        status = table_open_all(filler.txn, MDB_CREATE, filler.tables);
    if (status == OK)
        status = filler_commit(&filler);
    if (status == OK)
        *out_filler = filler;
    else
        filler_close(&filler);
    return status;
}

/* Make sure that a transaction is open and has room for a write of this size. */
static enum status prepare(struct filler *filler, size_t bytes)
{
    enum status status = OK;

    if (filler->puts == PUTS_MAX || filler->bytes >= BYTES_MAX)
        status = filler_commit(filler);
    if (status == OK && filler->txn == NULL)
        status = status_of_lmdb(mdb_txn_begin(filler->env, NULL, 0, &filler->txn));
    filler->puts++;
    filler->bytes += bytes;
    return status;
}

static enum status put(struct filler *filler, enum table table, struct slice key,
                       struct slice value, unsigned flags)
{
    MDB_val k = { key.size, (void *)(uintptr_t)key.data };
    MDB_val v = { value.size, (void *)(uintptr_t)value.data };

    return status_of_lmdb(mdb_put(filler->txn, filler->tables[table], &k, &v, flags));
}

enum status filler_put(struct filler *filler, enum table table, struct slice key,
                       struct slice value)
{
    const enum status status = prepare(filler, key.size + value.size);

    return status == OK ? put(filler, table, key, value, MDB_APPEND) : status;
}

enum status filler_reserve(struct filler *filler, enum table table, struct slice key,
                           size_t size, uint8_t **out_value)
{
    MDB_val k = { key.size, (void *)(uintptr_t)key.data };
    MDB_val v = { size, NULL };
    enum status status = prepare(filler, key.size + size);

    if (status == OK)
        status = status_of_lmdb(
            mdb_put(filler->txn, filler->tables[table], &k, &v, MDB_APPEND | MDB_RESERVE));
    if (status == OK)
        *out_value = v.mv_data;
    return status;
}

enum status filler_set(struct filler *filler, enum table table, struct slice key,
                       const struct slice *value)
{
    MDB_val k = { key.size, (void *)(uintptr_t)key.data };
    enum status status = prepare(filler, PAGE_BYTES + (value != NULL ? value->size : 0));

    if (status != OK)
        return status;
    if (value != NULL)
        return put(filler, table, key, *value, 0);
    status = status_of_lmdb(mdb_del(filler->txn, filler->tables[table], &k, NULL));
    return status == NOT_FOUND ? OK : status;
}

enum status filler_count(struct filler *filler, enum table table, uint64_t *out_count)
{
    MDB_stat stat;
    enum status status = prepare(filler, 0);

    if (status == OK &&
        (status = status_of_lmdb(mdb_stat(filler->txn, filler->tables[table], &stat))) == OK)
        *out_count = stat.ms_entries;
    return status;
}

enum status filler_finish(struct filler *filler)
{
    const enum status status = filler_commit(filler);

    return status == OK ? status_of_lmdb(mdb_env_sync(filler->env, 1)) : status;
}

void filler_close(struct filler *filler)
{
    if (filler->txn != NULL)
        mdb_txn_abort(filler->txn);
    filler->txn = NULL;
    env_close(&filler->env);
}

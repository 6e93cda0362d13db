/* SPDX-License-Identifier: MPL-2.0 */
/* filler.c - Bulk-load a new environment with entries in ascending order. */
#include "daemon/io/store/filler.h"

#include "daemon/io/store/env.h"
#include "daemon/io/store/status.h"
#include "daemon/io/store/table.h"

/* Keep the transactions small. A huge one spills its pages and holds its data in memory. */
#define PUTS_MAX 16384
#define BYTES_MAX ((size_t)64 * 1024 * 1024)

static enum status commit(struct filler *filler)
{
    MDB_txn *txn = filler->txn;

    filler->txn = NULL;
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
        status = commit(&filler);
    if (status == OK)
        *out_filler = filler;
    else
        filler_close(&filler);
    return status;
}

enum status filler_put(struct filler *filler, enum table table, struct slice key,
                       struct slice value)
{
    MDB_val k = { key.size, (void *)(uintptr_t)key.data };
    MDB_val v = { value.size, (void *)(uintptr_t)value.data };
    enum status status = OK;

    if (filler->puts == PUTS_MAX || filler->bytes >= BYTES_MAX)
        status = commit(filler);
    if (status == OK && filler->txn == NULL) {
        status = status_of_lmdb(mdb_txn_begin(filler->env, NULL, 0, &filler->txn));
        filler->puts = 0;
        filler->bytes = 0;
    }
    if (status != OK)
        return status;
    filler->puts++;
    filler->bytes += key.size + value.size;
    return status_of_lmdb(mdb_put(filler->txn, filler->tables[table], &k, &v, MDB_APPEND));
}

enum status filler_finish(struct filler *filler)
{
    const enum status status = commit(filler);

    return status == OK ? status_of_lmdb(mdb_env_sync(filler->env, 1)) : status;
}

void filler_close(struct filler *filler)
{
    if (filler->txn != NULL)
        mdb_txn_abort(filler->txn);
    filler->txn = NULL;
    env_close(&filler->env);
}

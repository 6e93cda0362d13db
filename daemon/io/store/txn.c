/* SPDX-License-Identifier: MPL-2.0 */
/* txn.c - Begin, commit and abort transactions, on top of LMDB and the redo log. */
#include "daemon/io/store.h"

#include "daemon/io/fault.h"
#include "daemon/io/store/history.h"
#include "daemon/io/store/space.h"
#include "daemon/io/store/state.h"
#include "daemon/io/store/status.h"
#include "proto/bug.h"

#include <string.h>

/* --- LMDB's write transaction, which lasts from one checkpoint to the next ---------------- */

static enum status noted(struct store *store, enum status status)
{
    store->failed = store->failed || status == IO;
    return status;
}

/* Detach LMDB's transaction, which the caller must commit or abort. That also frees its
 * cursors. */
static MDB_txn *release(struct store *store)
{
    MDB_txn *handle = store->writer.handle;

    ASSERT(store->writer.readers == 0);
    store->writer.handle = NULL;
    memset(store->writer.cursors, 0, sizeof store->writer.cursors);
    memset(&store->writer.gaps, 0, sizeof store->writer.gaps);
    store->writer.tail = NULL;
    store->writer.tail_is_inside = false;
    return handle;
}

/* Make sure that LMDB's write transaction is open and contains all the logged turns. */
static enum status acquire(struct store *store)
{
    enum status status;

    if (store->writer.handle != NULL)
        return OK;
    status = status_of_lmdb(mdb_txn_begin(store->env, NULL, 0, &store->writer.handle));
    if (status != OK)
        return status;
    if ((status = status_of_lmdb(deferred_refresh(store, store->writer.handle, true))) != OK ||
        (status = noted(store, redo_replay(store, store->writer.handle))) != OK)
        mdb_txn_abort(release(store));
    return status;
}

/* --- beginning ---------------------------------------------------------------------------- */

static bool is_own_thread(const struct store *store)
{
    return pthread_equal(pthread_self(), store->thread) != 0;
}

enum status store_begin_snapshot(struct store *store, struct store_txn *out_txn)
{
    const bool may_share = is_own_thread(store) && store->writer.handle == NULL;
    struct deferred *deferred = NULL;
    MDB_txn *handle = NULL;
    int code = mdb_txn_begin(store->env, NULL, MDB_RDONLY, &handle);

    if (code == 0 && (code = deferred_for_snapshot(store, handle, may_share, &deferred)) != 0)
        mdb_txn_abort(handle);
    if (code != 0)
        return status_of_lmdb(code);
    store->snapshots++;
    *out_txn = (struct store_txn){ .store = store, .handle = handle, .deferred = deferred };
    return OK;
}

enum status store_begin_read(struct store *store, struct store_txn *out_txn)
{
    enum status status;

    if (!is_own_thread(store) || !store_checkpoint_is_due(store) || BUG(READ_WITHOUT_LOG))
        return store_begin_snapshot(store, out_txn);
    if ((status = acquire(store)) != OK)
        return status;
    store->writer.readers++;
    *out_txn = (struct store_txn){ .store = store,
                                   .handle = store->writer.handle,
                                   .deferred = store->deferred.list };
    return OK;
}

enum status store_begin_write(struct store *store, struct store_txn *out_txn)
{
    enum status status;

    ASSERT(!store->writer.open && store->writer.readers == 0);
    if (store->failed)
        return IO;
    if ((status = space_left(store, &store->writer.space)) != OK ||
        (status = acquire(store)) != OK)
        return status;
    store->writer.open = true;
    store->redo.body_size = 0;
    *out_txn = (struct store_txn){ .store = store,
                                   .handle = store->writer.handle,
                                   .writing = true,
                                   .deferred = store->deferred.list };
    return OK;
}

size_t store_writes(const struct store_txn *txn)
{
    return txn->handle != NULL && txn->writing ? txn->store->writer.writes : 0;
}

/* --- ending ------------------------------------------------------------------------------- */

static void end_turn(struct store_txn *txn)
{
    txn->store->writer.open = false;
    txn->store->writer.range.count = 0;
    txn->store->writer.rows = 0;
    txn->store->writer.writes = 0;
    txn->store->writer.status = OK;
    txn->handle = NULL;
}

static enum status keep_turn(struct store *store, uint32_t log_size, bool is_copy)
{
    enum status status = AGAIN;

    if (store->writer.writes == 0 && !store->redo.checkpoint_asked) {
        if (!store_checkpoint_is_due(store))
            mdb_txn_abort(release(store));
        return OK;
    }
    /* Flush the earlier records first, so that damage to one is never mistaken for a torn
     * write. */
    if (!is_copy && store_flush(store) != OK)
        return IO;
    if (log_size != 0)
        status = redo_append(store);
    if (status != AGAIN || (status = store_flush(store)) != OK)
        return status;
    return redo_checkpoint(store, release(store), log_size);
}

static enum status log_turn(struct store_txn *txn, uint32_t log_size, bool is_copy)
{
    struct store *store = txn->store;
    enum status status;

    ASSERT(txn->handle != NULL && txn->writing);
    status = store->writer.status != OK ? store->writer.status : txn->failure;
    if (status == OK)
        status = history_end_range(txn);
    if (status == OK && fault_at("store.commit.before"))
        status = IO;
    if (status == OK && fault_at("store.commit.full"))
        status = NO_SPACE;
    if (status == OK)
        status = keep_turn(store, log_size, is_copy);
    if (status != OK && store->writer.handle != NULL && !BUG(FAILED_TURN_KEPT))
        mdb_txn_abort(release(store));
    end_turn(txn);
    if (status == OK && fault_at("store.commit.after"))
        status = IO;
    return noted(store, status);
}

enum status store_log_turn(struct store_txn *txn, uint32_t log_size)
{
    return log_turn(txn, log_size, false);
}

enum status store_log_copy(struct store_txn *txn, uint32_t log_size)
{
    return log_turn(txn, log_size, true);
}

enum status store_commit_turn(struct store_txn *txn)
{
    return log_turn(txn, 0, false);
}

bool store_has_failed(const struct store *store)
{
    return store->failed;
}

bool store_is_flushed(const struct store *store)
{
    return store->redo.file.flushed == store->redo.file.end;
}

enum status store_flush(struct store *store)
{
    if (store->failed || (!store_is_flushed(store) && redo_file_flush(&store->redo.file) != 0))
        return noted(store, IO);
    return OK;
}

void store_abort(struct store_txn *txn)
{
    struct store *store = txn->store;

    if (txn->handle == NULL)
        return;
    if (txn->writing) {
        mdb_txn_abort(release(store));
        end_turn(txn);
    } else if (is_own_thread(store) && txn->handle == store->writer.handle) {
        store->writer.readers--;
        /* LMDB refuses every call after a bad page. The log has all that this handle holds. */
        if (txn->failure != OK && store->writer.readers == 0 && !store->writer.open)
            mdb_txn_abort(release(store));
    } else {
        mdb_txn_abort(txn->handle);
        deferred_release(&txn->deferred);
        store->snapshots--;
    }
    txn->handle = NULL;
}

/* --- checkpoints -------------------------------------------------------------------------- */

static enum status checkpoint(struct store *store)
{
    enum status status = store_flush(store);

    if (status != OK || (status = acquire(store)) != OK)
        return status;
    return noted(store, redo_checkpoint(store, release(store), 0));
}

enum status store_checkpoint(struct store *store)
{
    if (!store_checkpoint_is_due(store))
        return store->failed ? IO : OK;
    if (!store->writer.open)
        return checkpoint(store);
    if (store->redo.state == REDO_SEALED) /* the last checkpoint failed, so this one may too */
        return NO_SPACE;
    store->redo.checkpoint_asked = true;
    return AGAIN;
}

enum status store_merge_deferred(struct store *store, size_t max)
{
    if (store->failed || store_deferred_count(store) == 0)
        return store->failed ? IO : OK;
    if (store->writer.handle != NULL || store_checkpoint_is_due(store))
        return AGAIN;
    return noted(store, deferred_merge(store, max));
}

enum status store_end_log(struct store *store)
{
    enum status status = store->failed ? IO : OK;

    ASSERT(!store->writer.open);
    if (store->redo.state != REDO_NONE) {
        store->redo.state = REDO_SEALED;
        status = checkpoint(store);
    }
    return status == OK ? status_of_lmdb(redo_file_remove(&store->redo.file)) : status;
}

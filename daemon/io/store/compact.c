/* SPDX-License-Identifier: MPL-2.0 */
/* compact.c - Copy the store's entries into a new environment, which replaces the old one.
 *
 * LMDB never wipes data. Deleted bytes remain in free pages, in the gaps of used pages, and
 * after the end of long values, whose buffers held other data before. LMDB's own compacting
 * copy preserves those ends. This file therefore copies the entries one by one, so that no new
 * buffer ever holds deleted data.
 *
 * The copy advances table by table, in key order. Meanwhile table.c lists the keys that are
 * written. Each step first reads those keys again, if the copy has passed them. It finds only
 * committed values, so a turn that was rolled back needs no special treatment. Until the copy
 * is renamed, nothing depends on it. It is made inside DIR/db, which the systemd units hide
 * from the daemon's clients.
 *
 * table.c shows deferred writes as if they were merged, so the copy gets no journal. */
#include "daemon/io/store/compact.h"

#include "daemon/io/fault.h"
#include "daemon/io/file.h"
#include "daemon/io/place.h"
#include "daemon/io/store/filler.h"
#include "daemon/io/store/marker.h"
#include "daemon/io/store/meta.h"
#include "daemon/io/store/open.h"
#include "daemon/io/store/status.h"
#include "daemon/io/store/table.h"
#include "daemon/io/store/temporary.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KEY_SIZE_MAX 511 /* LMDB's limit */
#define ENTRY_COST 64    /* an entry takes as long to copy as this many bytes */
/* Commit the copy in small parts, so that no flush keeps a client waiting. */
#define COMMIT_BYTES ((size_t)1024 * 1024)
/* The limit for one turn's keys. It allows more than a million writes. */
#define WRITTEN_SIZE_MAX ((size_t)64 * 1024 * 1024)
/* The writes that have waited for the replacement should not wait for a new redo log too. */
#define LOG_PAUSE_COMMITS 4

struct store_copy {
    struct store *store;
    const char *dir;
    char db[PATH_MAX];   /* the store's directory */
    char path[PATH_MAX]; /* the temporary directory */
    int fd;              /* the copy's data file; after the replacement, the old one */
    struct filler filler;
    struct mp_writer written; /* see struct store */
    /* The copy has everything before this key of this table. */
    enum table table;
    uint8_t key[KEY_SIZE_MAX];
    size_t key_size;
};

/* LMDB reports a short write as a disk error. The store is on the same disk, and can tell. */
static enum status checked(struct store_copy *copy, enum status status)
{
    return status == IO ? status_of_write(copy->store, EIO) : status;
}

/* --- beginning and end -------------------------------------------------------------------- */

/* Remove what an interrupted copy has left, inside DIR/db or next to it. */
static enum status remove_copies(const char *dir)
{
    const enum status beside = temporary_remove(dir);
    char db[PATH_MAX];
    enum status status;

    if ((status = file_path(db, dir, "db")) != OK || (status = temporary_remove(db)) != OK)
        return status;
    return beside;
}

static enum status open_files(struct store_copy *copy)
{
    const uint64_t map_size = copy->store->map_pages * copy->store->page_size;
    char data[PATH_MAX];
    enum status status;

    /* An earlier copy that cannot be removed would keep the deleted data. */
    if ((status = remove_copies(copy->dir)) != OK ||
        (status = file_path(copy->db, copy->dir, "db")) != OK ||
        (status = temporary_make(copy->db, copy->path)) != OK ||
        (status = filler_open(copy->path, map_size, &copy->filler)) != OK ||
        (status = file_path(data, copy->path, "data.mdb")) != OK)
        return checked(copy, status);
    copy->fd = open(data, O_RDWR | O_CLOEXEC);
    return copy->fd >= 0 ? OK : status_of_errno(errno);
}

enum status store_compact_begin(struct store *store, const char *dir,
                                struct store_copy **out_copy)
{
    struct store_copy *copy = calloc(1, sizeof *copy);
    enum status status;

    ASSERT(!store->writer.open && store->written == NULL);
    if (copy == NULL)
        return NO_MEMORY;
    copy->store = store;
    copy->dir = dir;
    copy->fd = -1;
    mp_writer_init_heap(&copy->written, WRITTEN_SIZE_MAX);
    store->written = &copy->written;
    if ((status = open_files(copy)) == OK)
        *out_copy = copy;
    else
        store_compact_close(&copy);
    return status;
}

void store_compact_close(struct store_copy **copy)
{
    if (*copy == NULL)
        return;
    (*copy)->store->written = NULL;
    mp_writer_done(&(*copy)->written);
    filler_close(&(*copy)->filler);
    remove_copies((*copy)->dir);
    file_close_deleted((*copy)->fd);
    free(*copy);
    *copy = NULL;
}

void store_compact_clean(const char *dir)
{
    remove_copies(dir);
}

/* --- copying ------------------------------------------------------------------------------ */

static bool has_passed(const struct store_copy *copy, enum table table, struct slice key)
{
    return table < copy->table || (table == copy->table &&
                                   slice_compare(key, slice_of(copy->key, copy->key_size)) < 0);
}

/* Make one entry of the copy equal to the store's. */
static enum status carry(struct store_copy *copy, struct store_txn *txn, enum table table,
                         struct slice key)
{
    struct slice value;
    const enum status status = table_get(txn, table, key, &value);

    if (status != OK && status != NOT_FOUND)
        return status;
    return filler_set(&copy->filler, table, key, status == OK ? &value : NULL);
}

/* Carry over the written keys that the copy has passed, and count the others in *ahead. */
static enum status carry_written(struct store_copy *copy, struct store_txn *txn, size_t *ahead)
{
    struct mp_reader reader;
    enum status status = copy->written.status;

    if (status != OK)
        return status;
    mp_reader_init(&reader, mp_writer_bytes(&copy->written));
    while (status == OK && mp_reader_finish(&reader) != OK) {
        const enum table table = (enum table)mp_read_uint(&reader, TABLE_COUNT - 1);
        const struct slice key = mp_read_bin(&reader, SIZE_MAX);

        ASSERT(reader.status == OK);
        if (has_passed(copy, table, key))
            status = carry(copy, txn, table, key);
        else
            ++*ahead;
    }
    mp_writer_reset(&copy->written);
    return status;
}

/* A step first copies one entry for each write ahead of it, so that writes never outrun it. */
struct budget {
    size_t entries;
    size_t bytes;
};

/* Continue with the current table. Return AGAIN if the budget ends before the table does. */
static enum status copy_table(struct store_copy *copy, struct store_txn *txn,
                              struct budget *budget)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    struct slice key;
    struct slice value;
    enum status status =
        table_scan_open(txn, copy->table, slice_of(copy->key, copy->key_size), &scan);

    while (status == OK && (status = table_scan_next(&scan, &key, &value)) == OK) {
        const size_t cost = ENTRY_COST + key.size + value.size;

        if (key.size > sizeof copy->key)
            return STORE_DAMAGED;
        if (budget->bytes == 0) {
            memcpy(copy->key, key.data, key.size);
            copy->key_size = key.size;
            return AGAIN;
        }
        if (budget->entries > 0)
            budget->entries--;
        else
            budget->bytes -= cost < budget->bytes ? cost : budget->bytes;
        if (copy->table != TABLE_META || redo_strip(key, &value))
            status = filler_put(&copy->filler, copy->table, key, value);
    }
    if (status != NOT_FOUND)
        return status;
    copy->table++;
    copy->key_size = 0;
    return OK;
}

enum status store_compact_step(struct store_copy *copy, size_t bytes)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct budget budget = { .bytes = bytes };
    enum status status;

    ASSERT(!copy->store->writer.open && bytes > 0);
    if ((status = store_begin_read(copy->store, &txn)) != OK)
        return status;
    if (copy->filler.bytes >= COMMIT_BYTES)
        status = filler_commit(&copy->filler);
    if (status == OK)
        status = carry_written(copy, &txn, &budget.entries);
    if (copy->table == TABLE_COUNT)
        return checked(copy, status);
    while (status == OK && copy->table < TABLE_COUNT)
        status = copy_table(copy, &txn, &budget);
    /* Leave little to flush for the replacement, and let a turn pass before it. */
    if (status == OK)
        status = filler_commit(&copy->filler);
    return status == OK ? AGAIN : checked(copy, status);
}

/* --- replacing the data file -------------------------------------------------------------- */

/* A damaged page can hide entries from the copy, which must then not replace the store. */
static enum status compare_counts(struct store_copy *copy, struct store_txn *txn)
{
    for (enum table table = 0; table < TABLE_COUNT; table++) {
        uint64_t stored = 0;
        uint64_t copied = 0;
        enum status status;

        if (store_deferred_count(copy->store) != 0 &&
            (table == TABLE_META || table == TABLE_RECORDS || table == TABLE_BY_ID))
            continue; /* LMDB also counts the journal and the entries that it deletes */
        if ((status = table_count(txn, table, &stored)) != OK ||
            (status = filler_count(&copy->filler, table, &copied)) != OK)
            return status;
        if (stored != copied)
            return STORE_DAMAGED;
    }
    return OK;
}

/* Make the copy a durable store. */
static enum status seal(struct store_copy *copy)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    size_t ahead = 0;
    enum status status = store_begin_read(copy->store, &txn);

    if (status == OK) /* redo.c writes this without table.c */
        status = carry(copy, &txn, TABLE_META, slice_of_text(META_REDO_LOST));
    if (status != OK || (status = carry_written(copy, &txn, &ahead)) != OK ||
        (status = compare_counts(copy, &txn)) != OK ||
        (status = marker_put_copy(&txn, copy->dir, copy->fd, &copy->filler)) != OK)
        return status;
    return filler_commit(&copy->filler);
}

static enum status move_file(const char *from_dir, const char *to_dir, const char *name)
{
    char from[PATH_MAX];
    char to[PATH_MAX];
    enum status status;

    if ((status = file_path(from, from_dir, name)) != OK ||
        (status = file_path(to, to_dir, name)) != OK)
        return status;
    return rename(from, to) == 0 ? OK : status_of_lmdb(errno);
}

/* Replace the lock file too. If another process has the old one open, LMDB would take the
 * number of the newest transaction from it. */
static enum status put_in_place(struct store_copy *copy)
{
    struct store *store = copy->store;
    const int old_fd = store->watch_fd;
    const char *const path = copy->db;
    char data[PATH_MAX];
    enum status status;

    if ((status = file_path(data, path, "data.mdb")) != OK ||
        (status = move_file(copy->path, path, "lock.mdb")) != OK)
        return status;
    if ((status = move_file(copy->path, path, "data.mdb")) == OK) {
        store->watch_fd = copy->fd;
        copy->fd = old_fd;
        deferred_done(&store->deferred);
        /* Accept no write while a power loss could bring the old file back. */
        store->failed = file_sync_parent(data) != OK || fault_at("store.compact.after");
    }
    return store->failed || open_again(store, path) != OK ? IO : status;
}

enum status store_compact_finish(struct store_copy *copy)
{
    char link[PATH_MAX];
    enum status status;

    ASSERT(copy->table == TABLE_COUNT);
    if (place_find_link(copy->dir, link)) /* made while the daemon runs */
        return DENIED;
    if (copy->store->snapshots != 0)
        return AGAIN;
    /* The redo log also holds deleted data. */
    if ((status = store_end_log(copy->store)) != OK ||
        (status = checked(copy, seal(copy))) != OK)
        return status;
    filler_close(&copy->filler);
    copy->store->redo.pause = LOG_PAUSE_COMMITS;
    return fault_at("store.compact.before") ? IO : put_in_place(copy);
}

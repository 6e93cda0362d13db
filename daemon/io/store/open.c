/* SPDX-License-Identifier: MPL-2.0 */
/* open.c - Open a store of any format up to STORE_FORMAT, and close it. */
#include "daemon/io/store/open.h"

#include "daemon/io/file.h"
#include "daemon/io/place.h"
#include "daemon/io/store.h"
#include "daemon/io/store/check.h"
#include "daemon/io/store/env.h"
#include "daemon/io/store/meta.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/redo.h"
#include "daemon/io/store/space.h"
#include "daemon/io/store/status.h"
#include "daemon/io/store/table.h"
#include "proto/bug.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* --- the redo log ------------------------------------------------------------------------- */

/* This is not in redo.c, because it reads through transactions and tables, which call redo.c
 * to log their writes.  redo.c describes "store.redo". */

/* Open the log in the store's directory, `path`.  Changes no file. */
static enum status redo_open(struct store *store, const char *path)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct redo *redo = &store->redo;
    struct unpacker unpacker;
    struct slice name;
    uint64_t format = 0;
    bool whole = false;
    enum status status;

    if ((status = file_path(redo->file.path, path, STORE_REDO_NAME)) != OK ||
        (status = store_begin_snapshot(store, &txn)) != OK ||
        (status = meta_get_own(&txn, META_FORMAT, &format)) != OK)
        return status;
    status = table_get(&txn, TABLE_META, slice_of_text(META_REDO), &name);
    if (status == (format & FORMAT_WITH_REDO ? NOT_FOUND : OK))
        return STORE_DAMAGED;
    if (status != OK || BUG(LOG_NOT_READ))
        return status == NOT_FOUND ? OK : status;
    unpacker = unpacker_of(name);
    unpack_bytes(&unpacker, redo->file.id, REDO_ID_SIZE);
    redo->file.round = unpack_u64(&unpacker);
    redo->file.size = unpack_u32(&unpacker);
    if (!unpacked_all(&unpacker))
        return STORE_DAMAGED;
    status = status_of_lmdb(redo_file_open(&redo->file, &whole));
    redo->state = REDO_SEALED;
    redo->lost = !whole && !BUG(LOG_NOT_MISSED);
    return status;
}

/* --- the store ---------------------------------------------------------------------------- */

/* The format number is in the meta table, which every version must be able to find. */
static enum status read_format(MDB_txn *txn, uint64_t *out_format)
{
    MDB_val key = { strlen(META_FORMAT), (void *)(uintptr_t)META_FORMAT };
    MDB_val value;
    MDB_dbi meta;
    struct unpacker unpacker;
    uint64_t format;
    int code = mdb_dbi_open(txn, "meta", 0, &meta);

    if (code == 0)
        code = mdb_get(txn, meta, &key, &value);
    if (code == MDB_NOTFOUND)
        return STORE_DAMAGED;
    if (code != 0)
        return status_of_lmdb(code);
    unpacker = unpacker_of((struct slice){ value.mv_data, value.mv_size });
    format = unpack_u64(&unpacker) & ~FORMAT_FLAGS;
    if (!unpacked_all(&unpacker) || format == 0)
        return STORE_DAMAGED;
    *out_format = format;
    return OK;
}

static enum status open_format(struct store *store)
{
    MDB_txn *txn = NULL;
    uint64_t format = 0;
    enum status status = status_of_lmdb(mdb_txn_begin(store->env, NULL, MDB_RDONLY, &txn));

    if (status != OK)
        return status;
    if ((status = read_format(txn, &format)) == OK)
        status = format > STORE_FORMAT ? STORE_NEWER : table_open_all(txn, 0, store->tables);
    if (status != OK) {
        mdb_txn_abort(txn);
        return status;
    }
    memset(&store->writer, 0, sizeof store->writer);
    return status_of_lmdb(mdb_txn_commit(txn));
}

/* Check that the data file exists and is not empty. LMDB would otherwise create a new
 * environment. */
static enum status open_watch(struct store *store, const char *path)
{
    char data[PATH_MAX];
    struct stat found;
    enum status status;

    if (stat(path, &found) != 0)
        return status_of_lmdb(errno);
    if ((status = file_path(data, path, "data.mdb")) != OK)
        return status;
    store->watch_fd = open(data, O_RDWR | O_CLOEXEC);
    if (store->watch_fd < 0)
        return errno == ENOENT ? STORE_DAMAGED : status_of_lmdb(errno);
    if (fstat(store->watch_fd, &found) != 0)
        return status_of_lmdb(errno);
    return S_ISREG(found.st_mode) && found.st_size > 0 ? OK : STORE_DAMAGED;
}

static enum status open_parts(struct store *store, const char *path, uint64_t map_size)
{
    int dead = 0;
    enum status status;

    if ((status = open_watch(store, path)) != OK ||
        (status = check_pages(store->watch_fd)) != OK ||
        (status = env_open(path, map_size, &store->env)) != OK ||
        (status = status_of_lmdb(mdb_reader_check(store->env, &dead))) != OK ||
        (status = open_format(store)) != OK)
        return status;
    space_reserve(store);
    return env_only_examines() ? OK : redo_open(store, path);
}

enum status store_open(const char *dir, uint64_t map_size, struct store **out_store)
{
    char path[PATH_MAX];
    const enum status status = place_find_link(dir, path) ? DENIED : file_path(path, dir, "db");

    return status == OK ? open_at(path, map_size, out_store) : status;
}

enum status open_at(const char *path, uint64_t map_size, struct store **out_store)
{
    struct store *store;
    enum status status;

    if ((store = calloc(1, sizeof *store)) == NULL)
        return NO_MEMORY;
    store->watch_fd = -1;
    store->redo.file.fd = -1;
    store->thread = pthread_self();
    if ((status = open_parts(store, path, map_size)) == OK)
        *out_store = store;
    else
        store_close(&store);
    return status;
}

enum status open_again(struct store *store, const char *path)
{
    ASSERT(store->writer.handle == NULL && store->snapshots == 0);
    env_close(&store->env);
    store->failed = env_open(path, store->map_pages * store->page_size, &store->env) != OK ||
                    open_format(store) != OK;
    if (store->failed)
        return IO;
    space_reserve(store);
    return OK;
}

/* Return 0 if the open data file is in its place, ENOENT if it is not, or another errno. */
static int find_data_file(const struct store *store, char out_path[PATH_MAX])
{
    const char *directory = "";
    struct stat named;
    struct stat held;

    (void)mdb_env_get_path(store->env, &directory);
    if (store->env == NULL || file_path(out_path, directory, "data.mdb") != OK)
        return EINVAL;
    if (stat(out_path, &named) != 0 || fstat(store->watch_fd, &held) != 0)
        return errno;
    return named.st_dev == held.st_dev && named.st_ino == held.st_ino ? 0 : ENOENT;
}

bool store_is_gone(const struct store *store)
{
    char path[PATH_MAX];

    return find_data_file(store, path) == ENOENT;
}

enum status store_check_file(const struct store *store)
{
    return store_is_gone(store) ? NOT_FOUND : check_pages(store->watch_fd);
}

/* Check whether about half of the descriptors are in use, given that the lowest free number is
 * always allocated first. A burst of connections could then take those that LMDB releases while
 * it reopens. */
static bool descriptors_are_short(void)
{
    return fcntl((int)(sysconf(_SC_OPEN_MAX) / 2), F_GETFD) >= 0;
}

/* LMDB frees its page buffers only when the environment is closed, so close and reopen it. */
enum status store_give_memory_back(struct store *store)
{
    char path[PATH_MAX];

    if (store->failed || store->writer.handle != NULL || store->snapshots != 0 ||
        descriptors_are_short() || find_data_file(store, path) != 0 || access(path, W_OK) != 0)
        return AGAIN;
    return open_again(store, dirname(path));
}

bool store_is_foreign(const char *dir)
{
    CLEANUP(file_close) int fd = -1;
    char path[PATH_MAX];

    if (file_path(path, dir, "db/data.mdb") != OK)
        return false;
    fd = open(path, O_RDONLY | O_CLOEXEC);
    return fd >= 0 && check_is_foreign(fd);
}

void store_close(struct store **store)
{
    if (*store == NULL)
        return;
    ASSERT(!(*store)->writer.open);
    if ((*store)->writer.handle != NULL) /* the redo log has all its writes */
        mdb_txn_abort((*store)->writer.handle);
    deferred_done(&(*store)->deferred);
    redo_file_close(&(*store)->redo.file);
    env_close(&(*store)->env);
    file_close(&(*store)->watch_fd);
    free(*store);
    *store = NULL;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* create.c - Create an empty store. */
#include "daemon/io/store.h"

#include "daemon/io/file.h"
#include "daemon/io/store/env.h"
#include "daemon/io/store/meta.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/status.h"
#include "daemon/io/store/table.h"
#include "daemon/io/store/temporary.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define MAP_SIZE_NEW (1024 * 1024)

static enum status sync_directory(const char *path)
{
    CLEANUP(file_close) int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    return fd >= 0 && fsync(fd) == 0 ? OK : status_of_lmdb(errno);
}

static enum status put_format(MDB_txn *txn, MDB_dbi meta)
{
    uint8_t bytes[8];
    struct packer packer = { bytes };
    MDB_val key = { strlen(META_FORMAT), (void *)(uintptr_t)META_FORMAT };
    MDB_val value = { sizeof bytes, bytes };

    pack_u64(&packer, STORE_FORMAT);
    return status_of_lmdb(mdb_put(txn, meta, &key, &value, 0));
}

static enum status fill_environment(const char *path)
{
    CLEANUP(env_close) MDB_env *env = NULL;
    MDB_dbi tables[TABLE_COUNT];
    MDB_txn *txn = NULL;
    enum status status;

    if ((status = env_open(path, MAP_SIZE_NEW, &env)) != OK ||
        (status = status_of_lmdb(mdb_txn_begin(env, NULL, 0, &txn))) != OK)
        return status;
    if ((status = table_open_all(txn, MDB_CREATE, tables)) != OK ||
        (status = put_format(txn, tables[TABLE_META])) != OK) {
        mdb_txn_abort(txn);
        return status;
    }
    if ((status = status_of_lmdb(mdb_txn_commit(txn))) != OK)
        return status;
    return status_of_lmdb(mdb_env_sync(env, 1));
}

enum status store_create(const char *dir)
{
    char temporary[PATH_MAX];
    char path[PATH_MAX];
    struct stat there;
    enum status status = file_path(path, dir, "db");

    if (status != OK)
        return status;
    if (lstat(path, &there) == 0)
        return EXISTS;
    if (errno != ENOENT)
        return status_of_lmdb(errno);
    if ((status = temporary_make(dir, temporary)) != OK)
        return status;
    if ((status = fill_environment(temporary)) == OK &&
        (status = sync_directory(temporary)) == OK && rename(temporary, path) != 0)
        status = status_of_lmdb(errno);
    if (status == OK)
        return sync_directory(dir);
    temporary_remove(dir);
    return status;
}

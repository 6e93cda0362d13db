/* SPDX-License-Identifier: MPL-2.0 */
/* install.c - Create a store from a backup's entries.
 *
 * The store is complete and synced before it is renamed into place. */
#include "daemon/io/store.h"

#include "daemon/io/file.h"
#include "daemon/io/store/entries.h"
#include "daemon/io/store/open.h"
#include "daemon/io/store/state.h"
#include "daemon/io/store/status.h"
#include "daemon/io/store/temporary.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/stat.h>

/* The setting store_size allows a larger store than the default.  A small entry takes a few
 * times as much space in LMDB's pages as in a backup. */
static uint64_t map_size_for(const struct byte_range *bytes)
{
    const uint64_t defaults = 1 + bytes->size / (STORE_SIZE_DEFAULT / 4);

    return MIN(defaults * STORE_SIZE_DEFAULT, STORE_SIZE_MAX);
}

/* Open the new store once as a check. Well-formed entries may still not make a complete
 * store. */
static enum status fill_directory(const char *temporary, const struct byte_range *bytes)
{
    struct store *store = NULL;
    char path[PATH_MAX];
    enum status status = file_path(path, temporary, "data.mdb");

    if (status != OK || (status = entries_fill(bytes, temporary, map_size_for(bytes))) != OK ||
        (status = open_at(temporary, map_size_for(bytes), &store)) != OK)
        return status;
    status = store->redo.state == REDO_NONE ? OK : INVALID; /* a backup never refers to a log */
    store_close(&store);
    return status == OK ? file_sync_parent(path) : status;
}

/* Return EXISTS if the existing store's entries differ from those in `bytes`. */
static enum status check_made_of(const char *path, const struct byte_range *bytes)
{
    CLEANUP(store_close) struct store *store = NULL;

    return open_at(path, map_size_for(bytes), &store) == OK && entries_match(bytes, store) == OK
               ? OK
               : EXISTS;
}

enum status store_install(const char *dir, const struct byte_range *bytes)
{
    char temporary[PATH_MAX];
    char path[PATH_MAX];
    struct stat there;
    enum status status = file_path(path, dir, "db");

    if (status != OK)
        return status;
    if (lstat(path, &there) == 0)
        return check_made_of(path, bytes);
    if ((status = temporary_make(dir, temporary)) != OK)
        return status;
    if ((status = fill_directory(temporary, bytes)) == OK && rename(temporary, path) != 0)
        status = status_of_lmdb(errno);
    if (status == OK)
        return file_sync_parent(path);
    temporary_remove(dir);
    return status;
}

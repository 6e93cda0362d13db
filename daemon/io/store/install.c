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
#include <sys/stat.h>

/* Open the new store once as a check. Well-formed entries may still not make a complete
 * store. */
static enum status fill_directory(const char *temporary, int fd, uint64_t size)
{
    struct store *store = NULL;
    char path[PATH_MAX];
    enum status status = file_path(path, temporary, "data.mdb");

    if (status != OK ||
        (status = entries_fill(fd, size, temporary, STORE_SIZE_DEFAULT)) != OK ||
        (status = open_at(temporary, STORE_SIZE_DEFAULT, &store)) != OK)
        return status;
    status = store->redo.state == REDO_NONE ? OK : INVALID; /* a backup never refers to a log */
    store_close(&store);
    return status == OK ? file_sync_parent(path) : status;
}

/* Return EXISTS if the existing store's entries differ from those in fd. */
static enum status check_made_of(const char *path, int fd, uint64_t size)
{
    CLEANUP(store_close) struct store *store = NULL;

    return open_at(path, STORE_SIZE_DEFAULT, &store) == OK &&
                   entries_match(fd, size, store) == OK
               ? OK
               : EXISTS;
}

enum status store_install(const char *dir, int fd, uint64_t size)
{
    char temporary[PATH_MAX];
    char path[PATH_MAX];
    struct stat there;
    enum status status = file_path(path, dir, "db");

    if (status != OK)
        return status;
    if (lstat(path, &there) == 0)
        return check_made_of(path, fd, size);
    if ((status = temporary_make(dir, temporary)) != OK)
        return status;
    if ((status = fill_directory(temporary, fd, size)) == OK && rename(temporary, path) != 0)
        status = status_of_lmdb(errno);
    if (status == OK)
        return file_sync_parent(path);
    temporary_remove(dir);
    return status;
}

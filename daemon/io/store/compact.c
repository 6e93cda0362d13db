/* SPDX-License-Identifier: MPL-2.0 */
/* compact.c - Copy the store's entries into a new environment, which replaces the old one.
 *
 * LMDB never wipes data. Deleted bytes remain in free pages, in the gaps of used pages, and
 * after the end of long values, whose buffers held other data before. LMDB's own compacting
 * copy preserves those ends. This file therefore copies the entries one by one, so that no new
 * buffer ever holds deleted data. */
#include "daemon/io/store.h"

#include "daemon/io/fault.h"
#include "daemon/io/file.h"
#include "daemon/io/notify.h"
#include "daemon/io/store/filler.h"
#include "daemon/io/store/marker.h"
#include "daemon/io/store/open.h"
#include "daemon/io/store/status.h"
#include "daemon/io/store/table.h"
#include "daemon/io/store/temporary.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>

static enum status copy_table(struct store_txn *from, enum table table, struct filler *filler)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    struct slice key;
    struct slice value;
    enum status status = table_scan_open(from, table, SLICE_NONE, &scan);

    while (status == OK && (status = table_scan_next(&scan, &key, &value)) == OK) {
        notify_alive();
        if (table != TABLE_META || redo_strip(key, &value))
            status = filler_put(filler, table, key, value);
    }
    return status == NOT_FOUND ? OK : status;
}

static enum status copy_entries(struct store *store, const char *path, uint64_t map_size)
{
    CLEANUP(filler_close) struct filler filler = { .env = NULL };
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status;

    if ((status = filler_open(path, map_size, &filler)) != OK ||
        (status = store_begin_read(store, &txn)) != OK)
        return status;
    for (int table = 0; table < TABLE_COUNT && status == OK; table++)
        status = copy_table(&txn, (enum table)table, &filler);
    return status == OK ? filler_finish(&filler) : status;
}

/* Give the copy a marker for its own data file, with the id in DIR's marker file as the
 * previous id. After a crash at any point, the directory is then not mistaken for a copy. */
static enum status finish_copy(const char *temporary, const char *dir, uint64_t map_size)
{
    struct store *copy = NULL;
    enum status status = open_at(temporary, map_size, &copy);

    if (status == OK)
        status = marker_put_copy(copy, dir);
    store_close(&copy);
    return status;
}

static enum status put_in_place(const char *temporary, const char *path)
{
    char from[PATH_MAX];
    char to[PATH_MAX];
    enum status status;

    if ((status = file_path(from, temporary, "data.mdb")) != OK ||
        (status = file_path(to, path, "data.mdb")) != OK)
        return status;
    if (rename(from, to) != 0)
        return status_of_lmdb(errno);
    return file_sync_parent(to);
}

enum status store_compact(struct store **store, const char *dir)
{
    const uint64_t map_size = (*store)->map_pages * (*store)->page_size;
    char temporary[PATH_MAX];
    char path[PATH_MAX];
    enum status status;

    ASSERT(!(*store)->writer.open);
    /* The redo log also holds deleted data. */
    if ((status = store_end_log(*store)) != OK || (status = file_path(path, dir, "db")) != OK ||
        (status = temporary_make(dir, temporary)) != OK)
        return status;
    if ((status = copy_entries(*store, temporary, map_size)) == OK)
        status = finish_copy(temporary, dir, map_size);
    if (status == OK && fault_at("store.compact.before"))
        status = IO;
    if (status == OK) {
        store_close(store);
        status = put_in_place(temporary, path);
        if (status == OK && fault_at("store.compact.after"))
            status = IO;
        temporary_remove(dir);
        if (status == OK && (status = store_open(dir, map_size, store)) == OK)
            return store_marker_renew(*store, dir);
        return *store == NULL && store_open(dir, map_size, store) != OK ? IO : status;
    }
    temporary_remove(dir);
    return status;
}

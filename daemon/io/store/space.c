/* SPDX-License-Identifier: MPL-2.0 */
/* space.c - Measure the used and free space in the store. */
#include "daemon/io/store/space.h"

#include "daemon/io/store/state.h"
#include "daemon/io/store/status.h"

#include <string.h>
#include <sys/stat.h>

#define RESERVE_PAGES_MIN 64
#define RESERVE_SIZE_MAX (1024ull * 1024 * 1024)

void space_reserve(struct store *store)
{
    MDB_envinfo info = { 0 };
    MDB_stat stat = { 0 };
    uint64_t reserve_max;

    (void)mdb_env_info(store->env, &info);
    (void)mdb_env_stat(store->env, &stat);
    store->page_size = stat.ms_psize;
    store->map_pages = info.me_mapsize / store->page_size;
    store->reserve_pages = store->map_pages / 8;
    reserve_max = RESERVE_SIZE_MAX / store->page_size;
    if (store->reserve_pages > reserve_max)
        store->reserve_pages = reserve_max;
    if (store->reserve_pages < RESERVE_PAGES_MIN)
        store->reserve_pages = RESERVE_PAGES_MIN;
}

/* Count the pages that were freed before transaction `before`. In LMDB's free list, the key is
 * the transaction that freed the pages, and the value starts with their count. */
static enum status count_free_pages(struct store *store, size_t before, uint64_t *out_count)
{
    MDB_cursor *cursor = NULL;
    MDB_txn *txn = NULL;
    MDB_val key;
    MDB_val value;
    size_t freed = 0;
    uint64_t count = 0;
    int code = mdb_txn_begin(store->env, NULL, MDB_RDONLY, &txn);

    if (code != 0)
        return status_of_lmdb(code);
    if ((code = mdb_cursor_open(txn, 0, &cursor)) == 0) {
        while ((code = mdb_cursor_get(cursor, &key, &value, MDB_NEXT)) == 0) {
            size_t pages = 0;

            if (key.mv_size == sizeof freed)
                memcpy(&freed, key.mv_data, sizeof freed);
            if (freed < before && value.mv_size >= sizeof pages)
                memcpy(&pages, value.mv_data, sizeof pages);
            count += pages;
        }
        mdb_cursor_close(cursor);
    }
    mdb_txn_abort(txn);
    if (code != MDB_NOTFOUND)
        return status_of_lmdb(code);
    *out_count = count;
    return OK;
}

uint64_t store_used_bytes(struct store *store)
{
    MDB_envinfo info = { 0 };
    uint64_t unused = 0;

    (void)mdb_env_info(store->env, &info);
    if (count_free_pages(store, SIZE_MAX, &unused) != OK || unused > info.me_last_pgno)
        unused = 0;
    return (info.me_last_pgno + 1 - unused) * store->page_size;
}

uint64_t store_file_bytes(struct store *store)
{
    struct stat found;

    return fstat(store->watch_fd, &found) == 0 ? (uint64_t)found.st_size : 0;
}

/* The next transaction cannot reuse the pages that the last one freed. The free list is read
 * only when the file has nearly reached the end of the map. */
enum status space_left(struct store *store, uint64_t *out_pages)
{
    MDB_envinfo info = { 0 };
    uint64_t used;
    uint64_t left;
    uint64_t unused = 0;
    enum status status;

    (void)mdb_env_info(store->env, &info);
    used = info.me_last_pgno + 1;
    left = store->map_pages > used ? store->map_pages - used : 0;
    if (left < store->reserve_pages) {
        if ((status = count_free_pages(store, info.me_last_txnid, &unused)) != OK)
            return status;
        left += unused;
    }
    *out_pages = left;
    return OK;
}

enum status space_check_growth(struct store *store)
{
    if (store->writer.space >= store->reserve_pages)
        return OK;
    return status_of_write(store, MDB_MAP_FULL);
}

bool store_has_space(struct store *store)
{
    uint64_t pages;

    if (space_left(store, &pages) != OK || pages < store->reserve_pages)
        return false;
    return store_full_cause(store) == FULL_STORE || status_file_can_grow(store);
}

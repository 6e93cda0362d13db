/* SPDX-License-Identifier: MPL-2.0 */
/* release.c - Make the pages of a large deletion available in a full store. */
#include "daemon/io/store.h"

#include "daemon/io/store/space.h"
#include "daemon/io/store/state.h"

#define SMALL_COMMIT_PAGES 32 /* more than store_release_freed() itself frees */
#define META_RELEASED "released"

enum status store_release_freed(struct store *store)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    uint64_t usable;
    enum status status;

    if ((status = space_left(store, &usable)) != OK || usable >= store->reserve_pages ||
        store->map_pages <
            store_used_bytes(store) / store->page_size + usable + SMALL_COMMIT_PAGES)
        return status;
    if ((status = store_begin_write(store, &txn)) != OK ||
        (status = store_put_meta_uint(&txn, META_RELEASED, 1)) != OK)
        return status;
    return store_commit_turn(&txn);
}

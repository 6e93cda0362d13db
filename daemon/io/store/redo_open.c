/* SPDX-License-Identifier: MPL-2.0 */
/* redo_open.c - Find and check the redo log at startup.  redo.c describes "store.redo". */
#include "daemon/io/store/redo_open.h"

#include "daemon/io/file.h"
#include "daemon/io/store/meta.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/redo.h"
#include "daemon/io/store/status.h"
#include "daemon/io/store/table.h"
#include "proto/bug.h"

enum status redo_open(struct store *store, const char *path)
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

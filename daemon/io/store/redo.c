/* SPDX-License-Identifier: MPL-2.0 */
/* redo.c - Encode and replay the records of the redo log, and make checkpoints.
 *
 * A record's body is a sequence of writes. Each is table 1, key size 2, value size 4 (ffffffff
 * for a delete), key and value. This example sets "boot" to 7 in meta:
 *
 *   00 0004 00000008 626f6f74 0000000000000007
 *
 * In meta, "store.redo" identifies the log: id 16, round 8, size 4. */
#include "daemon/io/store/redo.h"

#include "daemon/io/store/meta.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/status.h"
#include "daemon/io/store/table.h"
#include "proto/bug.h"

#include <string.h>
#include <sys/resource.h>
#include <sys/statvfs.h>

#define DELETED UINT32_MAX
#define WRITE_LEAD_SIZE 7
#define NAME_SIZE (REDO_ID_SIZE + 8 + 4)
/* The most writes between checkpoints. Each may hold a page in memory until the checkpoint. */
#define WRITES_MAX 4096
/* Use a log only while this multiple of its size is free, so that the checkpoint has space for
 * everything that the log accepted. */
#define ROOM_FACTOR 32
#define PAUSE_TURNS 100

static int put(struct store *store, MDB_txn *txn, unsigned table, struct slice key,
               const struct slice *value)
{
    MDB_val k = { key.size, (void *)(uintptr_t)key.data };
    int code = deferred_settle(store, txn, table, key);

    if (code != 0)
        return code;
    if (value != NULL)
        return mdb_put(txn, store->tables[table], &k,
                       &(MDB_val){ value->size, (void *)(uintptr_t)value->data }, 0);
    code = mdb_del(txn, store->tables[table], &k, NULL);
    return code == MDB_NOTFOUND ? 0 : code;
}

static bool has_room(const struct store *store, uint32_t size)
{
    const uint64_t needed = (uint64_t)ROOM_FACTOR * size;
    struct statvfs disk;
    struct rlimit limit;
    MDB_envinfo info;

    if (mdb_env_info(store->env, &info) != 0 || fstatvfs(store->watch_fd, &disk) != 0 ||
        getrlimit(RLIMIT_FSIZE, &limit) != 0)
        return false;
    return info.me_last_pgno + store->reserve_pages + needed / store->page_size <
               store->map_pages &&
           info.me_last_pgno * store->page_size + needed < limit.rlim_cur &&
           needed < (uint64_t)disk.f_bavail * disk.f_frsize;
}

/* --- records ------------------------------------------------------------------------------ */

bool store_checkpoint_is_due(const struct store *store)
{
    return store->redo.file.end > REDO_BLOCK;
}

void redo_note(struct redo *redo, unsigned table, struct slice key, const struct slice *value)
{
    const size_t size = value != NULL ? value[0].size + value[1].size : 0;
    struct packer packer;

    if (redo->state != REDO_OPEN || redo->body_size > REDO_BODY_MAX ||
        (value == NULL && BUG(DELETE_NOT_LOGGED)))
        return;
    packer.at = redo->file.record + REDO_LEAD_SIZE + redo->body_size;
    redo->body_size += WRITE_LEAD_SIZE + key.size + size;
    if (redo->body_size > REDO_BODY_MAX)
        return;
    pack_u8(&packer, table);
    pack_u16(&packer, (uint16_t)key.size);
    pack_u32(&packer, value != NULL ? (uint32_t)size : DELETED);
    pack_bytes(&packer, key.data, key.size);
    for (int part = 0; value != NULL && part < 2; part++)
        pack_bytes(&packer, value[part].data, value[part].size);
}

enum status redo_append(struct store *store)
{
    struct redo *redo = &store->redo;
    int error;

    if (redo->state == REDO_OPEN && !store_checkpoint_is_due(store) &&
        !has_room(store, redo->file.size))
        redo->state = REDO_SEALED;
    if (redo->state != REDO_OPEN || redo->checkpoint_asked ||
        redo->writes + store->writer.writes > WRITES_MAX ||
        !redo_file_fits(&redo->file, redo->body_size))
        return AGAIN;
    if ((error = redo_file_append(&redo->file, redo->body_size)) != 0) {
        redo->state = REDO_SEALED;
        return status_of_write(store, error) == NO_SPACE ? AGAIN : IO;
    }
    redo->writes += store->writer.writes;
    return OK;
}

static enum status replay_body(struct store *store, MDB_txn *txn, struct slice body)
{
    struct unpacker unpacker = unpacker_of(body);
    int code = 0;

    while (code == 0 && !unpacked_all(&unpacker)) {
        const unsigned table = unpack_u8(&unpacker);
        const size_t key_size = unpack_u16(&unpacker);
        const uint32_t size = unpack_u32(&unpacker);
        const struct slice key = unpack_slice(&unpacker, key_size);
        const struct slice value = unpack_slice(&unpacker, size == DELETED ? 0 : size);

        if (unpacker.bad || table >= TABLE_COUNT || key_size == 0 ||
            key_size > (size_t)mdb_env_get_maxkeysize(store->env))
            return STORE_DAMAGED;
        code = put(store, txn, table, key, size == DELETED ? NULL : &value);
    }
    return status_of_write(store, code);
}

enum status redo_replay(struct store *store, MDB_txn *txn)
{
    struct redo_file *file = &store->redo.file;
    enum status status = OK;

    for (uint32_t at = REDO_BLOCK; at < file->end && status == OK;) {
        struct slice body;

        if (redo_file_read(file, &at, &body) != 0)
            return IO; /* the record was readable before */
        if (at < file->end || !BUG(LAST_RECORD_SKIPPED))
            status = replay_body(store, txn, body);
    }
    return status;
}

/* --- the data file's reference to its log ------------------------------------------------- */

static int put_number(struct store *store, MDB_txn *txn, const char *name, uint64_t number)
{
    uint8_t bytes[8];

    pack_u64(&(struct packer){ bytes }, number);
    return put(store, txn, TABLE_META, slice_of_text(name),
               &(struct slice){ bytes, sizeof bytes });
}

static uint64_t without_pending(struct slice format)
{
    struct unpacker unpacker = unpacker_of(format);

    return unpack_u64(&unpacker) & ~FORMAT_WITH_PENDING;
}

/* Store the format number with these bits. */
static int put_format(struct store *store, MDB_txn *txn, uint64_t bits)
{
    MDB_val key = { strlen(META_FORMAT), (void *)(uintptr_t)META_FORMAT };
    MDB_val old;
    const int code = mdb_get(txn, store->tables[TABLE_META], &key, &old);

    if (code != 0)
        return code == MDB_NOTFOUND ? MDB_CORRUPTED : code;
    return put_number(store, txn, META_FORMAT,
                      without_pending(slice_of(old.mv_data, old.mv_size)) | bits);
}

static int put_name(struct store *store, MDB_txn *txn, uint64_t round)
{
    uint8_t name[NAME_SIZE];
    struct packer packer = { name };
    const int code = put_format(store, txn, FORMAT_WITH_REDO);

    pack_bytes(&packer, store->redo.file.id, REDO_ID_SIZE);
    pack_u64(&packer, round);
    pack_u32(&packer, store->redo.file.size);
    return code != 0 ? code
                     : put(store, txn, TABLE_META, slice_of_text(META_REDO),
                           &(struct slice){ name, sizeof name });
}

bool redo_strip(struct slice key, struct slice *value)
{
    static thread_local uint8_t format[8];

    if (slice_is_text(key, META_FORMAT)) {
        pack_u64(&(struct packer){ format }, without_pending(*value));
        *value = slice_of(format, sizeof format);
    }
    return !slice_equal(key, slice_of_text(META_REDO)) &&
           !slice_begins(key, slice_of_text(META_DEFERRED));
}

bool redo_is_stripped(struct slice key, struct slice value)
{
    struct unpacker unpacker = unpacker_of(value);

    if (slice_is_text(key, META_FORMAT))
        return (unpack_u64(&unpacker) & FORMAT_WITH_PENDING) == 0;
    return redo_strip(key, &value);
}

/* --- checkpoints -------------------------------------------------------------------------- */

/* Commit if `code`, the result of the previous steps, is 0. Otherwise abort. */
static enum status commit(struct store *store, MDB_txn *txn, int code)
{
    if (code == 0)
        code = deferred_commit(store, txn);
    else
        mdb_txn_abort(txn);
    return status_of_write(store, code);
}

static enum status begin_log(struct store *store, MDB_txn *txn, uint32_t size)
{
    struct redo *redo = &store->redo;
    enum status status;
    bool made;

    if (redo->pause > 0)
        redo->pause--;
    if (size == 0 || redo->pause > 0 || !has_room(store, size))
        return commit(store, txn, 0);
    made = redo_file_make(&redo->file, size) == 0;
    if (!made) /* a partial file may take the space that this turn needs */
        (void)redo_file_remove(&redo->file);
    status = commit(store, txn, made ? put_name(store, txn, 0) : 0);
    /* Keep the file after a failure, because the commit may have reached the disk anyway. */
    if (made && status == OK)
        redo->state = REDO_OPEN;
    else
        redo->pause = PAUSE_TURNS;
    return status;
}

static enum status end_log(struct store *store, MDB_txn *txn)
{
    struct redo *redo = &store->redo;
    int code = put(store, txn, TABLE_META, slice_of_text(META_REDO), NULL);
    enum status status;

    if (code == 0)
        code = put_format(store, txn, 0);
    if (code == 0 && redo->lost)
        code = put_number(store, txn, META_REDO_LOST, 1);
    if ((status = commit(store, txn, code)) != OK)
        return status;
    redo->state = REDO_NONE;
    redo->lost = false;
    (void)redo_file_remove(&redo->file); /* now unused; store_end_log() checks the removal */
    return OK;
}

/* Update the header first, so that a log from before any checkpoint is recognized as
 * outdated. */
static enum status next_round(struct store *store, MDB_txn *txn)
{
    struct redo *redo = &store->redo;
    const int error = redo_file_announce(&redo->file);
    enum status status;

    redo->state = REDO_SEALED; /* reopened below on success */
    if (error != 0 && status_of_write(store, error) == NO_SPACE)
        return end_log(store, txn);
    if (error != 0 || redo_file_flush(&redo->file) != 0) {
        mdb_txn_abort(txn);
        return IO;
    }
    status = commit(store, txn, put_name(store, txn, redo->file.round + 1));
    if (status != OK)
        return status;
    redo->state = REDO_OPEN;
    redo->file.round += !BUG(ROUND_NOT_COUNTED);
    redo_file_rewind(&redo->file);
    return OK;
}

enum status redo_checkpoint(struct store *store, MDB_txn *txn, uint32_t new_size)
{
    store->redo.checkpoint_asked = false;
    store->redo.writes = 0;
    if (store->redo.state == REDO_NONE)
        return begin_log(store, txn, new_size);
    return store->redo.state == REDO_OPEN ? next_round(store, txn) : end_log(store, txn);
}

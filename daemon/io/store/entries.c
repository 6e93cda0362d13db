/* SPDX-License-Identifier: MPL-2.0 */
/* entries.c - Serialize a store's entries, and create or compare a store from them.
 *
 * A backup holds entries instead of LMDB's pages, because LMDB trusts its pages without
 * checking them. The format starts with the number of tables (1 byte). The tables follow in the
 * order of STORE_TABLES, each with its entries in ascending key order. An entry is the key's
 * size (2), the value's size (4), the key and the value. A key size of 0 (2) ends a table. */
#include "daemon/io/store/entries.h"

#include "daemon/io/notify.h"
#include "daemon/io/store/filler.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/table.h"

#include <string.h>

#define KEY_SIZE_MAX 511 /* LMDB's limit */
#define VALUE_SIZE_MAX ((size_t)1024 * 1024)
#define SIZES_SIZE 6
#define BUFFER_SIZE (SIZES_SIZE + KEY_SIZE_MAX + VALUE_SIZE_MAX)

/* --- writing ------------------------------------------------------------------------------ */

static enum status write_entry(entries_put *put, void *context, struct slice key,
                               struct slice value)
{
    uint8_t sizes[SIZES_SIZE];
    struct packer packer = { sizes };
    enum status status;

    if (key.size == 0 || key.size > KEY_SIZE_MAX || value.size > VALUE_SIZE_MAX)
        return TOO_LARGE;
    notify_alive(); /* on a full disk this runs in the event loop; elsewhere it is a no-op */
    pack_u16(&packer, (uint16_t)key.size);
    pack_u32(&packer, (uint32_t)value.size);
    if ((status = put(context, slice_of(sizes, sizeof sizes))) != OK ||
        (status = put(context, key)) != OK)
        return status;
    return put(context, value);
}

static enum status write_table(struct store_txn *txn, enum table table, entries_put *put,
                               void *context)
{
    static const uint8_t end[2] = { 0 };
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    struct slice key;
    struct slice value;
    enum status status = table_scan_open(txn, table, SLICE_NONE, &scan);

    while (status == OK && (status = table_scan_next(&scan, &key, &value)) == OK)
        if (table != TABLE_META || redo_strip(key, &value))
            status = write_entry(put, context, key, value);
    return status == NOT_FOUND ? put(context, slice_of(end, sizeof end)) : status;
}

enum status entries_write(struct store *store, entries_put *put, void *context)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    const uint8_t tables = TABLE_COUNT;
    enum status status = store_begin_read(store, &txn);

    if (status == OK)
        status = put(context, slice_of(&tables, 1));
    for (int table = 0; table < TABLE_COUNT && status == OK; table++)
        status = write_table(&txn, (enum table)table, put, context);
    return status;
}

/* --- reading ------------------------------------------------------------------------------ */

/* Only one file is read at a time. */
static uint8_t buffer[BUFFER_SIZE];

struct entries {
    struct byte_range unread;
    size_t at; /* the buffered bytes from `at` to `end` are unconsumed */
    size_t end;
    unsigned tables; /* the number of tables */
    unsigned table;
    size_t last_size; /* of this table's previous key; 0 if none */
    uint8_t last[KEY_SIZE_MAX];
};

/* Consume the next `size` bytes, at most BUFFER_SIZE. Return INVALID if there are fewer. */
static enum status take(struct entries *entries, size_t size, struct slice *out)
{
    const size_t held = entries->end - entries->at;

    if (held < size) {
        const size_t room = BUFFER_SIZE - held;
        const size_t more = entries->unread.size < room ? (size_t)entries->unread.size : room;
        enum status status;

        if (held + more < size)
            return INVALID;
        memmove(buffer, buffer + entries->at, held);
        if ((status = byte_range_take(&entries->unread, buffer + held, more)) != OK)
            return status;
        entries->at = 0;
        entries->end = held + more;
    }
    *out = slice_of(buffer + entries->at, size);
    entries->at += size;
    return OK;
}

static enum status entries_begin(const struct byte_range *bytes, struct entries *out)
{
    struct slice tables = SLICE_NONE;
    enum status status;

    *out = (struct entries){ .unread = *bytes };
    if ((status = take(out, 1, &tables)) != OK)
        return status;
    out->tables = tables.data[0];
    return out->tables == TABLE_COUNT ? OK : UNSUPPORTED;
}

/* Read the size of the next key, moving on to later tables as needed. Return NOT_FOUND at the
 * end. */
static enum status take_key_size(struct entries *entries, uint16_t *out_size)
{
    struct unpacker unpacker;
    struct slice bytes;
    enum status status;

    while (entries->table < entries->tables) {
        if ((status = take(entries, 2, &bytes)) != OK)
            return status;
        unpacker = unpacker_of(bytes);
        if ((*out_size = unpack_u16(&unpacker)) != 0)
            return OK;
        entries->table++;
        entries->last_size = 0;
    }
    return entries->unread.size == 0 && entries->at == entries->end ? NOT_FOUND : INVALID;
}

/* Return NOT_FOUND after the last entry. The slices are valid until the next call. */
static enum status next_entry(struct entries *entries, struct slice *out_key,
                              struct slice *out_value)
{
    struct unpacker unpacker;
    uint16_t key_size = 0;
    uint32_t value_size;
    struct slice bytes = SLICE_NONE;
    enum status status;

    if ((status = take_key_size(entries, &key_size)) != OK ||
        (status = take(entries, 4, &bytes)) != OK)
        return status;
    unpacker = unpacker_of(bytes);
    value_size = unpack_u32(&unpacker);
    if (key_size > KEY_SIZE_MAX || value_size > VALUE_SIZE_MAX)
        return INVALID;
    if ((status = take(entries, (size_t)key_size + value_size, &bytes)) != OK)
        return status;
    *out_key = slice_of(bytes.data, key_size);
    *out_value = slice_of(bytes.data + key_size, value_size);
    if (slice_compare(slice_of(entries->last, entries->last_size), *out_key) >= 0)
        return INVALID;
    /* Pending writes would change the store after it was restored.  No backup has any. */
    if (entries->table == TABLE_META && !redo_is_stripped(*out_key, *out_value))
        return INVALID;
    memcpy(entries->last, out_key->data, key_size);
    entries->last_size = key_size;
    return OK;
}

enum status entries_check(const struct byte_range *bytes)
{
    struct entries entries;
    struct slice key;
    struct slice value;
    enum status status = entries_begin(bytes, &entries);

    while (status == OK)
        status = next_entry(&entries, &key, &value);
    return status == NOT_FOUND ? OK : status;
}

enum status entries_fill(const struct byte_range *bytes, const char *path, uint64_t map_size)
{
    CLEANUP(filler_close) struct filler filler = { .env = NULL };
    struct entries entries;
    struct slice key;
    struct slice value;
    enum status status = entries_begin(bytes, &entries);

    if (status == OK)
        status = filler_open(path, map_size, &filler);
    while (status == OK && (status = next_entry(&entries, &key, &value)) == OK)
        status = filler_put(&filler, (enum table)entries.table, key, value);
    return status == NOT_FOUND ? filler_finish(&filler) : status;
}

static enum status match_counts(struct store_txn *txn, const uint64_t counted[TABLE_COUNT])
{
    uint64_t count = 0;
    enum status status;

    for (int table = 0; table < TABLE_COUNT; table++) {
        if ((status = table_count(txn, (enum table)table, &count)) != OK)
            return status;
        if (count != counted[table])
            return EXISTS;
    }
    return OK;
}

static enum status match_all(struct entries *entries, struct store_txn *txn)
{
    uint64_t counted[TABLE_COUNT] = { 0 };
    struct slice key = SLICE_NONE;
    struct slice value = SLICE_NONE;
    struct slice held = SLICE_NONE;
    enum status status;

    while ((status = next_entry(entries, &key, &value)) == OK) {
        counted[entries->table]++;
        status = table_get(txn, (enum table)entries->table, key, &held);
        if (status == NOT_FOUND || (status == OK && !slice_equal(held, value)))
            return EXISTS;
        if (status != OK)
            return status;
    }
    return status == NOT_FOUND ? match_counts(txn, counted) : status;
}

enum status entries_match(const struct byte_range *bytes, struct store *store)
{
    struct entries entries;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status = entries_begin(bytes, &entries);

    if (status == OK)
        status = store_begin_read(store, &txn);
    return status == OK ? match_all(&entries, &txn) : status;
}

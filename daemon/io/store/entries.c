/* SPDX-License-Identifier: MPL-2.0 */
/* entries.c - Serialize a store's entries, and create or compare a store from them.
 *
 * A backup holds entries instead of LMDB's pages, because LMDB trusts its pages without
 * checking them. The format starts with the number of tables (1 byte). The tables follow in the
 * order of STORE_TABLES, each with its entries in ascending key order. An entry is the key's
 * size (2), the value's size (4), the key and the value. A key size of 0 (2) ends a table.
 *
 * These sizes hold any entry that LMDB accepts. The reader takes a value in parts, so its
 * memory does not depend on a size in the file. */
#include "daemon/io/store/entries.h"

#include "daemon/io/notify.h"
#include "daemon/io/store/filler.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/table.h"

#include <string.h>
#include <sys/param.h>

#define KEY_SIZE_MAX 511 /* LMDB's limit */
#define SIZES_SIZE 6
#define SMALL_ENTRY_SIZE 2048
#define BUFFER_SIZE ((size_t)256 * 1024)

/* --- writing ------------------------------------------------------------------------------ */

struct writing {
    struct store_txn *txn;
    const char *only;
    uint32_t
        generations[TIERS_PUBLISHED + KEPT_STATES_MAX]; /* of that feed; the first counts */
    size_t count;
    entries_put *put;
    void *context;
};

static enum status write_entry(const struct writing *writing, struct slice key,
                               struct slice value)
{
    uint8_t bytes[SMALL_ENTRY_SIZE];
    struct packer packer = { bytes };
    const size_t lead = SIZES_SIZE + key.size;

    if (key.size == 0 || key.size > KEY_SIZE_MAX || (uint32_t)value.size != value.size)
        return STORE_DAMAGED;
    notify_alive(); /* on a full disk this runs in the event loop; elsewhere it is a no-op */
    pack_u16(&packer, (uint16_t)key.size);
    pack_u32(&packer, (uint32_t)value.size);
    pack_bytes(&packer, key.data, key.size);
    if (lead + value.size > sizeof bytes) {
        const enum status status = writing->put(writing->context, slice_of(bytes, lead));

        return status == OK ? writing->put(writing->context, value) : status;
    }
    if (value.size != 0)
        pack_bytes(&packer, value.data, value.size);
    return writing->put(writing->context, slice_of(bytes, lead + value.size));
}

static uint32_t generation_of(struct slice key)
{
    struct unpacker unpacker = unpacker_of(key);

    return unpack_u32(&unpacker);
}

static bool is_selected(const struct writing *writing, enum table table, struct slice key)
{
    if (writing->only == NULL)
        return true;
    switch (table) {
    case TABLE_FEEDS:
    case TABLE_HEADS:
    case TABLE_RETAINED:
        return slice_begins(key, slice_of(writing->only, strlen(writing->only) + 1));
    case TABLE_RECORDS:
    case TABLE_BY_ID:
    case TABLE_REMOVALS:
    case TABLE_SUMS:
    case TABLE_CENSUS:
        for (size_t i = 0; i < writing->count; i++)
            if (writing->generations[i] != 0 && writing->generations[i] == generation_of(key))
                return true;
        return false;
    case TABLE_STAGING:
    case TABLE_DISCARDS:
        return false;
    default:
        return true;
    }
}

/* The totals over all feeds, in generation 0, become the counters of the one feed. */
static enum status write_totals(const struct writing *writing)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    uint8_t total[4 + CENSUS_KEY_SIZE] = { 0 };
    struct slice key;
    struct slice value;
    enum status status = table_scan_open(writing->txn, TABLE_CENSUS, SLICE_NONE, &scan);

    while (status == OK && (status = table_scan_next(&scan, &key, &value)) == OK) {
        if (key.size != sizeof total || writing->generations[0] == 0 ||
            generation_of(key) != writing->generations[0])
            continue;
        memcpy(total + 4, key.data + 4, CENSUS_KEY_SIZE);
        status = write_entry(writing, slice_of(total, sizeof total), value);
    }
    return status == NOT_FOUND ? OK : status;
}

static enum status write_table(const struct writing *writing, enum table table)
{
    static const uint8_t end[2] = { 0 };
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    struct slice key;
    struct slice value;
    enum status status = table_scan_open(writing->txn, table, SLICE_NONE, &scan);

    if (status == OK && table == TABLE_CENSUS && writing->only != NULL)
        status = write_totals(writing);
    while (status == OK && (status = table_scan_next(&scan, &key, &value)) == OK)
        if (is_selected(writing, table, key) &&
            (table != TABLE_META || redo_strip(key, &value)))
            status = write_entry(writing, key, value);
    return status == NOT_FOUND ? writing->put(writing->context, slice_of(end, sizeof end))
                               : status;
}

static enum status find_generations(struct writing *writing)
{
    struct store_retained kept;
    struct store_feed feed;
    enum status status = store_get_feed(writing->txn, writing->only, &feed);

    if (status != OK)
        return status;
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        writing->generations[writing->count++] = feed.tier[tier].generation;
    for (status = store_next_retained(writing->txn, NULL, &kept); status == OK;
         status = store_next_retained(writing->txn, &kept, &kept)) {
        if (strcmp(kept.origin, writing->only) != 0)
            continue;
        if (writing->count == COUNT_OF(writing->generations))
            return TOO_LARGE;
        writing->generations[writing->count++] = kept.generation;
    }
    return status == NOT_FOUND ? OK : status;
}

enum status entries_write(struct store_txn *txn, const char *only, entries_put *put,
                          void *context)
{
    struct writing writing = { .txn = txn, .only = only, .put = put, .context = context };
    const uint8_t tables = TABLE_COUNT;
    enum status status = only == NULL ? OK : find_generations(&writing);

    if (status == OK)
        status = put(context, slice_of(&tables, 1));
    for (int table = 0; table < TABLE_COUNT && status == OK; table++)
        status = write_table(&writing, (enum table)table);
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

struct entry {
    struct slice key;
    size_t size;       /* of the whole value */
    size_t offset;     /* of `part` in the value */
    struct slice part; /* valid until the next read */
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

/* Read the part of the value that follows entry->part. */
static enum status take_part(struct entries *entries, struct entry *entry)
{
    entry->offset += entry->part.size;
    return take(entries, MIN(entry->size - entry->offset, BUFFER_SIZE), &entry->part);
}

/* Read the next key, and the first part of its value. */
static enum status take_entry(struct entries *entries, struct entry *out_entry)
{
    struct unpacker unpacker;
    uint16_t key_size = 0;
    struct entry entry = { .offset = 0 };
    struct slice bytes = SLICE_NONE;
    enum status status;

    if ((status = take_key_size(entries, &key_size)) != OK ||
        (status = take(entries, 4, &bytes)) != OK)
        return status;
    unpacker = unpacker_of(bytes);
    entry.size = unpack_u32(&unpacker);
    if (key_size > KEY_SIZE_MAX ||
        entry.size > entries->unread.size + (entries->end - entries->at))
        return INVALID;
    if ((status = take(entries, key_size, &bytes)) != OK)
        return status;
    if (slice_compare(slice_of(entries->last, entries->last_size), bytes) >= 0)
        return INVALID;
    memcpy(entries->last, bytes.data, key_size);
    entries->last_size = key_size;
    entry.key = slice_of(entries->last, key_size);
    if ((status = take_part(entries, &entry)) != OK)
        return status;
    /* Pending writes would change the store after it was restored.  No backup has any. */
    if (entries->table == TABLE_META && !redo_is_stripped(entry.key, entry.part))
        return INVALID;
    *out_entry = entry;
    return OK;
}

/* Advance to the value's next part, or else to the next entry, whose offset is then 0. `entry`
 * starts zeroed. Return NOT_FOUND after the last entry. */
static enum status next_part(struct entries *entries, struct entry *entry)
{
    return entry->offset + entry->part.size < entry->size ? take_part(entries, entry)
                                                          : take_entry(entries, entry);
}

enum status entries_check(const struct byte_range *bytes)
{
    struct entries entries;
    struct entry entry = { .size = 0 };
    enum status status = entries_begin(bytes, &entries);

    while (status == OK)
        status = next_part(&entries, &entry);
    return status == NOT_FOUND ? OK : status;
}

enum status entries_get_meta(const struct byte_range *bytes, const char *name, uint8_t *out,
                             size_t out_size, struct slice *out_value)
{
    struct entries entries;
    struct entry entry = { .size = 0 };
    enum status status = entries_begin(bytes, &entries);

    while (status == OK && (status = next_part(&entries, &entry)) == OK) {
        if (entries.table != TABLE_META)
            return NOT_FOUND;
        if (!slice_is_text(entry.key, name))
            continue;
        if (entry.size > out_size)
            return TOO_LARGE;
        *out_value = slice_of(memcpy(out, entry.part.data, entry.part.size), entry.part.size);
        break;
    }
    return status;
}

enum status entries_fill(const struct byte_range *bytes, const char *path, uint64_t map_size)
{
    CLEANUP(filler_close) struct filler filler = { .env = NULL };
    struct entries entries;
    struct entry entry = { .size = 0 };
    uint8_t *value = NULL;
    enum status status = entries_begin(bytes, &entries);

    if (status == OK)
        status = filler_open(path, map_size, &filler);
    while (status == OK && (status = next_part(&entries, &entry)) == OK) {
        if (entry.offset == 0)
            status = filler_reserve(&filler, (enum table)entries.table, entry.key, entry.size,
                                    &value);
        if (status == OK && value != NULL)
            memcpy(value + entry.offset, entry.part.data, entry.part.size);
    }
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
    struct entry entry = { .size = 0 };
    struct slice held = SLICE_NONE;
    enum status status;

    while ((status = next_part(entries, &entry)) == OK) {
        counted[entries->table] += entry.offset == 0;
        if ((status = table_get(txn, (enum table)entries->table, entry.key, &held)) != OK)
            return status == NOT_FOUND ? EXISTS : status;
        if (held.size != entry.size ||
            !slice_equal(slice_of(held.data + entry.offset, entry.part.size), entry.part))
            return EXISTS;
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

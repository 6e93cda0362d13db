/* SPDX-License-Identifier: MPL-2.0 */
/* databases.c - Store what each external database has confirmed.
 *
 * Each database is an entry in the store's meta table:
 *   "db." and its name -> [address, {origin: horizon}] */
#include "daemon/erasure/databases.h"
#include "daemon/io/store.h"
#include "daemon/turn/meta.h"

#include <stdio.h>
#include <string.h>

_Static_assert(sizeof META_DATABASE + DATABASE_NAME_SIZE <= META_NAME_SIZE, "each name fits");

static const char *key_of(const char *name, char out[META_NAME_SIZE])
{
    (void)snprintf(out, META_NAME_SIZE, META_DATABASE "%s", name);
    return out;
}

enum status databases_next(struct store_txn *txn, struct database *database)
{
    char after[META_NAME_SIZE];
    char key[META_NAME_SIZE];
    struct mp_reader reader;
    struct slice value;
    const enum status status =
        store_next_meta(txn, META_DATABASE, key_of(database->name, after), key, &value);

    if (status != OK)
        return status;
    if (!slice_copy_text(slice_of_text(key + strlen(META_DATABASE)), database->name,
                         sizeof database->name))
        return STORE_DAMAGED;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 2);
    database->address = mp_read_str(&reader, SIZE_MAX);
    database->horizons = mp_read_raw_map(&reader, SIZE_MAX, ORIGINS_MAX, CODE_SIZE);
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

enum status databases_put(struct store_txn *txn, const struct database *database)
{
    CLEANUP(mp_writer_done) struct mp_writer value = { 0 };
    char key[META_NAME_SIZE];

    mp_writer_init_heap(&value, CONTROL_SIZE_MAX);
    mp_write_array(&value, 2);
    mp_write_str(&value, database->address);
    mp_write_raw(&value, database->horizons);
    if (value.status != OK)
        return value.status;
    return store_put_meta(txn, key_of(database->name, key), mp_writer_bytes(&value));
}

enum status databases_delete(struct store_txn *txn, const char *name)
{
    char key[META_NAME_SIZE];

    return store_delete_meta(txn, key_of(name, key));
}

uint64_t databases_horizon(const struct database *database, const char *origin)
{
    uint64_t seq = 0;

    return mp_map_get_uint(database->horizons, origin, &seq) ? seq : 0;
}

enum status databases_slowest(struct store_txn *txn, const char *origin, uint64_t seq,
                              struct wire_awaited *out)
{
    struct wire_awaited slowest = { .seq = seq };
    struct database database = { .name = "" };
    enum status status;

    while ((status = databases_next(txn, &database)) == OK) {
        const uint64_t horizon = databases_horizon(&database, origin);

        if (horizon < slowest.seq) {
            memcpy(slowest.name, database.name, sizeof slowest.name);
            slowest.seq = horizon;
        }
    }
    if (status != NOT_FOUND)
        return status;
    *out = slowest;
    return OK;
}

bool databases_is_awaited(struct store_txn *txn, const char *code,
                          const struct database *database)
{
    struct store_feed feed = { .origin = "" };
    struct store_purged purged;

    /* Consider only feeds that this node holds.  The others have no horizon to confirm. */
    while (store_next_feed(txn, feed.origin, &feed) == OK) {
        const uint64_t horizon = databases_horizon(database, feed.origin);

        if (feed.tier[TIER_FEDERATION].generation != 0 &&
            horizon < feed.tier[TIER_FEDERATION].horizon &&
            store_get_purged(txn, code, feed.origin, &purged) == OK && horizon < purged.seq)
            return true;
    }
    return false;
}

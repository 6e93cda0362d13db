/* SPDX-License-Identifier: MPL-2.0 */
/* maps.c - Store the column mapping for each kind of import file:
 *
 *   "map.0a1b2c..." -> [time, map] */
#include "daemon/members/maps.h"
#include "daemon/io/clock.h"
#include "daemon/io/store.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>

_Static_assert(sizeof META_MAP + MAP_KIND_SIZE_MAX <= META_NAME_SIZE, "META_NAME_SIZE");

static void name_of(struct slice kind, char out[META_NAME_SIZE])
{
    (void)snprintf(out, META_NAME_SIZE, META_MAP "%.*s", (int)kind.size,
                   (const char *)kind.data);
}

static enum status decode(struct slice value, uint64_t *out_time_s, struct slice *out_map)
{
    struct mp_reader reader;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 2);
    *out_time_s = mp_read_uint(&reader, UINT64_MAX);
    *out_map = mp_read_raw(&reader, MAP_SIZE_MAX);
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

enum status maps_get(struct store_txn *txn, struct slice kind, struct slice *out_map)
{
    char name[META_NAME_SIZE];
    struct slice value;
    uint64_t time_s;
    enum status status;

    name_of(kind, name);
    status = store_get_meta(txn, name, &value);
    return status == OK ? decode(value, &time_s, out_map) : status;
}

/* Delete the oldest mapping if there are more than MAPS_MAX. */
static enum status forget_oldest(struct store_txn *txn)
{
    char name[META_NAME_SIZE] = "";
    char oldest[META_NAME_SIZE];
    uint64_t oldest_s = UINT64_MAX;
    struct slice value;
    struct slice map;
    size_t count = 0;
    enum status status;

    while ((status = store_next_meta(txn, META_MAP, name, name, &value)) == OK) {
        uint64_t time_s;

        if ((status = decode(value, &time_s, &map)) != OK)
            return status;
        count++;
        if (time_s < oldest_s) {
            oldest_s = time_s;
            memcpy(oldest, name, sizeof oldest);
        }
    }
    if (status != NOT_FOUND)
        return status;
    return count <= MAPS_MAX ? OK : store_delete_meta(txn, oldest);
}

enum status maps_put(struct node *node, struct slice kind, struct slice map)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };
    struct store_txn *txn = turn_write(node);
    char name[META_NAME_SIZE];
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    name_of(kind, name);
    if (map.size == 1 && map.data[0] == 0xc0)
        return turn_check(node, store_delete_meta(txn, name));
    mp_writer_init_heap(&writer, MAP_SIZE_MAX + 16);
    mp_write_array(&writer, 2);
    mp_write_uint(&writer, clock_wall_s());
    mp_write_raw(&writer, map);
    if ((status = writer.status) == OK)
        status = store_put_meta(txn, name, mp_writer_bytes(&writer));
    return turn_check(node, status == OK ? forget_oldest(txn) : status);
}

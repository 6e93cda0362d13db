/* SPDX-License-Identifier: MPL-2.0 */
/* maps.c - Handle "map.get" and "map.put", which remember how the columns of an imported file
 * map to member fields. */
#include "daemon/members/maps.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/io/store.h"
#include "daemon/turn/meta.h"

/* Check the fingerprint of the file's header row: 1 to MAP_KIND_SIZE_MAX hexadecimal digits. */
static enum status check_kind(struct request *request, struct slice *out_kind)
{
    const struct slice kind = ARGUMENT(request, header)->text;

    *out_kind = kind;
    for (size_t i = 0; i < kind.size; i++)
        if (!((kind.data[i] >= '0' && kind.data[i] <= '9') ||
              (kind.data[i] >= 'a' && kind.data[i] <= 'f')))
            *out_kind = SLICE_NONE;
    return out_kind->size > 0 && kind.size <= MAP_KIND_SIZE_MAX
               ? OK
               : request_error(
                     request, USAGE, "let chapterctl import send this request",
                     "\"header\" must be a fingerprint of at most %d hexadecimal digits",
                     MAP_KIND_SIZE_MAX);
}

enum status control_map_get(struct request *request, struct mp_writer *writer)
{
    struct maps_entry entries[MAPS_MAX];
    size_t count = 0;
    struct store_txn *txn;
    struct slice kind;
    struct slice map;
    enum status status;

    if ((status = check_kind(request, &kind)) != OK ||
        (status = request_read(request, &txn)) != OK)
        return status;
    if ((status = maps_list(txn, entries, &count)) == OK)
        status = maps_get(txn, kind, &map);
    if (status != OK && status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t reply = mp_map_begin(writer);
    mp_write_text(writer, "headers");
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++)
        mp_write_text(writer, entries[i].kind);
    mp_write_text(writer, "map");
    if (status == OK)
        mp_write_raw(writer, map);
    else
        mp_write_nil(writer);
    mp_map_end(writer, reply);
    return OK;
}

/* Check that the map is a list of strings, one for each line of the map file. */
static bool is_lines(struct slice list)
{
    struct mp_reader reader;
    size_t count;

    mp_reader_init(&reader, list);
    count = mp_read_array(&reader, SIZE_MAX);
    for (size_t i = 0; i < count; i++)
        (void)mp_read_str(&reader, SIZE_MAX);
    return mp_reader_finish(&reader) == OK && list.size <= MAP_SIZE_MAX;
}

enum status control_map_put(struct request *request, struct mp_writer *writer)
{
    static const uint8_t nil[] = { 0xc0 };
    const struct argument *map = ARGUMENT(request, map);
    struct slice kind;
    enum status status;

    if ((status = check_kind(request, &kind)) != OK)
        return status;
    if (map->given && !is_lines(map->text))
        return request_error(request, USAGE, "use a shorter map",
                             "\"map\" must be a list of strings, at most %d bytes in total",
                             MAP_SIZE_MAX);
    /* An import of unsubscriptions also remembers its answers. */
    if ((status = server_may_write_for(request, SIGNING_UNSUBSCRIPTION)) != OK)
        return status;
    status = maps_put(request->node, kind, map->given ? map->text : slice_of(nil, sizeof nil));
    mp_write_map(writer, 0);
    return status;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* removal_times.c - Store one note per list of changes, under its last sequence number:
 *
 *   "received.fr.00000000000004d2" -> {after, seq, time} */
#include "daemon/records/removal_times.h"
#include "daemon/io/clock.h"
#include "daemon/turn/meta.h"

#include <inttypes.h>
#include <stdio.h>

#define PREFIX_SIZE (sizeof META_RECEIVED + CODE_SIZE)

static const char *prefix_of(const char *origin, char out[PREFIX_SIZE])
{
    (void)snprintf(out, PREFIX_SIZE, META_RECEIVED "%s.", origin);
    return out;
}

static const char *key_of(const char *origin, uint64_t seq, char out[META_NAME_SIZE])
{
    (void)snprintf(out, META_NAME_SIZE, META_RECEIVED "%s.%016" PRIx64, origin, seq);
    return out;
}

/* Delete the notes with after < seq <= up_to. */
static enum status forget(struct store_txn *txn, const char *origin, uint64_t after,
                          uint64_t up_to)
{
    char prefix[PREFIX_SIZE];
    char key[META_NAME_SIZE];
    struct slice note;
    uint64_t seq = 0;
    enum status status;

    (void)prefix_of(origin, prefix);
    (void)key_of(origin, after, key);
    while ((status = store_next_meta(txn, prefix, key, key, &note)) == OK &&
           mp_map_get_uint(note, "seq", &seq) && seq <= up_to)
        if ((status = store_delete_meta(txn, key)) != OK)
            break;
    return status == NOT_FOUND ? OK : status;
}

/* Notes up to the horizon have no tombstones left.  Those above `after` describe rows that a
 * recovery has replaced. */
enum status removal_times_note(struct store_txn *txn, const struct head *head, uint64_t after)
{
    char key[META_NAME_SIZE];
    uint8_t bytes[64];
    struct mp_writer writer;
    enum status status;

    if (head->seq <= after)
        return OK;
    if ((status = forget(txn, head->origin, 0, head->horizon)) != OK ||
        (status = forget(txn, head->origin, after, UINT64_MAX)) != OK)
        return status;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 3);
    mp_write_key_uint(&writer, "after", after);
    mp_write_key_uint(&writer, "seq", head->seq);
    mp_write_key_uint(&writer, "time", clock_wall_s());
    return store_put_meta(txn, key_of(head->origin, head->seq, key), mp_writer_bytes(&writer));
}

enum status removal_times_find(struct store_txn *txn, const char *origin, uint64_t seq,
                               uint64_t *out_time_s)
{
    char prefix[PREFIX_SIZE];
    char key[META_NAME_SIZE];
    struct slice note;
    uint64_t after = 0;
    const enum status status = store_next_meta(txn, prefix_of(origin, prefix),
                                               key_of(origin, seq - 1, key), key, &note);

    if (status != OK)
        return status;
    return mp_map_get_uint(note, "after", &after) && after < seq &&
                   mp_map_get_uint(note, "time", out_time_s)
               ? OK
               : NOT_FOUND;
}

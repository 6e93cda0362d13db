/* SPDX-License-Identifier: MPL-2.0 */
/* provisional.c - Store the notes of provisional lapses in the meta table:
 *
 *   "provisional.<the member's id>" -> [count date, sequence number, former `updated`] */
#include "daemon/own/provisional.h"
#include "daemon/turn/meta.h"
#include "proto/base/date.h"

#include <stdio.h>
#include <string.h>

#define VALUE_SIZE_MAX 32

static const char *name_of(const uint8_t id[ID_SIZE], char out[META_NAME_SIZE])
{
    char text[UUID_TEXT_SIZE];

    uuid_format(id, text);
    (void)snprintf(out, META_NAME_SIZE, META_PROVISIONAL "%s", text);
    return out;
}

enum status provisional_put(struct store_txn *txn, const struct provisional *lapse)
{
    uint8_t value[VALUE_SIZE_MAX];
    char name[META_NAME_SIZE];
    struct mp_writer writer;

    mp_writer_init(&writer, value, sizeof value);
    mp_write_array(&writer, 3);
    mp_write_uint(&writer, (uint64_t)lapse->date);
    mp_write_uint(&writer, lapse->seq);
    mp_write_uint(&writer, lapse->updated_s);
    ASSERT(writer.status == OK);
    return store_put_meta(txn, name_of(lapse->id, name), mp_writer_bytes(&writer));
}

enum status provisional_find(struct store_txn *txn, const uint8_t id[ID_SIZE])
{
    char name[META_NAME_SIZE];
    struct slice value;

    return store_get_meta(txn, name_of(id, name), &value);
}

enum status provisional_forget(struct store_txn *txn, const uint8_t id[ID_SIZE])
{
    char name[META_NAME_SIZE];

    return store_delete_meta(txn, name_of(id, name));
}

enum status provisional_next(struct store_txn *txn, char cursor[META_NAME_SIZE],
                             struct provisional *out)
{
    struct mp_reader reader;
    struct slice value;
    const enum status status = store_next_meta(txn, META_PROVISIONAL, cursor, cursor, &value);

    if (status != OK)
        return status;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 3);
    out->date = (int32_t)mp_read_uint(&reader, DATE_MAX);
    out->seq = mp_read_uint(&reader, UINT64_MAX);
    out->updated_s = mp_read_uint(&reader, UINT64_MAX);
    return mp_reader_finish(&reader) == OK && out->date != 0 &&
                   uuid_parse(slice_of_text(cursor + strlen(META_PROVISIONAL)), out->id)
               ? OK
               : STORE_DAMAGED;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* review_queue.c - Encode a row under its id:
 *
 *   "review.0190a1b2-..." -> [time, import, member or nil, reason, fields or nil,
 *                             file, row, cells or nil]
 *
 * Version 1.9.0 has stored only the first five values. */
#include "daemon/records/review_queue.h"
#include "daemon/turn/meta.h"

#include <string.h>

#define SHORT_FORM 5
#define LONG_FORM 8
#define PREFIX_TEXT_SIZE (2 * REVIEW_PREFIX_SIZE + 4) /* with the hyphens */

static void name_of(const uint8_t id[ID_SIZE], char out[META_NAME_SIZE])
{
    memcpy(out, META_REVIEW, sizeof META_REVIEW);
    uuid_format(id, out + strlen(META_REVIEW));
}

static struct slice read_optional(struct mp_reader *reader)
{
    return mp_take_nil(reader) ? SLICE_NONE : mp_read_raw(reader, SIZE_MAX);
}

static void write_optional(struct mp_writer *writer, struct slice raw)
{
    if (raw.size == 0)
        mp_write_nil(writer);
    else
        mp_write_raw(writer, raw);
}

static enum status decode(const char *name, struct slice value, struct review *out)
{
    struct mp_reader reader;

    *out = (struct review){};
    if (!uuid_parse(slice_of_text(name + strlen(META_REVIEW)), out->id))
        return STORE_DAMAGED;
    mp_reader_init(&reader, value);
    const size_t size = mp_read_array(&reader, LONG_FORM);

    out->time_s = mp_read_uint(&reader, UINT64_MAX);
    out->import = mp_read_uint(&reader, UINT64_MAX);
    out->has_member = !mp_take_nil(&reader);
    if (out->has_member)
        mp_read_bin_exact(&reader, out->member, ID_SIZE);
    out->reason = mp_read_str(&reader, SIZE_MAX);
    out->fields = read_optional(&reader);
    if (size != SHORT_FORM) {
        out->file = mp_read_str(&reader, REVIEW_FILE_MAX);
        out->row = mp_read_uint(&reader, UINT64_MAX);
        out->cells = read_optional(&reader);
    }
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

enum status review_queue_get(struct store_txn *txn, const uint8_t id[ID_SIZE],
                             struct review *out)
{
    char name[META_NAME_SIZE];
    struct slice value;

    name_of(id, name);
    const enum status status = store_get_meta(txn, name, &value);

    return status == OK ? decode(name, value, out) : status;
}

enum status review_queue_next(struct store_txn *txn, const uint8_t *prefix,
                              const uint8_t *after, struct review *out)
{
    char begin[META_NAME_SIZE] = META_REVIEW;
    char name[META_NAME_SIZE] = "";
    struct slice value;

    if (prefix != NULL) {
        name_of(prefix, begin);
        begin[strlen(META_REVIEW) + PREFIX_TEXT_SIZE] = '\0';
    }
    if (after != NULL)
        name_of(after, name);
    const enum status status = store_next_meta(txn, begin, name, name, &value);

    return status == OK ? decode(name, value, out) : status;
}

enum status review_queue_put(struct store_txn *txn, const struct review *review)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = {};
    char name[META_NAME_SIZE];

    mp_writer_init_heap(&writer, CONTROL_SIZE_MAX);
    mp_write_array(&writer, LONG_FORM);
    mp_write_uint(&writer, review->time_s);
    mp_write_uint(&writer, review->import);
    if (review->has_member)
        mp_write_bin(&writer, review->member, ID_SIZE);
    else
        mp_write_nil(&writer);
    mp_write_str(&writer, review->reason);
    write_optional(&writer, review->fields);
    mp_write_str(&writer, review->file.size <= REVIEW_FILE_MAX ? review->file : SLICE_NONE);
    mp_write_uint(&writer, review->row);
    write_optional(&writer, review->cells);
    if (writer.status != OK)
        return writer.status;
    name_of(review->id, name);
    return store_put_meta(txn, name, mp_writer_bytes(&writer));
}

enum status review_queue_delete(struct store_txn *txn, const uint8_t id[ID_SIZE])
{
    char name[META_NAME_SIZE];

    name_of(id, name);
    return store_delete_meta(txn, name);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* mp_write.c - Write MessagePack with msgpack-c, into a fixed or a size-limited heap buffer. */
#include <stdlib.h>
#include <string.h>

#include "proto/base/mp.h"

__attribute__((noinline)) static bool grow(struct mp_writer *writer, size_t needed)
{
    size_t capacity = writer->capacity == 0 ? 512 : writer->capacity;
    uint8_t *grown;

    if (!writer->heap || needed > writer->size_max) {
        writer->status = TOO_LARGE;
        return false;
    }
    while (capacity < needed)
        capacity *= 2;
    if (capacity > writer->size_max)
        capacity = writer->size_max;
    if ((grown = realloc(writer->data, capacity)) == NULL) {
        writer->status = NO_MEMORY;
        return false;
    }
    writer->data = grown;
    writer->capacity = capacity;
    return true;
}

static inline int append(void *context, const char *data, size_t size)
{
    struct mp_writer *writer = context;

    if (writer->status != OK ||
        (size > writer->capacity - writer->size && !grow(writer, writer->size + size)))
        return -1;
    if (size == 1) /* most headers, for which calling memcpy() is slower */
        writer->data[writer->size] = (uint8_t)*data;
    else if (size > 0)
        memcpy(writer->data + writer->size, data, size);
    writer->size += size;
    return 0;
}

void mp_writer_init(struct mp_writer *writer, void *buffer, size_t capacity)
{
    memset(writer, 0, sizeof *writer);
    writer->data = buffer;
    writer->capacity = capacity;
    writer->size_max = capacity;
    msgpack_packer_init(&writer->packer, writer, append);
}

void mp_writer_init_heap(struct mp_writer *writer, size_t size_max)
{
    mp_writer_init(writer, NULL, 0);
    writer->heap = true;
    writer->size_max = size_max;
}

void mp_writer_reset(struct mp_writer *writer)
{
    writer->size = 0;
    writer->status = OK;
}

void mp_writer_done(struct mp_writer *writer)
{
    if (writer->heap)
        free(writer->data);
    memset(writer, 0, sizeof *writer);
}

/* append() records any error in the writer, so the packer's return values can be ignored. */

void mp_write_nil(struct mp_writer *writer)
{
    (void)msgpack_pack_nil(&writer->packer);
}

void mp_write_bool(struct mp_writer *writer, bool value)
{
    (void)(value ? msgpack_pack_true(&writer->packer) : msgpack_pack_false(&writer->packer));
}

void mp_write_uint(struct mp_writer *writer, uint64_t value)
{
    (void)msgpack_pack_uint64(&writer->packer, value);
}

void mp_write_int(struct mp_writer *writer, int64_t value)
{
    (void)msgpack_pack_int64(&writer->packer, value);
}

__attribute__((flatten)) void mp_write_str(struct mp_writer *writer, struct slice text)
{
    /* Most values are strings.  A local packer lets the compiler inline append(). */
    (void)msgpack_pack_str(&(msgpack_packer){ writer, append }, text.size);
    (void)append(writer, (const char *)text.data, text.size);
}

void mp_write_text(struct mp_writer *writer, const char *text)
{
    mp_write_str(writer, slice_of_text(text));
}

void mp_write_bin(struct mp_writer *writer, const void *data, size_t size)
{
    (void)msgpack_pack_bin(&writer->packer, size);
    (void)append(writer, data, size);
}

void mp_write_array(struct mp_writer *writer, size_t count)
{
    (void)msgpack_pack_array(&writer->packer, count);
}

void mp_write_map(struct mp_writer *writer, size_t count)
{
    (void)msgpack_pack_map(&writer->packer, count);
}

size_t mp_map_begin(struct mp_writer *writer)
{
    const size_t map = writer->size;

    mp_write_map(writer, 0); /* a one-byte placeholder */
    return map;
}

static enum status count_keys(struct slice entries, size_t *out_count)
{
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    bool keys_ascend = true;
    size_t count = 0;

    mp_reader_init_validated(&reader, entries);
    for (; mp_peek(&reader) != MP_END; count++) {
        const struct slice key = mp_read_str(&reader, SIZE_MAX);

        (void)mp_read_raw(&reader, SIZE_MAX);
        /* Not an assertion: a value may be a copy of damaged bytes from the store. */
        if (reader.status != OK)
            return INVALID;
        keys_ascend = keys_ascend && (count == 0 || slice_compare(last, key) < 0);
        last = key;
    }
    ASSERT(keys_ascend);
    *out_count = count;
    return OK;
}

void mp_map_end(struct mp_writer *writer, size_t map)
{
    uint8_t buffer[5]; /* the longest header of a map */
    struct mp_writer header;
    size_t entries_size;
    size_t count = 0;

    if (writer->status != OK)
        return;
    ASSERT(map < writer->size);
    entries_size = writer->size - map - 1;
    writer->status = count_keys(slice_of(writer->data + map + 1, entries_size), &count);
    mp_writer_init(&header, buffer, sizeof buffer);
    mp_write_map(&header, count);
    /* The header of a map with more than 15 keys is longer than the placeholder. */
    if (append(writer, (const char *)buffer, header.size - 1) != 0)
        return;
    if (header.size > 1)
        memmove(writer->data + map + header.size, writer->data + map + 1, entries_size);
    memcpy(writer->data + map, buffer, header.size);
}

void mp_write_raw(struct mp_writer *writer, struct slice raw)
{
    (void)append(writer, (const char *)raw.data, raw.size);
}

void mp_write_part(struct mp_writer *writer, const struct mp_writer *part)
{
    if (writer->status == OK)
        writer->status = part->status;
    mp_write_raw(writer, mp_writer_bytes(part));
}

void mp_write_key_text(struct mp_writer *writer, const char *key, const char *text)
{
    mp_write_text(writer, key);
    mp_write_text(writer, text);
}

void mp_write_key_uint(struct mp_writer *writer, const char *key, uint64_t value)
{
    mp_write_text(writer, key);
    mp_write_uint(writer, value);
}

void mp_write_key_bool(struct mp_writer *writer, const char *key, bool value)
{
    mp_write_text(writer, key);
    mp_write_bool(writer, value);
}

struct slice mp_writer_bytes(const struct mp_writer *writer)
{
    return slice_of(writer->data, writer->size);
}

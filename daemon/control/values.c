/* SPDX-License-Identifier: MPL-2.0 */
/* values.c - Convert times, dates, ids and binary data to the text used in control messages. */
#include "daemon/control/values.h"
#include "proto/base/date.h"
#include "proto/record.h"

#include <stdio.h>
#include <time.h>

#define SECONDS_MAX 253402300799ull /* the end of year 9999 */
/* nesting within a field; the enclosing reply uses the other levels */
#define VALUE_DEPTH_MAX 2

/* Write the key, and nil if its value is not known.  Returns `known`. */
static bool write_key(struct mp_writer *writer, const char *key, bool known)
{
    mp_write_text(writer, key);
    if (!known)
        mp_write_nil(writer);
    return known;
}

void value_write_time(struct mp_writer *writer, uint64_t seconds)
{
    const time_t time = (time_t)seconds;
    struct tm parts;
    char text[32];

    if (seconds > SECONDS_MAX || gmtime_r(&time, &parts) == NULL ||
        strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", &parts) == 0) {
        mp_write_nil(writer);
        return;
    }
    mp_write_text(writer, text);
}

void value_write_key_time(struct mp_writer *writer, const char *key, uint64_t seconds)
{
    if (write_key(writer, key, seconds != 0))
        value_write_time(writer, seconds);
}

/* Read a two-digit number below limit, followed by the separator. */
static bool read_two(const uint8_t *at, unsigned limit, uint8_t separator, unsigned *out_number)
{
    if (at[0] < '0' || at[0] > '9' || at[1] < '0' || at[1] > '9' || at[2] != separator)
        return false;
    *out_number = (unsigned)(at[0] - '0') * 10 + (unsigned)(at[1] - '0');
    return *out_number < limit;
}

bool value_read_time(struct slice text, uint64_t *out_seconds)
{
    unsigned hours = 0;
    unsigned minutes = 0;
    unsigned seconds = 0;
    int32_t days;

    if (text.size != 10 && text.size != 20)
        return false;
    if (!date_parse(slice_of(text.data, 10), &days) || days < 0)
        return false;
    if (text.size == 20 &&
        (text.data[10] != 'T' || !read_two(text.data + 11, 24, ':', &hours) ||
         !read_two(text.data + 14, 60, ':', &minutes) ||
         !read_two(text.data + 17, 60, 'Z', &seconds)))
        return false;
    *out_seconds = (uint64_t)days * 86400 + hours * 3600 + minutes * 60 + seconds;
    return true;
}

const char *value_version(uint32_t software, char out[VERSION_TEXT_SIZE])
{
    (void)snprintf(out, VERSION_TEXT_SIZE, "%u.%u.%u", software >> 16, software >> 8 & 0xff,
                   software & 0xff);
    return software == 0 ? NULL : out;
}

void value_write_hex(struct mp_writer *writer, const void *data, size_t size)
{
    char text[2 * HASH_SIZE + 1];

    ASSERT(size <= HASH_SIZE);
    hex_format(data, size, text);
    mp_write_text(writer, text);
}

void value_write_uuid(struct mp_writer *writer, const uint8_t id[ID_SIZE])
{
    char text[UUID_TEXT_SIZE];

    uuid_format(id, text);
    mp_write_text(writer, text);
}

void value_write_key_hex(struct mp_writer *writer, const char *key, const void *data,
                         size_t size)
{
    if (write_key(writer, key, data != NULL))
        value_write_hex(writer, data, size);
}

void value_write_key_uuid(struct mp_writer *writer, const char *key, const uint8_t *id)
{
    if (write_key(writer, key, id != NULL))
        value_write_uuid(writer, id);
}

void value_write_key_date(struct mp_writer *writer, const char *key, int32_t date)
{
    value_write_key_date_if(writer, key, true, date);
}

void value_write_key_date_if(struct mp_writer *writer, const char *key, bool known,
                             int32_t date)
{
    char text[DATE_TEXT_SIZE];

    if (write_key(writer, key, known))
        mp_write_text(writer, date_format(date, text));
}

void value_write_key_uint_if(struct mp_writer *writer, const char *key, bool known,
                             uint64_t number)
{
    if (write_key(writer, key, known))
        mp_write_uint(writer, number);
}

void value_write_key_string(struct mp_writer *writer, const char *key, const char *text)
{
    if (write_key(writer, key, text != NULL))
        mp_write_text(writer, text);
}

void value_write_key_text(struct mp_writer *writer, const char *key, struct slice text)
{
    if (write_key(writer, key, text.size != 0))
        mp_write_str(writer, text);
}

/* Binary values have no JSON form. */
static void write_binary(struct mp_writer *writer, struct mp_reader *reader)
{
    static const char digits[] = "0123456789abcdef";
    const struct slice bytes = mp_read_bin(reader, RECORD_SIZE_MAX);
    char text[2 * RECORD_SIZE_MAX];

    for (size_t i = 0; i < bytes.size; i++) {
        text[2 * i] = digits[bytes.data[i] >> 4];
        text[2 * i + 1] = digits[bytes.data[i] & 15];
    }
    mp_write_str(writer, slice_of(text, 2 * bytes.size));
}

static void write_part(struct mp_writer *writer, struct mp_reader *reader, unsigned depth)
{
    const enum mp_type type = mp_peek(reader);
    struct slice last = SLICE_NONE;
    size_t count;

    if (type == MP_BIN) {
        write_binary(writer, reader);
        return;
    }
    if (type != MP_ARRAY && type != MP_MAP) {
        mp_write_raw(writer, mp_read_raw(reader, RECORD_SIZE_MAX));
        return;
    }
    if (depth == VALUE_DEPTH_MAX) {
        (void)mp_read_raw(reader, RECORD_SIZE_MAX);
        mp_write_nil(writer);
        return;
    }
    if (type == MP_ARRAY) {
        count = mp_read_array(reader, RECORD_SIZE_MAX);
        mp_write_array(writer, count);
    } else {
        count = mp_read_map(reader, RECORD_SIZE_MAX);
        mp_write_map(writer, count);
    }
    for (size_t i = 0; i < count; i++) {
        if (type == MP_MAP)
            mp_write_str(writer, mp_read_key(reader, &last));
        write_part(writer, reader, depth + 1);
    }
}

void value_write(struct mp_writer *writer, struct slice raw)
{
    struct mp_reader reader;

    mp_reader_init(&reader, raw);
    write_part(writer, &reader, 0);
}

void value_write_key(struct mp_writer *writer, const char *key, struct slice raw)
{
    if (write_key(writer, key, raw.size != 0))
        value_write(writer, raw);
}

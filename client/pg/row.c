/* SPDX-License-Identifier: MPL-2.0 */
/* row.c - Encode a row as its column count, then each column's size and bytes, all
 * big-endian. */
#include "client/pg/row.h"

#include <endian.h>
#include <stdlib.h>

#define DAYS_TO_2000 10957 /* PostgreSQL counts from 2000-01-01 */

static void put(struct mp_writer *rows, uint64_t number, size_t size)
{
    const uint64_t big = htobe64(number);

    mp_write_raw(rows, slice_of((const uint8_t *)&big + sizeof big - size, size));
}

static void put_number(struct mp_writer *rows, int64_t number, size_t size)
{
    put(rows, size, 4);
    put(rows, (uint64_t)number, size);
}

void row_begin(struct mp_writer *rows, size_t columns)
{
    put(rows, columns, 2);
}

void row_null(struct mp_writer *rows)
{
    put(rows, UINT32_MAX, 4);
}

void row_bytes(struct mp_writer *rows, struct slice bytes)
{
    put(rows, bytes.size, 4);
    mp_write_raw(rows, bytes);
}

void row_text(struct mp_writer *rows, const char *text)
{
    if (text[0] == '\0')
        row_null(rows);
    else
        row_bytes(rows, slice_of_text(text));
}

void row_boolean(struct mp_writer *rows, bool value)
{
    put_number(rows, value, 1);
}

void row_bigint(struct mp_writer *rows, int64_t value)
{
    put_number(rows, value, 8);
}

void row_date(struct mp_writer *rows, int32_t days)
{
    put_number(rows, days - DAYS_TO_2000, 4);
}

void row_time(struct mp_writer *rows, uint64_t seconds)
{
    if (seconds > ROW_TIME_MAX)
        row_null(rows);
    else
        put_number(rows, ((int64_t)seconds - DAYS_TO_2000 * 86400) * 1000000, 8);
}

void row_jsonb(struct mp_writer *rows, const json_t *object)
{
    char *dumped = object == NULL ? NULL : json_dumps(object, JSON_COMPACT);
    const struct slice text = slice_of_text(dumped == NULL ? "{}" : dumped);

    if (object != NULL && dumped == NULL)
        rows->status = NO_MEMORY;
    put(rows, 1 + text.size, 4);
    put(rows, 1, 1); /* the version of the jsonb format */
    mp_write_raw(rows, text);
    free(dumped);
}

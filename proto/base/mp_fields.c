/* SPDX-License-Identifier: MPL-2.0 */
/* mp_fields.c - Read a map one field at a time. */
#include "proto/base/mp_fields.h"

struct mp_fields mp_fields_of(struct slice map, size_t count_max, size_t raw_size_max)
{
    struct mp_fields fields = { .raw_size_max = raw_size_max };

    mp_reader_init(&fields.reader, map);
    fields.left = mp_read_map(&fields.reader, count_max);
    return fields;
}

struct mp_fields mp_fields_of_validated(struct slice map, size_t count_max, size_t raw_size_max)
{
    struct mp_fields fields = mp_fields_of(map, count_max, raw_size_max);

    fields.reader.validated = true;
    return fields;
}

bool mp_fields_read(struct mp_fields *fields)
{
    struct slice last = fields->name;

    fields->name = mp_read_key(&fields->reader, &last);
    fields->raw = mp_read_raw(&fields->reader, fields->raw_size_max);
    return fields->reader.status == OK;
}

bool mp_fields_next_text(struct mp_fields *fields, struct slice *out_text)
{
    while (fields->left > 0 && fields->reader.status == OK) {
        fields->left--;
        fields->name = mp_read_key(&fields->reader, &fields->name);
        if (mp_peek(&fields->reader) == MP_STR) {
            *out_text = mp_read_str(&fields->reader, fields->raw_size_max);
            return fields->reader.status == OK;
        }
        (void)mp_read_raw(&fields->reader, fields->raw_size_max);
    }
    return false;
}

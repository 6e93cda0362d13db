/* SPDX-License-Identifier: MPL-2.0 */
/* mp_fields.h - Iterate over the keys and encoded values of a MessagePack map.
 *
 *     struct mp_fields field = mp_fields_of(map, RECORD_FIELDS_MAX, RECORD_SIZE_MAX);
 *
 *     while (mp_fields_next(&field))
 *         use(field.name, field.raw);
 *
 * Anything that is not a map, such as a tombstone or an absent tier, has no fields. */
#ifndef CHAPTERD_PROTO_MP_FIELDS_H
#define CHAPTERD_PROTO_MP_FIELDS_H

#include "proto/base/mp.h"

struct mp_fields {
    struct slice name;
    struct slice raw; /* the encoded value */
    size_t left;      /* the number of fields that have not been read */
    size_t raw_size_max;
    struct mp_reader reader; /* its status tells an error from the end of the map */
};

/* Start before the first field of a map with at most count_max fields. */
struct mp_fields mp_fields_of(struct slice map, size_t count_max, size_t raw_size_max);
/* Do the same for a map that was validated earlier, as mp_reader_init_validated() does. */
struct mp_fields mp_fields_of_validated(struct slice map, size_t count_max,
                                        size_t raw_size_max);
/* Go to the next field whose value is a text.  This does not set `raw`. */
bool mp_fields_next_text(struct mp_fields *fields, struct slice *out_text);
/* The general case of mp_fields_next(). */
bool mp_fields_read(struct mp_fields *fields);

/* Go to the next field.  Returns false at the end or after an error. */
static inline bool mp_fields_next(struct mp_fields *fields)
{
    if (fields->left == 0)
        return false;
    fields->left--;
    return (fields->reader.validated && fields->raw_size_max >= 32 &&
            mp_take_short_field(&fields->reader, &fields->name, &fields->raw)) ||
           mp_fields_read(fields);
}

#endif

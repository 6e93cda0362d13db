/* SPDX-License-Identifier: MPL-2.0 */
/* mp_map.c - Look up one key in a map that has already been validated. */
#include "proto/base/mp.h"

#define SHORT_STR 0xa0u /* the first byte of a string of up to 31 bytes, less its size */

/* Skip an entry of two short strings, unless its key may be the one sought.  Nearly all fields
 * are such entries. */
static bool skip_other(struct mp_reader *reader, struct slice key)
{
    const uint8_t *const at = reader->at;
    const size_t left = (size_t)(reader->end - at);
    size_t name;
    size_t value;

    if (left == 0 || (name = at[0] ^ SHORT_STR) > 31 || 2 + name > left ||
        (value = at[1 + name] ^ SHORT_STR) > 31 || 2 + name + value > left ||
        (name == key.size && (name == 0 || at[1] == key.data[0])))
        return false;
    reader->at += 2 + name + value;
    return true;
}

struct slice mp_map_get(struct slice map, const char *key)
{
    const struct slice sought = slice_of_text(key);
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    size_t count;

    mp_reader_init_validated(&reader, map);
    if (mp_peek(&reader) != MP_MAP)
        return SLICE_NONE;
    count = mp_read_map(&reader, SIZE_MAX);
    for (size_t i = 0; i < count; i++) {
        if (skip_other(&reader, sought))
            continue;
        const struct slice name = mp_read_key(&reader, &last);
        const struct slice value = mp_read_raw(&reader, SIZE_MAX);

        if (reader.status != OK)
            return SLICE_NONE;
        if (slice_equal(name, sought))
            return value;
    }
    return SLICE_NONE;
}

bool mp_map_get_text(struct slice map, const char *key, struct slice *out_text)
{
    struct mp_reader reader;
    struct slice text;

    mp_reader_init(&reader, mp_map_get(map, key));
    text = mp_read_str(&reader, SIZE_MAX);
    if (mp_reader_finish(&reader) != OK)
        return false;
    *out_text = text;
    return true;
}

struct slice mp_map_text(struct slice map, const char *key)
{
    struct slice text;

    return mp_map_get_text(map, key, &text) ? text : SLICE_NONE;
}

bool mp_map_get_uint(struct slice map, const char *key, uint64_t *out_number)
{
    struct mp_reader reader;
    uint64_t number;

    mp_reader_init(&reader, mp_map_get(map, key));
    number = mp_read_uint(&reader, UINT64_MAX);
    if (mp_reader_finish(&reader) != OK)
        return false;
    *out_number = number;
    return true;
}

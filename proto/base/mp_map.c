/* SPDX-License-Identifier: MPL-2.0 */
/* mp_map.c - Look up one key in a map that has already been validated. */
#include "proto/base/mp.h"

struct slice mp_map_get(struct slice map, const char *key)
{
    struct slice name = SLICE_NONE;
    struct slice raw;
    struct mp_reader reader;

    if (map.size == 0)
        return SLICE_NONE;
    mp_reader_init_validated(&reader, map);
    for (size_t left = mp_read_map(&reader, SIZE_MAX); left > 0; left--) {
        if (!mp_take_short_field(&reader, &name, &raw)) {
            name = mp_read_str(&reader, SIZE_MAX);
            if ((raw = mp_read_raw(&reader, SIZE_MAX)).size == 0)
                break;
        }
        if ((name.size == 0 || name.data[0] == (uint8_t)key[0]) && slice_is_text(name, key))
            return raw;
    }
    return SLICE_NONE;
}

bool mp_map_get_text(struct slice map, const char *key, struct slice *out_text)
{
    const struct slice raw = mp_map_get(map, key);
    struct mp_reader reader;
    struct slice text;

    if (raw.size == 0)
        return false;
    mp_reader_init(&reader, raw);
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

bool mp_map_get_bin(struct slice map, const char *key, void *out, size_t size)
{
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(map, key));
    mp_read_bin_exact(&reader, out, size);
    return reader.status == OK;
}

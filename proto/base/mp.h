/* SPDX-License-Identifier: MPL-2.0 */
/* mp.h - Read and write MessagePack, with strict rules and size limits.
 *
 * The daemon and all clients use this module for messages, records and control requests.
 * Readers and writers keep their first error, so a caller checks only once, at the end.  After
 * an error, every read returns zero or an empty slice.
 *
 * Signed data must have exactly one encoding (PROTOCOL.md, "Encoding"), so the reader requires:
 *   - the shortest encoding of each value
 *   - map keys that are strings in strictly ascending byte order, and therefore unique
 *   - valid UTF-8 without NUL
 *   - no floats, no extension types, and at most DEPTH_MAX levels of nesting
 *   - no element count that exceeds the number of remaining bytes
 *
 * The reader never allocates and never reads past the end.  The writer uses msgpack-c, and
 * writes into the caller's buffer or into a heap buffer with a size limit. */
#ifndef CHAPTERD_PROTO_MP_H
#define CHAPTERD_PROTO_MP_H

#include <msgpack.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "chapterd/status.h"

/* A view of bytes that are owned elsewhere. */
struct slice {
    const uint8_t *data;
    size_t size;
};

#define SLICE_NONE ((struct slice){ NULL, 0 })

static inline struct slice slice_of(const void *data, size_t size)
{
    return (struct slice){ (const uint8_t *)data, size };
}

static inline struct slice slice_of_text(const char *text)
{
    return slice_of(text, strlen(text));
}

static inline bool slice_equal(struct slice a, struct slice b)
{
    return a.size == b.size && (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

/* Compare bytewise, which is the order of the keys in a map.  The result is as for memcmp(). */
static inline int slice_compare(struct slice a, struct slice b)
{
    const size_t size = a.size < b.size ? a.size : b.size;

    for (size_t i = 0; i < size; i++) /* the first byte usually decides */
        if (a.data[i] != b.data[i])
            return a.data[i] - b.data[i];
    return a.size < b.size ? -1 : a.size > b.size;
}

static inline bool slice_begins(struct slice slice, struct slice prefix)
{
    return slice.size >= prefix.size &&
           (prefix.size == 0 || memcmp(slice.data, prefix.data, prefix.size) == 0);
}

static inline bool slice_is_text(struct slice slice, const char *text)
{
    return slice_equal(slice, slice_of_text(text));
}

/* Copy into a NUL-terminated buffer.  Returns false and writes "" if the text does not fit. */
bool slice_copy_text(struct slice slice, char *out, size_t out_size);

enum mp_type {
    MP_NIL,
    MP_BOOL,
    MP_UINT,
    MP_INT,
    MP_STR,
    MP_BIN,
    MP_ARRAY,
    MP_MAP,
    MP_END,
    MP_BAD
};

struct mp_reader {
    const uint8_t *at;
    const uint8_t *end;
    enum status status; /* OK, INVALID or TOO_LARGE; the first error is kept */
    bool validated;
};

void mp_reader_init(struct mp_reader *reader, struct slice bytes);
/* Start reading bytes that were validated earlier.  The reader skips the checks of key order
 * and UTF-8, but still checks bounds. */
void mp_reader_init_validated(struct mp_reader *reader, struct slice bytes);
/* Return the type of the next value.  Returns MP_END at the end, and MP_BAD for a forbidden
 * first byte or after an error. */
enum mp_type mp_peek(const struct mp_reader *reader);
void mp_read_nil(struct mp_reader *reader);
bool mp_take_nil(struct mp_reader *reader); /* consumes a nil, if one is next */
bool mp_read_bool(struct mp_reader *reader);
uint64_t mp_read_uint(struct mp_reader *reader, uint64_t max);
int64_t mp_read_int(struct mp_reader *reader); /* accepts any integer that fits */
struct slice mp_read_str(struct mp_reader *reader, size_t size_max);
struct slice mp_read_bin(struct mp_reader *reader, size_t size_max);
void mp_read_bin_exact(struct mp_reader *reader, void *out, size_t size);
/* Read a string into a NUL-terminated buffer of out_size bytes. */
void mp_read_text(struct mp_reader *reader, char *out, size_t out_size);
size_t mp_read_array(struct mp_reader *reader, size_t count_max);
void mp_read_array_exact(struct mp_reader *reader, size_t count);
size_t mp_read_map(struct mp_reader *reader, size_t count_max);
/* Read the next key of a map.  The caller sets *last to SLICE_NONE before the first key, and
 * keeps it between calls. */
struct slice mp_read_key(struct mp_reader *reader, struct slice *last);
/* Check for the one-byte header of a string of up to 31 bytes. */
static inline bool mp_is_short_str(uint8_t first)
{
    return (first & 0xe0) == 0xa0;
}

/* Consume a key and its encoded value if both are such strings, as nearly all fields
 * are.  This checks only the bounds, so it is a shortcut for validated maps. */
static inline bool mp_take_short_field(struct mp_reader *reader, struct slice *out_name,
                                       struct slice *out_raw)
{
    const uint8_t *const at = reader->at;
    const size_t left = (size_t)(reader->end - at);
    size_t name;
    size_t value;

    if (left == 0 || (name = at[0] ^ 0xa0u) > 31 || 2 + name > left ||
        (value = at[1 + name] ^ 0xa0u) > 31 || 2 + name + value > left)
        return false;
    *out_name = slice_of(at + 1, name);
    *out_raw = slice_of(at + 1 + name, 1 + value);
    reader->at = at + 2 + name + value;
    return true;
}

/* Validate one complete value of any permitted type, and return its encoded bytes. */
struct slice mp_read_raw(struct mp_reader *reader, size_t size_max);
/* Do the same for a map with at most count_max keys of at most key_size_max bytes each. */
struct slice mp_read_raw_map(struct mp_reader *reader, size_t size_max, size_t count_max,
                             size_t key_size_max);
void mp_fail(struct mp_reader *reader, enum status status); /* records the caller's error */
/* Return OK only if there was no error and all bytes were consumed. */
enum status mp_reader_finish(const struct mp_reader *reader) MUST_CHECK;

/* Return whether bytes are exactly one permitted value. */
bool mp_valid(struct slice bytes);
/* Look up key in a validated map.  Returns the encoded value, or SLICE_NONE if it is absent. */
struct slice mp_map_get(struct slice map, const char *key);
/* Return the string under a key of a validated map, or an empty slice if there is none. */
struct slice mp_map_text(struct slice map, const char *key);
/* Look up a string or a number in a validated map.  Returns false if the key is absent or its
 * value has another type. */
bool mp_map_get_text(struct slice map, const char *key, struct slice *out_text);
bool mp_map_get_uint(struct slice map, const char *key, uint64_t *out_number);
/* Copy a binary value of exactly this size.  Otherwise write zeros and return false. */
bool mp_map_get_bin(struct slice map, const char *key, void *out, size_t size);

struct mp_writer {
    uint8_t *data;
    size_t size;
    size_t capacity;
    size_t size_max;    /* exceeds capacity only for a heap buffer */
    enum status status; /* OK, TOO_LARGE or NO_MEMORY; the first error is kept */
    bool heap;
    msgpack_packer packer;
};

/* Start writing into the caller's buffer. */
void mp_writer_init(struct mp_writer *writer, void *buffer, size_t capacity);
/* Start writing into a heap buffer that grows up to size_max.  Free it with
 * mp_writer_done(). */
void mp_writer_init_heap(struct mp_writer *writer, size_t size_max);
void mp_writer_reset(struct mp_writer *writer); /* keeps the buffer */
void mp_writer_done(struct mp_writer *writer);  /* safe on a zeroed or non-heap writer */
void mp_write_nil(struct mp_writer *writer);
void mp_write_bool(struct mp_writer *writer, bool value);
void mp_write_uint(struct mp_writer *writer, uint64_t value);
void mp_write_int(struct mp_writer *writer, int64_t value);
void mp_write_str(struct mp_writer *writer, struct slice text);
void mp_write_text(struct mp_writer *writer, const char *text);
void mp_write_bin(struct mp_writer *writer, const void *data, size_t size);
void mp_write_array(struct mp_writer *writer, size_t count);
void mp_write_map(struct mp_writer *writer, size_t count);
/* Write a map without counting its keys by hand.  Pass the result of mp_map_begin() to
 * mp_map_end() after the last value.  mp_map_end() counts the keys and asserts that they
 * ascend.  It fails the writer with INVALID if a value is missing or malformed. */
size_t mp_map_begin(struct mp_writer *writer) MUST_CHECK;
void mp_map_end(struct mp_writer *writer, size_t map);
/* Append bytes that are already encoded. */
void mp_write_raw(struct mp_writer *writer, struct slice raw);
/* Append what was written to `part`.  If that writer failed, this one fails in the same way. */
void mp_write_part(struct mp_writer *writer, const struct mp_writer *part);
/* Write a key and its value.  The keys of a map must be written in ascending order. */
void mp_write_key_text(struct mp_writer *writer, const char *key, const char *text);
void mp_write_key_uint(struct mp_writer *writer, const char *key, uint64_t value);
void mp_write_key_bool(struct mp_writer *writer, const char *key, bool value);
struct slice mp_writer_bytes(const struct mp_writer *writer);

#endif

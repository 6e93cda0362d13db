/* SPDX-License-Identifier: MPL-2.0 */
/* pack.h - Encode and decode the fixed-size fields of the store's keys and values.
 *
 * Integers are big-endian, so that keys sort in numeric order. The store's tables, the redo log
 * and backups all use these functions.  Those that run for every row are inline. */
#ifndef CHAPTERD_STORE_PACK_H
#define CHAPTERD_STORE_PACK_H

#include "proto/head.h"
#include <endian.h>
#include <string.h>

/* Writes consecutive fields into a buffer. The caller must make sure that the buffer is large
 * enough. */
struct packer {
    uint8_t *at;
};
static inline void pack_uint(struct packer *packer, uint64_t value, unsigned size)
{
    const uint64_t big = htobe64(value << 8 * (sizeof big - size));

    memcpy(packer->at, &big, size);
    packer->at += size;
}

static inline void pack_u8(struct packer *packer, unsigned value)
{
    ASSERT(value <= UINT8_MAX);
    pack_uint(packer, value, 1);
}

static inline void pack_u16(struct packer *packer, uint16_t value)
{
    pack_uint(packer, value, 2);
}

static inline void pack_u32(struct packer *packer, uint32_t value)
{
    pack_uint(packer, value, 4);
}

static inline void pack_u64(struct packer *packer, uint64_t value)
{
    pack_uint(packer, value, 8);
}

static inline void pack_bytes(struct packer *packer, const void *data, size_t size)
{
    if (size == 0)
        return; /* data may be NULL */
    memcpy(packer->at, data, size);
    packer->at += size;
}

/* Reads consecutive fields. If the input runs out, `bad` is set and further fields read as
 * zero. */
struct unpacker {
    const uint8_t *at;
    const uint8_t *end;
    bool bad;
};
static inline struct unpacker unpacker_of(struct slice bytes)
{
    return (struct unpacker){ bytes.data, bytes.data + bytes.size, false };
}

static inline struct slice unpack_slice(struct unpacker *unpacker, size_t size)
{
    struct slice slice = { unpacker->at, size };

    if (unpacker->bad || (size_t)(unpacker->end - unpacker->at) < size) {
        unpacker->bad = true;
        return (struct slice){ NULL, 0 };
    }
    unpacker->at += size;
    return slice;
}

static inline uint64_t unpack_uint(struct unpacker *unpacker, unsigned size)
{
    const struct slice slice = unpack_slice(unpacker, size);
    uint64_t value = 0;

    if (slice.size != 0)
        memcpy(&value, slice.data, size);
    return be64toh(value) >> 8 * (sizeof value - size);
}

static inline uint8_t unpack_u8(struct unpacker *unpacker)
{
    return (uint8_t)unpack_uint(unpacker, 1);
}

static inline uint16_t unpack_u16(struct unpacker *unpacker)
{
    return (uint16_t)unpack_uint(unpacker, 2);
}

static inline uint32_t unpack_u32(struct unpacker *unpacker)
{
    return (uint32_t)unpack_uint(unpacker, 4);
}

static inline uint64_t unpack_u64(struct unpacker *unpacker)
{
    return unpack_uint(unpacker, 8);
}

static inline void unpack_bytes(struct unpacker *unpacker, void *out, size_t size)
{
    const struct slice slice = unpack_slice(unpacker, size);

    if (unpacker->bad)
        memset(out, 0, size);
    else
        memcpy(out, slice.data, size);
}

/* Check whether the input was consumed exactly. */
static inline bool unpacked_all(const struct unpacker *unpacker)
{
    return !unpacker->bad && unpacker->at == unpacker->end;
}

/* Encode or decode a signed head as its size (2 bytes) and its bytes. */
void pack_signed_head(struct packer *packer, const struct signed_head *head);
void unpack_signed_head(struct unpacker *unpacker, struct signed_head *out_head);

/* Encode a chapter's code for use in a key, padded with NULs. */
#define ORIGIN_KEY_SIZE CODE_SIZE
void pack_origin(struct packer *packer, const char *origin);
struct slice pack_origin_key(uint8_t buffer[ORIGIN_KEY_SIZE], const char *origin);
/* Decode a chapter's code. Return false if the code is invalid or the padding is not NULs. */
bool unpack_origin(struct unpacker *unpacker, char out_origin[CODE_SIZE]);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* pack.h - Encode and decode the fixed-size fields of the store's keys and values.
 *
 * Integers are big-endian, so that keys sort in numeric order. The store's tables, the redo log
 * and backups all use these functions. */
#ifndef CHAPTERD_STORE_PACK_H
#define CHAPTERD_STORE_PACK_H

#include "proto/head.h"

/* Writes consecutive fields into a buffer. The caller must make sure that the buffer is large
 * enough. */
struct packer {
    uint8_t *at;
};
void pack_u8(struct packer *packer, unsigned value);
void pack_u16(struct packer *packer, uint16_t value);
void pack_u32(struct packer *packer, uint32_t value);
void pack_u64(struct packer *packer, uint64_t value);
void pack_bytes(struct packer *packer, const void *data, size_t size);

/* Reads consecutive fields. If the input runs out, `bad` is set and further fields read as
 * zero. */
struct unpacker {
    const uint8_t *at;
    const uint8_t *end;
    bool bad;
};
struct unpacker unpacker_of(struct slice bytes);
uint8_t unpack_u8(struct unpacker *unpacker);
uint16_t unpack_u16(struct unpacker *unpacker);
uint32_t unpack_u32(struct unpacker *unpacker);
uint64_t unpack_u64(struct unpacker *unpacker);
struct slice unpack_slice(struct unpacker *unpacker, size_t size);
void unpack_bytes(struct unpacker *unpacker, void *out, size_t size);
bool unpacked_all(const struct unpacker *unpacker); /* the input was consumed exactly */

/* Encode or decode a signed head as its size (2 bytes) and its bytes. */
void pack_signed_head(struct packer *packer, const struct signed_head *head);
void unpack_signed_head(struct unpacker *unpacker, struct signed_head *out_head);

/* Encode a chapter's code for use in a key, padded with NULs. */
#define ORIGIN_KEY_SIZE CODE_SIZE
void pack_origin(struct packer *packer, const char *origin);
/* Decode a chapter's code. Return false if the code is invalid or the padding is not NULs. */
bool unpack_origin(struct unpacker *unpacker, char out_origin[CODE_SIZE]);

#endif

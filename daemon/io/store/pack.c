/* SPDX-License-Identifier: MPL-2.0 */
/* pack.c - Encode and decode signed heads and chapters' codes. */
#include "daemon/io/store/pack.h"

#include <string.h>

void pack_signed_head(struct packer *packer, const struct signed_head *head)
{
    ASSERT(head->size <= sizeof head->bytes);
    pack_u16(packer, head->size);
    pack_bytes(packer, head->bytes, head->size);
}

void unpack_signed_head(struct unpacker *unpacker, struct signed_head *out_head)
{
    memset(out_head, 0, sizeof *out_head);
    out_head->size = unpack_u16(unpacker);
    if (out_head->size > sizeof out_head->bytes) {
        out_head->size = 0;
        unpacker->bad = true;
    }
    unpack_bytes(unpacker, out_head->bytes, out_head->size);
}

void pack_origin(struct packer *packer, const char *origin)
{
    uint8_t padded[ORIGIN_KEY_SIZE] = { 0 };
    const size_t size = strnlen(origin, CODE_SIZE);

    ASSERT(size < CODE_SIZE);
    memcpy(padded, origin, size);
    pack_bytes(packer, padded, sizeof padded);
}

struct slice pack_origin_key(uint8_t buffer[ORIGIN_KEY_SIZE], const char *origin)
{
    pack_origin(&(struct packer){ buffer }, origin);
    return slice_of(buffer, ORIGIN_KEY_SIZE);
}

bool unpack_origin(struct unpacker *unpacker, char out_origin[CODE_SIZE])
{
    const struct slice padded = unpack_slice(unpacker, ORIGIN_KEY_SIZE);
    const size_t size = padded.size == 0 ? 0 : strnlen((const char *)padded.data, padded.size);
    bool good = padded.size != 0 && code_valid(slice_of(padded.data, size));

    for (size_t i = size; good && i < padded.size; i++)
        good = padded.data[i] == 0; /* otherwise one origin could have two keys */
    memset(out_origin, 0, CODE_SIZE);
    if (good)
        memcpy(out_origin, padded.data, size);
    return good;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* blocks.c - Fill blocks from a source, and skip ASCII eight bytes at a time. */
#include "client/csv/blocks.h"

#include <endian.h>
#include <string.h>

enum status blocks_fill(struct blocks *blocks, bool *out_end)
{
    *out_end = false;
    while (blocks->size < BLOCK_SIZE && !*out_end) {
        const ssize_t got =
            blocks->source->read_at(blocks->source->context, blocks->data + blocks->size,
                                    BLOCK_SIZE - blocks->size, blocks->offset);

        if (got < 0)
            return IO;
        *out_end = got == 0;
        blocks->size += (size_t)got;
        blocks->offset += (uint64_t)got;
    }
    return OK;
}

void blocks_keep_from(struct blocks *blocks, size_t at)
{
    memmove(blocks->data, blocks->data + at, blocks->size - at);
    blocks->size -= at;
}

size_t blocks_skip_ascii(const uint8_t *data, size_t at, size_t size)
{
    uint64_t word;

    while (size - at >= sizeof word) {
        memcpy(&word, data + at, sizeof word);
        if ((word &= 0x8080808080808080u) != 0)
            return at + (size_t)__builtin_ctzll(le64toh(word)) / 8;
        at += sizeof word;
    }
    while (at < size && data[at] < 0x80)
        at++;
    return at;
}

ssize_t blocks_read_slice(void *context, void *buffer, size_t size, uint64_t offset)
{
    const struct slice *bytes = context;
    const size_t left = offset < bytes->size ? bytes->size - (size_t)offset : 0;

    if (size > left)
        size = left;
    if (size > 0)
        memcpy(buffer, bytes->data + offset, size);
    return (ssize_t)size;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* compress.c - Compress and decompress chunks with Zstandard. */
#include "daemon/sync/compress.h"

#include "chapterd/limits.h"

#include <stdlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#define LEVEL 1
#define LEVEL_THOROUGH 9
#define WORTH_SIZE_MIN 1024

void compress_buffer_done(struct compress_buffer *bytes)
{
    free(bytes->data);
    bytes->data = NULL;
}

/* No other message starts with these bytes, because the others are MessagePack arrays. */
bool compress_is_frame(struct slice message)
{
    static const uint8_t magic[] = { 0x28, 0xb5, 0x2f, 0xfd };

    return slice_begins(message, slice_of(magic, sizeof magic));
}

bool compress_chunk(struct slice chunk, bool thorough, struct compress_buffer *out)
{
    if (chunk.size < WORTH_SIZE_MIN || (out->data = malloc(chunk.size)) == NULL)
        return false;
    out->size = ZSTD_compress(out->data, chunk.size, chunk.data, chunk.size,
                              thorough ? LEVEL_THOROUGH : LEVEL);
    return !ZSTD_isError(out->size) && chunk.size <= COMPRESS_RATIO_MAX * out->size;
}

enum status compress_expand(struct slice message, struct compress_buffer *out)
{
    unsigned long long size;

    if (!compress_is_frame(message) ||
        ZSTD_findFrameCompressedSize(message.data, message.size) != message.size)
        return INVALID;
    size = ZSTD_getFrameContentSize(message.data, message.size);
    if (size == 0 || size == ZSTD_CONTENTSIZE_UNKNOWN || size == ZSTD_CONTENTSIZE_ERROR)
        return INVALID;
    if (size > EVENT_SIZE_MAX || size > COMPRESS_RATIO_MAX * message.size)
        return TOO_LARGE;
    if ((out->data = malloc((size_t)size)) == NULL)
        return NO_MEMORY;
    out->size = ZSTD_decompress(out->data, (size_t)size, message.data, message.size);
    if (ZSTD_getErrorCode(out->size) == ZSTD_error_memory_allocation)
        return NO_MEMORY;
    return out->size == size ? OK : INVALID;
}

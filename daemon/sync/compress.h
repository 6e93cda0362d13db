/* SPDX-License-Identifier: MPL-2.0 */
/* compress.h - Compress and decompress a message of changes as one Zstandard frame.
 *
 * sync/serve.c compresses its answers for peers that support it, and messages.c decompresses
 * them on arrival. See R18.7 in PROTOCOL.md and RFC 8878. */
#ifndef CHAPTERD_SYNC_COMPRESS_H
#define CHAPTERD_SYNC_COMPRESS_H

#include "proto/base/mp.h"

#define COMPRESS_RATIO_MAX 32 /* keeps a tiny message from costing its receiver much work */

/* A buffer on the heap. */
struct compress_buffer {
    uint8_t *data;
    size_t size;
};
void compress_buffer_done(struct compress_buffer *bytes);

bool compress_is_frame(struct slice message);
/* Compress a chunk. `thorough` spends more time to save bytes on a slow link. Return false if
 * the chunk should be sent uncompressed. *out must be zeroed before the call and freed after it
 * in either case. */
bool compress_chunk(struct slice chunk, bool thorough, struct compress_buffer *out);
/* Decompress a message. Return INVALID for a malformed frame, or NO_MEMORY. Return TOO_LARGE,
 * before decompressing anything, if the size that the frame declares is over the limit. */
enum status compress_expand(struct slice message, struct compress_buffer *out) MUST_CHECK;

#endif

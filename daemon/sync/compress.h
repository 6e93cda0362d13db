/* SPDX-License-Identifier: MPL-2.0 */
/* compress.h - a chunk of changes as one Zstandard frame (PROTOCOL.md, R18.7; RFC 8878). */
#ifndef CHAPTERD_SYNC_COMPRESS_H
#define CHAPTERD_SYNC_COMPRESS_H

#include "proto/mp.h"

#define COMPRESS_RATIO_MAX 32 /* or a few bytes would cost their receiver much work */

/* Bytes on the heap. */
struct compress_buffer {
    uint8_t *data;
    size_t size;
};
void compress_buffer_done(struct compress_buffer *bytes);

bool compress_is_frame(struct slice message);
/* False: it is to be sent as it is.  *out is zero before, and to be freed either way. */
bool compress_chunk(struct slice chunk, struct compress_buffer *out);
/* INVALID, TOO_LARGE: by the size that it states, before anything is unpacked.  NO_MEMORY. */
enum status compress_expand(struct slice message, struct compress_buffer *out) MUST_CHECK;

#endif

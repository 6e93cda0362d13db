/* SPDX-License-Identifier: MPL-2.0 */
/* packed.h - a chunk of changes as one Zstandard frame (PROTOCOL.md, R18.7; RFC 8878). */
#ifndef CHAPTERD_SYNC_PACKED_H
#define CHAPTERD_SYNC_PACKED_H

#include "proto/mp.h"

#define PACKED_RATIO_MAX 32 /* or a few bytes would cost their receiver much work */

/* Bytes on the heap. */
struct packed_bytes {
    uint8_t *data;
    size_t size;
};
void packed_free(struct packed_bytes *bytes);

bool packed_is(struct slice message);
/* False: it is to be sent as it is.  *out is zero before, and to be freed either way. */
bool packed_write(struct slice chunk, struct packed_bytes *out);
/* INVALID, TOO_LARGE: by the size that it states, before anything is unpacked.  NO_MEMORY. */
enum status packed_read(struct slice message, struct packed_bytes *out) MUST_CHECK;

#endif

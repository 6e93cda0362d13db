/* SPDX-License-Identifier: MPL-2.0 */
/* byte_range.h - Read part of a file by offset, whether the file is plain or encrypted. */
#ifndef CHAPTERD_PROTO_BYTE_RANGE_H
#define CHAPTERD_PROTO_BYTE_RANGE_H

#include "proto/base/mp.h"

struct byte_range {
    /* Read exactly `size` bytes at the file's offset `at`. */
    enum status (*read)(void *context, uint64_t at, uint8_t *out, size_t size);
    void *context;
    uint64_t at;
    uint64_t size;
};

/* Read the first `size` bytes and remove them from the range.  Return INVALID if it has
 * fewer. */
static inline enum status byte_range_take(struct byte_range *range, uint8_t *out, size_t size)
{
    if (size > range->size)
        return INVALID;
    range->at += size;
    range->size -= size;
    return range->read(range->context, range->at - size, out, size);
}

#endif

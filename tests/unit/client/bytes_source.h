/* SPDX-License-Identifier: MPL-2.0 */
/* bytes_source.h - Let a file reader take its input from memory.
 *
 * Unit tests and fuzzers use it to pass a struct slice to the CSV and spreadsheet readers. */
#ifndef BYTES_SOURCE_H
#define BYTES_SOURCE_H

#include <string.h>

#include "client/csv/row.h"

static inline ssize_t read_bytes(void *context, void *buffer, size_t size, uint64_t offset)
{
    const struct slice *bytes = context;
    const size_t left = offset < bytes->size ? bytes->size - (size_t)offset : 0;

    if (size > left)
        size = left;
    if (size > 0)
        memcpy(buffer, bytes->data + offset, size);
    return (ssize_t)size;
}

#endif

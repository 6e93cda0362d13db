/* SPDX-License-Identifier: MPL-2.0 */
/* strings.h - Store a large table of texts and look them up by index.
 *
 * xlsx.c keeps a workbook's shared strings here, because cells refer to them by number.  The
 * first texts are in memory, and the rest are in a temporary file. */
#ifndef CHAPTERCTL_STRINGS_H
#define CHAPTERCTL_STRINGS_H

#include "proto/base/mp.h"

#define STRINGS_MEMORY ((size_t)16 * 1024 * 1024) /* for texts, and again for offsets */

struct strings_store {
    uint64_t size;
    uint8_t *memory;
    size_t capacity;
    size_t memory_size; /* later bytes are in the file */
    bool has_file;
    int fd;
};

/* A zeroed struct is empty. */
struct strings {
    uint64_t count;
    struct strings_store texts;
    struct strings_store ends; /* the end offset of each text */
};

/* Append a text.  This and the next function may return NO_MEMORY, or NO_SPACE or IO with
 * errno. */
enum status strings_add(struct strings *strings, struct slice text) MUST_CHECK;
/* Copy at most out_max bytes of a text.  Return NOT_FOUND if there is no such text. */
enum status strings_get(const struct strings *strings, uint64_t number, uint8_t *out,
                        size_t out_max, size_t *out_size) MUST_CHECK;
void strings_done(struct strings *strings);

#endif

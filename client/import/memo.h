/* SPDX-License-Identifier: MPL-2.0 */
/* memo.h - Remember one byte about each short value that a column repeats.
 *
 * Most columns have few different values, so the steps of an import examine each only once. */
#ifndef CHAPTERCTL_MEMO_H
#define CHAPTERCTL_MEMO_H

#include "client/csv/row.h"

#define MEMO_BITS 11

struct memo_entry {
    uint64_t words[3]; /* all bytes of the text, some of them twice */
    uint32_t column_and_size;
    uint8_t result;
};

/* A zeroed struct is empty. */
struct memo {
    uint8_t forgotten;
    uint16_t misses[CSV_COLUMNS_MAX]; /* minus the hits */
    struct memo_entry entries[1 << MEMO_BITS];
};

/* Return the byte for a text, which the caller may set until the next call.  The byte is 0 if
 * the text is new or has been forgotten. */
uint8_t *memo_of(struct memo *memo, size_t column, struct slice text);

#endif

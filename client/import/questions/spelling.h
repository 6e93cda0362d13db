/* SPDX-License-Identifier: MPL-2.0 */
/* spelling.h - Write any cell as the right side of a map line, and compare cells with it.
 *
 * A cell may be empty, very long, or hold line breaks and terminal escapes.  Its spelling is
 * always one short, printable line.  questions.c writes spellings, and map.c reads them. */
#ifndef CHAPTERCTL_SPELLING_H
#define CHAPTERCTL_SPELLING_H

#include "proto/base/mp.h"

#define SPELLING_SIZE 256

/* Write a cell.  Line breaks become spaces, and backslashes and invisible characters become
 * \uXXXX.  An empty cell is "".  A long cell is cut and ends in "...#" and its exact key. */
void spelling_write(struct slice cell, char out[SPELLING_SIZE]);
/* Write only "...#" and the exact key. */
void spelling_write_hash(struct slice cell, char *out);

struct spelling_keys {
    uint64_t exact;
    uint64_t loose;
    uint64_t yearly; /* the same for "Paid 2026" and "Paid 2027"; 0 without a year */
};
struct spelling_keys spelling_keys_of(struct slice text);
/* Read a spelling, which must be UTF-8.  out_cell needs spelling.size bytes.  Return the size
 * of the cell. */
size_t spelling_read(struct slice spelling, uint8_t *out_cell, struct spelling_keys *out_keys);

/* Hash a text, ignoring only case, spacing and invisible characters.  Remembered maps hold such
 * keys, so the result must never change. */
uint64_t spelling_exact_key(struct slice text);
/* Hash a text, also ignoring punctuation and accents.  Other marks, such as the vowel signs of
 * Hindi, count.  A text without letters and digits gets its exact key. */
uint64_t spelling_loose_key(struct slice text);

#endif

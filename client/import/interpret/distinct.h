/* SPDX-License-Identifier: MPL-2.0 */
/* distinct.h - Count the different values of a column in fixed memory.
 *
 * values.c fills one set for each column when the file is first read.  status_columns.c and
 * countries.c then judge each value once. */
#ifndef CHAPTERCTL_DISTINCT_H
#define CHAPTERCTL_DISTINCT_H

#include "proto/base/mp.h"

#define DISTINCT_MAX 32
#define DISTINCT_TEXT_MAX 160

/* A zeroed struct is empty. */
struct distinct {
    size_t count;
    bool incomplete; /* a value did not fit */
    uint8_t sizes[DISTINCT_MAX];
    uint64_t rows[DISTINCT_MAX];
    uint8_t texts[DISTINCT_MAX][DISTINCT_TEXT_MAX];
};

/* Return the index of the value, or DISTINCT_MAX if the set does not have it. */
size_t distinct_find(const struct distinct *set, struct slice text);
/* Add a value that the set does not have, in one row. */
void distinct_add(struct distinct *set, struct slice text);
struct slice distinct_text(const struct distinct *set, size_t index);
/* Check whether the column has so many values that counting them is of no further use. */
bool distinct_overflowed(const struct distinct *set);

#endif

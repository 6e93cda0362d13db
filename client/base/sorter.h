/* SPDX-License-Identifier: MPL-2.0 */
/* sorter.h - Sort any number of records in a fixed amount of memory.
 *
 * Import and export use this for member lists that may be too large for memory.  Records that
 * do not fit are merge-sorted through a temporary file (Knuth, The Art of Computer Programming,
 * volume 3, section 5.4).  Small inputs never touch the disk. */
#ifndef CHAPTERCTL_SORTER_H
#define CHAPTERCTL_SORTER_H

#include <stddef.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "chapterd/status.h"

/* Ordered by high, then low, then value. */
struct sort_record {
    uint64_t high;
    uint64_t low;
    uint64_t value;
};

#define SORTER_MEMORY ((size_t)3 * 1024 * 1024)
#define SORTER_RUNS_MAX 64

struct sorter;

/* Create a sorter with a buffer of `memory` bytes, which must hold at least 2 * SORTER_RUNS_MAX
 * records.  Fails with NO_MEMORY. */
enum status sorter_new(size_t memory, struct sorter **out_sorter) MUST_CHECK;
void sorter_free(struct sorter **sorter);
uint64_t sorter_count(const struct sorter *sorter);
/* Add a record.  This function and sorter_next() can fail with NO_MEMORY, NO_SPACE or IO, and
 * set errno. */
enum status sorter_add(struct sorter *sorter, struct sort_record record) MUST_CHECK;
/* Add a record that is ordered by the bytes of an id. */
enum status sorter_add_id(struct sorter *sorter, const uint8_t id[ID_SIZE],
                          uint64_t value) MUST_CHECK;
/* Return the next record in ascending order, or NOT_FOUND after the last.  Do not add records
 * after the first call. */
enum status sorter_next(struct sorter *sorter, struct sort_record *out_record) MUST_CHECK;

#endif

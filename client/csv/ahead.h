/* SPDX-License-Identifier: MPL-2.0 */
/* ahead.h - Parse the rows of a CSV file on a second core.
 *
 * Each pass of an import reads through this module.  While the import works on one batch of
 * rows, a thread splits and validates the next.  A file that fits in one batch needs no
 * thread. */
#ifndef CHAPTERCTL_AHEAD_H
#define CHAPTERCTL_AHEAD_H

#include "client/csv/reader.h"

struct csv_ahead;

/* A row, with the results of csv_reader_is_ascii() and csv_reader_offset() for it. */
struct csv_ahead_row {
    const struct csv_row *row;
    bool ascii;
    uint64_t offset;
};

/* Start at the reader's next row.  Until csv_ahead_close(), ask the reader only for its header
 * and separator.  May return NO_MEMORY. */
enum status csv_ahead_open(struct csv_reader *reader, struct csv_ahead **out_ahead) MUST_CHECK;
void csv_ahead_close(struct csv_ahead **ahead);
/* Return what csv_reader_next() would.  The row is valid until the next call. */
enum status csv_ahead_next(struct csv_ahead *ahead, struct csv_ahead_row *out_row) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* broken.h - Recover from a CSV row that cannot be parsed.
 *
 * reader.c calls this module after a misplaced quote or an oversized cell.  It keeps as much of
 * the row as it can and finds the place to continue reading. */
#ifndef CHAPTERCTL_BROKEN_H
#define CHAPTERCTL_BROKEN_H

#include "client/csv/cells.h"

/* Continue at the line after the first line of the broken row. */
enum status csv_broken_resume(struct csv_reader *reader) MUST_CHECK;
/* Recover after a libcsv error.  Return NO_MEMORY if that was the error. */
enum status csv_broken_after_error(struct csv_reader *reader) MUST_CHECK;

#endif

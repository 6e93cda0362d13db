/* SPDX-License-Identifier: MPL-2.0 */
/* workbook.h - rows of text as a spreadsheet's own file (.xlsx).
 * Every cell is text and stays so, also after somebody edits it: no number loses its zeros, no
 * date its order, and no text becomes a formula.  Memory does not grow with the rows. */
#ifndef CHAPTERCTL_WORKBOOK_H
#define CHAPTERCTL_WORKBOOK_H

#include <stddef.h>

#include "proto/mp.h"

#define WORKBOOK_ROWS_MAX 1048576 /* the heading is one of them */
#define WORKBOOK_COLUMNS_MAX 16384

struct workbook;

/* fd is an empty regular file, which workbook_finish fills and leaves open.  NO_MEMORY; IO with
 * errno, as the others; TOO_LARGE. */
enum status workbook_open(int fd, size_t column_count,
                          struct workbook **out_workbook) MUST_CHECK;
/* The first row is the heading.  TOO_LARGE beyond WORKBOOK_ROWS_MAX. */
enum status workbook_add_row(struct workbook *workbook, const struct slice *cells) MUST_CHECK;
/* Writes the file and checks that it is whole. */
enum status workbook_finish(struct workbook **workbook) MUST_CHECK;
/* Leaves the file as it is.  Takes NULL and a finished one. */
void workbook_free(struct workbook **workbook);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* workbook.h - Write rows of text as an Excel workbook (.xlsx).
 *
 * export.c uses this module for the excel format.  Every cell is formatted as text and stays
 * text when it is edited.  That way numbers keep their leading zeros, dates keep their format,
 * and no text becomes a formula.  Memory use does not depend on the number of rows. */
#ifndef CHAPTERCTL_WORKBOOK_H
#define CHAPTERCTL_WORKBOOK_H

#include <stddef.h>

#include "proto/mp.h"

#define WORKBOOK_ROWS_MAX 1048576 /* including the header row */
#define WORKBOOK_COLUMNS_MAX 16384

struct workbook;

/* Start a workbook.  fd is an empty regular file, which workbook_finish() fills and leaves
 * open.  May return TOO_LARGE.  This and the other functions may also return NO_MEMORY, or IO
 * with errno. */
enum status workbook_open(int fd, size_t column_count,
                          struct workbook **out_workbook) MUST_CHECK;
/* Add a row.  The first row is the header.  Return TOO_LARGE beyond WORKBOOK_ROWS_MAX. */
enum status workbook_add_row(struct workbook *workbook, const struct slice *cells) MUST_CHECK;
/* Write the file and check that it is complete. */
enum status workbook_finish(struct workbook **workbook) MUST_CHECK;
/* Free the workbook without writing the file.  *workbook may be NULL or already finished. */
void workbook_free(struct workbook **workbook);

#endif

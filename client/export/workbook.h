/* SPDX-License-Identifier: MPL-2.0 */
/* workbook.h - Write rows as an Excel workbook (.xlsx).
 *
 * export.c uses this module for the excel format, and the web UI for its tables.  A text is
 * formatted as text and stays text when it is edited.  That way it keeps its leading zeros and
 * never becomes a formula.  Memory use does not depend on the number of rows. */
#ifndef CHAPTERCTL_WORKBOOK_H
#define CHAPTERCTL_WORKBOOK_H

#include <stddef.h>

#include "proto/base/mp.h"

#define WORKBOOK_ROWS_MAX 1048576 /* including the header row */
#define WORKBOOK_COLUMNS_MAX 16384
#define WORKBOOK_DECIMALS_MAX 4

struct workbook;

struct workbook_cell {
    enum { WORKBOOK_TEXT, WORKBOOK_NUMBER, WORKBOOK_DATE } kind;
    struct slice text; /* a date is YYYY-MM-DD, and is written as text if it is not valid */
    double number;
    unsigned decimals; /* shown of the number, up to WORKBOOK_DECIMALS_MAX; 0: as needed */
};

/* Start a workbook.  fd is an empty regular file, which workbook_finish() fills and leaves
 * open.  May return TOO_LARGE.  This and the other functions may also return NO_MEMORY, or IO
 * with errno. */
enum status workbook_open(int fd, const char *sheet_name, size_t column_count,
                          struct workbook **out_workbook) MUST_CHECK;
void workbook_hide_column(struct workbook *workbook, size_t column);
/* Add a row.  The first row is the header.  Return TOO_LARGE beyond WORKBOOK_ROWS_MAX. */
enum status workbook_add_row(struct workbook *workbook, const struct slice *cells) MUST_CHECK;
/* Add a row that may also have numbers and dates. */
enum status workbook_add_cells(struct workbook *workbook,
                               const struct workbook_cell *cells) MUST_CHECK;
/* Write the file and check that it is complete. */
enum status workbook_finish(struct workbook **workbook) MUST_CHECK;
/* Free the workbook without writing the file.  *workbook may be NULL or already finished. */
void workbook_free(struct workbook **workbook);

#endif

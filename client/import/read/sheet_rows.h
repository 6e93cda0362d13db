/* SPDX-License-Identifier: MPL-2.0 */
/* sheet_rows.h - Convert the rows of a sheet to CSV, and count what the screen does not show.
 *
 * workbook.c calls this module for the chosen sheet.  sheet_questions.c then asks about the
 * findings. */
#ifndef CHAPTERCTL_SHEET_ROWS_H
#define CHAPTERCTL_SHEET_ROWS_H

#include "client/import/read/sheet_head.h"
#include "client/import/read/sheet_swaps.h"

/* What the map says to do with hidden or struck-out parts. */
enum sheet_answer { SHEET_UNANSWERED, SHEET_SKIP, SHEET_IMPORT, SHEET_LEFT };

/* Rows of one kind. */
struct sheet_finding {
    uint64_t count;
    uint64_t first_line;
    size_t first_column;
    bool holds; /* the rows are written, and wait for the answer */
    struct sheet_label names[QUESTION_SAMPLES_MAX]; /* of the first members */
};

struct sheet_findings {
    enum sheet_answer hidden_rows_answer;
    enum sheet_answer struck_rows_answer;
    enum sheet_answer hidden_columns_answer;
    struct sheet_finding hidden_rows;
    struct sheet_finding struck_rows;
    struct sheet_finding struck_values;  /* a status, a consent or a membership date */
    struct sheet_finding struck_names;   /* only a part of the name */
    struct sheet_finding unsaved_values; /* formulas without a result, in known columns */
    struct sheet_finding unsaved_extras; /* and in other columns */
    struct sheet_finding years;          /* dates in 1905, which a typed year becomes */
    struct sheet_swaps swaps[GRID_COLUMNS];
    bool hidden_values[GRID_COLUMNS]; /* the column is hidden and not empty */
};

/* Write the sheet to stream.  findings must be zeroed except for the answers.  Fail like
 * screen_next().  The caller must check stream for write errors. */
enum status sheet_rows_write(struct import *import, struct grid *grid,
                             const struct grid_sheet *sheet, const struct sheet_head *head,
                             FILE *stream, struct sheet_findings *findings) MUST_CHECK;

#endif

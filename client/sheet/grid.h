/* SPDX-License-Identifier: MPL-2.0 */
/* grid.h - Write the cells of a sheet as CSV.
 *
 * xlsx.c and ods.c pass their cells to this module as they parse a sheet.  Each CSV row starts
 * with its row number, so that messages can use the numbers that the spreadsheet program
 * shows. */
#ifndef CHAPTERCTL_GRID_H
#define CHAPTERCTL_GRID_H

#include <stdio.h>

#include "client/csv/row.h"

#define GRID_CELLS_MAX ((uint64_t)200 * 1000 * 1000) /* gaps between cells included */
/* longer text is cut; its row is rejected anyway */
#define GRID_TEXT_MAX (CSV_CELL_SIZE_MAX + 1)

struct grid {
    FILE *stream;
    uint64_t rows;  /* rows written */
    uint64_t cells; /* as GRID_CELLS_MAX counts them */
    uint64_t row;   /* the current row, counted from 1 */
    size_t column;  /* of the next cell */
    bool begun;     /* the row has a cell */
    /* The text of the current cell. */
    size_t size;
    uint8_t text[GRID_TEXT_MAX];
};

/* Start a row.  Rows and columns must ascend, or the result is INVALID. */
enum status grid_row(struct grid *grid, uint64_t number) MUST_CHECK;
/* Write the current text as a cell and clear it.  An empty text writes nothing.  Return
 * TOO_LARGE beyond GRID_CELLS_MAX. */
enum status grid_cell(struct grid *grid, size_t column) MUST_CHECK;
void grid_end_row(struct grid *grid);
/* Append to the current text. */
void grid_add(struct grid *grid, const void *text, size_t size);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* sheet_head.h - Find a sheet's header, and what its columns hold, from the first rows.
 *
 * workbook.c uses the result to choose a sheet, and sheet_rows.c to convert the rows. */
#ifndef CHAPTERCTL_SHEET_HEAD_H
#define CHAPTERCTL_SHEET_HEAD_H

#include "client/import/state.h"
#include "client/sheet/screen.h"

#define SHEET_HEAD_ROWS 40
#define SHEET_LABEL_SIZE 256

struct sheet_label {
    size_t size;
    uint8_t text[SHEET_LABEL_SIZE];
};

struct sheet_head {
    char kind[SHEET_KIND_SIZE]; /* see known_lists_kind(); empty if the header is broken */
    uint64_t line;              /* the header's row; 0 if the sheet has none */
    size_t count;               /* its columns */
    size_t known;               /* columns with a known name */
    bool has_key;               /* one of them is a name or an e-mail address */
    enum column_holds holds[GRID_COLUMNS];
    struct sheet_label labels[GRID_COLUMNS];
    /* The first rows below the header. */
    size_t rows;
    size_t full_rows;    /* with more than one cell */
    size_t address_rows; /* with an "@" */
    /* A header whose cells are merged over several rows; 0 if there is none. */
    uint64_t tall_first;
    uint64_t tall_last;
    size_t tall_count;
    struct sheet_label tall_labels[GRID_COLUMNS];
};

/* Look at the first rows of a sheet.  Fail like screen_next(). */
enum status sheet_head_read(const struct import *import, struct grid *grid,
                            const struct grid_sheet *sheet, struct sheet_head *head) MUST_CHECK;
/* Turn the first row of a tall header into the whole header.  Return false for its other
 * rows. */
bool sheet_head_combine(const struct sheet_head *head, struct screen_row *row);
/* Write a row as CSV that begins with the row's number. */
void sheet_head_write_row(FILE *stream, const struct screen_row *row);

static inline struct slice sheet_label_text(const struct sheet_label *label)
{
    return slice_of(label->text, label->size);
}
/* Append a text after a space.  A long text is cut between two characters. */
void sheet_label_add(struct sheet_label *label, struct slice text);

#endif

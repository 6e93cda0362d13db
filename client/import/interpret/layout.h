/* SPDX-License-Identifier: MPL-2.0 */
/* layout.h - Map the columns of an imported file to the standard (canonical) columns.
 *
 * For example, first and last name are combined into `name`, and two columns with the same name
 * become two fields.  values.c calls this module before and after it first reads the rows. */
#ifndef CHAPTERCTL_LAYOUT_H
#define CHAPTERCTL_LAYOUT_H

#include "client/import/interpret/columns.h"
#include "client/import/interpret/name_columns.h"
#include "client/import/notices.h"
#include "client/import/questions/questions.h"

/* A column as the import sees it. */
struct layout_column {
    enum column_holds holds;
    size_t from;    /* the file's column; COLUMN_NONE if derived from others */
    bool fill_only; /* see struct import_column */
    bool counts_rows;
    bool of_class;    /* see class_column.h */
    bool of_chapters; /* see chapter_column.h */
    bool of_deceased; /* see deceased.h */
    char name[FIELD_NAME_MAX + 1];
};

struct layout {
    size_t count;
    struct layout_column column[CSV_COLUMNS_MAX];
    size_t part_count; /* number of columns that are joined, in order, into the name */
    size_t parts[NAME_PARTS_MAX];
    bool last_first; /* names are written as "Petit, Nora" */
};

/* Guess what each column contains from the header alone.  map may be NULL. */
void layout_begin(const struct csv_row *header, const struct column_map *map,
                  struct survey *out_survey);
/* Decide on the columns after all rows were surveyed, and ask about the doubtful ones.  Return
 * INVALID with a reason if there are too many columns. */
enum status layout_finish(const struct csv_row *header, struct survey *survey,
                          struct notices *notices, struct questions *questions,
                          struct layout *out_layout,
                          char out_reason[COLUMNS_REASON_SIZE]) MUST_CHECK;
/* Return the cell of a row that supplies a column's value.  If the column's own cell is empty,
 * that may be the cell of another column for the same field.  If the cell has several values,
 * out_rest gets those after the first. */
struct slice layout_cell(const struct survey *survey, const struct layout_column *column,
                         const struct csv_row *row, struct slice *out_rest);

#endif

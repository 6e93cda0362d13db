/* SPDX-License-Identifier: MPL-2.0 */
/* table.h - Print rows as an aligned table, or as CSV under --csv.
 *
 * Most commands print their results with this module.  On a terminal, it shortens names and
 * hides columns to make the table fit.  Control characters in cells are escaped, except in CSV
 * that goes to a file or pipe.
 *
 * A long table waits in a temporary file, so memory use is fixed.  Nothing is printed before
 * table_print(), so a command that fails halfway leaves no table that looks complete. */
#ifndef CHAPTERCTL_TABLE_H
#define CHAPTERCTL_TABLE_H

#include <jansson.h>
#include <stdio.h>

#include "client/base/options.h"

enum cell_color { CELL_PLAIN, CELL_GOOD, CELL_WARNING, CELL_BAD };

struct table_column {
    const char *title;   /* the heading in text output */
    const char *key;     /* the JSON key, and the heading in CSV */
    const char *meaning; /* the explanation for -v; NULL if none is needed */
    unsigned flags;
    unsigned rank; /* a narrow terminal hides the highest rank first; 0: never hidden */
};
#define COLUMN_RIGHT 1u   /* numbers; in CSV, a negative one is not marked as text */
#define COLUMN_VERBOSE 2u /* only with -v */
#define COLUMN_SHRINKS 4u /* may be cut short on a narrow terminal: names */
#define COLUMN_IF_USED 8u /* table_new_for() omits it if no row has a value */
#define COLUMN_SECOND 16u /* a name; except in CSV, it moves next to the first column's code */
#define COLUMN_BELOW 32u  /* a code or the last column; moves to a second line if hidden */

struct table;

/* Return the heading for the column of keys that --by has chosen. */
const char *table_title_by(const char *by);

/* Create a table.  columns must outlive it.  Return NULL if out of memory.  The functions below
 * accept a NULL table, and table_print() reports the error. */
struct table *table_new(const struct options *options, const struct table_column *columns,
                        size_t count);
/* Create a table for an array of objects, which decides about COLUMN_IF_USED.  No row is added
 * yet. */
struct table *table_new_for(const struct options *options, const struct table_column *columns,
                            size_t count, const json_t *array);
void table_free(struct table **table);
/* Start a new row, which table_cell() then fills.  Cells of columns that are not shown are
 * ignored. */
void table_row(struct table *table);
void table_cell(struct table *table, const char *key, const char *text);
void table_color(struct table *table, const char *key, enum cell_color color);
/* Add a row with the values of object whose keys match the columns. */
void table_row_of(struct table *table, const json_t *object);
bool table_is_empty(const struct table *table);
/* Print the table to stdout, once.  Name on stderr any columns that did not fit the
 * terminal. */
enum exit_code table_print(struct table *table);
/* Print the meaning of each visible column to stdout. */
void table_explain(const struct table *table);

/* Print an array of objects as a table, or as JSON under --json. */
enum exit_code table_print_objects(const struct options *options,
                                   const struct table_column *columns, size_t count,
                                   const json_t *array);
/* Print one object as lines of name and value.  The keys in `first`, a NULL-terminated list,
 * come first.  Print JSON under --json. */
enum exit_code table_print_object(const struct options *options, const char *const *first,
                                  const json_t *object);

/* Print one CSV field (RFC 4180).  Put an apostrophe before text that a spreadsheet would run
 * as a formula.  Escape control characters if the stream is a terminal. */
void table_print_csv_field(FILE *stream, const char *text);
/* Do the same for a stream that is known not to be a terminal. */
void table_print_csv_text(FILE *stream, const char *text);

#endif

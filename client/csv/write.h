/* SPDX-License-Identifier: MPL-2.0 */
/* write.h - Write CSV cells that a spreadsheet program cannot mistake for formulas.
 *
 * Cells are quoted as RFC 4180 specifies.  A ' marks the start of a possible formula.  A
 * spreadsheet that expects other separators ignores the quotes and splits cells at semicolons,
 * tabs and line breaks, so a formula after one of those is marked too (an inner mark).  The CSV
 * reader removes inner marks, and csv_restore() removes the leading one. */
#ifndef CHAPTERCTL_WRITE_H
#define CHAPTERCTL_WRITE_H

#include <stdio.h>

#include "proto/base/mp.h"

/* Write a cell for a spreadsheet.  It is marked if it starts with =, +, -, @, tab or CR. */
void csv_write_cell(FILE *stream, char separator, struct slice text);
/* Write a cell for a program that would keep a mark as text.  Mark only what could run in a
 * spreadsheet, not "+33 1" or "- paid".  Return whether a mark was needed. */
bool csv_write_program_cell(FILE *stream, struct slice text);
/* Write a cell of an imported sheet, in which an export may have put marks already. */
void csv_write_sheet_cell(FILE *stream, struct slice text);
/* Write the inside of a quoted cell.  Return whether an inner mark was needed. */
bool csv_write_text(FILE *stream, struct slice text);

/* Remove the leading mark.  Every text is restored exactly, even one that starts with '. */
struct slice csv_restore(struct slice cell);

/* Finds the places of inner marks.  Start with csv_marks_of(). */
struct csv_marks {
    struct slice text;
    size_t calls_end; /* no function call starts at or after this offset */
};
struct csv_marks csv_marks_of(struct slice text);
/* Check whether a formula, possibly marked already, starts at this offset inside the text. */
bool csv_marks_at(const struct csv_marks *marks, size_t at);
/* Remove the inner marks in place.  Return the new size. */
size_t csv_unmark(uint8_t *text, size_t size);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* stray.h - Detect the rows of an imported list that are not members.
 *
 * Such stray rows are totals, headings, comments, and the header row repeated on each page.
 * values.c samples the rows when the file is first read, and classifies each row when the file
 * is read again. */
#ifndef CHAPTERCTL_STRAY_H
#define CHAPTERCTL_STRAY_H

#include "client/import/interpret/survey.h"
#include "client/import/notices.h"

/* Statistics about the rows seen so far.  A zeroed struct is empty. */
struct stray_rows {
    uint64_t rows;
    uint64_t fuller;   /* rows with several filled cells; the next two count only these */
    uint64_t one_word; /* the name is a single word */
    uint64_t capitals; /* the name is in capitals */
};

void stray_look(struct stray_rows *rows, const struct survey *survey,
                const struct csv_row *row);
enum stray stray_row(const struct stray_rows *rows, const struct survey *survey,
                     const struct csv_row *header, const struct csv_row *row);
/* Check whether the rows come from a table.  Those made from vCards are all members. */
bool stray_is_possible(const struct survey *survey);
/* Check for a row that identifies nobody, such as formulas below the last member.  If
 * `numbered` is set, the row may have a member number. */
bool stray_is_spare(const struct survey *survey, const struct csv_row *row, bool numbered);
/* Check whether a row is the same as the header. */
bool stray_repeats(const struct csv_row *header, const struct csv_row *row);
/* Recognize "Total: 12", "Sous-total", or such a word followed by amounts. */
bool stray_is_total(const struct survey *survey, const struct csv_row *row);
/* Find the first filled cell, and count the filled cells up to two.  A merged cell, whose text
 * is repeated, counts once. */
size_t stray_first_filled(const struct csv_row *row, size_t *out_filled);
/* Add a notice that the row was skipped. */
void stray_tell(const struct csv_row *row, struct notices *notices);

#endif

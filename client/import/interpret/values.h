/* SPDX-License-Identifier: MPL-2.0 */
/* values.h - Convert the rows of any member list to the standard (canonical) format.
 *
 * A canonical row has the columns that columns.h names, with values as the daemon stores them.
 * This is the entry point of interpret/. rows.c first passes every row to this module for
 * inspection, because only the whole file reveals what a date such as 03/04/2024 means.  It
 * then reads the file again and has the rows converted one at a time. */
#ifndef CHAPTERCTL_VALUES_H
#define CHAPTERCTL_VALUES_H

#include "client/csv/row.h"
#include "client/import/interpret/columns.h"
#include "client/import/interpret/dates.h"
#include "client/import/interpret/layout.h"
#include "client/import/interpret/reading.h"
#include "client/import/interpret/stray.h"
#include "client/import/notices.h"
#include "client/import/questions/map.h"
#include "client/import/questions/questions.h"

struct row_status;
struct status_columns;
struct values;

/* Create a converter.  header and map must stay valid and unchanged.  map may be NULL.  May
 * return NO_MEMORY. */
enum status values_new(const struct csv_row *header, const struct column_map *map,
                       enum date_order dates, struct notices *notices,
                       struct questions *questions, struct values **out_values) MUST_CHECK;
void values_free(struct values **values);
/* Give the name of the file, which can say that its people are unsubscribed.  path must stay
 * valid. */
void values_set_path(struct values *values, const char *path);
/* Give the classes that HQ has declared, at HQ the chapters, the last day of the membership
 * year, and the daemon's date or 0.  The lists must stay valid. */
void values_set_federation(struct values *values, const struct classes *classes,
                           const struct chapter_list *chapters, int32_t year_ends,
                           int32_t today);
/* Say that a program sends the list, so that a new category costs only its own rows. */
void values_set_scheduled(struct values *values);
/* Say that the list is a mirror, in which an empty cell clears a field. */
void values_set_mirrored(struct values *values);
/* Say that the last column is not from the file.  It sets the status and becomes no field. */
void values_set_marks_left(struct values *values);
/* Give the canonical rows a status column, even if the file says nothing about a status.  With
 * dates of leaving, also give them an end date, even if none of those is still to come. */
void values_want_status(struct values *values);

/* Return a row of the file without its passwords.  The result is valid until the next call. */
const struct csv_row *values_hide_secrets(struct values *values, const struct csv_row *row);
void values_look(struct values *values, const struct csv_row *row);

struct values_question {
    char text[COLUMNS_REASON_SIZE];
    const char *remedy; /* static */
};
/* Decide how to read the file, after values_look() has seen all rows.  Return INVALID if only
 * the user can decide. */
enum status values_decide(struct values *values,
                          struct values_question *out_question) MUST_CHECK;

const struct status_columns *values_status_columns(const struct values *values);
const struct reading *values_reading(const struct values *values);
const struct layout *values_layout(const struct values *values);
/* Return the canonical header row. */
const struct csv_row *values_header(const struct values *values);
/* Convert a row.  The result is valid until the next call.  A row's notices are added only the
 * first time. */
const struct csv_row *values_row(struct values *values, const struct csv_row *row);
/* Check whether the row that was converted last, which must still be valid, says that the
 * membership has no end.  "Lifetime" and 31.12.9999 do, as an end date or a date of leaving.
 * An empty cell does not, and neither does any row of an export. */
bool values_never_expires(const struct values *values);
/* Note that values_row() has seen every row, which makes later passes faster. */
void values_end_pass(struct values *values);
/* Do not end the mail or change the status in the converted row because of a custom field that
 * the member already has, as in an export.  stored holds the member's value for each canonical
 * column. */
void values_keep_unedited(struct values *values, const struct csv_row *row,
                          const struct slice *stored);
/* Let only the column "mail" end the mail in the converted row, if an export has that column.
 * This is for a member from another node, where a custom field may be outdated. */
void values_ignore_consent_copies(struct values *values, const struct csv_row *row);
/* Let a payment that the user has typed into an export move the end date in the converted row.
 * This may raise a question.  stored is as above. */
void values_renew_typed(struct values *values, const struct slice *stored);
/* Read the converted row, which has no payment, as if it had paid until `end`. */
void values_set_paid_until(struct values *values, int32_t end);
/* Turn the notices about rows off or on.  Once they are on again, every row counts as new. */
void values_set_silent(struct values *values, bool silent);
/* Return the number of rows seen, excluding broken ones. */
uint64_t values_row_count(const struct values *values);
/* Return whether the last converted row is a member, a repeated header or another stray row. */
enum stray values_stray(const struct values *values);
const struct row_status *values_row_status(const struct values *values);
/* Check whether the file is a chapterctl export or was derived from one. */
bool values_exported(const struct values *values);
/* Return the file's column for a canonical column, or COLUMN_NONE if it is derived from
 * several. */
size_t values_source(const struct values *values, size_t place);
/* Return what a column of the file contains. */
enum column_holds values_holds(const struct values *values, size_t column);
/* Return the file's first column with these contents, or COLUMN_NONE. */
size_t values_find(const struct values *values, enum column_holds holds);
/* Return the canonical column for a column of the file, or COLUMN_NONE if there is none. */
size_t values_place(const struct values *values, size_t column);
/* Check whether the column's values are guesses, which must not change existing members. */
bool values_for_new(const struct values *values, size_t place);

#endif

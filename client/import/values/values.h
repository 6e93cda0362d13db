/* SPDX-License-Identifier: MPL-2.0 */
/* values.h - the rows of any list of members as those of a canonical file.
 * A canonical file has the columns that columns.h names, with values as members have them.
 * First all rows are looked at, since only together they say what 03/04/2024 means.  Then each
 * row can be had with its values. */
#ifndef CHAPTERCTL_VALUES_H
#define CHAPTERCTL_VALUES_H

#include "client/csv/row.h"
#include "client/import/columns.h"
#include "client/import/notices.h"
#include "client/import/values/dates.h"
#include "client/import/values/map.h"
#include "client/import/values/stray.h"

struct values;

/* header and map must stay as they are; map may be NULL.  NO_MEMORY. */
enum status values_new(const struct csv_row *header, const struct column_map *map,
                       enum date_order dates, struct notices *notices,
                       struct values **out_values) MUST_CHECK;
void values_free(struct values **values);

void values_look(struct values *values, const struct csv_row *row);

struct values_question {
    char text[COLUMNS_REASON_SIZE];
    const char *remedy; /* static */
    bool about_dates;   /* day first, or month? */
};
/* After all rows.  INVALID if only the operator can decide what the file means. */
enum status values_decide(struct values *values,
                          struct values_question *out_question) MUST_CHECK;

/* The header of the canonical file. */
const struct csv_row *values_header(const struct values *values);
/* The row with its values, until the next call.  What is said of a row is said once. */
const struct csv_row *values_row(struct values *values, const struct csv_row *row);
/* Nothing is said of rows while it is silent; afterwards they are new to it. */
void values_set_silent(struct values *values, bool silent);
/* Rows that were looked at, without broken ones. */
uint64_t values_row_count(const struct values *values);
/* What the row that was had last may be instead of a member. */
enum stray values_stray(const struct values *values);
/* Is the file an export of chapterd's, or one that was made of it? */
bool values_exported(const struct values *values);
/* The file's column that the canonical one is read from; COLUMN_NONE if it is made of
 * others. */
size_t values_source(const struct values *values, size_t place);
/* What the file's column holds. */
enum column_holds values_holds(const struct values *values, size_t column);
/* Where the file's column stands in the canonical one; COLUMN_NONE if it does not. */
size_t values_place(const struct values *values, size_t column);
/* Is the column a guess, which may not change members that there are? */
bool values_for_new(const struct values *values, size_t place);

#endif

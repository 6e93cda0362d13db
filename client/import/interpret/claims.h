/* SPDX-License-Identifier: MPL-2.0 */
/* claims.h - Read what each header claims about its column, and rank the claims to one field.
 *
 * layout.c calls this module before any row is read.  evidence.c and name_columns.c later check
 * the claims against the cells, and rank them again. */
#ifndef CHAPTERCTL_CLAIMS_H
#define CHAPTERCTL_CLAIMS_H

#include "client/import/interpret/survey.h"
#include "client/import/notices.h"

/* Set what each column holds from the survey's header and map. */
void claims_read(struct survey *survey);
/* Let a column claim a field.  If another column has it, the lower rank wins, then the leftmost
 * column.  The loser becomes a spare. */
void claims_make(struct survey *survey, size_t at, enum column_holds holds);
/* Make a column a custom field, and give its field to the best spare. */
void claims_withdraw(struct survey *survey, size_t at);

/* In an export, withdraw the claims of custom fields such as "E-mail" to standard ones. */
void claims_keep_custom(struct survey *survey);
/* Return the exact name of the field in a column of an export. */
struct slice claims_exported_name(const struct survey *survey, size_t at);

/* Check whether header is this name, as "External ID" is external_id. */
bool claims_is_named(struct slice header, const char *name);
/* Check whether any of the meanings of a column's header is `holds`. */
bool claims_may_mean(const struct survey *survey, size_t at, enum column_holds holds);
/* Check whether a word of a column's header is in the list. */
bool claims_mention(const struct survey *survey, size_t at, const char *list);

#define CLAIMS_LABEL_SIZE 101
/* Return the name under which a map line finds this column and no other.  That is the header,
 * or "Column 3" if the header is empty, repeated or long. */
struct slice claims_label(const struct survey *survey, size_t at, char out[CLAIMS_LABEL_SIZE]);
/* Check whether the file has no header row. */
bool claims_is_unnamed(const struct survey *survey);
/* Return the column that a line such as "member_class = COLUMN" names, or COLUMN_NONE.  Report
 * a line that names no column of the file, unless it says "none". */
size_t claims_find_setting(const struct survey *survey, const char *key,
                           struct notices *notices);

#endif

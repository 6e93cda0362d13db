/* SPDX-License-Identifier: MPL-2.0 */
/* categories.h - Ask which values of a category, group or role column are members.
 *
 * Chapters name their categories freely, so no word list can tell all those of former members.
 * The lists only know some that are plainly members, such as "Students".  row_status.c calls
 * this module for a row whose category is neither one of those nor explained by the map. */
#ifndef CHAPTERCTL_CATEGORIES_H
#define CHAPTERCTL_CATEGORIES_H

#include "client/import/interpret/reading.h"
#include "client/import/interpret/status_column.h"

/* Check whether the row must wait for an answer.  If so, ask about the column, once.  `stated`
 * is true if another column of the row says whether the person is a member. */
bool categories_hold_back(const struct reading *reading, struct status_column *column,
                          struct slice value, bool stated);
/* Ask about the categories that sound like organizations or affiliates.  Set and return
 * column->gives_kind. */
bool categories_judge_kinds(const struct reading *reading, struct status_column *column);
/* Ask the same about a value that the column's set has no room for, unless `asked` has it.
 * Both functions set `kind_open` in the value's meaning. */
void categories_judge_uncounted(const struct reading *reading,
                                const struct status_column *column, struct slice value,
                                struct meaning *meaning, struct distinct *asked);
/* Return the kind of member for a cell of such a column. */
enum member_kind categories_kind(const struct status_column *column, struct slice value);

#endif

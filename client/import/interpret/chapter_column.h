/* SPDX-License-Identifier: MPL-2.0 */
/* chapter_column.h - At HQ, read the column with the chapters that each person applies to.
 *
 * The map's line "applies_to = COLUMN" names the column, which keeps any other meaning.  A
 * column with the heading applies_to is the field itself.  values.c finds the column, and
 * decide.c asks about the names that it does not know. */
#ifndef CHAPTERCTL_CHAPTER_COLUMN_H
#define CHAPTERCTL_CHAPTER_COLUMN_H

#include "client/import/interpret/layout.h"
#include "client/import/interpret/reading.h"
#include "proto/members/application.h"

/* Return the file's column, or COLUMN_NONE.  Make a column such as "Applies to" the field. */
size_t chapter_column_find(const struct reading *reading, struct layout *layout);
/* Convert a cell to the value of the field.  Return NOT_FOUND if a chapter is unknown, or
 * TOO_LARGE if there are too many. */
enum status chapter_column_read(const struct reading *reading, struct slice cell,
                                char out[APPLIES_TO_TEXT_SIZE]) MUST_CHECK;
/* Check whether a new value of the field takes a person out of a chapter. */
bool chapter_column_drops(const struct chapter_list *chapters, struct slice old,
                          struct slice text);
/* Ask about any column that seems to name chapters.  Return whether there is a question. */
bool chapter_column_offer(const struct reading *reading);
/* Ask about the unknown chapters in a rejected row of the file, unless `asked` has them. */
void chapter_column_ask(const struct reading *reading, const struct csv_row *row,
                        struct distinct *asked);

#endif

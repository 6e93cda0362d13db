/* SPDX-License-Identifier: MPL-2.0 */
/* deceased.h - Keep and report the fact that a member has died.
 *
 * Such a member gets the status left, which pages call "Left".  values.c asks this module
 * whether the list's own word needs a field, and values_row.c calls it for each such row. */
#ifndef CHAPTERCTL_DECEASED_H
#define CHAPTERCTL_DECEASED_H

#include "client/import/interpret/row_status.h"

/* The custom field for the word, since the column of statuses is not kept. */
#define DECEASED_FIELD "Reason for leaving"

/* Check whether a text is a word such as "deceased". */
bool deceased_is_word(struct slice text);
/* Check whether a status says that someone has died, and the file has no such column. */
bool deceased_needs_field(const struct reading *reading);
/* Return the row's status as written if it says so, or else an empty text. */
struct slice deceased_word(const struct reading *reading, const struct csv_row *row);
/* Add a notice if the row of someone who has left says so in any column. */
void deceased_tell(const struct status_columns *columns, const struct csv_row *row);

#endif

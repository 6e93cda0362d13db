/* SPDX-License-Identifier: MPL-2.0 */
/* deceased.h - Turn what a list says about a death into the field "deceased".
 *
 * meaning.c, remarks.c and sections.c tell a death from a resignation by the words of the list
 * "deceased", or by an answer.  values.c asks this module whether the file needs the field, and
 * values_row.c calls it for each row. */
#ifndef CHAPTERCTL_DECEASED_H
#define CHAPTERCTL_DECEASED_H

#include "client/import/interpret/row_status.h"

/* Check whether the whole text is a word such as "deceased" or "Date of death". */
bool deceased_is_word(struct slice text);
/* Check whether a text has such a word, or a cross, anywhere.  It may be about someone else. */
bool deceased_is_mentioned(struct slice text);
/* Add the answer that records a death to the current question, if `text` mentions one. */
void deceased_offer(struct questions *questions, struct slice text, struct slice value,
                    bool of_one_person);
/* Check whether a column that bears on the status may say that someone has died. */
bool deceased_in_columns(const struct status_columns *columns);
/* Return a row's cell for the field.  `own` is that of the file's column of the same name. */
struct slice deceased_cell(const struct row_status *status, struct slice own);

#endif

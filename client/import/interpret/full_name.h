/* SPDX-License-Identifier: MPL-2.0 */
/* full_name.h - Put a member's name together from the cells of a row.
 *
 * values_row.c calls this module for every row that has no cell with the whole name.
 * Messages about a row also get their name here. */
#ifndef CHAPTERCTL_FULL_NAME_H
#define CHAPTERCTL_FULL_NAME_H

#include "client/import/interpret/cell.h"
#include "client/import/interpret/survey.h"

/* Return the offset of the comma in a name such as "Petit, Nora".  Return 0 for other names,
 * including "Acme, Inc." and "Budi Santoso, S.Kom". */
size_t full_name_comma(struct slice name);
/* Join the parts of the name in buffer.  If there are none, return the organization's cell. */
struct slice full_name_join(const struct survey *survey, const struct csv_row *row,
                            uint8_t buffer[CELL_SIZE]);

#define FULL_NAME_SHOWN_SIZE 96
#define FULL_NAME_LABEL_SIZE (FULL_NAME_SHOWN_SIZE + 24)
/* Write the name in a row of the file as one short line for a message.  It may be empty. */
void full_name_show(const struct survey *survey, const struct csv_row *row,
                    char out[FULL_NAME_SHOWN_SIZE]);
/* Write what follows the word "row" in a message, such as "12 (Nora Petit)".  Return out. */
const char *full_name_label(const struct survey *survey, const struct csv_row *row,
                            char out[FULL_NAME_LABEL_SIZE]);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* ending.h - Ask before importing a text file that breaks off, or ends in an error message.
 *
 * Such a list lacks its last members, and its last value may be cut.  rows.c shows this module
 * every row in the first pass, and implausible.c shows it the plan of the last row. */
#ifndef CHAPTERCTL_READ_ENDING_H
#define CHAPTERCTL_READ_ENDING_H

#include "client/import/state.h"

void ending_look(struct import *import, const struct csv_row *row);
/* Ask about what the first pass has shown.  Return true if there is a question. */
bool ending_ask(struct import *import);
/* Check whether the row in import->plan is the last one, and looks cut off. */
bool ending_cuts_row(const struct import *import);
void ending_ask_cut(struct import *import);

#endif

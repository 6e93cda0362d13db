/* SPDX-License-Identifier: MPL-2.0 */
/* hold.h - Hold the rows that an open question concerns.
 *
 * A question about a cell, a heading or a total holds those rows.  One about a whole column
 * holds the rows that would add a member or make one active.  A held row is a rejected row: its
 * member is not absent, and its unsubscription applies (consent.h).  decide.c calls this module
 * for each planned row. */
#ifndef CHAPTERCTL_HOLD_H
#define CHAPTERCTL_HOLD_H

#include "client/base/language.h"
#include "client/import/state.h"

/* A rejects file lacks the headings and the other rows, so it may not raise the question.
 * rejected_before.c knows its held rows by the first words of their reason. */
#define HOLD_STILL                                                                             \
    N_("on hold: answer the question about the original list, and import that list again. To " \
       "import the row as it is, clear this cell")

/* Reject the current row until a question about the list is answered. */
void hold_row(struct import *import);
/* Hold the planned row if it is concerned.  member is NULL if no member matches. */
void hold_check(struct import *import, const struct import_member *member);
/* After the last row, let the questions stop an import that has nothing to store. */
void hold_stop_if_all(struct import *import);

#endif

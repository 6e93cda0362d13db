/* SPDX-License-Identifier: MPL-2.0 */
/* deceased.h - Tell a death from a resignation by a list's words.
 *
 * Other lists of words have already said that a membership may have ended.  meaning.c,
 * remarks.c and sections.c then ask this module why. */
#ifndef CHAPTERCTL_DECEASED_H
#define CHAPTERCTL_DECEASED_H

#include "client/import/questions/questions.h"

/* Check whether the whole text is a word such as "deceased" or "Date of death". */
bool deceased_is_word(struct slice text);
/* Check whether a text has such a word, or a cross, anywhere.  It may be about someone else. */
bool deceased_is_mentioned(struct slice text);
/* Add the answer that records a death to the current question, if `text` mentions one. */
void deceased_offer(struct questions *questions, struct slice text, struct slice value,
                    bool of_one_person);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* exemptions.h - Decide whether a row's status or category says that the member need not pay.
 *
 * A cell does so if it is understood as a whole, as "Fee waived" is, and stands in the status
 * or a main category (life_words.h).  Any other cell does only after the answer "exempt = VALUE
 * in COLUMN".  row_end.c calls this module. */
#ifndef CHAPTERCTL_EXEMPTIONS_H
#define CHAPTERCTL_EXEMPTIONS_H

#include "client/import/interpret/life_words.h"

/* A zeroed struct is empty. */
struct exemptions {
    struct memo known;
    struct distinct asked;
};

bool exemptions_cover(struct exemptions *exemptions, const struct life_words *words,
                      const struct csv_row *row);
/* Ask about the cells of an unpaid row that may be meant so.  Return whether it has any. */
bool exemptions_ask(struct exemptions *exemptions, const struct life_words *words,
                    const struct csv_row *row);

#endif

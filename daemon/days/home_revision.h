/* SPDX-License-Identifier: MPL-2.0 */
/* home_revision.h - Bring the facts about a chapter's rows to the state that it has signed.
 *
 * HQ may have held an older or a newer state when it counted (home_gathering.h).  home_notes.c
 * calls this module once for each tally that arrives (R23.40). */
#ifndef CHAPTERD_DAYS_HOME_REVISION_H
#define CHAPTERD_DAYS_HOME_REVISION_H

#include "daemon/days/home_facts.h"

/* Write the facts about a chapter's rows as they were in its tally, or in its receiver's.
 * `for_hq` is the tally's value in tier hq. */
enum status home_revision_write(struct node *node, const struct home_facts *facts,
                                const struct home_chapter *chapter, const struct tally *tally,
                                struct slice for_hq, struct mp_writer *out) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* settle.h - Keep or undo the lapses of counts that a doubtful clock started (R23.8).
 *
 * Such a lapse (own/provisional.h) becomes final when the tally is signed, and is undone if the
 * draft is gone before that. days.c runs this module at startup and whenever a draft has been
 * deleted, before it counts or signs anything else. */
#ifndef CHAPTERD_DAYS_SETTLE_H
#define CHAPTERD_DAYS_SETTLE_H

#include "daemon/io/store.h"

struct node;

/* A zeroed struct starts a new pass. */
struct settle {
    bool done;
    char cursor[META_NAME_SIZE];
    uint64_t undone; /* lapses, in this pass */
};

/* Check whether the pass has lapses left to look at. */
bool settle_is_due(struct node *node, struct settle *settle);
/* Look at some of them. The node must be able to sign. */
enum status settle_slice(struct node *node, struct settle *settle) MUST_CHECK;

#endif

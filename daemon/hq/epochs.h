/* SPDX-License-Identifier: MPL-2.0 */
/* epochs.h - Let a restored chapter write again by giving it a new signing period (epoch).
 *
 * A chapter that was restored from a backup must not sign changes, because they could conflict
 * with changes that it has forgotten.  Headquarters (HQ) decides where the chapter's old
 * changes end, and records the new epoch in its list of chapters.  messages.c passes the
 * chapters' requests to this module.  chapters.c and enrol.c also use it to close an epoch. */
#ifndef CHAPTERD_HQ_EPOCHS_H
#define CHAPTERD_HQ_EPOCHS_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"

struct link;
struct node;
struct roster_entry;

struct grants {
    /* For each peer, when HQ probed for another running node with the same keys, or 0 if it has
     * not. */
    int64_t probed_at_ms[ORIGINS_MAX];
    uint64_t closing_turn; /* the last turn that closed an epoch */
    int64_t places_at_ms;  /* when to check the chapters' closed epochs next */
};

void epochs_on_request(struct node *node, struct link *link, struct slice message);
/* Return true while HQ is merging a later state into its copy of the feed, which takes several
 * turns.  The feed must not be closed or ended in the meantime (R21.12). */
bool epochs_is_moving(const struct node *node, const char *code);
/* Update `entry` to close its epoch at the head that HQ holds and to open the next. */
void epochs_close(const struct node *node, struct roster_entry *entry, uint64_t instance);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* judge.h - Decide whether a row from a closed epoch is a change that a recovery has lost.
 *
 * The rules are R21.24, and R21.27 for this node's own states.  This module only reads the
 * store.  reissue.c calls it for each row of a state, and acts on the verdict. */
#ifndef CHAPTERD_RECOVERY_JUDGE_H
#define CHAPTERD_RECOVERY_JUDGE_H

#include "daemon/core/epoch.h"
#include "daemon/io/store.h"

struct node;

/* The verdict on an offered row, and the facts behind it. */
struct judgment {
    enum epoch_verdict verdict;
    bool gone;                   /* not held, and at or below the horizon; own states only */
    bool erased;                 /* erased by `members erase` */
    bool presumed;               /* presumed erased by a recovery */
    bool held;                   /* this node's feed has the id */
    struct store_row row;        /* the held row; valid until the next write */
    struct store_offered former; /* what is recorded about earlier offers of the id */
    bool with_hq;                /* the offered row includes tier hq */
};

/* Judge a row of `state`.  The row must include tier federation. */
enum status judge_surplus(struct node *node, const struct change *row,
                          const struct store_retained *state, struct judgment *out) MUST_CHECK;
/* Check whether two rows are equal in tier federation, and in tier hq if both and `tiers`
 * include it. */
bool judge_is_same(const struct change *offered, unsigned tiers, const struct store_row *held);
/* R25.7: check whether the row is surplus even if the horizon has passed it. */
bool judge_outlasts_horizon(struct node *node, const struct change *row,
                            const struct store_retained *state);
/* R24.17: check whether the row is of a member who has left since that state. */
bool judge_has_left_since(struct node *node, const struct change *row,
                          const struct store_retained *state);

#endif

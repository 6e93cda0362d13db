/* SPDX-License-Identifier: MPL-2.0 */
/* compare.h - Check a chapter's signed member count (tally) against this node's copy of its
 * members.
 *
 * collect.c calls this module for each tally that arrives (R23.13).  The module also counts a
 * chapter's current members, which is how a new tally gets its figures. */
#ifndef CHAPTERD_DAYS_COMPARE_H
#define CHAPTERD_DAYS_COMPARE_H

#include "proto/members/tally.h"

struct node;

/* These values are stored, so they must not change. */
enum verdict {
    VERDICT_NOT_HELD, /* the counted state can no longer be derived from the rows */
    VERDICT_SAME,
    VERDICT_CHANGED, /* consistent with the members that have not changed since */
    /* HQ excludes tallies with the following verdicts from a result. */
    VERDICT_DIFFERENT,
    VERDICT_MALFORMED,
    VERDICT_WRONG_KEY,
    VERDICT_TOO_LARGE,
    VERDICT_COUNT
};

struct comparison {
    enum verdict verdict;
    uint64_t changed; /* members changed since the tally's head */
    uint64_t removed; /* how many of those were removed */
};

/* Count the feed's current members into a tally for `date`.  `at` and the roll are left
 * unset. */
enum status compare_count(struct node *node, uint32_t feed, int32_t date,
                          struct tally_record *out) MUST_CHECK;
enum status compare_tally(struct node *node, uint32_t feed, const struct tally_record *record,
                          struct comparison *out) MUST_CHECK;

#endif

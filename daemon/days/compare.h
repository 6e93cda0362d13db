/* SPDX-License-Identifier: MPL-2.0 */
/* compare.h - a tally beside this node's own rows of that feed (R23.13). */
#ifndef CHAPTERD_DAYS_COMPARE_H
#define CHAPTERD_DAYS_COMPARE_H

#include "proto/tally.h"

struct node;

/* The numbers are stored. */
enum verdict {
    VERDICT_NOT_HELD, /* that state can't be told from the rows any more */
    VERDICT_SAME,
    VERDICT_CHANGED, /* it fits, as far as members have not changed since */
    /* From here on HQ does not take it into a result. */
    VERDICT_DIFFERENT,
    VERDICT_MALFORMED,
    VERDICT_WRONG_KEY,
    VERDICT_TOO_LARGE,
    VERDICT_COUNT
};

struct comparison {
    enum verdict verdict;
    uint64_t changed; /* members, since the tally's head */
    uint64_t removed; /* of those */
};

/* The feed as it stands now, as a tally of that date that lacks at and roll. */
enum status compare_count(struct node *node, uint32_t feed, int32_t date,
                          struct tally_record *out) MUST_CHECK;
enum status compare_tally(struct node *node, uint32_t feed, const struct tally_record *record,
                          struct comparison *out) MUST_CHECK;

#endif

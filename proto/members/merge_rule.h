/* SPDX-License-Identifier: MPL-2.0 */
/* merge_rule.h - Decide which of a person's two memberships goes on after a merge.
 *
 * The daemon applies this rule when it merges two records (daemon/members/merge_fields.h).  The
 * importer applies it to a list that still has a row for each of them, so that importing the
 * list again keeps the result (client/import/match/repeats.h). */
#ifndef CHAPTERD_PROTO_MERGE_RULE_H
#define CHAPTERD_PROTO_MERGE_RULE_H

#include "proto/members/life.h"

struct merge_term {
    enum member_status status;
    int32_t expires; /* DATE_MAX for life, or MEMBERSHIP_NO_DATE */
};

struct merge_dates {
    int32_t today;        /* a term that ends on this date or later is paid up */
    int32_t ended_before; /* one that ended before this date is past its grace period */
};

/* Check whether the membership has ended, by its status or by its date. */
bool merge_rule_is_over(struct merge_term term, struct merge_dates dates);
/* Check whether the result has the end of `term`, although `rival` is preferred. */
bool merge_rule_outlasts(struct merge_term term, struct merge_term rival,
                         struct merge_dates dates);
/* Check whether `one` is a former membership, which `other` has replaced.  A replaced
 * membership does not decide the class. */
bool merge_rule_is_replaced(struct merge_term one, struct merge_term other,
                            struct merge_dates dates);
/* Rank a chapter's answer to an application.  The higher one goes on (R29.14). */
int merge_rule_answer_rank(enum member_status answer);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* merge_rule.c - Compare two terms by their statuses and their ends. */
#include "proto/members/merge_rule.h"

static bool ends_before(struct merge_term term, int32_t date)
{
    return term.expires != MEMBERSHIP_NO_DATE && term.expires < date;
}

bool merge_rule_is_over(struct merge_term term, struct merge_dates dates)
{
    if (term.status == MEMBER_LAPSED || term.status == MEMBER_LEFT)
        return true;
    return ends_before(term, dates.ended_before);
}

/* An active record without an end date or a mark may still be a life member's.  It outlasts
 * a term that has run out, so that the person stays a member, but not one that is paid up. */
bool merge_rule_outlasts(struct merge_term term, struct merge_term rival,
                         struct merge_dates dates)
{
    if (term.expires == rival.expires)
        return false;
    if (life_is_endless(term.status, term.expires))
        return rival.expires < dates.today;
    if (life_is_endless(rival.status, rival.expires))
        return term.expires >= dates.today;
    return term.expires > rival.expires;
}

bool merge_rule_is_replaced(struct merge_term one, struct merge_term other,
                            struct merge_dates dates)
{
    const bool other_is_over = merge_rule_is_over(other, dates);

    if (merge_rule_is_over(one, dates))
        return !other_is_over || one.expires < other.expires;
    if (!ends_before(one, dates.today))
        return false; /* it is paid up, or has no end */
    if (other_is_over || other.status == MEMBER_PENDING)
        return false;
    /* A grace period does not count against a membership that goes on. */
    return merge_rule_outlasts(other, one, dates);
}

int merge_rule_answer_rank(enum member_status answer)
{
    static const int ranks[MEMBER_STATUS_COUNT] = {
        [MEMBER_PENDING] = 1, [MEMBER_LEFT] = 2,      [MEMBER_LAPSED] = 3,
        [MEMBER_ACTIVE] = 4,  [MEMBER_SUSPENDED] = 5,
    };

    return ranks[answer];
}

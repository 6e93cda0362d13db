/* SPDX-License-Identifier: MPL-2.0 */
/* lapse_rule.h - Decide which expired members lapse without confirmation (R23.8).
 *
 * The answer depends only on the active members, the membership year and the date. Applying the
 * rule every day gives the same members as applying it once on the last day. lapse.c adds every
 * active member to a rule, closes the rule, and then asks it about each member. A rule keeps
 * only a count for each pair of dates, so lapse_survey.c can follow edits with it. */
#ifndef CHAPTERD_OWN_LAPSE_RULE_H
#define CHAPTERD_OWN_LAPSE_RULE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/own/year.h"

#define LAPSE_NEVER INT32_MAX /* the expiry date of a member who has none */

/* Marks a linked member, who never waits (R29.9) and therefore makes no group large. */
#define LAPSE_UNGUARDED (INT32_MIN / 2)

/* An active member's dates, in days since 1970. */
struct lapse_member {
    int32_t expires;
    int32_t changed; /* or LAPSE_UNGUARDED */
};

enum lapse_verdict {
    LAPSE_VALID,    /* the membership has not expired */
    LAPSE_IN_GRACE, /* it has expired, but the grace period is not over */
    LAPSE_DUE,      /* the member lapses without confirmation */
    LAPSE_WAITS,    /* the member lapses when the operator confirms */
};

/* Overdue members with the same dates. */
struct lapse_group {
    struct lapse_member dates;
    int64_t count; /* may be negative until the rule is closed */
    int64_t up_to; /* the sum of the counts up to and including this group */
};

struct lapse_groups {
    struct lapse_group *list;
    size_t count;
};

struct lapse_rule {
    int32_t date;
    struct year year;
    uint64_t active;
    uint64_t in_grace;
    uint64_t overdue; /* members whose last day, including the grace period, is before `date` */
    uint64_t waiting; /* overdue members who need confirmation; set by lapse_rule_close() */
    /* The overdue members, sorted by expiry date once the rule is closed. */
    struct lapse_groups by_expiry;
    size_t capacity;
    /* Those of them who were changed after their last day, sorted by the day of the change. */
    struct lapse_groups by_change;
};

void lapse_rule_init(struct lapse_rule *rule, int32_t date, struct year year);
void lapse_rule_done(struct lapse_rule *rule);
/* Add `count` active members, or take some out if it is negative. Return OK or NO_MEMORY. */
enum status lapse_rule_add(struct lapse_rule *rule, struct lapse_member member,
                           int64_t count) MUST_CHECK;
/* Form the groups. Call this again after further changes. Return OK or NO_MEMORY. */
enum status lapse_rule_close(struct lapse_rule *rule) MUST_CHECK;
/* Judge an active member. The rule must be closed. */
enum lapse_verdict lapse_rule_judge(const struct lapse_rule *rule, struct lapse_member member);

#endif

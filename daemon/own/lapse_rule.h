/* SPDX-License-Identifier: MPL-2.0 */
/* lapse_rule.h - Decide by the end date whether an active member lapses (R23.8).
 *
 * The answer does not depend on any other member.  Applying the rule every day therefore gives
 * the same members as applying it once on the last day. */
#ifndef CHAPTERD_OWN_LAPSE_RULE_H
#define CHAPTERD_OWN_LAPSE_RULE_H

#include <stdint.h>

#include "daemon/own/year.h"

#define LAPSE_NEVER INT32_MAX /* the expiry date of a member who has none */

enum lapse_verdict {
    LAPSE_VALID,    /* the membership has not expired */
    LAPSE_IN_GRACE, /* it has expired, but the grace period is not over */
    LAPSE_DUE,      /* the member lapses */
    LAPSE_WAITS,    /* after a restore, the member lapses only if the operator confirms */
    LAPSE_VERDICTS
};

struct lapse_rule {
    int32_t date; /* the day on which the rule is applied */
    struct year year;
};

enum lapse_verdict lapse_rule_judge(struct lapse_rule rule, int32_t expires);

#endif

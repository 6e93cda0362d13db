/* SPDX-License-Identifier: MPL-2.0 */
/* lapse_rule.c - Compare a member's end date and grace period with a date. */
#include "daemon/own/lapse_rule.h"

enum lapse_verdict lapse_rule_judge(struct lapse_rule rule, int32_t expires)
{
    if (expires >= rule.date)
        return LAPSE_VALID;
    if (expires >= rule.date - year_grace(rule.year))
        return LAPSE_IN_GRACE;
    return rule.year.unconfirmed ? LAPSE_WAITS : LAPSE_DUE;
}

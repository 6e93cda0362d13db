/* SPDX-License-Identifier: MPL-2.0 */
/* former_rule.h - Erase former members after the number of years that the chapter has chosen.
 *
 * `chapterctl retention set` switches the rule on.  A job then runs at once, and daily.c starts
 * it again on each trusted date.  former.h decides who is due, and erase.h erases them. */
#ifndef CHAPTERD_ERASURE_FORMER_RULE_H
#define CHAPTERD_ERASURE_FORMER_RULE_H

#include "daemon/erasure/former.h"

/* A recovery pauses the rule for a week, because it may have lost renewals.  If it found no
 * record of the settings, the rule waits until the operator sets it again. */
bool former_rule_is_paused(struct node *node, const struct former_rule *rule);
/* Set the rule and start the job, or switch the rule off if `years` is 0. */
enum status former_rule_set(struct node *node, unsigned years,
                            uint64_t confirmed_seq) MUST_CHECK;
/* Start the job, unless the rule is off or has been applied on this trusted date. */
void former_rule_plan(struct node *node, int32_t today);
bool former_rule_is_running(const struct node *node);

#endif

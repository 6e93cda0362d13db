/* SPDX-License-Identifier: MPL-2.0 */
/* rules.h - Store the federation's rules for chapters, and gather the facts to check them
 * against.
 *
 * Headquarters sets the rules, such as a minimum number of members or seats that must be
 * filled.  The control commands behind `chapterctl health` call this module to get the rules
 * and a chapter's offices and member counts. */
#ifndef CHAPTERD_GOVERNANCE_RULES_H
#define CHAPTERD_GOVERNANCE_RULES_H

#include "daemon/core/health.h"

struct node;

void rules_get(struct node *node, struct rules *out_rules);
/* Publish the rules.  Only HQ calls this.  Returns TOO_LARGE if HQ's feed is full. */
enum status rules_put(struct node *node, const struct rules *rules) MUST_CHECK;

/* Change a rule as of today, and keep its history.  rules_set_seats() takes the seats from
 * `wanted`.  A dropped rule has no history, except that the grace period returns to its
 * default. */
void rules_set_number(struct rules *rules, enum rule_kind kind, uint64_t number, int32_t today);
void rules_set_seats(struct rules *rules, const struct rules *wanted, int32_t today);
void rules_drop(struct rules *rules, enum rule_kind kind, int32_t today);

enum status rules_facts(struct node *node, const struct rules *rules, const char *code,
                        struct health_facts *out_facts) MUST_CHECK;

#endif

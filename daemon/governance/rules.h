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
enum status rules_facts(struct node *node, const struct rules *rules, const char *code,
                        struct health_facts *out_facts) MUST_CHECK;

#endif

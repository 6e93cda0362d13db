/* SPDX-License-Identifier: MPL-2.0 */
/* rules.h - the federation's rules for its chapters, and the facts by which one is judged. */
#ifndef CHAPTERD_GOVERNANCE_RULES_H
#define CHAPTERD_GOVERNANCE_RULES_H

#include "daemon/core/health.h"

struct node;

void rules_get(struct node *node, struct rules *out_rules);
/* HQ.  TOO_LARGE as for typed_records_put. */
enum status rules_put(struct node *node, const struct rules *rules) MUST_CHECK;
enum status rules_facts(struct node *node, const struct rules *rules, const char *code,
                        struct health_facts *out_facts) MUST_CHECK;

#endif

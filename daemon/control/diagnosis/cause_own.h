/* SPDX-License-Identifier: MPL-2.0 */
/* cause_own.h - what is wrong with this node itself. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_CAUSE_OWN_H
#define CHAPTERD_CONTROL_DIAGNOSIS_CAUSE_OWN_H

#include "daemon/control/diagnosis/finding.h"

struct node;

finding_question by_full_disk;

finding_question by_clock;

/* This machine's clock is wrong, as far as changes of others show it. */
bool cause_own_clock(struct node *node, struct finding *out);
/* This node reaches nobody: since when, and what to look at. */
void cause_own_alone(const struct node *node, struct finding *out);
void cause_own_find(const struct subject *subject, struct finding *out);

#endif

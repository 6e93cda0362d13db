/* SPDX-License-Identifier: MPL-2.0 */
/* cause_own.h - Diagnose problems of this node itself, such as a full disk or a wrong clock.
 *
 * cause.c calls these checks for "explain" requests, and doctor.c calls the clock check. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_CAUSE_OWN_H
#define CHAPTERD_CONTROL_DIAGNOSIS_CAUSE_OWN_H

#include "daemon/control/diagnosis/finding.h"

struct node;

/* Report a full disk or store as the cause, if this node cannot write. */
finding_question by_full_disk;
/* Report a wrong clock as the cause. */
finding_question by_clock;

/* Return whether this machine's clock was never set or disagrees with the timestamps of other
 * nodes' changes.  If so, *out describes the problem. */
bool cause_own_clock(struct node *node, struct finding *out);
/* Describe in *out how long this node has had no connection, and what to check. */
void cause_own_alone(const struct node *node, struct finding *out);
/* Find the cause of the state of this node's own feed, for `explain`. */
void cause_own_find(const struct subject *subject, struct finding *out);

/* Report that HQ has suspended or revoked this chapter, which is why peers refuse it.  Returns
 * false if the chapter is enrolled. */
bool cause_own_shut_out(const struct node *node, struct finding *out);

#endif

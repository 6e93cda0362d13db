/* SPDX-License-Identifier: MPL-2.0 */
/* audit.h - Check that the stored members keep the rule "one person, one record".
 *
 * node_turn() calls this module, which runs a pass in slices.  A pass first scans feeds for
 * suspects, such as members who share a number or who have moved.  It then judges each suspect
 * by the current records.  control/diagnosis/audit_report.h turns the findings into alarms.
 *
 * All feeds are scanned after the start, once a day and on request.  A feed is also scanned
 * after a change that is more than an edit of members, such as an arrival or a recovery.  A
 * series of such changes puts the scan off by up to ten minutes.  While there are findings,
 * every commit has the suspects judged again, so that a remedy takes effect without a scan.
 * The audit never writes, and skips damaged rows. */
#ifndef CHAPTERD_AUDIT_AUDIT_H
#define CHAPTERD_AUDIT_AUDIT_H

#include "daemon/audit/state.h"

/* Returns true if the next turn must follow at once, because a request is waiting. */
bool audit_turn(struct node *node);
int64_t audit_next_ms(const struct node *node);
/* Start a pass over all feeds without delay.  Returns the value of `passes` at its end. */
uint64_t audit_ask(struct node *node);
void audit_done(struct audit *audit);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* audit_report.h - Word the audit's findings, with one alarm for each rule and chapter.
 *
 * "status", "doctor", "verify" and the count dates share these texts.  They give ids and no
 * personal data, because all users in the control socket's group may read them. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_AUDIT_REPORT_H
#define CHAPTERD_CONTROL_DIAGNOSIS_AUDIT_REPORT_H

#include "proto/base/mp.h"

struct listing;
struct node;
struct request;

enum audit_selection { AUDIT_SHOW_NONE, AUDIT_SHOW_MISCOUNTED, AUDIT_SHOW_ALL };

/* Start a pass for the request, unless it has one.  Returns true once that pass has ended. */
bool audit_report_is_fresh(struct request *request);
/* Add the alarms, including those of notices_add_alarms(). */
void audit_report_add_alarms(struct node *node, enum audit_selection selection,
                             struct listing *alarms);
/* Write the key "alarms" and their list.  It says so if a count's request has given up waiting
 * for a new audit. */
void audit_report_write(const struct request *request, enum audit_selection selection,
                        struct mp_writer *writer);
/* Write the key "findings" and a list of the single findings. */
void audit_report_write_findings(const struct node *node, struct mp_writer *writer);

#endif

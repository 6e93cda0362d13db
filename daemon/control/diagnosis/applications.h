/* SPDX-License-Identifier: MPL-2.0 */
/* applications.h - Report what keeps HQ's applicants, or the ends of their memberships, from
 * taking effect at a chapter.  "status" calls this module. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_APPLICATIONS_H
#define CHAPTERD_CONTROL_DIAGNOSIS_APPLICATIONS_H

#include "daemon/control/listing.h"

struct node;

void applications_add_notices(struct node *node, struct listing *notices);
void applications_add_alarms(const struct node *node, struct listing *alarms);

#endif

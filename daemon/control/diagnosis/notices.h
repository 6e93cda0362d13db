/* SPDX-License-Identifier: MPL-2.0 */
/* notices.h - List reminders for a chapter's officers, such as terms of office that end soon.
 *
 * Unlike an alarm, a notice is about the association's business and not about a fault of the
 * node.  Notices are computed for every "status" request.  They name no person, because all
 * users in the control socket's group may run that command. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_NOTICES_H
#define CHAPTERD_CONTROL_DIAGNOSIS_NOTICES_H

#include "proto/base/mp.h"

struct listing;
struct node;

/* Write the key "notices" and its list of {remedy, text}. */
enum status notices_write(struct node *node, struct mp_writer *writer) MUST_CHECK;
/* Add an alarm for each transfer that left a member in two chapters or in none. */
void notices_add_alarms(struct node *node, struct listing *alarms);

#endif

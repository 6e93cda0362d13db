/* SPDX-License-Identifier: MPL-2.0 */
/* held.h - Tell who holds this node's backup, and raise the alarm if no other machine does. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_HELD_H
#define CHAPTERD_CONTROL_DIAGNOSIS_HELD_H

#include "daemon/control/listing.h"

struct node;

/* Check whether changes have waited a day for another machine. */
bool held_is_overdue(struct node *node);
/* Say since when and why, if held_is_overdue().  Return the remedy. */
const char *held_describe_overdue(struct node *node, char *out_text, size_t size);
/* Write {current, holders, unheld}. */
void held_write_status(struct node *node, struct mp_writer *writer);
void held_add_alarms(struct node *node, struct listing *alarms);
void held_add_notices(struct node *node, struct listing *notices);

#endif

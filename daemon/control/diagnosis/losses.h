/* SPDX-License-Identifier: MPL-2.0 */
/* losses.h - Report what a recovery could not bring back.
 *
 * No other node holds a voter roll or the amounts of HQ's income, and only HQ holds the names
 * of a chapter's officers.  Those reports are made from what the store holds, so each ends once
 * the data is back.  alarms.c and notices.c call this module for "status". */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_LOSSES_H
#define CHAPTERD_CONTROL_DIAGNOSIS_LOSSES_H

#include "daemon/control/listing.h"

struct node;

/* Write the key "restored" for imports, if they have anything to ask. */
void losses_write_doubts(struct node *node, struct mp_writer *writer);
/* Add an alarm for each loss. */
void losses_add_alarms(struct node *node, struct listing *alarms);
/* Add a notice for a roll that lacks a backup, and for each roll that was lost a while ago. */
void losses_add_notices(struct node *node, struct listing *notices);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* backups.h - Report the last local backup, and automatic backups that fail.
 *
 * "status" and "doctor" call this module, and `check` and the metrics read "status". */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_BACKUPS_H
#define CHAPTERD_CONTROL_DIAGNOSIS_BACKUPS_H

#include "daemon/control/listing.h"

struct node;

#define BACKUPS_TEXT_SIZE 512

/* Describe the state of the backups for people.  The remedy is "" if all is well. */
void backups_describe(struct node *node, char out_text[BACKUPS_TEXT_SIZE],
                      char out_remedy[BACKUPS_TEXT_SIZE]);
/* Write {age_seconds, due, failure?, reason, time}. */
void backups_write(struct node *node, struct mp_writer *writer);
void backups_add_alarms(struct node *node, struct listing *alarms);
void backups_add_notices(struct node *node, struct listing *notices);

#endif

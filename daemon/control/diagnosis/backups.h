/* SPDX-License-Identifier: MPL-2.0 */
/* backups.h - Tell how old the last backup is, and whether a new one is due.
 *
 * "status" and "doctor" report the verdict, and `check` and the metrics read it from "status".
 * A due backup is an alarm at an HQ that has chapters, because its loss ends the federation.
 * Elsewhere it is a notice, because HQ can send the members back.  Automatic backups that
 * keep failing are an alarm on every node. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_BACKUPS_H
#define CHAPTERD_CONTROL_DIAGNOSIS_BACKUPS_H

#include "daemon/control/listing.h"

struct node;

#define BACKUPS_TEXT_SIZE 512

/* Describe the state of the backups for people.  The remedy is "" unless a backup is due. */
void backups_describe(struct node *node, char out_text[BACKUPS_TEXT_SIZE],
                      char out_remedy[BACKUPS_TEXT_SIZE]);
/* Write {age_seconds, away, due, failure?, place, reason, time}. */
void backups_write(struct node *node, struct mp_writer *writer);
void backups_add_alarms(struct node *node, struct listing *alarms);
void backups_add_notices(struct node *node, struct listing *notices);

#endif

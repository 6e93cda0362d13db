/* SPDX-License-Identifier: MPL-2.0 */
/* roll_custody.h - Tell whether this node's voter rolls still exist, and have been backed up.
 *
 * A roll never leaves its node (rolls.h), so a recovery cannot fetch it back.  `status` calls
 * this module to ask for a backup and to report a lost roll, and `backup` to record what it
 * saved. */
#ifndef CHAPTERD_DAYS_ROLL_CUSTODY_H
#define CHAPTERD_DAYS_ROLL_CUSTODY_H

#include "proto/members/tally.h"

struct calendar_day;
struct node;

enum roll_custody {
    ROLL_NONE,    /* there is no roll for that date, or it is empty or has expired */
    ROLL_LOST,    /* this node signed a roll, which is missing or damaged */
    ROLL_UNSAVED, /* this node has the roll, and no record of a backup that contains it */
    ROLL_SAVED
};

enum roll_custody roll_custody_of(struct node *node, const struct calendar_day *day);
/* Return true if the roll that a tally names may be lost.  For another chapter, the only sign
 * is that it has been through a recovery since it counted. */
bool roll_custody_in_doubt(struct node *node, const struct tally *tally);
/* Return the date of the newest roll that lacks a backup, or 0 if there is none. */
int32_t roll_custody_unsaved(struct node *node);
/* Record that a backup contains the rolls up to that date. */
enum status roll_custody_note_backup(struct node *node, int32_t date) MUST_CHECK;

#endif

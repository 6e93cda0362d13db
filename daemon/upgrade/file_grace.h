/* SPDX-License-Identifier: MPL-2.0 */
/* file_grace.h - Carry the line lapse_after_days of chapterd.conf into the membership year.
 *
 * The daemon cannot rewrite that file, so the line may outlast the conversion.  It is harmless
 * while it has the value that was carried.  Any other value is refused, because members would
 * lapse without the grace period that the operator has written there. */
#ifndef CHAPTERD_UPGRADE_FILE_GRACE_H
#define CHAPTERD_UPGRADE_FILE_GRACE_H

#include "chapterd/status.h"

#define FILE_GRACE_SETTING "lapse_after_days"
#define FILE_GRACE_ERROR FILE_GRACE_SETTING " is not a setting of this version"
#define FILE_GRACE_REMEDY                                                                      \
    "delete that line from chapterd.conf, and set the grace period with chapterctl members "   \
    "year grace_days=DAYS"

struct node;
struct store;

/* This is a step of the conversion (steps.h). */
enum status file_grace_carry(struct node *node) MUST_CHECK;
/* Return REFUSED unless this store has carried the value, or will.  `value` is 1 + the days. */
enum status file_grace_compare(struct store *store, unsigned value) MUST_CHECK;
/* Do that at each start for the node's configuration, and log the result. */
enum status file_grace_check(struct node *node) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* file_grace.h - Carry the line lapse_after_days of chapterd.conf into the membership year.
 *
 * A converted store takes the first value that it finds at a start, because after a restore the
 * file may come back later than the store.  The daemon cannot rewrite the file, so the line may
 * stay while it has that value.  Any other value is refused, because members would lapse
 * without the grace period that the operator has written there. */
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
enum status file_grace_await(struct node *node) MUST_CHECK;
/* Return REFUSED unless this store has carried the value, or will.  `value` is 1 + the days. */
enum status file_grace_compare(struct store *store, unsigned value) MUST_CHECK;
/* At each start, carry or compare the value in the node's configuration, and log the result. */
enum status file_grace_carry(struct node *node) MUST_CHECK;

#endif

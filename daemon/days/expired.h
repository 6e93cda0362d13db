/* SPDX-License-Identifier: MPL-2.0 */
/* expired.h - Count the expired memberships in HQ's copy of a chapter.
 *
 * A chapter reports this number in its own tally.  HQ needs it for the count that it makes in
 * case that tally never arrives (R23.14).  collect.c calls this module. */
#ifndef CHAPTERD_DAYS_EXPIRED_H
#define CHAPTERD_DAYS_EXPIRED_H

#include "proto/record.h"

struct node;

/* Count the feed's active members whose membership expired before `date`, and add the number of
 * rows read to `*work`.  A member whose expiry date this node does not hold is not counted. */
enum status expired_count(struct node *node, uint32_t feed, int32_t date, uint64_t *work,
                          uint64_t *out_count) MUST_CHECK;

#endif

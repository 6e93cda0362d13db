/* SPDX-License-Identifier: MPL-2.0 */
/* mergers.h - Count each member of a dissolved chapter once, whenever they are accepted.
 *
 * At the opening of a date, HQ counts all whom it does not know to have moved (stand_in.h).  A
 * chapter may have accepted some of them while it was offline.  So HQ takes those out again
 * whom that chapter's tally has (R23.39). */
#ifndef CHAPTERD_DAYS_MERGERS_H
#define CHAPTERD_DAYS_MERGERS_H

#include "proto/members/day.h"

struct node;

/* HQ: Remove the members that one participant has counted from the counts of the dissolved
 * chapters.  This waits for the participant's tally, unless `day` goes without it.  A repeated
 * call changes nothing. */
enum status mergers_follow(struct node *node, const struct day *day, size_t index) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* roll_custody.h - Tell whether this node's voter rolls still exist.
 *
 * Only a backup has a copy of a roll (rolls.h), so a recovery cannot fetch it from a peer.
 * `status` and `days show` call this module to report a lost roll. */
#ifndef CHAPTERD_DAYS_ROLL_CUSTODY_H
#define CHAPTERD_DAYS_ROLL_CUSTODY_H

#include "proto/members/tally.h"

struct calendar_day;
struct node;

/* Return true if this node has signed a roll for the date, which is missing or damaged although
 * it has not expired. */
bool roll_custody_is_lost(struct node *node, const struct calendar_day *day);
/* Return true if the roll that a tally names may be lost.  For another chapter, the only sign
 * is that it has been through a recovery since it counted. */
bool roll_custody_in_doubt(struct node *node, const struct tally *tally);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* schedule.h - Decide which transfers to examine for their next automatic step, and when.
 *
 * node_turn() calls transfers_turn().  A transfer is examined when the other chapter changes
 * its record, when that chapter has proved to be online, and in a regular pass over all of this
 * node's transfer records.  Only the pass is needed for correctness.  The other two keep the
 * work for a batch proportional to its size. */
#ifndef CHAPTERD_TRANSFERS_SCHEDULE_H
#define CHAPTERD_TRANSFERS_SCHEDULE_H

#include <stdint.h>

struct node;

void transfers_turn(struct node *node);
/* Look at all transfers again, because a dropped turn may have missed some. */
void transfers_restart(struct node *node);
int64_t transfers_next_ms(const struct node *node);

#endif

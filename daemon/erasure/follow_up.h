/* SPDX-License-Identifier: MPL-2.0 */
/* follow_up.h - Carry out the erasures that no operator starts on this node.
 *
 * A restored node learns from its erasure records whom it erased after the backup (R24.13).  A
 * former chapter erases a transferred member when the new chapter has done so (R24.14), and
 * says when its purge is complete.  node_turn() calls this module, which reads the records in
 * slices after any feed has advanced. */
#ifndef CHAPTERD_ERASURE_FOLLOW_UP_H
#define CHAPTERD_ERASURE_FOLLOW_UP_H

#include "proto/record.h"

struct node;

struct follow_up {
    int stage;              /* the stage of the current pass, from 1; 0 between passes */
    uint8_t after[ID_SIZE]; /* the last id that the stage has read */
    size_t reads;           /* the ids that the pass has read */
    uint64_t unconfirmed;   /* the pass has found that the purge up to here is not complete */
    int64_t at_ms;          /* the earliest time for the next slice */
};

void follow_up_turn(struct node *node);
int64_t follow_up_next_ms(const struct node *node);
/* Start the pass again, because a turn was dropped. */
void follow_up_restart(struct node *node);

#endif

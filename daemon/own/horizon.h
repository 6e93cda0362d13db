/* SPDX-License-Identifier: MPL-2.0 */
/* horizon.h - Decide when all nodes may forget the records that this node has removed.
 *
 * A removed record leaves a marker (a tombstone), so that other nodes learn of the removal.
 * This node publishes a sequence number (the horizon), and all nodes drop its tombstones up to
 * that number.  node_turn() calls this module to advance the horizon when tombstones are old
 * enough, or at once after a member is erased. */
#ifndef CHAPTERD_OWN_HORIZON_H
#define CHAPTERD_OWN_HORIZON_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/status.h"

struct node;

struct horizon {
    uint64_t wish;          /* the horizon should reach this sequence number */
    uint64_t withdrawn;     /* it must reach this one even if no tombstone is dropped */
    int64_t at_ms;          /* time of the next check */
    int64_t whole_until_ms; /* until then, it waits for HQ to confirm all of `wish` */
    int64_t greet_at_ms;    /* time of the next hello that asks for HQ's position */
};

/* Let the horizon pass the tombstones that are old enough.  Call this once a day. */
enum status horizon_mark_day(struct node *node, int32_t today) MUST_CHECK;
/* Let the horizon pass `seq`, so that every node compacts its store and loses the rows'
 * previous contents. */
enum status horizon_withdraw(struct node *node, uint64_t seq) MUST_CHECK;
/* Let many erasures share one move of the horizon, and so one compaction.  Call this after each
 * slice of them, with `ended` after the last. */
void horizon_batch(struct node *node, bool ended);
/* Sign one head that drops tombstones, if any can be dropped now. */
void horizon_turn(struct node *node);
int64_t horizon_next_ms(const struct node *node);
/* Return the sequence number up to which HQ has confirmed this node's feed in the current
 * epoch. */
uint64_t horizon_hq_stated(const struct node *node);

#endif

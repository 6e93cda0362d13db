/* SPDX-License-Identifier: MPL-2.0 */
/* hints.h - Announce new changes without sending them, and fetch those that fail to arrive.
 *
 * A node does not subscribe to every chapter's changes on every connection (broadcast_tree.h).
 * Its peers therefore send a short hint that names the newest change they have (R11.1). If the
 * changes do not arrive soon after the hint, the node fetches them. sync/events.c passes in the
 * hints, and node_turn() calls hints_turn(). */
#ifndef CHAPTERD_SYNC_HINTS_H
#define CHAPTERD_SYNC_HINTS_H

#include "daemon/core/replica.h"

struct node;

struct hints {
    struct hinted {
        struct replica_claim head; /* the newest head that a hint named */
        uint32_t peer;             /* the peer that sent that hint */
        uint64_t from_seq;         /* the feed's sequence number when the wait began */
        int64_t until_ms;          /* when the wait for the events ends; 0: not waiting */
    } of[ORIGINS_MAX];             /* by feed */
};

/* Record a hint that names a verified head that this node lacks. */
void hints_note(struct node *node, uint32_t peer, uint32_t index, const struct head *head);
/* Send the hints that are due, and fetch the changes whose wait has timed out. */
void hints_turn(struct node *node);
int64_t hints_next_ms(const struct node *node);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* delivery.h - Track which of this chapter's changes have not reached headquarters (HQ) yet.
 *
 * node_turn() calls delivery_turn() in every iteration of the event loop. The diagnostic
 * commands use the result to say how long changes have been waiting. */
#ifndef CHAPTERD_SYNC_DELIVERY_H
#define CHAPTERD_SYNC_DELIVERY_H

#include "daemon/core/replica.h"

struct node;

#define DELIVERY_MARKS_MAX 32
#define DELIVERY_SPACING_MS 1000 /* changes within one second share a mark */

/* Until HQ reports its position, it is assumed to have every change that existed at startup. */
struct delivery {
    bool begun;
    struct replica_claim stored; /* the newest change that HQ reported having */
    int64_t moved_ms;            /* when `stored` last changed */
    /* Each mark says that the changes up to `last` have been waiting for HQ since at_ms. */
    struct {
        struct replica_claim last;
        int64_t at_ms;
    } marks[DELIVERY_MARKS_MAX];
    size_t mark_count;
};

/* Update the marks from this node's writes and HQ's reports. */
void delivery_turn(struct node *node);
/* Return the time since which HQ has lacked a change of this chapter. Return 0 if HQ has them
 * all, or if this node is HQ. */
int64_t delivery_late_ms(const struct node *node);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* schedule.h - Decide which transfers to examine for their next automatic step, and when.
 *
 * node_turn() calls transfers_turn().  A transfer is examined when the other chapter changes its
 * record, when that chapter has proved to be online, and in a regular pass over all of this
 * node's transfer records.  Only the pass is needed for correctness.  The other two keep the
 * work for a batch proportional to its size. */
#ifndef CHAPTERD_TRANSFERS_SCHEDULE_H
#define CHAPTERD_TRANSFERS_SCHEDULE_H

#include "daemon/core/transfer.h"
#include "daemon/transfers/boxes.h"

struct node;

/* What this node remembers about another chapter. */
struct partner {
    uint64_t seen_seq; /* its feed's changes have been examined up to here */
    struct transfer_contact contact;
    bool is_releasing; /* its answer is being used for the transfers that follow `after` */
    uint8_t after[ID_SIZE];
};

struct schedule {
    bool any;     /* this node's feed may have a transfer record */
    bool news;    /* something has changed since the last pass began */
    bool more;    /* the last turn left work */
    bool is_held; /* this node could not write at the last check */
    int64_t looked_ms;
    /* The pass. */
    bool is_passing, found;
    uint8_t after[ID_SIZE];
    size_t ids;        /* how many it has examined */
    int64_t passed_ms; /* when the last one ended */
    uint64_t own_seq;  /* of this node's feed when it began */
    struct boxes boxes;
    struct partner partners[ORIGINS_MAX]; /* by feed */
};

void transfers_turn(struct node *node);
int64_t transfers_next_ms(const struct node *node);

#endif

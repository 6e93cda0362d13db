/* SPDX-License-Identifier: MPL-2.0 */
/* lost_fields.h - Get back the fields that a recovery has cost a member (R24.16).
 *
 * In a transfer, the old chapter takes them from its own box.  The new chapter writes `taken`
 * again, and the old chapter then repeats the release with the fields in its history.  A member
 * who has come back after a removal gets them from this node's own history.  schedule.c calls
 * this module before it takes any step, because a step may replace a box. */
#ifndef CHAPTERD_TRANSFERS_LOST_FIELDS_H
#define CHAPTERD_TRANSFERS_LOST_FIELDS_H

#include "daemon/turn/feed_basis.h"
#include "proto/record.h"

struct node;

/* Progress, which is only kept to save work. */
struct lost_fields {
    struct feed_basis basis;
    uint64_t reissued;       /* a change of this counter also restarts the work */
    uint64_t seen_seq;       /* this node's members have been examined up to here */
    uint64_t history_before; /* the search of the history continues below this; 0: none */
    uint64_t asked_seq[ORIGINS_MAX]; /* by feed: the last request that has begun a search */
};

/* Begin a search of the history if the new chapter has asked for this member's fields. */
void lost_fields_note_departure(struct node *node, const struct change *departure);
/* Check whether lost_fields_slice() has work to do. */
bool lost_fields_pending(const struct node *node);
/* Do a slice of the work.  The node must be ready to sign.  Returns true if members are left to
 * examine. */
bool lost_fields_slice(struct node *node);

#endif

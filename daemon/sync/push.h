/* SPDX-License-Identifier: MPL-2.0 */
/* push.h - Send events to peers without filling a slow link.
 *
 * An event is neither compressed nor flow-controlled, and everything else on the link waits
 * behind it. This module therefore limits what is sent unasked (R11.3, R11.4). A peer gets a
 * hint in place of the rest, and fetches the changes at its own pace. own/batch.c and
 * sync/events.c pass in the events, and node_turn() calls push_turn(). */
#ifndef CHAPTERD_SYNC_PUSH_H
#define CHAPTERD_SYNC_PUSH_H

#include "daemon/core/rate.h"
#include "daemon/core/replica.h"
#include "proto/base/mp.h"

#define PUSH_SIZE_MAX 4096 /* an event of this size takes 2 s at 16 kbit/s */

struct link;
struct node;

struct push {
    struct rate published;                       /* bytes of published events */
    struct replica_claim announced[ORIGINS_MAX]; /* by feed: the head that was published last */
    int64_t hints_at_ms; /* the earliest hints_at_ms of all links; 0: none */
};

/* Send subscribers the event that has just brought the feed with that index to its head.  They
 * get a hint instead if the event is empty or larger than PUSH_SIZE_MAX. */
void push_publish(struct node *node, uint32_t index, const char *topic, struct slice event);
/* Send such an event over one link. */
void push_send(struct node *node, struct link *link, uint32_t index, struct slice event);
/* Send subscribers a hint if the feed has reached its head without an event. */
void push_announce(struct node *node, uint32_t index);
/* Send the hints that backed-up links are owed. */
void push_turn(struct node *node);
int64_t push_next_ms(const struct node *node);

#endif

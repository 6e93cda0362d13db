/* SPDX-License-Identifier: MPL-2.0 */
/* confirmations.h - Tell a feed's origin which nodes have purged its erased people.
 *
 * Each node confirms to HQ what purge.h has recorded, and HQ passes the confirmations on to the
 * origin (R13.19).  On the wire, a confirmation is the message called "cleared". */
#ifndef CHAPTERD_ERASURE_CONFIRMATIONS_H
#define CHAPTERD_ERASURE_CONFIRMATIONS_H

#include "daemon/io/store.h"
#include "proto/wire.h"

struct link;
struct node;

struct confirmations {
    int64_t repeat_at_ms;        /* when a chapter next repeats its confirmations */
    uint64_t repeats;            /* how often it has sent them since they last changed */
    struct wire_awaited awaited; /* the database that HQ waits for; no name if none */
};

/* Check whether `now` confirms more than `before`. */
bool confirmation_rises(const struct store_purged *now, const struct store_purged *before);
/* Send the peer the confirmations that concern it.  Call this after a link's first hello. */
void confirmations_greet(struct node *node, struct link *link);
void confirmations_on_message(struct node *node, struct link *link, struct slice message);
void confirmations_on_awaited(struct node *node, struct link *link, struct slice message);
/* Send the known confirmations to every peer that they concern. */
void confirmations_tell_all(struct node *node);
/* Repeat the confirmations when that is due, or when HQ has withdrawn one. */
void confirmations_turn(struct node *node);
int64_t confirmations_next_ms(const struct node *node);

#endif

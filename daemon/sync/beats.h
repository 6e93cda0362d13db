/* SPDX-License-Identifier: MPL-2.0 */
/* beats.h - Send this node's heartbeats, and verify and forward those of other nodes.
 *
 * A heartbeat (`beat` on the wire and in identifiers) is a signed statement of a chapter's
 * newest change. It tells the other nodes whether their copy is up to date. sync/hello.c sends
 * this node's heartbeat on a timer, and messages.c passes in those that arrive. */
#ifndef CHAPTERD_SYNC_BEATS_H
#define CHAPTERD_SYNC_BEATS_H

#include "proto/head.h"

struct link;
struct node;
struct node_feed;

struct beats {
    uint64_t counter;
    uint64_t hq_seen_boot, hq_seen_counter; /* HQ's newest heartbeat, which this node echoes */
    struct signed_beat newest; /* this node's newest, which may be for a few links only */
    int64_t greet_at_ms; /* HQ: when to answer hellos with a heartbeat; 0: none is waiting */
    int64_t greeted_ms;
    /* By feed: the newest heartbeat whose signature check is deferred (R15.10). */
    struct waiting_beat {
        struct signed_beat envelope; /* its size is 0 if there is none */
        uint64_t counter;
        int64_t at_ms; /* when it arrived */
    } waiting[ORIGINS_MAX];
};

void beats_send_own(struct node *node); /* sends immediately */
/* HQ: Schedule the heartbeat that answers a hello on the link. */
void beats_greet(struct node *node, struct link *link);
/* HQ: Send a heartbeat on the links that are waiting for one, and on no others. */
void beats_send_greeting(struct node *node);
/* Return the feed's newest heartbeat if it may be passed on, or SLICE_NONE. beats_recent()
 * omits one that arrived too long ago to make the feed current, unless it names a head that
 * this node lacks. */
struct slice beats_newest(struct node *node, uint32_t index);
struct slice beats_recent(struct node *node, uint32_t index);
/* Check whether the feed's newest heartbeat names a head that this node lacks. */
bool beats_is_ahead(const struct node_feed *feed);
/* Send an origin the newest of its own heartbeats that this node holds. */
void beats_show(struct node *node, const struct link *link, uint32_t index);
void beats_on_message(struct node *node, struct link *link, struct slice message);
/* Process a heartbeat that the peer sent as soon as it had it. at_ms is when the heartbeat
 * arrived, or an earlier time if it is known to have been delayed. */
void beats_take(struct node *node, struct link *link, struct slice envelope, int64_t at_ms);
/* Process a heartbeat that answers a request, and that was signed no earlier than at_ms. Return
 * true if it was new. */
bool beats_take_polled(struct node *node, uint32_t peer, struct slice envelope, int64_t at_ms);
/* Process a heartbeat of unknown age, such as one inside a hello. */
void beats_note(struct node *node, uint32_t peer, const struct beat *beat,
                struct slice envelope);
/* Verify the feed's deferred heartbeat. Call this before using or reporting the freshness of
 * another chapter's feed. */
void beats_take_waiting(struct node *node, uint32_t index);
void beats_take_all_waiting(struct node *node);

#endif

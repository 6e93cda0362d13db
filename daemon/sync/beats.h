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

struct beats {
    uint64_t counter;
    uint64_t hq_seen_boot, hq_seen_counter; /* HQ's newest heartbeat, which this node echoes */
    /* By feed: the newest heartbeat whose signature check is deferred (R15.10). */
    struct waiting_beat {
        struct signed_beat envelope; /* its size is 0 if there is none */
        uint64_t counter;
        int64_t at_ms; /* when it arrived */
    } waiting[ORIGINS_MAX];
};

void beats_send_own(struct node *node); /* sends immediately */
/* Send an origin the newest of its own heartbeats that this node holds. */
void beats_show(struct node *node, const struct link *link, uint32_t index);
void beats_on_message(struct node *node, struct link *link, struct slice message);
/* Process a heartbeat that the peer delivered, by itself or inside another message. */
void beats_note(struct node *node, uint32_t peer, const struct beat *beat,
                struct slice envelope);
/* Verify the feed's deferred heartbeat. Call this before using or reporting the freshness of
 * another chapter's feed. */
void beats_take_waiting(struct node *node, uint32_t index);
void beats_take_all_waiting(struct node *node);

#endif

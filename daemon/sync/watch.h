/* SPDX-License-Identifier: MPL-2.0 */
/* watch.h - Sample the links on which this node awaits answers to its fetch requests.
 *
 * One chunk can take a minute on a slow link, so the fetch planner (core/replica.h) is told of
 * the bytes as they arrive. sync/pull.c calls this module whenever the planner runs. */
#ifndef CHAPTERD_SYNC_WATCH_H
#define CHAPTERD_SYNC_WATCH_H

#include "daemon/io/transport.h"

struct link;
struct node;

/* The link that carries the requests to one peer. */
struct watched {
    transport_link link; /* 0 while no request is in progress */
    int64_t link_since_ms;
    struct transport_traffic traffic; /* at the last sample */
    bool finished;                    /* see replica_input */
    int64_t due_ms;                   /* the time of the next sample */
};

struct watch {
    struct watched peers[ORIGINS_MAX]; /* indexed by peer */
};

/* Return the link for a request to that peer, and watch it. Return NULL if there is none. */
const struct link *watch_link(struct node *node, uint32_t peer);
/* Note that a message has ended, other than a chunk that more chunks will follow. */
void watch_note_message(struct node *node, const struct link *link);
/* Tell the planner of the traffic and of lost links. */
void watch_sample(struct node *node);
/* Make the planner run at the next sample, if any request is in progress. */
void watch_schedule(struct node *node);

#endif

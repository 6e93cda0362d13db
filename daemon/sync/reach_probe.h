/* SPDX-License-Identifier: MPL-2.0 */
/* reach_probe.h - Test whether this node is reachable from outside, by asking a peer to
 * connect.
 *
 * The `doctor` command starts a probe. The peer connects only to the address that the list of
 * chapters (the roster) has for the requester, and at most once a minute (R10.7). This module
 * implements both sides. On the wire, the request is called `trial` and the result `tried`. */
#ifndef CHAPTERD_SYNC_REACH_PROBE_H
#define CHAPTERD_SYNC_REACH_PROBE_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "daemon/io/transport.h"
#include "proto/base/mp.h"
#include "proto/wire.h"

struct link;
struct node;

#define REACH_PROBE_PAUSE_MS 60000
#define REACH_PROBE_ANSWER_MS 8000 /* how long `doctor` waits for the result */

struct reach_probe {
    /* The probe that this node runs for a peer. */
    int64_t made_ms[ORIGINS_MAX]; /* by peer: when its last probe began; 0: never */
    bool runs;
    int64_t ends_ms; /* at the latest */
    transport_link asker;
    transport_link link; /* the link that tests the address */
    /* The probe that this node has requested. */
    int64_t asked_ms; /* 0: never */
    uint32_t asked;   /* the peer that was asked */
    bool answered;
    bool unseen; /* the result came after `doctor` had stopped waiting */
    struct wire_tried outcome;
};

void reach_probe_on_request(struct node *node, struct link *link, struct slice message);
void reach_probe_on_outcome(struct node *node, struct link *link, struct slice message);
void reach_probe_turn(struct node *node);
int64_t reach_probe_next_ms(const struct node *node);

/* Request a probe from a connected peer, preferably HQ, unless one was requested within the
 * last minute or a late result has yet to be shown. Return false if no connected peer supports
 * probes. */
bool reach_probe_ask(struct node *node);
/* Check whether this node is still waiting for a result. */
bool reach_probe_waits(const struct node *node);

#endif

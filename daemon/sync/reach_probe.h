/* SPDX-License-Identifier: MPL-2.0 */
/* reach_probe.h - can this node be reached from outside?  Another one tries, on request: the address
 * that the roster has of the asker, and no other, at most once a minute (R10.7). */
#ifndef CHAPTERD_SYNC_REACH_PROBE_H
#define CHAPTERD_SYNC_REACH_PROBE_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "daemon/io/transport.h"
#include "proto/mp.h"
#include "proto/wire.h"

struct link;
struct node;

#define REACH_PROBE_PAUSE_MS 60000
#define REACH_PROBE_MS 6000        /* of a trial, at most */
#define REACH_PROBE_ANSWER_MS 8000 /* how long its outcome is waited for */

struct reach_probe {
    /* made for another */
    int64_t made_ms[ORIGINS_MAX]; /* the last one, by peer; 0: none */
    bool runs;
    int64_t began_ms;
    transport_link asker;
    transport_link link; /* on which it is tried */
    /* asked for */
    int64_t asked_ms; /* 0: never */
    uint32_t asked;   /* peer */
    bool answered;
    struct wire_tried outcome;
};

void reach_probe_on_request(struct node *node, struct link *link, struct slice message);
void reach_probe_on_outcome(struct node *node, struct link *link, struct slice message);
void reach_probe_turn(struct node *node);
int64_t reach_probe_next_ms(const struct node *node);

/* Asks a node that is connected, HQ first, unless that was done within the last minute.  False:
 * there is none that could try. */
bool reach_probe_ask(struct node *node);
/* Is an outcome still to come? */
bool reach_probe_waits(const struct node *node);

#endif

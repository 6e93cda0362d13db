/* SPDX-License-Identifier: MPL-2.0 */
/* beats.h - "this is still my newest head": an origin's own beats, and those of others. */
#ifndef CHAPTERD_SYNC_BEATS_H
#define CHAPTERD_SYNC_BEATS_H

#include "proto/head.h"

struct link;
struct node;

struct beats {
    uint64_t counter;
    uint64_t hq_seen_boot, hq_seen_counter; /* newest beat of HQ heard: echoed */
    /* R15.10: by feed, the newest beat whose signature was not checked yet. */
    struct waiting_beat {
        struct signed_beat envelope; /* size 0: none */
        uint64_t counter;
        int64_t at_ms; /* when it came */
    } waiting[ORIGINS_MAX];
};

void beats_send_own(struct node *node); /* now */
/* Sends the origin the newest beat of its own that I hold. */
void beats_show(struct node *node, const struct link *link, uint32_t index);
void beats_on_message(struct node *node, struct link *link, struct slice message);
/* A beat that peer handed over, in whatever message. */
void beats_note(struct node *node, uint32_t peer, const struct beat *beat,
                struct slice envelope);
/* To be called before it is judged or told how fresh another chapter's feed is. */
void beats_take_waiting(struct node *node, uint32_t index);
void beats_take_all_waiting(struct node *node);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* broadcast_tree.h - over which links a chapter takes each origin's events and beats (R11.2).
 * After Leitão, Pereira, Rodrigues: Epidemic Broadcast Trees, 2007. */
#ifndef CHAPTERD_SYNC_BROADCAST_TREE_H
#define CHAPTERD_SYNC_BROADCAST_TREE_H

#include "daemon/turn/links.h"

struct broadcast_tree {
    struct {
        int64_t until_ms; /* HQ is its parent until then */
        bool pruned;      /* as the subscriptions have it */
        bool failed;      /* a hint has shown that, and the others are not told yet */
    } of[ORIGINS_MAX];    /* by feed */
    size_t feed_count;    /* that the subscriptions know of */
    int64_t hello_at_ms;  /* the chapters are asked what was missed; 0: no need */
    int64_t hello_sent_ms;
};

/* The newest beat of that feed came over that link, whether first or not.  first_ms: when it
 * first came, for one that is repeated becomes no younger. */
void broadcast_tree_note_beat(struct node *node, const struct link *link, uint32_t index,
                              int64_t first_ms);
/* Something of that feed has not come: every link brings it, until HQ hands on a beat. */
void broadcast_tree_graft(struct node *node, uint32_t index);
/* Something of that feed from that peer was applied: the topic to publish it under. */
const char *broadcast_tree_note_event(struct node *node, uint32_t peer, uint32_t index);
void broadcast_tree_turn(struct node *node);
int64_t broadcast_tree_next_ms(const struct node *node);

#endif

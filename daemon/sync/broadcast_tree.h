/* SPDX-License-Identifier: MPL-2.0 */
/* broadcast_tree.h - Prune subscriptions, so that a chapter receives each broadcast only once.
 *
 * Nodes forward each other's broadcasts, so the same message could arrive on every connection.
 * As long as headquarters (HQ) keeps relaying or confirming another chapter's heartbeats, this
 * node receives that chapter's broadcasts only through HQ, which is then called the "parent".
 * If HQ stops relaying, the node subscribes on every connection again (PROTOCOL.md, R11.2). The
 * event loop calls broadcast_tree_turn() to update the subscriptions.
 *
 * The design follows Leitão, Pereira and Rodrigues, "Epidemic Broadcast Trees", 2007. */
#ifndef CHAPTERD_SYNC_BROADCAST_TREE_H
#define CHAPTERD_SYNC_BROADCAST_TREE_H

#include "daemon/turn/links.h"

struct broadcast_tree {
    struct {
        int64_t until_ms; /* HQ is the parent until this time */
        bool pruned;      /* the origin is unsubscribed on the other links */
        bool failed;      /* HQ missed an event, and the peers have not been told yet */
    } of[ORIGINS_MAX];    /* by feed */
    size_t feed_count;    /* the number of feeds that the subscriptions cover */
};

/* Note that the feed's newest heartbeat arrived on the link, possibly as a duplicate. first_ms
 * is the time of its first arrival, because a repeated heartbeat is no fresher. */
void broadcast_tree_note_beat(struct node *node, const struct link *link, uint32_t index,
                              int64_t first_ms);
/* Note whether HQ's summary says that the feed's origin answered the last round. */
void broadcast_tree_note_summary(struct node *node, uint32_t index, bool answered);
/* Subscribe to the feed on every link until HQ reports another heartbeat. Call this when part
 * of the feed failed to arrive. */
void broadcast_tree_graft(struct node *node, uint32_t index);
/* Note that the feed's changes from that peer were applied. Return the topic to forward them
 * under. */
const char *broadcast_tree_note_event(struct node *node, uint32_t peer, uint32_t index);
bool broadcast_tree_reaches_hq(const struct node *node); /* some link to HQ is up */
void broadcast_tree_turn(struct node *node);
int64_t broadcast_tree_next_ms(const struct node *node);

#endif

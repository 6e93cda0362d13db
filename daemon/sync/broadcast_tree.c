/* SPDX-License-Identifier: MPL-2.0 */
/* broadcast_tree.c - Choose which origins to subscribe to on each link.
 *
 * An origin's parent is HQ for as long as HQ forwards or confirms its heartbeats. Otherwise it
 * has no parent, and every link subscribes to it. Plumtree would choose the peer that delivers
 * first. But all chapters dial HQ, so no tree is flatter than the one rooted there. That tree
 * also has no cycles to fix, and no other peer can make itself a parent by being fast. */
#include "daemon/sync/broadcast_tree.h"
#include "daemon/sync/quiet.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

void broadcast_tree_note_beat(struct node *node, const struct link *link, uint32_t index,
                              int64_t first_ms)
{
    if (links_is_to_hq(node, link) && index != node->feeds->own)
        node->broadcast_tree->of[index].until_ms = first_ms + ROUND_OVERDUE_MS;
}

void broadcast_tree_note_summary(struct node *node, uint32_t index, bool answered)
{
    if (index != node->feeds->own)
        node->broadcast_tree->of[index].until_ms =
            answered ? turn_now(node) + ROUND_OVERDUE_MS : 0;
}

void broadcast_tree_graft(struct node *node, uint32_t index)
{
    node->broadcast_tree->of[index].failed = node->broadcast_tree->of[index].pruned;
    node->broadcast_tree->of[index].until_ms = 0;
}

/* If HQ failed to deliver an event, other nodes lack it too. Publish it under the topic "",
 * which all of them receive. Otherwise each hop would wait for its own hint. */
const char *broadcast_tree_note_event(struct node *node, uint32_t peer, uint32_t index)
{
    const char *origin = node->feeds->list[index]->replica.feed.origin;
    const char *from = node->feeds->peers[peer]->code;
    const bool by_hq = strcmp(from, "hq") == 0;
    bool failed;

    if (node->broadcast_tree->of[index].pruned && !by_hq && strcmp(from, origin) != 0)
        broadcast_tree_graft(node, index);
    failed = node->broadcast_tree->of[index].failed;
    node->broadcast_tree->of[index].failed = false;
    return failed && !by_hq ? "" : origin;
}

bool broadcast_tree_reaches_hq(const struct node *node)
{
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].up && links_is_to_hq(node, &node->links->list[i]))
            return true;
    return false;
}

/* Update which origins are pruned. Return true if the subscriptions must change. */
static bool choose(struct node *node)
{
    struct broadcast_tree *broadcast_tree = node->broadcast_tree;
    const int64_t now = turn_now(node);
    const bool hq = broadcast_tree_reaches_hq(node);
    /* After a start, do not subscribe to every origin only to cancel it a moment later. */
    const bool starting = !node->quiet->decided;
    bool changed = broadcast_tree->feed_count != node->feeds->replica.feed_count;

    broadcast_tree->feed_count = node->feeds->replica.feed_count;
    for (size_t i = 0; i < broadcast_tree->feed_count; i++) {
        if (!hq)
            broadcast_tree->of[i].until_ms = 0;
        if (broadcast_tree->of[i].pruned == (starting || now < broadcast_tree->of[i].until_ms))
            continue;
        changed = true;
        broadcast_tree->of[i].pruned = !broadcast_tree->of[i].pruned;
    }
    return changed;
}

/* Subscribe to everything while this node is recovering. */
static enum link_topics topics_for(const struct node *node, const struct link *link)
{
    if (node->signing->recovering)
        return TOPICS_ALL;
    return links_is_to_hq(node, link) ? TOPICS_OF_OTHERS : TOPICS_WITHOUT_PARENT;
}

static void subscribe(struct node *node, const struct link *link)
{
    struct transport_topics topics = { .count = 0 };
    uint32_t order[ORIGINS_MAX];
    size_t count = 0;

    if (link->topics != TOPICS_ALL) {
        topics.count = 1; /* the topic "", for messages about the publisher itself */
        count = feeds_order(node, order);
    }
    for (size_t i = 0; i < count; i++)
        if (order[i] != node->feeds->own &&
            (link->topics == TOPICS_OF_OTHERS || !node->broadcast_tree->of[order[i]].pruned))
            memcpy(topics.list[topics.count++],
                   node->feeds->list[order[i]]->replica.feed.origin, CODE_SIZE);
    transport_subscribe(node->turn->transport, link->handle, &topics);
}

void broadcast_tree_turn(struct node *node)
{
    bool changed;

    if (node->self->is_hq)
        return;
    changed = choose(node);
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (!link->dialled || (!changed && link->topics == topics_for(node, link)))
            continue;
        link->topics = topics_for(node, link);
        subscribe(node, link);
    }
}

int64_t broadcast_tree_next_ms(const struct node *node)
{
    const struct broadcast_tree *broadcast_tree = node->broadcast_tree;
    int64_t due = INT64_MAX;

    for (size_t i = 0; i < broadcast_tree->feed_count; i++)
        if (broadcast_tree->of[i].pruned && node->quiet->decided &&
            broadcast_tree->of[i].until_ms < due)
            due = broadcast_tree->of[i].until_ms;
    return due;
}

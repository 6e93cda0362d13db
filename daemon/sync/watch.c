/* SPDX-License-Identifier: MPL-2.0 */
/* watch.c - Pass the transport's byte counters to the fetch planner. */
#include "daemon/sync/watch.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define SAMPLE_MS 250
#define IDLE_SAMPLE_MS 10000 /* the round trip of an idle link matters only to choose a peer */
#define REPLACED_MS 2000     /* a reachability probe's link is gone by then */

/* A peer that lost its connection dials again, often long before this end notices the loss. */
static bool is_replaced(struct node *node, const struct link *link)
{
    const struct link *best = links_to_peer(node, link->peer);

    return best != NULL && best != link && !best->dialled &&
           best->since_ms > link->last_seen_ms &&
           turn_now(node) - best->since_ms >= REPLACED_MS;
}

/* Return the watched link, or NULL if its connection has ended. */
static const struct link *living(struct node *node, const struct watched *watched)
{
    const struct link *link = links_find(node, watched->link);

    if (link == NULL || link->since_ms != watched->link_since_ms)
        return NULL;
    if (link->dialled)
        return link->up ? link : NULL;
    return is_replaced(node, link) ? NULL : link;
}

const struct link *watch_link(struct node *node, uint32_t peer)
{
    struct watched *watched = &node->watch->peers[peer];
    const struct link *link;

    if (watched->link != 0 && (link = living(node, watched)) != NULL)
        return link;
    if ((link = links_to_peer(node, peer)) == NULL)
        return NULL;
    *watched = (struct watched){ .link = link->handle,
                                 .link_since_ms = link->since_ms,
                                 .due_ms = turn_now(node) + SAMPLE_MS };
    (void)transport_traffic(node->turn->transport, link->handle, false, &watched->traffic);
    return link;
}

void watch_note_message(struct node *node, const struct link *link)
{
    struct watched *watched = &node->watch->peers[link->peer];

    watched->finished |= watched->link == link->handle;
}

static void sample(struct node *node, uint32_t peer, const struct link *link)
{
    struct watched *watched = &node->watch->peers[peer];
    const struct transport_traffic *before = &watched->traffic;
    struct transport_traffic now;

    if (!transport_traffic(node->turn->transport, link->handle, false, &now))
        return;
    feeds_tell(node,
               &(struct replica_input){ .kind = INPUT_TRAFFIC,
                                        .peer = peer,
                                        .bytes = now.received > before->received
                                                     ? now.received - before->received
                                                     : 0,
                                        .finished = watched->finished,
                                        .round_trip_ms = now.round_trip_ms,
                                        .queued = now.unsent != 0 && before->unsent != 0,
                                        .leaving = now.acknowledged != before->acknowledged });
    watched->traffic = now;
    watched->finished = false;
}

void watch_sample(struct node *node)
{
    const int64_t now = turn_now(node);
    const bool was_due = node->pending_work->tick_due;

    for (uint32_t peer = 0; peer < node->feeds->replica.peer_count; peer++) {
        struct watched *watched = &node->watch->peers[peer];
        const struct replica_peer *state = node->feeds->peers[peer];
        const struct link *link;

        if (state->wants == 0)
            watched->link = 0;
        if (!state->up)
            watched->due_ms = 0;
        if (!state->up || now < watched->due_ms)
            continue;
        watched->due_ms = now + (watched->link != 0 ? SAMPLE_MS : IDLE_SAMPLE_MS);
        link = watched->link != 0 ? living(node, watched) : links_to_peer(node, peer);
        if (link != NULL) {
            sample(node, peer, link);
        } else if (watched->link != 0) {
            watched->link = 0;
            feeds_tell(node, &(struct replica_input){ .kind = INPUT_CUT, .peer = peer });
        }
    }
    node->pending_work->tick_due = was_due; /* the planner is about to run */
}

void watch_schedule(struct node *node)
{
    const struct replica *replica = &node->feeds->replica;
    const int64_t due_ms = turn_now(node) + SAMPLE_MS;

    if (replica->pulls + replica->lingering != 0 && due_ms < node->pending_work->tick_at_ms)
        node->pending_work->tick_at_ms = due_ms;
}

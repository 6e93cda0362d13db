/* SPDX-License-Identifier: MPL-2.0 */
/* progress.c - Derive speeds, progress and remaining times from the state of the fetches. */
#include "daemon/sync/progress.h"
#include "daemon/sync/serve.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define ESTIMATE_AFTER_MS 2000
#define REMAINING_MS_MAX (365.0 * 86400 * 1000) /* only a false claim leads to more */

uint64_t progress_speed(const struct node *node, uint32_t peer, enum progress_way way)
{
    return pace_measured(way == PROGRESS_FROM_PEER ? &node->feeds->peers[peer]->pace
                                                   : &node->walks->peers[peer].outflow.pace);
}

static bool is_slow(uint64_t speed)
{
    return speed != 0 && speed < PACE_SLOW_BYTES_PER_S;
}

bool progress_is_slow(const struct node *node, uint32_t peer)
{
    return is_slow(progress_speed(node, peer, PROGRESS_FROM_PEER)) ||
           is_slow(progress_speed(node, peer, PROGRESS_TO_PEER));
}

/* Fill in the remaining time, given that `seqs` sequence numbers took spent_ms. */
static void estimate(struct progress *progress, uint64_t seqs, int64_t spent_ms)
{
    double remaining_ms;

    progress->remaining_ms = -1;
    if (progress->total == 0)
        return;
    if (progress->done > progress->total) /* rows that were written during the fetch */
        progress->total = progress->done;
    if (seqs == 0 || spent_ms < ESTIMATE_AFTER_MS)
        return;
    remaining_ms = (double)(progress->total - progress->done) * (double)spent_ms / (double)seqs;
    if (remaining_ms < REMAINING_MS_MAX)
        progress->remaining_ms = (int64_t)remaining_ms;
}

static uint64_t distance(uint64_t from, uint64_t to)
{
    return to > from ? to - from : 0;
}

static bool of_tier(const struct replica_feed *feed, int tier, struct progress *out)
{
    const struct replica_tier *state = &feed->tier[tier];
    /* The rows of a peer on trial will probably be discarded. */
    const struct fetch_peer *fetch_peer =
        state->resting.peer != 0 ? &state->resting : &state->fetch_peer;
    const bool active = feed->pull[tier].active;

    if (!active && !(fetch_peer->keeps && fetch_peer->base != 0))
        return false;
    *out = (struct progress){ .peer = fetch_peer->peer - 1, .interrupted = !active };
    /* Only the first chunk shows whether the answer is a snapshot, and where it ends. */
    if (fetch_peer->base != 0) {
        out->done = distance(fetch_peer->since, fetch_peer->reached);
        out->total = distance(fetch_peer->since, fetch_peer->base);
    }
    estimate(out, fetch_peer->seqs, fetch_peer->seqs_ms);
    return true;
}

bool progress_of_fetch(const struct node *node, uint32_t feed, struct progress *out)
{
    const struct replica_feed *state = &node->feeds->list[feed]->replica;

    return of_tier(state, TIER_FEDERATION, out) || of_tier(state, TIER_HQ, out);
}

static int64_t queue_ms(const struct node *node, uint32_t peer)
{
    const uint64_t speed = progress_speed(node, peer, PROGRESS_TO_PEER);
    struct transport_traffic traffic;

    if (speed == 0 || !transport_traffic(node->turn->transport, node->walks->peers[peer].link,
                                         false, &traffic))
        return 0;
    return (int64_t)(1000 * traffic.unsent / speed);
}

bool progress_of_answer(const struct node *node, uint32_t peer, uint32_t feed,
                        struct progress *out)
{
    struct serve_state state;
    int64_t queued_ms;

    if (!serve_describe(node, peer, feed, &state))
        return false;
    *out = (struct progress){ .peer = peer,
                              .done = distance(state.since, state.reached),
                              .total = distance(state.since, state.base) };
    /* The newest chunks have left this node, but are still waiting for the connection. */
    queued_ms = queue_ms(node, peer);
    estimate(out, out->done, turn_now(node) - state.begun_ms + queued_ms);
    if (out->remaining_ms >= 0)
        out->remaining_ms += queued_ms;
    return true;
}

/* Return the sequence numbers that a connected peer holds beyond this node's head. */
static uint64_t on_offer(const struct node *node, uint32_t index)
{
    const struct replica_feed *feed = &node->feeds->list[index]->replica;
    uint64_t seq = 0;

    if (!replica_lacks(feed, TIER_FEDERATION))
        return 0;
    for (size_t i = 0; i < node->feeds->replica.peer_count; i++)
        if (node->feeds->peers[i]->claim[index][TIER_FEDERATION].seq > seq)
            seq = node->feeds->peers[i]->claim[index][TIER_FEDERATION].seq;
    return distance(feed->feed.tier[TIER_FEDERATION].seq, seq);
}

bool progress_of_all_fetches(const struct node *node, struct progress *out)
{
    const struct replica *replica = &node->feeds->replica;
    struct progress all = { .peer = NO_PEER, .interrupted = true, .done = replica->run_seqs };
    uint64_t largest = 0, left = 0;

    for (uint32_t i = 0; i < replica->feed_count; i++) {
        struct progress one = { .total = 0 };
        uint64_t lacking;

        if (progress_of_fetch(node, i, &one)) {
            all.interrupted &= one.interrupted;
            if (all.peer == NO_PEER || one.total > largest) {
                all.peer = one.peer;
                largest = one.total;
            }
        }
        lacking = one.total != 0 ? one.total - one.done : on_offer(node, i);
        left += lacking < UINT32_MAX ? lacking : UINT32_MAX; /* a claim may be any number */
    }
    if (all.peer == NO_PEER)
        return false;
    all.total = left != 0 ? all.done + left : 0;
    estimate(&all, replica->run_seqs, replica->run_ms);
    *out = all;
    return true;
}

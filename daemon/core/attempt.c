/* SPDX-License-Identifier: MPL-2.0 */
/* attempt.c - Keep the books on fetch requests that end, and back off after failures. */
#include "daemon/core/attempt.h"
#include "daemon/core/target.h"
#include "proto/bug.h"

#include <string.h>

#define CLAIM_FAILURES_MAX 3 /* then a peer's claim is ignored until its next hello */
#define FAILED_PEERS_FEW 4   /* from this many failed peers on, back off from all of them */

void replica_forgive(struct replica *replica, uint32_t index)
{
    for (size_t i = 0; i < replica->peer_count; i++)
        memset(replica->peers[i]->pause[index], 0, sizeof replica->peers[i]->pause[index]);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        replica->feeds[index]->tier[tier].failures = 0;
        replica->feeds[index]->tier[tier].failed_peers = 0;
        replica->feeds[index]->tier[tier].retry_at_ms = 0;
    }
}

void attempt_begin_fetch_peer(struct replica *replica, struct fetch_peer *fetch_peer,
                              uint32_t peer, int64_t now_ms)
{
    if (fetch_peer->peer != peer + 1)
        *fetch_peer = (struct fetch_peer){ .peer = peer + 1 };
    fetch_peer->counted_ms = now_ms;
    fetch_peer->counted_bytes = replica->peers[peer]->received;
}

struct fetch_peer *attempt_fetch_peer(struct replica_feed *feed,
                                      const struct replica_pull *pull)
{
    return &feed->tier[pull - feed->pull].fetch_peer;
}

void attempt_end(struct replica *replica, struct replica_pull *pull)
{
    if (!pull->active)
        return;
    pull->active = false;
    replica->peers[pull->peer]->wants--;
    replica->peers[pull->peer]->rows -= pull->rows;
    if (pull->lingers) {
        replica->lingering--;
        return;
    }
    ASSERT(replica->pulls > 0);
    replica->pulls -= !BUG(PULLS_LEAK);
}

struct pause *attempt_pause_peer(struct replica *replica, uint32_t index, int tier,
                                 uint32_t peer, int64_t now_ms)
{
    struct replica_tier *state = &replica->feeds[index]->tier[tier];
    struct pause *pause = &replica->peers[peer]->pause[index][tier];

    state->failed_peers += pause_begin(pause, state->round, &replica->random_state, now_ms);
    if (state->failed_peers >= FAILED_PEERS_FEW)
        state->retry_at_ms = now_ms + pause_length(&replica->random_state,
                                                   state->failed_peers - FAILED_PEERS_FEW);
    if (state->failures < PAUSE_FAILURES_MAX)
        state->failures++;
    return pause;
}

void attempt_fail(struct replica *replica, uint32_t index, struct replica_pull *pull,
                  int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[index];

    FOR_TIERS (tier, pull->tiers) {
        const struct pause *pause =
            attempt_pause_peer(replica, index, tier, pull->peer, now_ms);

        if (BUG(NEVER_RETRIED))
            feed->tier[tier].retry_at_ms = INT64_MAX / 2;
        /* Only HQ holds what this node's hq tier lacks. If lost answers made the node drop HQ's
         * claim, it would begin the new epoch without that data. */
        if (pause->failures >= CLAIM_FAILURES_MAX && !(feed->own && tier == TIER_HQ)) {
            replica->peers[pull->peer]->claim[index][tier] = (struct replica_claim){ 0, 0 };
            target_reset(replica, index, tier);
        }
    }
    attempt_fetch_peer(feed, pull)->keeps = false;
    attempt_end(replica, pull);
}

void attempt_interrupt(struct replica *replica, uint32_t index, struct replica_pull *pull)
{
    if (pull->next_index != 0)
        FOR_TIERS (tier, pull->tiers)
            replica->peers[pull->peer]->pause[index][tier].failures = 0;
    attempt_end(replica, pull);
}

struct replica_pull *replica_pull_of(struct replica *replica, uint64_t request,
                                     uint32_t *out_feed)
{
    for (size_t i = 0; i < replica->feed_count; i++)
        for (int slot = 0; slot < TIERS_PUBLISHED; slot++) {
            struct replica_pull *pull = &replica->feeds[i]->pull[slot];

            if (pull->active && pull->request == request) {
                *out_feed = (uint32_t)i;
                return pull;
            }
        }
    return NULL;
}

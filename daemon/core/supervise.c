/* SPDX-License-Identifier: MPL-2.0 */
/* supervise.c - Watch the fetch requests in progress, and replace late or slow peers. */
#include "daemon/core/supervise.h"
#include "daemon/core/attempt.h"
#include "daemon/core/choice.h"
#include "proto/bug.h"

#define RIVALS_MS 1000

static int64_t later(int64_t a_ms, int64_t b_ms)
{
    return a_ms > b_ms ? a_ms : b_ms;
}

int64_t supervise_late_ms(const struct replica *replica, const struct replica_pull *pull)
{
    const struct replica_peer *peer = replica->peers[pull->peer];
    const int64_t at_ms = later(pull->deadline_ms, peer->flowing_until_ms);
    const int64_t limit_ms = pull->deadline_ms + PACE_PATIENCE_MS_MAX;

    if (!pace_seems_slow(&peer->pace))
        return at_ms;
    /* Another connection on the same slow line can crowd this one out for a while. */
    return later(at_ms, replica->line_busy_until_ms < limit_ms ? replica->line_busy_until_ms
                                                               : limit_ms);
}

/* Check whether a request is waiting on a peer that has timed out before, while a responsive
 * peer is available. */
static bool somebody_is_better(struct replica *replica, uint32_t index, int tier,
                               int64_t now_ms)
{
    const struct replica_pull *pull = &replica->feeds[index]->pull[tier];
    int64_t at_ms;
    uint32_t peer;

    /* A peer that was handed the fetch must get its chance. */
    return replica->peers[pull->peer]->silent && pull->next_index == 0 &&
           !replica->feeds[index]->tier[tier].fetch_peer.keeps &&
           choice_pick(replica, index, tier, now_ms, &peer, &at_ms) &&
           !replica->peers[peer]->silent;
}

/* Return the peer's preference if it could take over the fetch now. */
static int preference_of_rival(const struct replica *replica, uint32_t index, int tier,
                               uint32_t peer, int64_t now_ms)
{
    int64_t at_ms = INT64_MAX;

    return choice_is_ready(replica->peers[peer], index, tier, now_ms, &at_ms)
               ? choice_preference(replica, index, tier, peer)
               : PREFER_NOBODY;
}

/* From now on, judge a replaced fetch peer by what it delivered and not by its round trip. */
static void remember_speed(struct replica *replica, const struct fetch_peer *fetch_peer)
{
    pace_set(&replica->peers[fetch_peer->peer - 1]->pace, fetch_peer->bytes,
             fetch_peer->spent_ms);
}

static void hand_over(struct replica *replica, struct replica_feed *feed, int tier,
                      uint32_t peer, int64_t now_ms)
{
    struct replica_tier *state = &feed->tier[tier];

    attempt_end(replica, &feed->pull[tier]);
    attempt_begin_fetch_peer(replica, &state->fetch_peer, peer, now_ms);
    state->fetch_peer.keeps = true;
    state->handovers++;
}

/* R12.21: Let the fetch peer rest, and try the best rival. Later trials take them in turn. */
static void begin_trial_if_due(struct replica *replica, uint32_t index, int tier,
                               int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];
    const size_t start = state->tried_peer + 1;
    int best = PREFER_NOBODY;

    if (!feed->pull[tier].active || state->fetch_peer.tiers != TIERS_FEDERATION ||
        !fetch_peer_is_due_for_trial(&state->fetch_peer, state->trials))
        return;
    for (size_t k = 0; k < replica->peer_count; k++) {
        const uint32_t i = (uint32_t)((start + k) % replica->peer_count);
        const int sum = preference_of_rival(replica, index, tier, i, now_ms);

        if (sum <= best || i + 1 == state->fetch_peer.peer ||
            !choice_has_room(replica, replica->peers[i],
                             choice_rows_from(replica, index, tier, i)))
            continue;
        best = sum;
        state->tried_peer = i;
        if (state->trials != 0)
            break;
    }
    if (best == PREFER_NOBODY)
        return;
    state->trials++;
    state->resting = state->fetch_peer;
    state->resting.asked_ms = 0;
    state->resting.keeps = true;
    hand_over(replica, feed, tier, state->tried_peer, now_ms);
}

bool supervise_fetch_peer_is_ready(const struct replica *replica, uint32_t index, int tier,
                                   int64_t now_ms)
{
    const uint32_t peer = replica->feeds[index]->tier[tier].fetch_peer.peer - 1;

    return preference_of_rival(replica, index, tier, peer, now_ms) != PREFER_NOBODY;
}

void supervise_end_trial(struct replica *replica, uint32_t index, int tier, int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];
    bool going;

    if (state->resting.peer == 0)
        return;
    going =
        state->fetch_peer.keeps && supervise_fetch_peer_is_ready(replica, index, tier, now_ms);
    if (going && state->fetch_peer.spent_ms < FETCH_PEER_TRIAL_MS)
        return;
    if (going && fetch_peer_wins_trial(&state->fetch_peer, &state->resting)) {
        remember_speed(replica, &state->resting);
    } else {
        attempt_end(replica, &feed->pull[tier]);
        state->fetch_peer = state->resting;
        attempt_begin_fetch_peer(replica, &state->fetch_peer, state->fetch_peer.peer - 1,
                                 now_ms);
    }
    state->resting = (struct fetch_peer){ 0 };
}

void supervise_hand_over(struct replica *replica, uint32_t index, int tier, int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];

    if (tier == TIER_HQ || now_ms < state->rivals_at_ms || BUG(FETCH_PEER_NEVER_OUTRUN) ||
        !fetch_peer_had_turn(&state->fetch_peer, state->handovers))
        return;
    state->rivals_at_ms = now_ms + RIVALS_MS;
    for (size_t k = 0; k + 1 < replica->peer_count; k++) {
        const uint32_t i = (uint32_t)((state->fetch_peer.peer + k) % replica->peer_count);

        if (preference_of_rival(replica, index, tier, i, now_ms) == PREFER_NOBODY ||
            !fetch_peer_is_outrun(&state->fetch_peer, &replica->peers[i]->pace,
                                  choice_rows_from(replica, index, tier, i)))
            continue;
        remember_speed(replica, &state->fetch_peer);
        /* Only the origin has the hq tier, so its answer goes on for the sake of that tier. */
        if (state->fetch_peer.tiers == TIERS_BOTH)
            feed->tier[TIER_HQ].fetch_peer = state->fetch_peer;
        hand_over(replica, feed, tier, i, now_ms);
        return;
    }
    begin_trial_if_due(replica, index, tier, now_ms);
}

static void time_out(struct replica *replica, uint32_t index, struct replica_pull *pull,
                     int64_t now_ms)
{
    struct replica_peer *peer = replica->peers[pull->peer];

    /* An older responder abandons an answer whose chunks take long to arrive. */
    if (pull->next_index != 0 && pace_seems_slow(&peer->pace)) {
        attempt_interrupt(replica, index, pull);
        return;
    }
    peer->silent = true;
    attempt_fail(replica, index, pull, now_ms);
}

void supervise_request(struct replica *replica, uint32_t index, int tier, int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_pull *pull = &feed->pull[tier];
    const struct replica_peer *peer = replica->peers[pull->peer];

    fetch_peer_count(&feed->tier[tier].fetch_peer, peer->received, FETCH_PEER_ASKED, now_ms);
    if (now_ms >= supervise_late_ms(replica, pull) && !BUG(NO_TIMEOUT))
        time_out(replica, index, pull, now_ms);
    else if (somebody_is_better(replica, index, tier, now_ms))
        attempt_fail(replica, index, pull, now_ms);
    else
        supervise_hand_over(replica, index, tier, now_ms);
    if (pull->active && !pull->lingers && now_ms - pull->begun_ms >= SLOT_MS) {
        pull->lingers = true;
        replica->pulls--;
        replica->lingering++;
    }
}

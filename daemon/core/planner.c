/* SPDX-License-Identifier: MPL-2.0 */
/* planner.c - Start the fetch requests that are due, and say when to look again. */
#include "daemon/core/planner.h"
#include "daemon/core/attempt.h"
#include "daemon/core/choice.h"
#include "daemon/core/supervise.h"
#include "daemon/core/target.h"
#include "proto/bug.h"

#include <string.h>

static int64_t later(int64_t a_ms, int64_t b_ms)
{
    return a_ms > b_ms ? a_ms : b_ms;
}

void planner_emit(struct replica_effects *effects, struct replica_effect effect)
{
    if (effects->count < REPLICA_EFFECTS_MAX)
        effects->list[effects->count++] = effect;
}

static bool marks_equal(const struct feed_mark *a, const struct feed_mark *b)
{
    return a->epoch == b->epoch && a->seq == b->seq && memcmp(a->hash, b->hash, HASH_SIZE) == 0;
}

/* Request both tiers together if they are at the same head and come from the origin. Stop that
 * after failures, because a recovering origin may have them at different heads. */
static bool can_ask_for_both(const struct replica_feed *feed, int tier, bool from_origin)
{
    const struct feed_mark *mine = feed->feed.tier;

    return tier == TIER_FEDERATION && feed->followed[TIER_HQ] && from_origin &&
           feed->tier[TIER_FEDERATION].failures < 2 && !feed->pull[TIER_HQ].active &&
           !target_goes_back(feed, tier) &&
           marks_equal(&mine[TIER_FEDERATION], &mine[TIER_HQ]) &&
           feed->tier[TIER_FEDERATION].snapshot == feed->tier[TIER_HQ].snapshot;
}

static void start_pull(struct replica *replica, uint32_t index, int tier, uint32_t peer,
                       int64_t now_ms, struct replica_effects *effects)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];
    struct replica_peer *asked = replica->peers[peer];
    const struct feed_mark *mine = feed->feed.tier;
    struct replica_pull *pull = &feed->pull[tier];
    const bool origin = strcmp(asked->code, feed->feed.origin) == 0;

    if (effects->count == REPLICA_EFFECTS_MAX)
        return;
    memset(pull, 0, sizeof *pull);
    state->attempts++;
    attempt_begin_fetch_peer(replica, &state->fetch_peer, peer, now_ms);
    /* Staged rows can be continued only by a request for the same tiers. */
    if (!state->fetch_peer.keeps || state->fetch_peer.base == 0) {
        state->fetch_peer.tiers =
            can_ask_for_both(feed, tier, origin) ? TIERS_BOTH : 1u << tier;
        state->fetch_peer.base = 0;
    }
    pull->tiers = state->fetch_peer.tiers;
    pull->active = true;
    pull->peer = peer;
    pull->request = ++replica->next_request;
    /* The only ways out of a frozen epoch are a snapshot and the exact head at which HQ closed
     * it. */
    if (feed->feed.freeze != FREEZE_NONE && !feed->own && state->failures > 0)
        state->snapshot = true;
    if (!state->snapshot && !target_goes_back(feed, tier)) {
        pull->epoch = mine[tier].epoch;
        pull->since = mine[tier].seq;
    }
    pull->rows = choice_rows_from(replica, index, tier, peer);
    pull->credit = pace_credit(&asked->pace);
    pull->begun_ms = pull->heard_ms = now_ms;
    pull->deadline_ms = now_ms + pace_patience_ms(&asked->pace);
    replica->pulls++;
    if (asked->wants++ == 0) {
        asked->asked_ms = asked->sampled_ms = now_ms;
        asked->flowing_until_ms = 0;
    }
    asked->rows += pull->rows;
    planner_emit(effects, (struct replica_effect){ .kind = EFFECT_WANT,
                                                   .peer = peer,
                                                   .feed = index,
                                                   .tiers = pull->tiers,
                                                   .epoch = pull->epoch,
                                                   .since = pull->since,
                                                   .request = pull->request,
                                                   .credit = pull->credit,
                                                   .apart = state->handovers != 0 });
}

static void note_time(struct replica_effects *effects, int64_t at_ms)
{
    if (at_ms < effects->next_ms)
        effects->next_ms = at_ms;
}

/* Check whether a fetch of both tiers is in progress or about to resume. */
static bool comes_with_federation_tier(const struct replica_feed *feed)
{
    const struct fetch_peer *fetch_peer = &feed->tier[TIER_FEDERATION].fetch_peer;

    return fetch_peer->tiers == TIERS_BOTH &&
           (feed->pull[TIER_FEDERATION].active ||
            (fetch_peer->keeps && replica_lacks(feed, TIER_FEDERATION)));
}

/* Each tier has its own short wait for an event in flight. The hq tier must not go ahead alone,
 * or the origin would have to answer twice. */
static bool may_soon_ask_for_both(const struct replica_feed *feed, int64_t now_ms)
{
    const int64_t wait_ms = feed->tier[TIER_FEDERATION].retry_at_ms - now_ms;

    return wait_ms > 0 && wait_ms <= 2 * GAP_WAIT_MS &&
           can_ask_for_both(feed, TIER_FEDERATION, !feed->own);
}

/* The origin is asked for the hq tier whatever it has last claimed. It has the other tier too,
 * and tiers that part during a stream of changes cost twice the work until the stream ends. */
static bool takes_federation_tier_along(const struct replica *replica, uint32_t index,
                                        uint32_t origin, int64_t now_ms)
{
    const struct replica_feed *feed = replica->feeds[index];
    const struct replica_tier *state = &feed->tier[TIER_FEDERATION];

    return replica_lacks(feed, TIER_FEDERATION) && !feed->pull[TIER_FEDERATION].active &&
           !state->fetch_peer.keeps && !feed->tier[TIER_HQ].fetch_peer.keeps &&
           now_ms >= later(state->retry_at_ms,
                           replica->peers[origin]->pause[index][TIER_FEDERATION].until_ms) &&
           can_ask_for_both(feed, TIER_FEDERATION, !feed->own);
}

/* R12.17: Choose the peer of an interrupted fetch, or wait for it. Otherwise choose again. */
static bool choose_fetch_peer(struct replica *replica, uint32_t index, int tier, int64_t now_ms,
                              uint32_t *out_peer, int64_t *out_at_ms)
{
    struct fetch_peer *fetch_peer = &replica->feeds[index]->tier[tier].fetch_peer;

    if (fetch_peer->keeps && supervise_fetch_peer_is_ready(replica, index, tier, now_ms)) {
        *out_peer = fetch_peer->peer - 1;
        *out_at_ms = now_ms;
        return true;
    }
    if (!choice_pick(replica, index, tier, now_ms, out_peer, out_at_ms))
        return false;
    if (!fetch_peer->keeps)
        return true;
    fetch_peer_count(fetch_peer, fetch_peer->counted_bytes, FETCH_PEER_AWAY, now_ms);
    *out_at_ms = now_ms + RETRY_MS_MIN;
    return !fetch_peer_is_awaited(fetch_peer);
}

static void start_if_due(struct replica *replica, uint32_t index, int tier, int64_t now_ms,
                         struct replica_effects *effects)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];
    int64_t at_ms;
    uint32_t peer;

    if (!replica_lacks(feed, (enum tier)tier) ||
        (tier == TIER_HQ && (comes_with_federation_tier(feed) || BUG(HQ_TIER_NOT_FETCHED))))
        return;
    if (tier == TIER_HQ && may_soon_ask_for_both(feed, now_ms)) {
        note_time(effects, feed->tier[TIER_FEDERATION].retry_at_ms);
        return;
    }
    if (!choose_fetch_peer(replica, index, tier, now_ms, &peer, &at_ms) ||
        now_ms < state->retry_at_ms) {
        if (at_ms != INT64_MAX)
            note_time(effects, later(at_ms, state->retry_at_ms));
        return;
    }
    if (choice_has_room(replica, replica->peers[peer],
                        choice_rows_from(replica, index, tier, peer))) {
        if (tier == TIER_HQ && takes_federation_tier_along(replica, index, peer, now_ms)) {
            tier = TIER_FEDERATION;
            note_time(effects, now_ms); /* planner_run() has passed that tier's deadlines */
        }
        start_pull(replica, index, tier, peer, now_ms, effects);
        return;
    }
    /* Waiting for a busy peer counts as its turn. It could otherwise hold up this feed by
     * being slow with others. */
    if (state->fetch_peer.peer != peer + 1)
        attempt_begin_fetch_peer(replica, &state->fetch_peer, peer, now_ms);
    fetch_peer_count(&state->fetch_peer, replica->peers[peer]->received, FETCH_PEER_BUSY,
                     now_ms);
    supervise_hand_over(replica, index, tier, now_ms);
}

static void count_run(struct replica *replica, bool resuming, int64_t now_ms)
{
    const bool running = replica->pulls + replica->lingering != 0;

    if (replica->run_counted_ms != 0)
        replica->run_ms += now_ms - replica->run_counted_ms;
    replica->run_counted_ms = running ? now_ms : 0;
    if (!running && !resuming) {
        replica->run_seqs = 0;
        replica->run_ms = 0;
    }
}

void planner_run(struct replica *replica, int64_t now_ms, struct replica_effects *effects)
{
    bool resuming = false;

    effects->next_ms = INT64_MAX;
    for (uint32_t i = 0; i < replica->feed_count && replica->pulls + replica->lingering != 0;
         i++)
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
            if (replica->feeds[i]->pull[tier].active)
                supervise_request(replica, i, tier, now_ms);
    for (uint32_t i = 0; i < replica->feed_count; i++)
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
            const struct replica_pull *pull = &replica->feeds[i]->pull[tier];

            supervise_end_trial(replica, i, tier, now_ms);
            /* With all slots taken, the planner runs again when one is free. */
            if (!pull->active && replica->pulls < PULLS_MAX)
                start_if_due(replica, i, tier, now_ms, effects);
            if (pull->active && now_ms < supervise_late_ms(replica, pull))
                note_time(effects, supervise_late_ms(replica, pull));
            if (pull->active && !pull->lingers)
                note_time(effects, pull->begun_ms + SLOT_MS);
            resuming |= replica->feeds[i]->tier[tier].fetch_peer.keeps;
        }
    count_run(replica, resuming, now_ms);
}

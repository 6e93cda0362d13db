/* SPDX-License-Identifier: MPL-2.0 */
/* choice.c - Choose the peer to ask for a feed, and decide whether it can take a request. */
#include "daemon/core/choice.h"
#include "daemon/core/target.h"

#include <string.h>

#define LINGERING_MANY 32 /* from this many slow requests on, a slow peer gets only one */
#define AHEAD_S 4         /* ask a slow peer for enough to keep its link busy for this long */
#define SMALL_ROWS 64     /* a request for so few rows does not wait for larger ones */
#define SEARCH_MS 1000

bool choice_has_mismatched(const struct replica_tier *state, uint32_t peer)
{
    for (uint32_t i = 0; i < state->mismatches; i++)
        if (state->mismatch_peer[i] == peer)
            return true;
    return false;
}

/* For this node's feed, HQ acts as the origin. It has both tiers and the closed head. */
static bool is_origin(const struct replica_feed *feed, const struct replica_peer *peer)
{
    return strcmp(peer->code, feed->own ? "hq" : feed->feed.origin) == 0;
}

int choice_preference(const struct replica *replica, uint32_t index, int tier, uint32_t i)
{
    const struct replica_feed *feed = replica->feeds[index];
    const struct replica_tier *state = &feed->tier[tier];
    const struct replica_peer *peer = replica->peers[i];
    const bool origin = is_origin(feed, peer);
    const bool claims = target_is_wanted(&peer->claim[index][tier], feed, tier);
    const uint32_t failures = peer->pause[index][tier].failures;
    int sum = 0;

    if (!peer->up)
        return PREFER_NOBODY;
    /* The signer of a head has both its tiers, regardless of its last claim. */
    if (tier == TIER_HQ ? !origin || (feed->own && !claims) : !claims)
        return PREFER_NOBODY;
    if (!choice_has_mismatched(state, i) && failures < 2)
        sum += PREFER_UNFAILED;
    /* After failures, prefer HQ only on every second attempt, so that other peers are tried. */
    if (target_is_replaced(feed, tier) && origin && (failures < 2 || state->attempts % 2 == 0))
        sum += PREFER_CLOSED_STATE;
    if (failures >= 2)
        return sum;
    if (strcmp(peer->code, "hq") == 0)
        return sum + (origin ? PREFER_ORIGIN : PREFER_HQ);
    if (origin)
        return sum + (pace_seems_slow(&peer->pace) ? PREFER_SLOW_ORIGIN : PREFER_ORIGIN);
    return sum;
}

bool choice_is_ready(const struct replica_peer *peer, uint32_t index, int tier, int64_t now_ms,
                     int64_t *at_ms)
{
    const int64_t until_ms = peer->pause[index][tier].until_ms;

    /* Limit a silent peer to one request. It could otherwise occupy every request slot. */
    if (peer->silent && peer->wants != 0)
        return false;
    if (until_ms < *at_ms)
        *at_ms = until_ms;
    return until_ms <= now_ms;
}

bool choice_pick(struct replica *replica, uint32_t index, int tier, int64_t now_ms,
                 uint32_t *out_peer, int64_t *out_at_ms)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];
    const bool known = tier == TIER_HQ ? state->origin_peer != 0 : now_ms < state->search_at_ms;
    const uint32_t sole = tier == TIER_HQ ? state->origin_peer : state->sole_peer;
    const size_t start = known ? sole - 1 : state->attempts;
    const size_t count = known ? sole != 0 : replica->peer_count;
    int best = PREFER_NOBODY;
    size_t found = 0;

    /* Not every claim arrives as an input, so a short cut is followed by a full search. */
    *out_at_ms = known && tier == TIER_FEDERATION ? state->search_at_ms : INT64_MAX;
    if (!known)
        state->sole_peer = 0;
    for (size_t k = 0; k < count; k++) {
        const uint32_t i = (uint32_t)((k + start) % replica->peer_count);
        const int sum = choice_preference(replica, index, tier, i);

        if (is_origin(feed, replica->peers[i]))
            state->origin_peer = i + 1;
        if (sum == PREFER_NOBODY)
            continue;
        found++;
        state->sole_peer = i + 1;
        if (choice_is_ready(replica->peers[i], index, tier, now_ms, out_at_ms) && sum > best) {
            best = sum;
            *out_peer = i;
        }
    }
    if (!known && found <= 1 && !feed->own)
        state->search_at_ms = now_ms + SEARCH_MS;
    return best != PREFER_NOBODY;
}

uint64_t choice_rows_from(const struct replica *replica, uint32_t index, int tier,
                          uint32_t peer)
{
    const struct replica_feed *feed = replica->feeds[index];
    const struct replica_tier *state = &feed->tier[tier];
    const uint64_t seq =
        tier == TIER_HQ ? state->target.seq : replica->peers[peer]->claim[index][tier].seq;
    const uint64_t held = state->snapshot ? 0 : feed->feed.tier[tier].seq;
    const uint64_t rows = seq > held ? seq - held : seq;

    return rows < UINT32_MAX ? rows : UINT32_MAX;
}

bool choice_has_room(const struct replica *replica, const struct replica_peer *peer,
                     uint64_t rows)
{
    if (peer->wants >= PULLS_MAX)
        return false;
    if (peer->wants == 0 || rows <= SMALL_ROWS || !pace_seems_slow(&peer->pace))
        return true;
    return replica->lingering < LINGERING_MANY &&
           (peer->wants == 1 ||
            peer->rows * FETCH_PEER_ROW_BYTES < pace_speed(&peer->pace) * AHEAD_S);
}

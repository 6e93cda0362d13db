/* SPDX-License-Identifier: MPL-2.0 */
/* target.c - Track the position that each feed's fetches aim for, from claims and proofs. */
#include "daemon/core/target.h"
#include "proto/bug.h"

#include <string.h>

bool replica_claim_newer(const struct replica_claim *claim, const struct feed_mark *mark)
{
    return feed_compare(claim->epoch, claim->seq, mark->epoch, mark->seq) > 0;
}

static bool is_beyond_end(const struct replica_feed *feed, uint64_t epoch, uint64_t seq)
{
    return feed->ended && !BUG(ENDED_TAKEN) &&
           feed_compare(epoch, seq, feed->until.epoch, feed->until.seq) > 0;
}

bool target_goes_back(const struct replica_feed *feed, int tier)
{
    const struct feed_mark *mark = &feed->feed.tier[tier];

    return tier == TIER_FEDERATION && feed->revoked && feed->until.seq != 0 &&
           !BUG(REVOKED_KEPT) && is_beyond_end(feed, mark->epoch, mark->seq);
}

bool replica_end_missed(const struct replica_feed *feed, enum tier tier)
{
    return feed->ended && (replica_claim_newer(&feed->until, &feed->feed.tier[tier]) ||
                           target_goes_back(feed, (int)tier));
}

bool target_is_replaced(const struct replica_feed *feed, int tier)
{
    return feed->feed.replacing && tier == TIER_FEDERATION;
}

bool target_is_wanted(const struct replica_claim *claim, const struct replica_feed *feed,
                      int tier)
{
    const struct feed_mark *mark = &feed->feed.tier[tier];

    if (target_is_replaced(feed, tier)) /* HQ has the closed state, regardless of its claim */
        return claim->seq != 0;
    if (is_beyond_end(feed, claim->epoch, claim->seq))
        return false;
    if (target_goes_back(feed, tier))
        return claim->epoch == feed->until.epoch && claim->seq == feed->until.seq;
    return replica_claim_newer(claim, mark) ||
           (feed->tier[tier].damaged && claim->epoch == mark->epoch && claim->seq == mark->seq);
}

void target_raise(struct replica_feed *feed, int tier, uint64_t epoch, uint64_t seq,
                  int64_t now_ms)
{
    struct replica_tier *state = &feed->tier[tier];

    if (!feed->followed[tier] || is_beyond_end(feed, epoch, seq))
        return;
    if (feed_compare(epoch, seq, state->target.epoch, state->target.seq) > 0)
        state->target = (struct replica_claim){ epoch, seq };
    if (replica_claim_newer(&state->target, &feed->feed.tier[tier]) &&
        state->behind_since_ms == 0)
        state->behind_since_ms = now_ms;
}

void target_raise_proven(struct replica_feed *feed, int tier, uint64_t epoch, uint64_t seq,
                         int64_t now_ms)
{
    const struct replica_claim named = { epoch, seq };
    struct replica_tier *state = &feed->tier[tier];

    if (feed_compare(epoch, seq, state->proven.epoch, state->proven.seq) > 0)
        state->proven = named;
    if (replica_claim_newer(&named, &feed->feed.tier[tier]))
        state->proven_ms = now_ms;
}

void target_reset(struct replica *replica, uint32_t index, int tier)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];
    const struct feed_mark *mark = &feed->feed.tier[tier];

    state->search_at_ms = 0;
    state->target = (struct replica_claim){ mark->epoch, mark->seq };
    if (replica_claim_newer(&state->proven, mark) &&
        !is_beyond_end(feed, state->proven.epoch, state->proven.seq))
        state->target = state->proven;
    for (size_t i = 0; i < replica->peer_count; i++) {
        const struct replica_claim *claim = &replica->peers[i]->claim[index][tier];

        if (replica->peers[i]->up && !is_beyond_end(feed, claim->epoch, claim->seq) &&
            feed_compare(claim->epoch, claim->seq, state->target.epoch, state->target.seq) > 0)
            state->target = *claim;
    }
    if (!replica_claim_newer(&state->target, mark))
        state->behind_since_ms = 0;
}

void replica_disproved(struct replica *replica, uint32_t index)
{
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        memset(&replica->feeds[index]->tier[tier].proven, 0, sizeof(struct replica_claim));
        if (replica->feeds[index]->followed[tier])
            target_reset(replica, index, tier);
    }
}

void replica_set_end(struct replica *replica, uint32_t index, const struct feed_term *term)
{
    struct replica_feed *feed = replica->feeds[index];

    if (feed->ended == term->ended && feed->revoked == term->revoked &&
        feed->until.epoch == term->until_epoch && feed->until.seq == term->until_seq)
        return;
    feed->ended = term->ended;
    feed->revoked = term->revoked;
    feed->until = (struct replica_claim){ term->until_epoch, term->until_seq };
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        if (feed->followed[tier])
            target_reset(replica, index, tier);
}

bool replica_lacks(const struct replica_feed *feed, enum tier tier)
{
    const struct replica_tier *state = &feed->tier[tier];

    if (!feed->followed[tier] || !feed->fetchable || (feed->own && !feed->feed.recovering))
        return false;
    /* A frozen feed accepts no more changes. Damaged rows can still be repaired, once HQ has
     * closed the epoch at their head. */
    if (feed_frozen(&feed->feed, state->target.epoch) && !feed->own && !state->damaged)
        return false;
    return target_is_wanted(&state->target, feed, (int)tier) ||
           target_goes_back(feed, (int)tier) || target_is_replaced(feed, (int)tier);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* replica.c - Plan fetch requests: what to fetch, from which peer, and when to retry. */
#include "daemon/core/replica.h"

#include <string.h>

#include "proto/bug.h"

#define CLAIM_FAILURES_MAX 3    /* then a peer's claim is ignored until its next hello */
#define RECOUNT_FAILURES 4      /* recount the local rows after every this many failures */
#define FAILED_PEERS_FEW 4      /* from this many failed peers on, back off from all of them */
#define SLOT_MS WANT_TIMEOUT_MS /* a request gives up its slot after this time */
#define LINGERING_MANY 32       /* from this many slow requests on, a slow peer gets only one */
#define AHEAD_S 4          /* ask a slow peer for enough to keep its link busy for this long */
#define SMALL_ROWS 64      /* a request for so few rows does not wait for larger ones */
#define FLOW_BYTES_MIN 128 /* fewer bytes in a sample may be keep-alives */
#define FLOW_GAP_MS 1000   /* plus two round trips: the pause between messages of one queue */
#define SAMPLE_MS_MAX 5000 /* a longer silence is an outage, and says nothing about the speed */
#define RIVALS_MS 1000
#define SEARCH_MS 1000

/* Weights for choosing a peer. The highest sum wins, and each weight exceeds the sum of the
 * lower ones. */
enum preference {
    PREFER_NOBODY = -1,     /* that peer cannot be asked */
    PREFER_SLOW_ORIGIN = 1, /* ranks below HQ, so that it sends its changes only once */
    PREFER_HQ = 2,
    PREFER_ORIGIN = 4,
    PREFER_UNFAILED = 8,     /* none of its answers was a mismatch */
    PREFER_CLOSED_STATE = 16 /* HQ, which holds the closed state that replaces the local one */
};

static void emit(struct replica_effects *effects, struct replica_effect effect)
{
    if (effects->count < REPLICA_EFFECTS_MAX)
        effects->list[effects->count++] = effect;
}

bool replica_claim_newer(const struct replica_claim *claim, const struct feed_mark *mark)
{
    return feed_compare(claim->epoch, claim->seq, mark->epoch, mark->seq) > 0;
}

static bool is_beyond_end(const struct replica_feed *feed, uint64_t epoch, uint64_t seq)
{
    return feed->ended && !BUG(ENDED_TAKEN) &&
           feed_compare(epoch, seq, feed->until.epoch, feed->until.seq) > 0;
}

/* R4.4: Check whether the local copy must roll back to the point where HQ revoked the
 * chapter. */
static bool goes_back(const struct replica_feed *feed, int tier)
{
    const struct feed_mark *mark = &feed->feed.tier[tier];

    return tier == TIER_FEDERATION && feed->revoked && feed->until.seq != 0 &&
           !BUG(REVOKED_KEPT) && is_beyond_end(feed, mark->epoch, mark->seq);
}

bool replica_end_missed(const struct replica_feed *feed, enum tier tier)
{
    return feed->ended && (replica_claim_newer(&feed->until, &feed->feed.tier[tier]) ||
                           goes_back(feed, (int)tier));
}

/* Check whether the closed state is replacing this node's own state (see feed.h). */
static bool is_replaced(const struct replica_feed *feed, int tier)
{
    return feed->feed.replacing && tier == TIER_FEDERATION;
}

/* Check whether a peer's claim is worth fetching. For damaged rows, even a claim of the current
 * head is. */
static bool is_wanted(const struct replica_claim *claim, const struct replica_feed *feed,
                      int tier)
{
    const struct feed_mark *mark = &feed->feed.tier[tier];

    if (is_replaced(feed, tier)) /* HQ has the closed state, regardless of its claim */
        return claim->seq != 0;
    if (is_beyond_end(feed, claim->epoch, claim->seq))
        return false;
    if (goes_back(feed, tier))
        return claim->epoch == feed->until.epoch && claim->seq == feed->until.seq;
    return replica_claim_newer(claim, mark) ||
           (feed->tier[tier].damaged && claim->epoch == mark->epoch && claim->seq == mark->seq);
}

static void raise_target(struct replica_feed *feed, int tier, uint64_t epoch, uint64_t seq,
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

static void raise_proven(struct replica_feed *feed, int tier, uint64_t epoch, uint64_t seq)
{
    struct replica_claim *proven = &feed->tier[tier].proven;

    if (feed_compare(epoch, seq, proven->epoch, proven->seq) > 0)
        *proven = (struct replica_claim){ epoch, seq };
}

/* Set the target to the newest position that is verified or that a connected peer claims. A
 * false claim therefore disappears when its peer disconnects. */
static void retarget(struct replica *replica, uint32_t index, int tier)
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
            retarget(replica, index, tier);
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
            retarget(replica, index, tier);
}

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

static struct source *source_of(struct replica_feed *feed, const struct replica_pull *pull)
{
    return &feed->tier[pull - feed->pull].source;
}

static void end_pull(struct replica *replica, struct replica_pull *pull)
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

/* Back off from a peer. If many peers fail, the cause is probably elsewhere, so back off from
 * all of them. */
static struct pause *pause_peer(struct replica *replica, uint32_t index, int tier,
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

static void fail_pull(struct replica *replica, uint32_t index, struct replica_pull *pull,
                      int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[index];

    FOR_TIERS (tier, pull->tiers) {
        const struct pause *pause = pause_peer(replica, index, tier, pull->peer, now_ms);

        if (BUG(NEVER_RETRIED))
            feed->tier[tier].retry_at_ms = INT64_MAX / 2;
        /* Only HQ holds what this node's hq tier lacks. If lost answers made the node drop HQ's
         * claim, it would begin the new epoch without that data. */
        if (pause->failures >= CLAIM_FAILURES_MAX && !(feed->own && tier == TIER_HQ)) {
            replica->peers[pull->peer]->claim[index][tier] = (struct replica_claim){ 0, 0 };
            retarget(replica, index, tier);
        }
    }
    source_of(feed, pull)->keeps = false;
    end_pull(replica, pull);
}

/* R12.17: End a request that is to be resumed. Its peer is not to blame. */
static void interrupt_pull(struct replica *replica, uint32_t index, struct replica_pull *pull)
{
    if (pull->next_index != 0)
        FOR_TIERS (tier, pull->tiers)
            replica->peers[pull->peer]->pause[index][tier].failures = 0;
    end_pull(replica, pull);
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

static bool has_mismatched(const struct replica_tier *state, uint32_t peer)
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

/* The federation tier can come from any peer that claims to be ahead. The hq tier can come only
 * from its origin. */
static int preference_of(const struct replica *replica, uint32_t index, int tier, uint32_t i)
{
    const struct replica_feed *feed = replica->feeds[index];
    const struct replica_tier *state = &feed->tier[tier];
    const struct replica_peer *peer = replica->peers[i];
    const bool origin = is_origin(feed, peer);
    const bool claims = is_wanted(&peer->claim[index][tier], feed, tier);
    const uint32_t failures = peer->pause[index][tier].failures;
    int sum = 0;

    if (!peer->up)
        return PREFER_NOBODY;
    /* The signer of a head has both its tiers, regardless of its last claim. */
    if (tier == TIER_HQ ? !origin || (feed->own && !claims) : !claims)
        return PREFER_NOBODY;
    if (!has_mismatched(state, i) && failures < 2)
        sum += PREFER_UNFAILED;
    /* After failures, prefer HQ only on every second attempt, so that other peers are tried. */
    if (is_replaced(feed, tier) && origin && (failures < 2 || state->attempts % 2 == 0))
        sum += PREFER_CLOSED_STATE;
    if (failures >= 2)
        return sum;
    if (strcmp(peer->code, "hq") == 0)
        return sum + (origin ? PREFER_ORIGIN : PREFER_HQ);
    if (origin)
        return sum + (pace_seems_slow(&peer->pace) ? PREFER_SLOW_ORIGIN : PREFER_ORIGIN);
    return sum;
}

/* Check whether the peer may be asked now. Otherwise lower *at_ms to when it may, if known. */
static bool is_ready(const struct replica_peer *peer, uint32_t index, int tier, int64_t now_ms,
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

/* Choose the best peer, rotating among equals with each attempt. If none can be asked,
 * *out_at_ms is when to try again, or INT64_MAX if only news can change that. */
static bool choose_peer(struct replica *replica, uint32_t index, int tier, int64_t now_ms,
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
        const int sum = preference_of(replica, index, tier, i);

        if (is_origin(feed, replica->peers[i]))
            state->origin_peer = i + 1;
        if (sum == PREFER_NOBODY)
            continue;
        found++;
        state->sole_peer = i + 1;
        if (is_ready(replica->peers[i], index, tier, now_ms, out_at_ms) && sum > best) {
            best = sum;
            *out_peer = i;
        }
    }
    if (!known && found <= 1 && !feed->own)
        state->search_at_ms = now_ms + SEARCH_MS;
    return best != PREFER_NOBODY;
}

/* Return an upper bound on the rows that the peer would send, going by its claim. */
static uint64_t rows_from(const struct replica *replica, uint32_t index, int tier,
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

/* R12.16: Check whether the peer may get another request. More requests than it takes to keep a
 * slow link busy would only make each of them slower. */
static bool has_room(const struct replica *replica, const struct replica_peer *peer,
                     uint64_t rows)
{
    if (peer->wants >= PULLS_MAX)
        return false;
    if (peer->wants == 0 || rows <= SMALL_ROWS || !pace_seems_slow(&peer->pace))
        return true;
    return replica->lingering < LINGERING_MANY &&
           (peer->wants == 1 ||
            peer->rows * SOURCE_ROW_BYTES < pace_speed(&peer->pace) * AHEAD_S);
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
           !goes_back(feed, tier) && marks_equal(&mine[TIER_FEDERATION], &mine[TIER_HQ]) &&
           feed->tier[TIER_FEDERATION].snapshot == feed->tier[TIER_HQ].snapshot;
}

static void begin_source(struct replica *replica, struct source *source, uint32_t peer,
                         int64_t now_ms)
{
    if (source->peer != peer + 1)
        *source = (struct source){ .peer = peer + 1 };
    source->counted_ms = now_ms;
    source->counted_bytes = replica->peers[peer]->received;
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
    begin_source(replica, &state->source, peer, now_ms);
    /* Staged rows can be continued only by a request for the same tiers. */
    if (!state->source.keeps || state->source.base == 0) {
        state->source.tiers = can_ask_for_both(feed, tier, origin) ? TIERS_BOTH : 1u << tier;
        state->source.base = 0;
    }
    pull->tiers = state->source.tiers;
    pull->active = true;
    pull->peer = peer;
    pull->request = ++replica->next_request;
    /* The only ways out of a frozen epoch are a snapshot and the exact head at which HQ closed
     * it. */
    if (feed->feed.freeze != FREEZE_NONE && !feed->own && state->failures > 0)
        state->snapshot = true;
    if (!state->snapshot && !goes_back(feed, tier)) {
        pull->epoch = mine[tier].epoch;
        pull->since = mine[tier].seq;
    }
    pull->rows = rows_from(replica, index, tier, peer);
    pull->credit = pace_credit(&asked->pace);
    pull->begun_ms = pull->heard_ms = now_ms;
    pull->deadline_ms = now_ms + pace_patience_ms(&asked->pace);
    replica->pulls++;
    if (asked->wants++ == 0) {
        asked->asked_ms = asked->sampled_ms = now_ms;
        asked->flowing_until_ms = 0;
    }
    asked->rows += pull->rows;
    emit(effects, (struct replica_effect){ .kind = EFFECT_WANT,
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

static int64_t later(int64_t a_ms, int64_t b_ms)
{
    return a_ms > b_ms ? a_ms : b_ms;
}

/* --- watching the requests in progress ---------------------------------------------------- */

/* R12.16: Return the time at which the request counts as lost. */
static int64_t late_at_ms(const struct replica *replica, const struct replica_pull *pull)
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
           !replica->feeds[index]->tier[tier].source.keeps &&
           choose_peer(replica, index, tier, now_ms, &peer, &at_ms) &&
           !replica->peers[peer]->silent;
}

/* Return the peer's preference if it could take over the fetch now. */
static int preference_of_rival(const struct replica *replica, uint32_t index, int tier,
                               uint32_t peer, int64_t now_ms)
{
    int64_t at_ms = INT64_MAX;

    return is_ready(replica->peers[peer], index, tier, now_ms, &at_ms)
               ? preference_of(replica, index, tier, peer)
               : PREFER_NOBODY;
}

/* From now on, judge a replaced source by what it delivered and not by its round trip. */
static void remember_speed(struct replica *replica, const struct source *source)
{
    pace_set(&replica->peers[source->peer - 1]->pace, source->bytes, source->spent_ms);
}

static void hand_over(struct replica *replica, struct replica_feed *feed, int tier,
                      uint32_t peer, int64_t now_ms)
{
    struct replica_tier *state = &feed->tier[tier];

    end_pull(replica, &feed->pull[tier]);
    begin_source(replica, &state->source, peer, now_ms);
    state->source.keeps = true;
    state->handovers++;
}

/* R12.21: Let the source rest, and try the best other peer. Later trials take them in turn. */
static void begin_trial_if_due(struct replica *replica, uint32_t index, int tier,
                               int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];
    const size_t start = state->tried_peer + 1;
    int best = PREFER_NOBODY;

    if (!feed->pull[tier].active || state->source.tiers != TIERS_FEDERATION ||
        !source_is_due_for_trial(&state->source, state->trials))
        return;
    for (size_t k = 0; k < replica->peer_count; k++) {
        const uint32_t i = (uint32_t)((start + k) % replica->peer_count);
        const int sum = preference_of_rival(replica, index, tier, i, now_ms);

        if (sum <= best || i + 1 == state->source.peer ||
            !has_room(replica, replica->peers[i], rows_from(replica, index, tier, i)))
            continue;
        best = sum;
        state->tried_peer = i;
        if (state->trials != 0)
            break;
    }
    if (best == PREFER_NOBODY)
        return;
    state->trials++;
    state->resting = state->source;
    state->resting.asked_ms = 0;
    state->resting.keeps = true;
    hand_over(replica, feed, tier, state->tried_peer, now_ms);
}

static bool source_is_ready(const struct replica *replica, uint32_t index, int tier,
                            int64_t now_ms)
{
    const uint32_t peer = replica->feeds[index]->tier[tier].source.peer - 1;

    return preference_of_rival(replica, index, tier, peer, now_ms) != PREFER_NOBODY;
}

/* R12.21: Return to the resting source, unless the peer on trial has proved faster. */
static void end_trial_if_due(struct replica *replica, uint32_t index, int tier, int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];
    bool going;

    if (state->resting.peer == 0)
        return;
    going = state->source.keeps && source_is_ready(replica, index, tier, now_ms);
    if (going && state->source.spent_ms < SOURCE_TRIAL_MS)
        return;
    if (going && source_wins_trial(&state->source, &state->resting)) {
        remember_speed(replica, &state->resting);
    } else {
        end_pull(replica, &feed->pull[tier]);
        state->source = state->resting;
        begin_source(replica, &state->source, state->source.peer - 1, now_ms);
    }
    state->resting = (struct source){ 0 };
}

/* R12.18: Hand the fetch to the next peer in turn that outruns its source. */
static void hand_over_if_outrun(struct replica *replica, uint32_t index, int tier,
                                int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];

    if (tier == TIER_HQ || now_ms < state->rivals_at_ms || BUG(SOURCE_NEVER_OUTRUN) ||
        !source_had_turn(&state->source, state->handovers))
        return;
    state->rivals_at_ms = now_ms + RIVALS_MS;
    for (size_t k = 0; k + 1 < replica->peer_count; k++) {
        const uint32_t i = (uint32_t)((state->source.peer + k) % replica->peer_count);

        if (preference_of_rival(replica, index, tier, i, now_ms) == PREFER_NOBODY ||
            !source_is_outrun(&state->source, &replica->peers[i]->pace,
                              rows_from(replica, index, tier, i)))
            continue;
        remember_speed(replica, &state->source);
        /* Only the origin has the hq tier, so its answer goes on for the sake of that tier. */
        if (state->source.tiers == TIERS_BOTH)
            feed->tier[TIER_HQ].source = state->source;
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
        interrupt_pull(replica, index, pull);
        return;
    }
    peer->silent = true;
    fail_pull(replica, index, pull, now_ms);
}

static void watch_pull(struct replica *replica, uint32_t index, int tier, int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_pull *pull = &feed->pull[tier];
    const struct replica_peer *peer = replica->peers[pull->peer];

    source_count(&feed->tier[tier].source, peer->received, SOURCE_ASKED, now_ms);
    if (now_ms >= late_at_ms(replica, pull) && !BUG(NO_TIMEOUT))
        time_out(replica, index, pull, now_ms);
    else if (somebody_is_better(replica, index, tier, now_ms))
        fail_pull(replica, index, pull, now_ms);
    else
        hand_over_if_outrun(replica, index, tier, now_ms);
    if (pull->active && !pull->lingers && now_ms - pull->begun_ms >= SLOT_MS) {
        pull->lingers = true;
        replica->pulls--;
        replica->lingering++;
    }
}

/* --- starting requests -------------------------------------------------------------------- */

bool replica_lacks(const struct replica_feed *feed, enum tier tier)
{
    const struct replica_tier *state = &feed->tier[tier];

    if (!feed->followed[tier] || !feed->fetchable || (feed->own && !feed->feed.recovering))
        return false;
    /* A frozen feed accepts no more changes. Damaged rows can still be repaired, once HQ has
     * closed the epoch at their head. */
    if (feed_frozen(&feed->feed, state->target.epoch) && !feed->own && !state->damaged)
        return false;
    return is_wanted(&state->target, feed, (int)tier) || goes_back(feed, (int)tier) ||
           is_replaced(feed, (int)tier);
}

/* Check whether a fetch of both tiers is in progress or about to resume. */
static bool comes_with_federation_tier(const struct replica_feed *feed)
{
    const struct source *source = &feed->tier[TIER_FEDERATION].source;

    return source->tiers == TIERS_BOTH &&
           (feed->pull[TIER_FEDERATION].active ||
            (source->keeps && replica_lacks(feed, TIER_FEDERATION)));
}

/* Each tier has its own short wait for an event in flight. The hq tier must not go ahead alone,
 * or the origin would have to answer twice. */
static bool may_soon_ask_for_both(const struct replica_feed *feed, int64_t now_ms)
{
    const int64_t wait_ms = feed->tier[TIER_FEDERATION].retry_at_ms - now_ms;

    return wait_ms > 0 && wait_ms <= 2 * GAP_WAIT_MS &&
           can_ask_for_both(feed, TIER_FEDERATION, !feed->own);
}

/* R12.17: Choose the source of an interrupted fetch, or wait for it. Otherwise choose anew. */
static bool choose_source(struct replica *replica, uint32_t index, int tier, int64_t now_ms,
                          uint32_t *out_peer, int64_t *out_at_ms)
{
    struct source *source = &replica->feeds[index]->tier[tier].source;

    if (source->keeps && source_is_ready(replica, index, tier, now_ms)) {
        *out_peer = source->peer - 1;
        *out_at_ms = now_ms;
        return true;
    }
    if (!choose_peer(replica, index, tier, now_ms, out_peer, out_at_ms))
        return false;
    if (!source->keeps)
        return true;
    source_count(source, source->counted_bytes, SOURCE_AWAY, now_ms);
    *out_at_ms = now_ms + RETRY_MS_MIN;
    return !source_is_awaited(source);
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
    if (!choose_source(replica, index, tier, now_ms, &peer, &at_ms) ||
        now_ms < state->retry_at_ms) {
        if (at_ms != INT64_MAX)
            note_time(effects, later(at_ms, state->retry_at_ms));
        return;
    }
    if (has_room(replica, replica->peers[peer], rows_from(replica, index, tier, peer))) {
        start_pull(replica, index, tier, peer, now_ms, effects);
        return;
    }
    /* Waiting for a busy peer counts as its turn. It could otherwise hold up this feed by
     * being slow with others. */
    if (state->source.peer != peer + 1)
        begin_source(replica, &state->source, peer, now_ms);
    source_count(&state->source, replica->peers[peer]->received, SOURCE_BUSY, now_ms);
    hand_over_if_outrun(replica, index, tier, now_ms);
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

static void plan(struct replica *replica, int64_t now_ms, struct replica_effects *effects)
{
    bool resuming = false;

    effects->next_ms = INT64_MAX;
    for (uint32_t i = 0; i < replica->feed_count && replica->pulls + replica->lingering != 0;
         i++)
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
            if (replica->feeds[i]->pull[tier].active)
                watch_pull(replica, i, tier, now_ms);
    for (uint32_t i = 0; i < replica->feed_count; i++)
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
            const struct replica_pull *pull = &replica->feeds[i]->pull[tier];

            end_trial_if_due(replica, i, tier, now_ms);
            /* With all slots taken, the planner runs again when one is free. */
            if (!pull->active && replica->pulls < PULLS_MAX)
                start_if_due(replica, i, tier, now_ms, effects);
            if (pull->active && now_ms < late_at_ms(replica, pull))
                note_time(effects, late_at_ms(replica, pull));
            if (pull->active && !pull->lingers)
                note_time(effects, pull->begun_ms + SLOT_MS);
            resuming |= replica->feeds[i]->tier[tier].source.keeps;
        }
    count_run(replica, resuming, now_ms);
}

/* --- inputs ------------------------------------------------------------------------------- */

/* A request is not late while it waits behind the chunks of others. Short answers to later
 * requests do not count, because they could go on forever. */
static void excuse_others(struct replica *replica, const struct replica_pull *answered,
                          bool last, int64_t deadline_ms)
{
    for (size_t i = 0; i < replica->feed_count; i++)
        for (int slot = 0; slot < TIERS_PUBLISHED; slot++) {
            struct replica_pull *pull = &replica->feeds[i]->pull[slot];

            if (pull->active && pull->peer == answered->peer &&
                (!last || answered->begun_ms <= pull->heard_ms))
                pull->deadline_ms = deadline_ms;
        }
}

static void on_chunk(struct replica *replica, const struct replica_input *input, int64_t now_ms)
{
    uint32_t index;
    struct replica_pull *pull = replica_pull_of(replica, input->request, &index);
    struct source *source;

    if (pull == NULL)
        return;
    source = source_of(replica->feeds[index], pull);
    if (source->base == 0 || input->seq < source->reached)
        source->reached = input->since;
    if (input->seq > source->reached) {
        source->seqs += input->seq - source->reached;
        if (replica->feeds[index]->tier[TIER_FEDERATION].resting.peer == 0)
            replica->run_seqs += input->seq - source->reached;
        source->reached = input->seq;
    }
    source->seqs_ms += now_ms - pull->heard_ms;
    source->since = input->since;
    source->base = input->base;
    source->keeps = !input->finished;
    source->waited_ms = 0;
    pull->next_index++;
    pull->credit -= pull->credit > 0;
    pull->heard_ms = now_ms;
    pull->deadline_ms = now_ms + pace_patience_ms(&replica->peers[pull->peer]->pace);
    if (replica->peers[pull->peer]->wants > 1)
        excuse_others(replica, pull, input->finished, pull->deadline_ms);
}

uint32_t replica_grant(const struct replica *replica, struct replica_pull *pull)
{
    const uint32_t wanted = pace_credit(&replica->peers[pull->peer]->pace);
    const uint32_t more = wanted > pull->credit ? wanted - pull->credit : 0;

    pull->credit += more;
    return more;
}

static void on_traffic(struct replica *replica, const struct replica_input *input,
                       int64_t now_ms)
{
    struct replica_peer *peer = replica->peers[input->peer];
    const int64_t gap_end_ms = now_ms + FLOW_GAP_MS + 2 * input->round_trip_ms;
    const int64_t sample_ms = now_ms - peer->sampled_ms;

    peer->pace.round_trip_ms = input->round_trip_ms;
    if (peer->wants == 0)
        return;
    peer->received += input->bytes;
    if (input->finished && peer->flowing_until_ms > gap_end_ms)
        peer->flowing_until_ms = gap_end_ms;
    /* The request or its credit may not have arrived yet. */
    if (input->queued && (input->leaving || pace_seems_slow(&peer->pace)))
        peer->flowing_until_ms = later(peer->flowing_until_ms, gap_end_ms);
    if (input->bytes < FLOW_BYTES_MIN)
        return;
    pace_add(&peer->pace, input->bytes, sample_ms < SAMPLE_MS_MAX ? sample_ms : SAMPLE_MS_MAX,
             !input->finished && peer->sampled_ms > peer->asked_ms);
    peer->sampled_ms = now_ms;
    if (input->finished)
        return;
    peer->flowing_until_ms = now_ms + pace_patience_ms(&peer->pace);
    replica->line_busy_until_ms = later(replica->line_busy_until_ms, gap_end_ms);
}

static void on_claim(struct replica *replica, const struct replica_input *input, int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[input->feed];

    FOR_TIERS (tier, input->tiers) {
        struct replica_claim *claim;
        struct replica_tier *state = &feed->tier[tier];

        claim = &replica->peers[input->peer]->claim[input->feed][tier];
        *claim = (struct replica_claim){ input->epoch, input->seq };
        if (is_wanted(claim, feed, tier))
            state->search_at_ms = 0;
        if (!replica_claim_newer(claim, &feed->feed.tier[tier]))
            continue;
        /* The event is probably still in flight, so wait as long as for a gap. */
        if (!input->first && !replica_claim_newer(&state->target, &feed->feed.tier[tier]) &&
            state->retry_at_ms < now_ms && feed->feed.tier[tier].seq != 0)
            state->retry_at_ms = now_ms + GAP_WAIT_MS +
                                 (int64_t)pause_jitter(&replica->random_state, GAP_WAIT_MS);
        raise_target(feed, tier, input->epoch, input->seq, now_ms);
    }
}

static void peer_kept_word(struct replica_peer *peer, uint32_t index, int tier)
{
    peer->silent = false;
    memset(&peer->pause[index][tier], 0, sizeof peer->pause[index][tier]);
}

static void on_advanced(struct replica *replica, const struct replica_input *input,
                        int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[input->feed];

    FOR_TIERS (tier, input->tiers) {
        struct replica_tier *state = &feed->tier[tier];
        const struct feed_mark *mark = &feed->feed.tier[tier];

        if (state->answered != 0)
            peer_kept_word(replica->peers[state->answered - 1], input->feed, tier);
        state->answered = 0;
        state->round++;
        state->failed_peers = 0;
        state->failures = 0;
        state->retry_at_ms = 0;
        state->snapshot = false;
        state->damaged = false;
        state->counted = false;
        state->mismatches = 0;
        state->behind_since_ms = 0;
        state->handovers = 0;
        state->trials = 0;
        state->resting = (struct source){ 0 };
        state->search_at_ms = 0;
        state->source.keeps = false;
        /* A source that delivers only a little at a time stays charged with its time. */
        if (replica_claim_newer(&state->target, mark)) {
            state->behind_since_ms = now_ms;
            continue;
        }
        state->target = (struct replica_claim){ mark->epoch, mark->seq };
        if (!feed->pull[tier].active)
            state->source = (struct source){ 0 };
    }
    /* Other peers forward only the federation tier, so the hq tier may still be missing. */
    if (input->tiers & TIERS_FEDERATION)
        raise_proven(feed, TIER_HQ, feed->feed.tier[TIER_FEDERATION].epoch,
                     feed->feed.tier[TIER_FEDERATION].seq);
    if (input->tiers & TIERS_FEDERATION)
        raise_target(feed, TIER_HQ, feed->feed.tier[TIER_FEDERATION].epoch,
                     feed->feed.tier[TIER_FEDERATION].seq, now_ms);
}

/* Check whether any candidate peer has not sent a mismatch yet. */
static bool others_left(const struct replica *replica, uint32_t index, int tier)
{
    for (uint32_t i = 0; i < replica->peer_count; i++)
        if (!has_mismatched(&replica->feeds[index]->tier[tier], i) &&
            preference_of(replica, index, tier, i) != PREFER_NOBODY)
            return true;
    return false;
}

/* R13.11 */
static void on_mismatch(struct replica *replica, const struct replica_input *input,
                        int64_t now_ms, struct replica_effects *effects)
{
    struct replica_feed *feed = replica->feeds[input->feed];
    unsigned recount = 0;

    FOR_TIERS (tier, input->tiers) {
        struct replica_tier *state = &feed->tier[tier];

        if (!has_mismatched(state, input->peer) && state->mismatches < MISMATCH_PEERS_MAX)
            state->mismatch_peer[state->mismatches++] = input->peer;
        /* The rows may have been damaged since the last recount, so recount after repeated
         * failures. */
        if ((!state->counted || (input->answer && state->failures != 0 &&
                                 state->failures % RECOUNT_FAILURES == 0)) &&
            feed->feed.tier[tier].seq != 0)
            recount |= 1u << tier;
        /* An unsolicited event must not delay this node's own requests. */
        if (!input->answer)
            continue;
        /* Ask for a snapshot after mismatches from two peers. One is enough across epochs, for
         * this node's feed, or from the origin. Most chapters can reach only HQ, so a second
         * failure from the only candidate is also enough. */
        if (state->mismatches >= 2 || feed->own ||
            (state->failures != 0 && !others_left(replica, input->feed, tier)) ||
            state->target.epoch > feed->feed.tier[tier].epoch ||
            strcmp(replica->peers[input->peer]->code, feed->feed.origin) == 0)
            state->snapshot = true;
        state->answered = 0;
        (void)pause_peer(replica, input->feed, tier, input->peer, now_ms);
        /* Leave time for the recount before the next peer is asked. */
        if ((recount & (1u << tier)) && state->retry_at_ms < now_ms + RETRY_MS_MIN)
            state->retry_at_ms = now_ms + RETRY_MS_MIN;
    }
    if (recount != 0 && !BUG(NO_RECOUNT))
        emit(effects, (struct replica_effect){
                          .kind = EFFECT_RECOUNT, .feed = input->feed, .tiers = recount });
}

static void on_recounted(struct replica *replica, const struct replica_input *input)
{
    struct replica_feed *feed = replica->feeds[input->feed];

    FOR_TIERS (tier, input->tiers) {
        struct replica_tier *state = &feed->tier[tier];

        state->counted = input->clean;
        state->search_at_ms = 0;
        state->damaged = !input->clean && !BUG(DAMAGE_IGNORED);
        if (state->damaged) {
            state->snapshot = true;
            state->mismatches = 0; /* the local rows were wrong, not the answers */
            state->retry_at_ms = 0;
            if (state->target.seq == 0)
                state->target = (struct replica_claim){ feed->feed.tier[tier].epoch,
                                                        feed->feed.tier[tier].seq };
        }
    }
}

/* R12.17: A cut is no failure if the peer was delivering. */
static void on_cut(struct replica *replica, uint32_t peer, int64_t now_ms)
{
    for (uint32_t i = 0; i < replica->feed_count && replica->peers[peer]->wants != 0; i++)
        for (int slot = 0; slot < TIERS_PUBLISHED; slot++) {
            struct replica_pull *pull = &replica->feeds[i]->pull[slot];
            const struct source *source = &replica->feeds[i]->tier[slot].source;

            if (!pull->active || pull->peer != peer)
                continue;
            if (source->keeps ||
                (source->bytes != 0 && pace_seems_slow(&replica->peers[peer]->pace)))
                interrupt_pull(replica, i, pull);
            else
                fail_pull(replica, i, pull, now_ms);
        }
}

static void on_peer_down(struct replica *replica, const struct replica_input *input,
                         int64_t now_ms)
{
    struct replica_peer *peer = replica->peers[input->peer];

    on_cut(replica, input->peer, now_ms);
    memset(peer->claim, 0, sizeof peer->claim);
    for (uint32_t i = 0; i < replica->feed_count; i++)
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
            const struct replica_feed *feed = replica->feeds[i];

            if (replica_claim_newer(&feed->tier[tier].target, &feed->feed.tier[tier]))
                retarget(replica, i, tier);
            /* On reconnection the peer may be asked at once, but past failures still rank it
             * lower. */
            peer->pause[i][tier].until_ms = 0;
        }
}

bool replica_needs_tick(const struct replica *replica, const struct replica_input *input)
{
    const struct replica_feed *feed;

    if (input->kind != INPUT_CLAIM && input->kind != INPUT_HEARD &&
        input->kind != INPUT_ADVANCED)
        return true;
    feed = replica->feeds[input->feed];
    return replica_lacks(feed, TIER_FEDERATION) || replica_lacks(feed, TIER_HQ);
}

void replica_step(struct replica *replica, const struct replica_input *input, int64_t now_ms,
                  struct replica_effects *out_effects)
{
    struct replica_pull *pull;
    uint32_t index;

    switch (input->kind) {
    case INPUT_GAP: /* its head was verified */
        FOR_TIERS (tier, input->tiers)
            raise_proven(replica->feeds[input->feed], tier, input->epoch, input->seq);
        on_claim(replica, input, now_ms);
        break;
    case INPUT_CLAIM:
        on_claim(replica, input, now_ms);
        break;
    case INPUT_HEARD:
        FOR_TIERS (tier, input->tiers) {
            replica->feeds[input->feed]->tier[tier].search_at_ms = 0;
            raise_proven(replica->feeds[input->feed], tier, input->epoch, input->seq);
            raise_target(replica->feeds[input->feed], tier, input->epoch, input->seq, now_ms);
        }
        break;
    case INPUT_CHUNK:
        on_chunk(replica, input, now_ms);
        break;
    case INPUT_ADVANCED:
        on_advanced(replica, input, now_ms);
        break;
    case INPUT_ENDED:
        if ((pull = replica_pull_of(replica, input->request, &index)) != NULL) {
            FOR_TIERS (tier, pull->tiers)
                replica->feeds[index]->tier[tier].answered = pull->peer + 1;
            end_pull(replica, pull);
        }
        break;
    case INPUT_FAILED:
        if ((pull = replica_pull_of(replica, input->request, &index)) != NULL)
            fail_pull(replica, index, pull, now_ms);
        break;
    case INPUT_MISMATCH:
        on_mismatch(replica, input, now_ms, out_effects);
        break;
    case INPUT_RECOUNTED:
        on_recounted(replica, input);
        break;
    case INPUT_PEER_DOWN:
        on_peer_down(replica, input, now_ms);
        break;
    case INPUT_CUT:
        on_cut(replica, input->peer, now_ms);
        break;
    case INPUT_TRAFFIC:
        on_traffic(replica, input, now_ms);
        break;
    case INPUT_POSTPONED:
        if ((pull = replica_pull_of(replica, input->request, &index)) != NULL) {
            FOR_TIERS (tier, pull->tiers)
                replica->feeds[index]->tier[tier].retry_at_ms = now_ms + RETRY_MS_MIN;
            end_pull(replica, pull);
        }
        break;
    case INPUT_TICK:
        plan(replica, now_ms, out_effects);
        break;
    }
}

/* R13.12 */
bool replica_may_prove(const struct replica_feed *feed, enum tier tier, const struct head *head)
{
    return feed->tier[tier].counted && !feed->tier[tier].damaged &&
           feed->feed.tier[tier].epoch == head->epoch &&
           feed->feed.tier[tier].seq >= head->horizon;
}

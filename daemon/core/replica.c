/* SPDX-License-Identifier: MPL-2.0 */
/* replica.c - Plan fetch requests: what to fetch, from which peer, and when to retry. */
#include "daemon/core/replica.h"

#include <string.h>

#include "proto/bug.h"

#define CLAIM_FAILURES_MAX 3 /* then a peer's claim is ignored until its next hello */
#define RECOUNT_FAILURES 4   /* recount the local rows after every this many failures */
#define FAILED_PEERS_FEW 4   /* from this many failed peers on, back off from all of them */

/* Weights for choosing a peer. The highest sum wins, and each weight exceeds the sum of the
 * lower ones. */
enum preference {
    PREFER_NOBODY = -1, /* that peer cannot be asked */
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

static void end_pull(struct replica *replica, struct replica_pull *pull)
{
    if (!pull->active)
        return;
    pull->active = false;
    replica->peers[pull->peer]->wants--;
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

/* The federation tier can come from any peer that claims to be ahead. The hq tier can come only
 * from its origin. */
static int preference_of(const struct replica *replica, uint32_t index, int tier, uint32_t i)
{
    const struct replica_feed *feed = replica->feeds[index];
    const struct replica_tier *state = &feed->tier[tier];
    const struct replica_peer *peer = replica->peers[i];
    /* For this node's feed, HQ acts as the origin. It has both tiers and the closed head. */
    const bool origin = strcmp(peer->code, feed->own ? "hq" : feed->feed.origin) == 0;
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
    if (failures < 2)
        sum += origin ? PREFER_ORIGIN : strcmp(peer->code, "hq") == 0 ? PREFER_HQ : 0;
    return sum;
}

/* Choose the best peer, rotating among equals with each attempt. If all candidates are in
 * backoff, *out_at_ms is when the first becomes available. It is INT64_MAX if there is no
 * candidate. */
static bool choose_peer(const struct replica *replica, uint32_t index, int tier, int64_t now_ms,
                        uint32_t *out_peer, int64_t *out_at_ms)
{
    const size_t start = replica->feeds[index]->tier[tier].attempts;
    int best = PREFER_NOBODY;

    *out_at_ms = INT64_MAX;
    for (size_t k = 0; k < replica->peer_count; k++) {
        const uint32_t i = (uint32_t)((k + start) % replica->peer_count);
        const int sum = preference_of(replica, index, tier, i);
        const int64_t until_ms = replica->peers[i]->pause[index][tier].until_ms;

        /* Limit a silent peer to one request. It could otherwise occupy every request slot. */
        if (sum == PREFER_NOBODY ||
            (replica->peers[i]->silent && replica->peers[i]->wants != 0))
            continue;
        if (until_ms < *out_at_ms)
            *out_at_ms = until_ms;
        if (sum > best && until_ms <= now_ms) {
            best = sum;
            *out_peer = i;
        }
    }
    return best != PREFER_NOBODY;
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

static void start_pull(struct replica *replica, uint32_t index, int tier, uint32_t peer,
                       int64_t now_ms, struct replica_effects *effects)
{
    struct replica_feed *feed = replica->feeds[index];
    const struct feed_mark *mine = feed->feed.tier;
    struct replica_pull *pull = &feed->pull[tier];
    const bool origin = strcmp(replica->peers[peer]->code, feed->feed.origin) == 0;

    if (effects->count == REPLICA_EFFECTS_MAX)
        return;
    memset(pull, 0, sizeof *pull);
    feed->tier[tier].attempts++;
    pull->tiers = can_ask_for_both(feed, tier, origin) ? TIERS_BOTH : 1u << tier;
    pull->active = true;
    pull->peer = peer;
    pull->request = ++replica->next_request;
    /* The only ways out of a frozen epoch are a snapshot and the exact head at which HQ closed
     * it. */
    if (feed->feed.freeze != FREEZE_NONE && !feed->own && feed->tier[tier].failures > 0)
        feed->tier[tier].snapshot = true;
    if (!feed->tier[tier].snapshot && !goes_back(feed, tier)) {
        pull->epoch = mine[tier].epoch;
        pull->since = mine[tier].seq;
    }
    pull->deadline_ms = now_ms + WANT_TIMEOUT_MS;
    replica->pulls++;
    replica->peers[peer]->wants++;
    emit(effects, (struct replica_effect){ .kind = EFFECT_WANT,
                                           .peer = peer,
                                           .feed = index,
                                           .tiers = pull->tiers,
                                           .epoch = pull->epoch,
                                           .since = pull->since,
                                           .request = pull->request });
}

static void note_time(struct replica_effects *effects, int64_t at_ms)
{
    if (at_ms < effects->next_ms)
        effects->next_ms = at_ms;
}

/* Check whether a request is waiting on a peer that has timed out before, while a responsive
 * peer is available. */
static bool somebody_is_better(const struct replica *replica, uint32_t index, int tier,
                               int64_t now_ms)
{
    const struct replica_pull *pull = &replica->feeds[index]->pull[tier];
    int64_t at_ms;
    uint32_t peer;

    return replica->peers[pull->peer]->silent && pull->next_index == 0 &&
           choose_peer(replica, index, tier, now_ms, &peer, &at_ms) &&
           !replica->peers[peer]->silent;
}

static void plan_tier(struct replica *replica, uint32_t index, int tier, int64_t now_ms,
                      struct replica_effects *effects)
{
    struct replica_feed *feed = replica->feeds[index];
    struct replica_tier *state = &feed->tier[tier];
    struct replica_pull *pull = &feed->pull[tier];
    int64_t at_ms;
    uint32_t peer;

    if (pull->active) {
        if (now_ms >= pull->deadline_ms && !BUG(NO_TIMEOUT)) {
            replica->peers[pull->peer]->silent = true;
            fail_pull(replica, index, pull, now_ms);
        } else if (somebody_is_better(replica, index, tier, now_ms)) {
            fail_pull(replica, index, pull, now_ms);
        } else if (now_ms < pull->deadline_ms) {
            note_time(effects, pull->deadline_ms);
        }
        if (pull->active)
            return;
    }
    if (!feed->followed[tier] || !feed->fetchable || (feed->own && !feed->feed.recovering) ||
        (tier == TIER_HQ && BUG(HQ_TIER_NOT_FETCHED)))
        return;
    if (tier == TIER_HQ && feed->pull[TIER_FEDERATION].active &&
        (feed->pull[TIER_FEDERATION].tiers & TIERS_HQ))
        return;
    /* A frozen feed accepts no more changes. Damaged rows can still be repaired, once HQ has
     * closed the epoch at their head. */
    if ((feed_frozen(&feed->feed, state->target.epoch) && !feed->own && !state->damaged) ||
        !(is_wanted(&state->target, feed, tier) || goes_back(feed, tier) ||
          is_replaced(feed, tier)))
        return;
    if (!choose_peer(replica, index, tier, now_ms, &peer, &at_ms) ||
        now_ms < state->retry_at_ms) {
        if (at_ms != INT64_MAX)
            note_time(effects, at_ms > state->retry_at_ms ? at_ms : state->retry_at_ms);
        return;
    }
    if (replica->pulls >= PULLS_MAX)
        return; /* the planner runs again when a fetch ends */
    start_pull(replica, index, tier, peer, now_ms, effects);
    if (feed->pull[tier].active)
        note_time(effects, feed->pull[tier].deadline_ms);
}

static void plan(struct replica *replica, int64_t now_ms, struct replica_effects *effects)
{
    effects->next_ms = INT64_MAX;
    for (size_t i = 0; i < replica->feed_count; i++)
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
            plan_tier(replica, (uint32_t)i, tier, now_ms, effects);
}

static void on_claim(struct replica *replica, const struct replica_input *input, int64_t now_ms)
{
    struct replica_feed *feed = replica->feeds[input->feed];

    FOR_TIERS (tier, input->tiers) {
        struct replica_claim *claim;
        struct replica_tier *state = &feed->tier[tier];

        claim = &replica->peers[input->peer]->claim[input->feed][tier];
        *claim = (struct replica_claim){ input->epoch, input->seq };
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
        if (replica_claim_newer(&state->target, mark))
            state->behind_since_ms = now_ms;
        else
            state->target = (struct replica_claim){ mark->epoch, mark->seq };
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

static void on_peer_down(struct replica *replica, const struct replica_input *input,
                         int64_t now_ms)
{
    struct replica_peer *peer = replica->peers[input->peer];

    memset(peer->claim, 0, sizeof peer->claim);
    for (size_t i = 0; i < replica->feed_count; i++)
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
            struct replica_pull *pull = &replica->feeds[i]->pull[tier];

            if (pull->active && pull->peer == input->peer)
                fail_pull(replica, (uint32_t)i, pull, now_ms);
            retarget(replica, (uint32_t)i, tier);
            /* On reconnection the peer may be asked at once, but past failures still rank it
             * lower. */
            peer->pause[i][tier].until_ms = 0;
        }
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
            raise_proven(replica->feeds[input->feed], tier, input->epoch, input->seq);
            raise_target(replica->feeds[input->feed], tier, input->epoch, input->seq, now_ms);
        }
        break;
    case INPUT_CHUNK:
        if ((pull = replica_pull_of(replica, input->request, &index)) != NULL) {
            pull->deadline_ms = now_ms + WANT_TIMEOUT_MS;
            pull->next_index++;
        }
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

/* SPDX-License-Identifier: MPL-2.0 */
/* replica_step.c - Update the state of the fetches from each input. */
#include "daemon/core/attempt.h"
#include "daemon/core/choice.h"
#include "daemon/core/planner.h"
#include "daemon/core/replica.h"
#include "daemon/core/target.h"
#include "proto/bug.h"

#include <string.h>

#define RECOUNT_FAILURES 4 /* recount the local rows after every this many failures */
#define FLOW_BYTES_MIN 128 /* fewer bytes in a sample may be keep-alives */
#define FLOW_GAP_MS 1000   /* plus two round trips: the pause between messages of one queue */
#define SAMPLE_MS_MAX 5000 /* a longer silence is an outage, and says nothing about the speed */

static int64_t later(int64_t a_ms, int64_t b_ms)
{
    return a_ms > b_ms ? a_ms : b_ms;
}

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
    struct fetch_peer *fetch_peer;

    if (pull == NULL)
        return;
    fetch_peer = attempt_fetch_peer(replica->feeds[index], pull);
    if (fetch_peer->base == 0 || input->seq < fetch_peer->reached)
        fetch_peer->reached = input->since;
    if (input->seq > fetch_peer->reached) {
        fetch_peer->seqs += input->seq - fetch_peer->reached;
        if (replica->feeds[index]->tier[TIER_FEDERATION].resting.peer == 0)
            replica->run_seqs += input->seq - fetch_peer->reached;
        fetch_peer->reached = input->seq;
    }
    fetch_peer->seqs_ms += now_ms - pull->heard_ms;
    fetch_peer->since = input->since;
    fetch_peer->base = input->base;
    fetch_peer->keeps = !input->finished;
    fetch_peer->waited_ms = 0;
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
        if (target_is_wanted(claim, feed, tier))
            state->search_at_ms = 0;
        if (!replica_claim_newer(claim, &feed->feed.tier[tier]))
            continue;
        /* The event is probably still in flight, so wait as long as for a gap. */
        if (!input->first && !replica_claim_newer(&state->target, &feed->feed.tier[tier]) &&
            state->retry_at_ms < now_ms && feed->feed.tier[tier].seq != 0)
            state->retry_at_ms = now_ms + GAP_WAIT_MS +
                                 (int64_t)pause_jitter(&replica->random_state, GAP_WAIT_MS);
        target_raise(feed, tier, input->epoch, input->seq, now_ms);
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
        state->resting = (struct fetch_peer){ 0 };
        state->search_at_ms = 0;
        state->fetch_peer.keeps = false;
        /* A fetch peer that delivers only a little at a time stays charged with its time. */
        if (replica_claim_newer(&state->target, mark)) {
            state->behind_since_ms = now_ms;
            continue;
        }
        state->target = (struct replica_claim){ mark->epoch, mark->seq };
        if (!feed->pull[tier].active)
            state->fetch_peer = (struct fetch_peer){ 0 };
    }
    /* Other peers forward only the federation tier, so the hq tier may still be missing. */
    if (input->tiers & TIERS_FEDERATION)
        target_raise_proven(feed, TIER_HQ, feed->feed.tier[TIER_FEDERATION].epoch,
                            feed->feed.tier[TIER_FEDERATION].seq, now_ms);
    if (input->tiers & TIERS_FEDERATION)
        target_raise(feed, TIER_HQ, feed->feed.tier[TIER_FEDERATION].epoch,
                     feed->feed.tier[TIER_FEDERATION].seq, now_ms);
}

/* Check whether any candidate peer has not sent a mismatch yet. */
static bool others_left(const struct replica *replica, uint32_t index, int tier)
{
    for (uint32_t i = 0; i < replica->peer_count; i++)
        if (!choice_has_mismatched(&replica->feeds[index]->tier[tier], i) &&
            choice_preference(replica, index, tier, i) != PREFER_NOBODY)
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

        if (!choice_has_mismatched(state, input->peer) &&
            state->mismatches < MISMATCH_PEERS_MAX)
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
        (void)attempt_pause_peer(replica, input->feed, tier, input->peer, now_ms);
        /* Leave time for the recount before the next peer is asked. */
        if ((recount & (1u << tier)) && state->retry_at_ms < now_ms + RETRY_MS_MIN)
            state->retry_at_ms = now_ms + RETRY_MS_MIN;
    }
    if (recount != 0 && !BUG(NO_RECOUNT))
        planner_emit(effects, (struct replica_effect){ .kind = EFFECT_RECOUNT,
                                                       .feed = input->feed,
                                                       .tiers = recount });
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
            const struct fetch_peer *fetch_peer = &replica->feeds[i]->tier[slot].fetch_peer;

            if (!pull->active || pull->peer != peer)
                continue;
            if (fetch_peer->keeps ||
                (fetch_peer->bytes != 0 && pace_seems_slow(&replica->peers[peer]->pace)))
                attempt_interrupt(replica, i, pull);
            else
                attempt_fail(replica, i, pull, now_ms);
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
                target_reset(replica, i, tier);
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
            target_raise_proven(replica->feeds[input->feed], tier, input->epoch, input->seq,
                                now_ms);
        on_claim(replica, input, now_ms);
        break;
    case INPUT_CLAIM:
        on_claim(replica, input, now_ms);
        break;
    case INPUT_HEARD:
        FOR_TIERS (tier, input->tiers) {
            replica->feeds[input->feed]->tier[tier].search_at_ms = 0;
            target_raise_proven(replica->feeds[input->feed], tier, input->epoch, input->seq,
                                now_ms);
            target_raise(replica->feeds[input->feed], tier, input->epoch, input->seq, now_ms);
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
            attempt_end(replica, pull);
        }
        break;
    case INPUT_FAILED:
        if ((pull = replica_pull_of(replica, input->request, &index)) != NULL)
            attempt_fail(replica, index, pull, now_ms);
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
            attempt_end(replica, pull);
        }
        break;
    case INPUT_TICK:
        planner_run(replica, now_ms, out_effects);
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

/* SPDX-License-Identifier: MPL-2.0 */
/* freshness.c - Derive a feed's freshness from its heartbeats and the HQ heartbeats they
 * echo. */
#include "daemon/core/freshness.h"
#include "proto/bug.h"

#include <string.h>

/* A chapter receives each heartbeat once, so this spacing fixes its traffic without HQ. */
#define OUTAGE_MS_PER_FEED 3000
#define OUTAGE_INTERVAL_MS_MAX (15 * 60000)
#define OUTAGE_TRANSIT_MS_MAX (3 * 60000) /* for a heartbeat to reach the farthest chapter */

static int64_t later(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

const char *freshness_state_name(enum feed_state state)
{
    static const char *const names[] = { "current", "behind", "stale", "forked", "revoked" };

    return names[state];
}

void freshness_note_hq(struct hq_beats *beats, uint64_t boot, uint64_t counter, int64_t now_ms)
{
    if (freshness_hq_age(beats, boot, counter, now_ms) >= 0)
        return; /* R15.8: a repeated heartbeat is no fresher */
    if (!freshness_hq_heard(beats, now_ms))
        beats->back_ms = now_ms;
    beats->list[beats->next].boot = boot;
    beats->list[beats->next].counter = counter;
    beats->list[beats->next].at_ms = now_ms;
    beats->next = (beats->next + 1) % HQ_BEATS_KEPT;
    if (beats->count < HQ_BEATS_KEPT)
        beats->count++;
}

int64_t freshness_hq_age(const struct hq_beats *beats, uint64_t boot, uint64_t counter,
                         int64_t now_ms)
{
    for (size_t i = 0; i < beats->count; i++)
        if (beats->list[i].boot == boot && beats->list[i].counter == counter)
            return now_ms - beats->list[i].at_ms;
    return -1;
}

/* R15.8: The echoed heartbeat may never have reached this node. Use the newest earlier one of
 * the same boot, because a node that echoes a later heartbeat was also alive after that one. */
static int64_t age_at_most(const struct hq_beats *beats, uint64_t boot, uint64_t counter,
                           int64_t now_ms)
{
    int64_t age = -1;

    for (size_t i = 0; i < beats->count; i++)
        if (beats->list[i].boot == boot && beats->list[i].counter <= counter &&
            (age < 0 || now_ms - beats->list[i].at_ms < age))
            age = now_ms - beats->list[i].at_ms;
    return age;
}

bool freshness_hq_heard(const struct hq_beats *beats, int64_t now_ms)
{
    for (size_t i = 0; i < beats->count; i++)
        if (now_ms - beats->list[i].at_ms < BEAT_FRESH_MS)
            return true;
    return false;
}

int64_t freshness_outage_interval_ms(size_t feed_count)
{
    return later(BEAT_INTERVAL_MS,
                 earlier((int64_t)feed_count * OUTAGE_MS_PER_FEED, OUTAGE_INTERVAL_MS_MAX));
}

int64_t freshness_outage_window_ms(size_t feed_count)
{
    const int64_t interval_ms = freshness_outage_interval_ms(feed_count);

    return interval_ms + earlier(2 * interval_ms, OUTAGE_TRANSIT_MS_MAX);
}

/* The longer HQ was away, the longer the other chapters take to reconnect to it. */
void freshness_note_outage(struct hq_beats *beats, bool lasts, size_t feed_count,
                           int64_t now_ms)
{
    struct outage *outage = &beats->outage;

    if (lasts)
        *outage = (struct outage){ now_ms < outage->until_ms ? outage->since_ms : now_ms,
                                   INT64_MAX, freshness_outage_window_ms(feed_count) };
    else if (outage->until_ms == INT64_MAX)
        outage->until_ms = now_ms + earlier(now_ms - outage->since_ms, BEAT_FRESH_MS);
}

int64_t freshness_window_ms(const struct hq_beats *beats, int64_t now_ms)
{
    return now_ms < beats->outage.until_ms ? beats->outage.window_ms : BEAT_FRESH_MS;
}

void freshness_note_beat(struct replica_feed *feed, const struct beat *beat, int64_t at_ms)
{
    feed->echo_repeats = beat->boot == feed->beat.boot && beat->hq_boot == feed->beat.hq_boot &&
                         beat->hq_counter == feed->beat.hq_counter;
    /* It was signed after the one that it replaces, whatever age a relay states. */
    feed->beat_at_ms = feed->beat.boot != 0 ? later(at_ms, feed->beat_at_ms) : at_ms;
    feed->beat = *beat;
}

/* R15.7: A chapter misses the others' heartbeats while it hears HQ, so any of them would be new
 * to it later. Those of an origin that is cut off from HQ differ by repeating their echo. */
static bool may_be_replayed(const struct replica_feed *feed, const struct hq_beats *beats,
                            int64_t before_ms)
{
    if (feed->beat.hq_boot == 0 || feed->echo_repeats)
        return false;
    for (size_t i = 0; i < beats->count; i++)
        if (beats->list[i].at_ms < before_ms &&
            (beats->list[i].boot != feed->beat.hq_boot
                 ? beats->list[i].boot > feed->beat.hq_boot
                 : beats->list[i].counter > feed->beat.hq_counter))
            return true;
    return false;
}

static int64_t fresh_left(int64_t age_ms, int64_t window_ms)
{
    return age_ms >= 0 && age_ms < window_ms ? window_ms - age_ms : 0;
}

/* R15.16: An outage does not revive a confirmation or an echo that had expired before it. */
static int64_t proof_left(const struct hq_beats *beats, int64_t age_ms, int64_t now_ms)
{
    return fresh_left(age_ms, now_ms - age_ms + BEAT_FRESH_MS > beats->outage.since_ms
                                  ? freshness_window_ms(beats, now_ms)
                                  : BEAT_FRESH_MS);
}

/* R15.12: A confirmation of another history says nothing about the one that is held here. */
static int64_t confirmed_left(const struct replica_feed *feed, const struct hq_beats *beats,
                              int64_t now_ms)
{
    const struct confirmation *confirmed = &feed->confirmed;

    if (confirmed->head.seq == 0 ||
        feed_contradicts(&feed->feed, confirmed->head.epoch, confirmed->head.seq,
                         confirmed->hash) != NULL)
        return 0;
    return proof_left(beats, now_ms - confirmed->at_ms, now_ms);
}

int64_t freshness_left_ms(const struct replica_feed *feed, const struct hq_beats *beats,
                          bool is_hq, int64_t now_ms, bool *out_proven)
{
    const int64_t window_ms = freshness_window_ms(beats, now_ms);
    const int64_t age_ms = feed->beat.boot != 0 ? now_ms - feed->beat_at_ms : -1;
    /* HQ knows every heartbeat that it sent, so it needs an exact match. */
    const int64_t echo_age_ms = (is_hq ? freshness_hq_age : age_at_most)(
        beats, feed->beat.hq_boot, feed->beat.hq_counter, now_ms);
    const int64_t proven =
        later(feed->beat.boot != 0 ? proof_left(beats, echo_age_ms, now_ms) : 0,
              confirmed_left(feed, beats, now_ms));

    *out_proven = true;
    if (strcmp(feed->feed.origin, "hq") == 0)
        return fresh_left(age_ms, BEAT_FRESH_MS);
    *out_proven = proven != 0 && window_ms == BEAT_FRESH_MS;
    /* R15.16: The origin may have signed before it could know that HQ is back. */
    const bool predates_hq = window_ms != BEAT_FRESH_MS &&
                             beats->back_ms >= beats->outage.since_ms &&
                             feed->beat_at_ms < beats->back_ms + BEAT_FRESH_MS;

    if (is_hq || (!predates_hq && freshness_hq_heard(beats, now_ms)) ||
        may_be_replayed(feed, beats, predates_hq ? beats->back_ms : INT64_MAX))
        return proven;
    return later(proven, fresh_left(age_ms, window_ms));
}

/* R15.7 */
enum feed_state freshness_state(const struct replica_feed *feed, const struct hq_beats *beats,
                                bool is_hq, int64_t now_ms)
{
    const struct feed_mark *mine = &feed->feed.tier[TIER_FEDERATION];
    bool proven;

    if (feed_frozen(&feed->feed, mine->epoch))
        return STATE_FORKED;
    if (feed->own)
        return STATE_CURRENT;
    if (feed->ended && replica_end_missed(feed, TIER_FEDERATION))
        return STATE_BEHIND;
    if (feed->ended && !feed->revoked)
        return STATE_STALE; /* suspended, so its changes are not accepted */
    if (feed->ended || !feed->fetchable)
        return STATE_REVOKED;
    /* Use only signed positions. A peer's claim does not prove that there are more changes. */
    if (replica_claim_newer(&feed->tier[TIER_FEDERATION].proven, mine))
        return STATE_BEHIND;
    if (replica_claim_newer(&feed->confirmed.head, mine) &&
        confirmed_left(feed, beats, now_ms) > 0)
        return STATE_BEHIND;
    if (feed->beat.boot != 0 &&
        feed_compare(feed->beat.epoch, feed->beat.seq, mine->epoch, mine->seq) > 0)
        return STATE_BEHIND;
    /* While HQ is offline, the arrival of a heartbeat is enough. The status reports this. */
    if (freshness_left_ms(feed, beats, is_hq, now_ms, &proven) > 0)
        return STATE_CURRENT;
    return BUG(STALE_SHOWN_CURRENT) ? STATE_CURRENT : STATE_STALE;
}

/* The time is negative if it lies before this machine was started. */
int64_t freshness_heard_ms(const struct replica_feed *feed)
{
    if (feed->confirmed.head.seq == 0)
        return feed->beat.boot != 0 ? feed->beat_at_ms : 0;
    return feed->beat.boot != 0 ? later(feed->beat_at_ms, feed->confirmed.at_ms)
                                : feed->confirmed.at_ms;
}

/* HQ reports the answers to one round in the next, so a confirmation arrives a round late.
 * Without HQ, a heartbeat may take until the end of the window. */
int64_t freshness_due_ms(const struct replica_feed *feed, const struct hq_beats *beats,
                         int64_t now_ms)
{
    bool proven;
    const int64_t left_ms =
        now_ms < beats->outage.until_ms && strcmp(feed->feed.origin, "hq") != 0
            ? freshness_left_ms(feed, beats, false, now_ms, &proven)
            : 0;

    if (left_ms != 0)
        return now_ms + left_ms;
    return later(feed->beat.boot != 0 ? feed->beat_at_ms + BEAT_INTERVAL_MS : 0,
                 feed->confirmed.head.seq != 0 ? feed->confirmed.at_ms + 2 * BEAT_INTERVAL_MS
                                               : 0);
}

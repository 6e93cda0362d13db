/* SPDX-License-Identifier: MPL-2.0 */
/* freshness.h - Decide whether this node's copy of another chapter's data is up to date.
 *
 * Each chapter signs regular heartbeats that name its newest change. A heartbeat also refers to
 * the latest heartbeat of headquarters (HQ), which proves that it is recent without comparing
 * wall clocks. A chapter normally sees no other chapter's heartbeats, and relies on HQ's
 * confirmation instead. Without HQ, heartbeats are rarer and count for longer. sync/ records
 * all this here, and status reports, member counts and transfers ask for the result. The
 * functions are pure. */
#ifndef CHAPTERD_FRESHNESS_H
#define CHAPTERD_FRESHNESS_H

#include "daemon/core/replica.h"

enum feed_state { STATE_CURRENT, STATE_BEHIND, STATE_STALE, STATE_FORKED, STATE_REVOKED };
const char *freshness_state_name(enum feed_state state);

/* A ring buffer of HQ's heartbeats, each with the monotonic time at which it first arrived or,
 * at HQ, was sent (R15.8). */
#define HQ_BEATS_KEPT 128
struct hq_beats {
    struct {
        uint64_t boot, counter;
        int64_t at_ms;
    } list[HQ_BEATS_KEPT];
    size_t count;
    size_t next;
    int64_t back_ms; /* when the first one after a pause of BEAT_FRESH_MS arrived */
    /* The last time in which this chapter had peers but not HQ (R15.16). */
    struct outage {
        int64_t since_ms;
        int64_t until_ms; /* INT64_MAX while it lasts; includes some time to recover */
        int64_t window_ms;
    } outage;
};
/* R15.16: Return the time between a chapter's heartbeats without HQ, and for how long each
 * keeps its feed current. */
int64_t freshness_outage_interval_ms(size_t feed_count);
int64_t freshness_outage_window_ms(size_t feed_count);
/* Note whether this chapter has peers but not HQ. */
void freshness_note_outage(struct hq_beats *beats, bool lasts, size_t feed_count,
                           int64_t now_ms);
/* Return for how long a chapter's heartbeat counts at present. */
int64_t freshness_window_ms(const struct hq_beats *beats, int64_t now_ms);
void freshness_note_hq(struct hq_beats *beats, uint64_t boot, uint64_t counter, int64_t now_ms);
/* Return the age of that heartbeat of HQ in milliseconds, or -1 if it is unknown. */
int64_t freshness_hq_age(const struct hq_beats *beats, uint64_t boot, uint64_t counter,
                         int64_t now_ms);
/* Check whether a heartbeat of HQ arrived within BEAT_FRESH_MS. If none did, the arrival of a
 * chapter's heartbeat is enough to make its feed current (R15.7). */
bool freshness_hq_heard(const struct hq_beats *beats, int64_t now_ms);

/* Record a verified heartbeat of another origin, which is newer than the one held. */
void freshness_note_beat(struct replica_feed *feed, const struct beat *beat, int64_t at_ms);

/* Return how long another origin's feed stays current without a further heartbeat, or 0 if it
 * is not current. *out_proven is true if the result rests on an echo or on HQ's own word,
 * and false if it rests only on the time of arrival or on an outage's longer window. */
int64_t freshness_left_ms(const struct replica_feed *feed, const struct hq_beats *beats,
                          bool is_hq, int64_t now_ms, bool *out_proven);
enum feed_state freshness_state(const struct replica_feed *feed, const struct hq_beats *beats,
                                bool is_hq, int64_t now_ms);
/* Return when the feed's origin was last known to be running, or 0 if it never was. */
int64_t freshness_heard_ms(const struct replica_feed *feed);
/* Return when the next news of a running origin is due, or 0 if there has been none. */
int64_t freshness_due_ms(const struct replica_feed *feed, const struct hq_beats *beats,
                         int64_t now_ms);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* summary.c - Send and receive summaries, and decide when they call for a full hello. */
#include "daemon/sync/summary.h"
#include "daemon/io/clock.h"
#include "daemon/records/last_change.h"
#include "daemon/sync/beats.h"
#include "daemon/sync/fetch_progress.h"
#include "daemon/sync/list_reports.h"
#include "daemon/sync/patience.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/sync/quiet.h"
#include "daemon/sync/vector.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <sodium.h>
#include <string.h>

/* The first summary on a link repeats the changes of this long, which covers a short cut. */
#define REPEAT_MS 300000
#define DRIFT_PARTS 1000 /* two clocks drift apart by at most one part in so many */
#define STAMP_BASE_SHIFT 28
#define STAMP_RANGE_MS (INT64_C(1) << 27) /* a stamp that is further off is from another run */
#define GROUP_SLACK_MS 5000               /* a round may be this late */
#define ENTRIES_FREE 16 /* a summary with more entries counts toward the limit on hellos */

/* --- time (R15.11) ------------------------------------------------------------------------ */

/* Return this chapter's clock. It keeps running while the machine sleeps. */
static int64_t own_stamp(struct node *node)
{
    if (node->summary->stamp_base_ms == 0)
        node->summary->stamp_base_ms = ((int64_t)randombytes_random() + 1) << STAMP_BASE_SHIFT;
    return node->summary->stamp_base_ms + clock_boot_ms();
}

/* HQ: Return a time that the chapter's clock has certainly reached, or 0 if none is known. */
static int64_t peer_stamp(const struct link *link)
{
    const int64_t now = clock_boot_ms();

    if (link->summary.offset_at_ms == 0)
        return 0;
    return now + link->summary.offset_ms - (now - link->summary.offset_at_ms) / DRIFT_PARTS;
}

/* HQ: Keep the stamp that was delayed least, so that a full queue does not age the feeds. */
static void note_stamp(struct link *link, int64_t stamp_ms)
{
    const int64_t known_ms = peer_stamp(link);

    if (stamp_ms == 0 || (stamp_ms <= known_ms && known_ms - stamp_ms < STAMP_RANGE_MS))
        return;
    link->summary.due |= known_ms == 0; /* the chapter is waiting for confirmations */
    link->summary.offset_at_ms = clock_boot_ms();
    link->summary.offset_ms = stamp_ms - link->summary.offset_at_ms;
}

/* Return the longest time for which HQ's summary can have been under way, or -1 if its stamp
 * does not say. */
static int64_t delay_of(struct node *node, const struct wire_summary *summary)
{
    const int64_t delay_ms = own_stamp(node) - (int64_t)summary->stamp_ms;

    if (delay_ms <= -STAMP_RANGE_MS || delay_ms >= STAMP_RANGE_MS)
        return -1;
    return delay_ms > 0 && !BUG(SUMMARY_DATED_ON_ARRIVAL) ? delay_ms : 0;
}

/* --- sending ------------------------------------------------------------------------------ */

/* HQ: Group the current feeds by the round that their origins answered last. */
static void list_current(struct node *node, uint8_t bits[WIRE_GROUPS_MAX][WIRE_BITS_SIZE],
                         struct wire_summary *summary)
{
    const struct vector *vector = vector_of(node);
    const struct hq_beats *beats = &node->feeds->hq_beats;
    const int64_t now = turn_now(node);
    int64_t oldest_ms[WIRE_GROUPS_MAX] = { -1, -1, -1, -1 };

    memset(bits, 0, WIRE_GROUPS_MAX * sizeof bits[0]);
    for (size_t i = 0; i < vector->count; i++) {
        const struct replica_feed *feed = &node->feeds->list[vector->feeds[i]]->replica;
        int64_t age_ms, group;
        bool proven;

        if (feed->own || freshness_state(feed, beats, true, now) != STATE_CURRENT)
            continue;
        age_ms = BEAT_FRESH_MS - freshness_left_ms(feed, beats, true, now, &proven);
        group = (age_ms + BEAT_INTERVAL_MS - GROUP_SLACK_MS) / BEAT_INTERVAL_MS;
        ASSERT(group < WIRE_GROUPS_MAX);
        bits[group][i / 8] |= (uint8_t)(1u << (i % 8));
        if (age_ms > oldest_ms[group])
            oldest_ms[group] = age_ms;
    }
    for (size_t i = 0; i < WIRE_GROUPS_MAX; i++)
        if (oldest_ms[i] >= 0)
            summary->groups[summary->group_count++] =
                (struct wire_group){ (uint64_t)oldest_ms[i],
                                     slice_of(bits[i], (vector->count + 7) / 8) };
}

/* An upload to HQ also explains why hashes differ, because the other chapters must wait. */
static bool is_fetching(const struct node *node)
{
    return node->feeds->replica.pulls + node->feeds->replica.lingering != 0 ||
           fetch_progress_hq_goes_first(node);
}

static unsigned own_flags(const struct node *node)
{
    return (is_fetching(node) ? WIRE_FETCHING : 0) |
           (node->quiet->hq_lost ? WIRE_NEEDS_BEATS : 0) | WIRE_POLLS;
}

/* Get an entry of this node's vector. Return false if the peer has no need of it. */
static bool entry_for(struct node *node, const struct link *link, size_t position,
                      struct wire_hello_entry *out_entry)
{
    const struct vector *vector = node->vector;
    const int64_t changed_ms = vector->entry_changed_ms[position];

    *out_entry = vector->entries[position];
    if (link->summary.share_beats)
        out_entry->beat = beats_recent(node, vector->feeds[position]);
    return out_entry->beat.size != 0 ||
           (changed_ms != 0 && changed_ms >= link->summary.sent_ms);
}

/* `summary` has the parts that are the same on all links. */
static void send_summary(struct node *node, struct link *link, struct wire_summary summary)
{
    const struct vector *vector = vector_of(node);
    const size_t candidates =
        link->summary.share_beats || vector->changed_ms >= link->summary.sent_ms ? vector->count
                                                                                 : 0;
    struct wire_hello_entry entry;
    struct mp_writer *writer;
    size_t count = 0;

    summary.flags = link->summary.sent_flags = own_flags(node);
    if (links_is_to_hq(node, link))
        summary.flags |= list_reports_flags(node) | last_change_flags(node);
    if (quiet_is_round_link(node, link))
        summary.stamp_ms = (uint64_t)(node->self->is_hq ? peer_stamp(link) : own_stamp(node));
    if (summary.stamp_ms > WIRE_STAMP_MAX)
        summary.stamp_ms = 0;
    if (link->summary.with_beat)
        summary.beat = slice_of(node->beats->newest.bytes, node->beats->newest.size);
    memcpy(summary.hash, vector->hash, HASH_SIZE);
    for (size_t i = 0; i < candidates; i++)
        count += entry_for(node, link, i, &entry);
    writer = turn_writer(node);
    wire_write_summary_begin(writer, &summary, count);
    for (size_t i = 0; i < candidates && count != 0; i++) {
        if (!entry_for(node, link, i, &entry))
            continue;
        wire_write_entry(writer, &entry);
        count--;
    }
    wire_write_summary_end(writer, &summary);
    turn_send(node, link->handle, mp_writer_bytes(writer));
    link->summary.due = link->summary.with_beat = link->summary.share_beats = false;
    link->summary.sent_ms = turn_now(node);
}

void summary_send_news(struct node *node)
{
    const struct vector *vector = vector_of(node);
    const int64_t wait_ms = node->summary->news_ms + VECTOR_AFTER_CHANGE_MS - turn_now(node);
    const bool to_all = node->pending_work->freshness_changed && wait_ms <= 0;

    if (to_all) {
        node->pending_work->freshness_changed = false;
        node->summary->news_ms = turn_now(node);
    } else if (node->pending_work->freshness_changed) {
        pending_work_vector(node, wait_ms);
    }
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        link->summary.due |= to_all || vector->changed_ms >= link->summary.sent_ms ||
                             own_flags(node) != link->summary.sent_flags;
        /* A peer that misses both an event and this summary has no reason to answer. */
        if (link->greeted && link->hello_due_ms == 0 &&
            memcmp(link->vector, vector->hash, HASH_SIZE) != 0)
            link->hello_due_ms = turn_now(node) + VECTOR_INTERVAL_MS;
    }
}

/* While there are rounds, the heartbeat's timer makes their summaries due instead. */
static int64_t periodic_ms(const struct node *node, const struct link *link)
{
    if (!link->greeted || (quiet_is_round_link(node, link) && !node->quiet->hq_lost))
        return INT64_MAX;
    return link->summary.sent_ms + link->interval_ms;
}

void summary_turn(struct node *node)
{
    uint8_t bits[WIRE_GROUPS_MAX][WIRE_BITS_SIZE];
    struct wire_summary common = { .flags = 0 };
    const int64_t now = turn_now(node);
    bool listed = !node->self->is_hq;

    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];
        const unsigned changed = own_flags(node) ^ link->summary.sent_flags;

        if (!link->greeted)
            continue;
        if (changed & WIRE_FETCHING)
            pending_work_vector(node, VECTOR_AFTER_CHANGE_MS);
        if (!link->summary.due && !(changed & WIRE_NEEDS_BEATS) &&
            now < periodic_ms(node, link))
            continue;
        if (!listed)
            list_current(node, bits, &common);
        listed = true;
        send_summary(node, link, common);
    }
}

int64_t summary_next_ms(const struct node *node)
{
    int64_t due = INT64_MAX;

    for (size_t i = 0; i < node->links->count && !node->self->is_hq; i++)
        if (periodic_ms(node, &node->links->list[i]) < due)
            due = periodic_ms(node, &node->links->list[i]);
    return due;
}

/* --- full hellos (R10.10) ----------------------------------------------------------------- */

static int64_t later(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static void note_agreement(struct node *node, struct link *link)
{
    link->summary.listed = true;
    link->summary.checked_ms = turn_now(node);
    link->summary.pause_ms = HELLO_RETRY_MS;
    link->hello_due_ms = 0;
}

/* Return when hashes that still differ call for a full hello. The entries in the summaries
 * normally explain a difference, and fetching ends it. On a slow link, the last hello or its
 * answer may still be under way. */
static int64_t hello_at_ms(struct node *node, const struct link *link)
{
    const struct link_summary *state = &link->summary;
    const int64_t soonest = link->hello_sent_ms != 0
                                ? link->hello_sent_ms + patience_ms(node, link, state->pause_ms)
                                : 0;
    const int64_t latest = later(state->checked_ms, link->hello_sent_ms) + QUIET_INTERVAL_MS;
    const int64_t settled =
        later(state->changed_ms, vector_of(node)->changed_ms) + HELLO_RETRY_MS;

    if (!state->listed && link->dialled)
        return soonest;
    if (!state->listed) /* the dialling node goes first, so that they do not both ask */
        return later(soonest, link->since_ms + patience_ms(node, link, VECTOR_INTERVAL_MS));
    if (is_fetching(node) || (state->peer_flags & WIRE_FETCHING) || settled > latest)
        return latest;
    return later(soonest, settled + (link->dialled ? 0 : HELLO_RETRY_MS));
}

bool summary_needs_hello(struct node *node, struct link *link)
{
    const int64_t now = turn_now(node);
    int64_t at_ms;

    if (vector_match(node, link)) {
        note_agreement(node, link);
        return false;
    }
    if ((at_ms = hello_at_ms(node, link)) > now) {
        /* A fetch may end without any message from this peer. */
        link->hello_due_ms =
            is_fetching(node) && at_ms > now + HELLO_RETRY_MS ? now + HELLO_RETRY_MS : at_ms;
        return false;
    }
    if (link->hello_sent_ms != 0)
        link->summary.pause_ms *= 2;
    if (link->summary.pause_ms > QUIET_INTERVAL_MS)
        link->summary.pause_ms = QUIET_INTERVAL_MS;
    return !BUG(VECTOR_IGNORED);
}

void summary_note_hello(struct node *node, struct link *link, const struct wire_hello *hello,
                        bool first)
{
    const int64_t now = turn_now(node);

    if (first || link->summary.pause_ms == 0) {
        link->summary = (struct link_summary){ .sent_ms = now - REPEAT_MS,
                                               .checked_ms = now,
                                               .pause_ms = HELLO_RETRY_MS };
        link->hello_sent_ms = 0;
        link->interval_ms = BEAT_INTERVAL_MS; /* quiet_turn() corrects it at a chapter */
    }
    link->summary.due = true;
    if (hello->capabilities & WIRE_BRIEF)
        return;
    link->summary.listed = true;
    link->summary.checked_ms = now;
    if (links_is_to_hq(node, link))
        hq_vector_set(&node->summary->hq, hello->entries);
}

/* --- receiving ---------------------------------------------------------------------------- */

static void compare_hashes(struct node *node, struct link *link, const uint8_t hash[HASH_SIZE])
{
    const bool repeated = memcmp(link->vector, hash, HASH_SIZE) == 0;

    memcpy(link->vector, hash, HASH_SIZE);
    if (!repeated)
        link->summary.changed_ms = turn_now(node);
    /* In an idle round, HQ need not record every chapter's claim to every feed again. */
    link->summary.agreed = repeated && link->summary.agreed
                               ? memcmp(hash, vector_of(node)->hash, HASH_SIZE) == 0
                               : vector_match(node, link);
    if (link->summary.agreed)
        note_agreement(node, link);
    else
        link->hello_due_ms = turn_now(node); /* summary_needs_hello() decides */
}

/* R15.12 */
static void take_round(struct node *node, struct link *link, struct wire_summary summary)
{
    const int64_t delay_ms = delay_of(node, &summary);
    const int64_t sent_ms = turn_now(node) - (delay_ms > 0 ? delay_ms : 0);

    if (delay_ms < 0 && !BUG(SUMMARY_FROM_ANYONE))
        summary.stamp_ms = 0;
    if (summary.beat.size != 0) {
        beats_take(node, link, summary.beat, sent_ms);
        quiet_note_round(node, sent_ms);
    }
    link->summary.listed = hq_vector_follow(node, &node->summary->hq, &summary);
    if (link->summary.listed)
        hq_vector_apply(node, link, &node->summary->hq, &summary, sent_ms);
}

void summary_on_message(struct node *node, struct link *link, struct slice message)
{
    const bool had_beats = quiet_peer_needs_beats(link);
    struct wire_summary summary;
    struct wire_hello_entry entry;

    if (wire_read_summary(message, &summary) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (!link->greeted && !link->dialled) /* this node had dropped the link as silent */
        link->hello_due_ms = later(turn_now(node), link->hello_sent_ms + HELLO_RETRY_MS);
    if (!link->greeted ||
        (summary.entries.count > ENTRIES_FREE && !peer_limits_allow_hello(node, link->peer)))
        return;
    link->summary.peer_flags = (unsigned)(summary.flags & (WIRE_FETCHING | WIRE_NEEDS_BEATS));
    if (quiet_peer_needs_beats(link) && !had_beats) {
        link->summary.due = true;
        link->summary.share_beats = quiet_peer_needs_push(node, link);
    }
    for (struct wire_list list = summary.entries; wire_next_entry(&list, &entry);)
        vector_take_entry(node, link, &entry, false);
    if (node->self->is_hq) {
        note_stamp(link, (int64_t)summary.stamp_ms);
        list_reports_take(node, link->peer, summary.flags);
        last_change_take(node, node->feeds->peers[link->peer]->code, summary.flags);
    }
    if (links_is_to_hq(node, link) || (BUG(SUMMARY_FROM_ANYONE) && summary.group_count != 0))
        take_round(node, link, summary);
    else if (summary.beat.size != 0)
        beats_take(node, link, summary.beat, turn_now(node));
    compare_hashes(node, link, summary.hash);
}

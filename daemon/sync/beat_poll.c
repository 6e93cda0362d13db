/* SPDX-License-Identifier: MPL-2.0 */
/* beat_poll.c - Send and answer requests for heartbeats. */
#include "daemon/sync/beat_poll.h"
#include "daemon/core/freshness.h"
#include "daemon/sync/beats.h"
#include "daemon/sync/quiet.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/wire.h"

/* A chapter dials three others, so each of those links is tested every 30 s. */
#define POLL_INTERVAL_MS 10000
#define FIRST_POLLS_MS 2000 /* the neighbors may have nothing at first, so ask again soon */
#define AGE_SLACK_MS 10000  /* two nodes' ages of one heartbeat differ by less than this */

/* List the feeds in the order of the roster, which is the same on both ends of a link. */
static size_t list_feeds(const struct node *node, uint32_t out_feeds[ORIGINS_MAX])
{
    size_t count = 0;

    for (size_t i = 0; i < node->roster->count; i++)
        if (node->roster->list[i]->present)
            out_feeds[count++] = feeds_find(node, node->roster->list[i]->entry.code);
    return count;
}

/* --- requesting --------------------------------------------------------------------------- */

/* Return the age below which a heartbeat of the feed is wanted, or 0 if none is due. */
static int64_t wanted_age_ms(struct node *node, uint32_t index)
{
    const struct replica_feed *feed = &node->feeds->list[index]->replica;
    const size_t count = node->feeds->replica.feed_count;
    const int64_t window_ms =
        index == feeds_find(node, "hq") ? BEAT_FRESH_MS : freshness_outage_window_ms(count);
    const int64_t age_ms = turn_now(node) - feed->beat_at_ms;
    bool proven;

    if (feed->own || feed->ended)
        return 0;
    if (feed->beat.boot == 0 || age_ms - AGE_SLACK_MS >= window_ms)
        return window_ms;
    if (age_ms < freshness_outage_interval_ms(count) &&
        freshness_left_ms(feed, &node->feeds->hq_beats, false, turn_now(node), &proven) != 0)
        return 0;
    return age_ms > AGE_SLACK_MS ? age_ms - AGE_SLACK_MS : 0;
}

static bool may_poll(const struct node *node, const struct link *link)
{
    if (!link->greeted || link->probe)
        return false;
    return links_is_to_hq(node, link) ? node->quiet->hears_hq && node->quiet->is_polled
                                      : node->quiet->hq_lost;
}

/* Take the dialled links in turn. Chapters that only dial are asked as a last resort. */
static struct link *next_link(const struct node *node)
{
    struct link *best = NULL;

    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (may_poll(node, link) &&
            (best == NULL || (link->dialled != best->dialled
                                  ? link->dialled
                                  : link->summary.polled_ms < best->summary.polled_ms)))
            best = link;
    }
    return best;
}

/* Send the request even if nothing is due, because its answer shows that the link works. */
static void send_request(struct node *node, struct link *link)
{
    struct wire_beats_request request = { { 0 } };
    uint32_t feeds[ORIGINS_MAX];
    const size_t count = list_feeds(node, feeds);
    struct mp_writer *writer;

    beats_take_all_waiting(node);
    for (size_t i = 0; i < count; i++) {
        const int64_t age_ms = wanted_age_ms(node, feeds[i]);

        ASSERT(age_ms <= WIRE_AGE_MS_MAX);
        request.younger_than[i] = (uint8_t)(age_ms / WIRE_AGE_UNIT_MS);
    }
    writer = turn_writer(node);
    wire_write_beats_request(writer, &request);
    turn_send(node, link->handle, mp_writer_bytes(writer));
    link->summary.polled_ms = turn_now(node);
}

void beat_poll_turn(struct node *node)
{
    struct quiet *quiet = node->quiet;
    struct link *link = quiet->hq_lost || quiet->is_polled ? next_link(node) : NULL;
    const int64_t now = turn_now(node);
    int64_t pause_ms;

    if (link == NULL) {
        quiet->polls_since_ms = 0;
        return;
    }
    if (quiet->polls_since_ms == 0)
        quiet->polls_since_ms = quiet->poll_at_ms = now;
    if (now < quiet->poll_at_ms)
        return;
    send_request(node, link);
    pause_ms = FIRST_POLLS_MS + (now - quiet->polls_since_ms) / 2;
    quiet->poll_at_ms = now + (pause_ms < POLL_INTERVAL_MS ? pause_ms : POLL_INTERVAL_MS);
}

int64_t beat_poll_next_ms(const struct node *node)
{
    return node->quiet->polls_since_ms != 0 ? node->quiet->poll_at_ms : INT64_MAX;
}

/* R15.15: Count the ages from the request, so that a slow line makes nothing look fresher. */
void beat_poll_on_answer(struct node *node, struct link *link, struct slice message)
{
    const int64_t polled_ms = link->summary.polled_ms;
    struct wire_beats beats;
    bool news = false;

    if (wire_read_beats(message, &beats) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    for (size_t i = 0; i < beats.count && polled_ms != 0; i++) {
        const int64_t age_ms = BUG(POLLED_AGE_IGNORED) ? 0 : (int64_t)beats.list[i].age_ms;

        news |= beats_take_polled(node, link->peer, beats.list[i].beat, polled_ms - age_ms);
    }
    if (news && beats.count == WIRE_BEATS_MAX)
        node->quiet->poll_at_ms = turn_now(node);
}

/* --- answering ---------------------------------------------------------------------------- */

/* All chapters answered HQ's last round at once. Their successors would be due at once too. */
static bool is_from_last_round(const struct node *node, const struct replica_feed *feed)
{
    return feed->own && node->quiet->hq_lost && feed->beat_at_ms < node->quiet->missed_ms;
}

void beat_poll_on_request(struct node *node, struct link *link, struct slice message)
{
    struct wire_beats_request request;
    struct wire_beats beats = { 0 };
    uint32_t feeds[ORIGINS_MAX];
    const size_t count = list_feeds(node, feeds);
    struct mp_writer *writer;

    if (wire_read_beats_request(message, &request) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    for (size_t i = 0; i < count && beats.count < WIRE_BEATS_MAX; i++) {
        const struct replica_feed *feed = &node->feeds->list[feeds[i]]->replica;
        const struct slice beat =
            request.younger_than[i] != 0 ? beats_newest(node, feeds[i]) : SLICE_NONE;
        const int64_t age_ms = turn_now(node) - feed->beat_at_ms;

        if (beat.size != 0 && age_ms < (int64_t)request.younger_than[i] * WIRE_AGE_UNIT_MS &&
            !is_from_last_round(node, feed) && (feed->own || !BUG(BEAT_NOT_FLOODED)))
            beats.list[beats.count++] = (struct wire_aged_beat){ (uint64_t)age_ms, beat };
    }
    writer = turn_writer(node);
    wire_write_beats(writer, &beats);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

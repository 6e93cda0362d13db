/* SPDX-License-Identifier: MPL-2.0 */
/* quiet.c - Decide whether this chapter has lost HQ, and what to expect of each link. */
#include "daemon/sync/quiet.h"
#include "daemon/core/freshness.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/wire.h"

#include <sodium.h>

/* How long HQ may take to be heard again, without a link to it and with one. A restart or a
 * short cut then costs the other chapters nothing. */
#define LINK_WAIT_MS 500
#define ROUND_WAIT_MS 5000
/* On a slow line, the heartbeats from the neighbors could crowd out HQ itself. So wait
 * as long as they may take: per feed, two rounds of a heartbeat on each of four links. */
#define SLOW_LINE_BYTES_PER_S 8000
#define LOSS_BYTES_PER_FEED 2000
#define SLOW_WAIT_MS_MAX 60000
/* The first heartbeat after the loss waits until the other chapters have subscribed. */
#define FIRST_BEAT_AFTER_MS 1000
#define FIRST_BEAT_SPREAD_MS 10 /* per feed, so that not all chapters send at once */
/* Without this delay, a chapter's timer would expire just as HQ's next heartbeat arrives, and
 * the chapter would send two. */
#define WAIT_FOR_HQ_MS 1000
/* A quiet link is tested only once HQ is lost. It then carries something every 30 s. */
#define CHAPTER_SILENCE_MS 50000
/* How long a restarting chapter tries HQ alone. The handshake on a slow line takes seconds. */
#define HQ_FAILS_WAIT_MS 2000
#define HQ_SILENT_WAIT_MS 15000

bool quiet_is_round_link(const struct node *node, const struct link *link)
{
    return link->greeted && (node->self->is_hq || links_is_to_hq(node, link));
}

bool quiet_peer_needs_beats(const struct link *link)
{
    return link->greeted && (link->summary.peer_flags & WIRE_NEEDS_BEATS);
}

bool quiet_peer_needs_push(const struct node *node, const struct link *link)
{
    return node->self->is_hq && quiet_peer_needs_beats(link);
}

/* Each connection would cost the other chapter a handshake. */
bool quiet_dials_only_hq(const struct node *node)
{
    return node->self->keeps_restarting && !node->self->is_hq && !node->quiet->dials_all;
}

static bool hq_may_answer(const struct node *node)
{
    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];
        const enum trouble trouble = link->trouble[PORT_ROUTER].kind;

        if (links_is_to_hq(node, link) && !link->denied &&
            (trouble == TROUBLE_NONE || trouble == TROUBLE_SILENT || trouble == TROUBLE_MUTE))
            return true;
    }
    return false;
}

static int64_t dials_all_ms(const struct node *node)
{
    if (!quiet_dials_only_hq(node))
        return INT64_MAX;
    if (node->quiet->hears_hq)
        return node->self->started_ms + QUIET_INTERVAL_MS;
    return node->self->started_ms +
           (hq_may_answer(node) ? HQ_SILENT_WAIT_MS : HQ_FAILS_WAIT_MS);
}

void quiet_note_round(struct node *node, int64_t at_ms)
{
    if (at_ms + ROUND_OVERDUE_MS > node->quiet->heard_until_ms)
        node->quiet->heard_until_ms = at_ms + ROUND_OVERDUE_MS;
}

void quiet_note_confirmations(struct node *node)
{
    node->quiet->decided = true;
}

/* Return how much longer HQ may take on this chapter's line. The line is at least as fast as
 * the fastest peer. A peer without a round trip is unmeasured, or on the local network. */
static int64_t slow_wait_ms(const struct node *node)
{
    uint64_t speed = 0;
    int64_t wait_ms;

    for (uint32_t i = 0; i < node->feeds->replica.peer_count; i++) {
        const struct pace *pace = &node->feeds->peers[i]->pace;

        if (pace->round_trip_ms != 0 && pace_speed(pace) > speed)
            speed = pace_speed(pace);
    }
    if (speed == 0 || speed >= SLOW_LINE_BYTES_PER_S)
        return 0;
    wait_ms = (int64_t)(node->feeds->replica.feed_count * LOSS_BYTES_PER_FEED * 1000 / speed);
    return wait_ms < SLOW_WAIT_MS_MAX ? wait_ms : SLOW_WAIT_MS_MAX;
}

static int64_t lost_at_ms(const struct node *node)
{
    return node->quiet->missed_ms + slow_wait_ms(node) +
           (links_to_hq(node) != NULL ? ROUND_WAIT_MS : LINK_WAIT_MS);
}

/* R15.16: Keep the phase, so that the chapters' heartbeats stay spread over the interval. */
int64_t quiet_next_beat_ms(const struct node *node)
{
    const int64_t interval_ms = freshness_outage_interval_ms(node->feeds->replica.feed_count);
    const int64_t phase_ms = node->quiet->phase_ms;
    const int64_t now = turn_now(node);

    if (!node->quiet->hq_lost || freshness_hq_heard(&node->feeds->hq_beats, now))
        return now + BEAT_INTERVAL_MS + (node->self->is_hq ? 0 : WAIT_FOR_HQ_MS);
    return phase_ms > now ? phase_ms : now + interval_ms - (now - phase_ms) % interval_ms;
}

/* HQ's last confirmation is of the round before its last, and lasts for one interval. */
static void plan_first_beat(struct node *node)
{
    const size_t count = node->feeds->replica.feed_count;
    const uint32_t random = randombytes_random();
    const int64_t soonest_ms = turn_now(node) + FIRST_BEAT_AFTER_MS +
                               (int64_t)(random % (FIRST_BEAT_SPREAD_MS * count));
    struct quiet *quiet = node->quiet;

    quiet->phase_ms = quiet->heard_until_ms - ROUND_OVERDUE_MS +
                      random % (freshness_outage_interval_ms(count) - BEAT_INTERVAL_MS + 1);
    if (quiet->heard_until_ms != 0 && quiet->phase_ms > soonest_ms &&
        node->pending_work->beat_at_ms > turn_now(node) + BEAT_AFTER_HEAD_MS)
        node->pending_work->beat_at_ms = quiet->phase_ms;
    else if (soonest_ms < node->pending_work->beat_at_ms)
        node->pending_work->beat_at_ms = soonest_ms;
}

static void follow_hq(struct node *node)
{
    struct quiet *quiet = node->quiet;
    const struct link *hq = links_to_hq(node);
    const int64_t now = turn_now(node);
    const bool was_lost = quiet->hq_lost;

    quiet->hears_hq = hq != NULL && now < quiet->heard_until_ms;
    if (quiet->hears_hq || !links_any_up(node) || BUG(NEVER_LOSES_HQ))
        quiet->missed_ms = 0;
    else if (quiet->missed_ms == 0)
        quiet->missed_ms = now;
    quiet->hq_lost = quiet->missed_ms != 0 && (was_lost || now >= lost_at_ms(node));
    if (!quiet->hears_hq && slow_wait_ms(node) != 0)
        quiet->decided = false; /* subscribing to every origin takes seconds on such a line */
    quiet->decided |= quiet->hq_lost;
    if (quiet->hq_lost && !was_lost)
        plan_first_beat(node);
    if (was_lost && !quiet->hq_lost)
        pending_work_beat(node, BEAT_INTERVAL_MS + WAIT_FOR_HQ_MS);
    freshness_note_outage(&node->feeds->hq_beats, quiet->missed_ms != 0,
                          node->feeds->replica.feed_count, now);
}

static void expect(struct node *node, struct link *link)
{
    int64_t interval_ms = VECTOR_INTERVAL_MS;
    int64_t silence_ms = TRANSPORT_SILENCE_MS;

    if (quiet_is_round_link(node, link)) {
        interval_ms = BEAT_INTERVAL_MS;
    } else if (link->greeted) {
        interval_ms = QUIET_INTERVAL_MS;
        silence_ms = node->quiet->hq_lost && !link->probe ? CHAPTER_SILENCE_MS : 0;
    }
    if (interval_ms < link->interval_ms)
        link->patience_ms = turn_now(node);
    link->interval_ms = interval_ms;
    if (link->dialled)
        transport_expect(node->turn->transport, link->handle, silence_ms,
                         node->quiet->hears_hq && !link->probe && !links_is_to_hq(node, link));
}

void quiet_turn(struct node *node)
{
    if (node->self->is_hq)
        return;
    follow_hq(node);
    if (turn_now(node) >= dials_all_ms(node))
        node->quiet->dials_all = node->pending_work->dial_due = true;
    node->quiet->is_polled = false;
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        node->quiet->is_polled |= !link->dialled && quiet_peer_needs_beats(link);
        expect(node, link);
    }
}

int64_t quiet_next_ms(const struct node *node)
{
    int64_t due = INT64_MAX;

    if (node->quiet->hears_hq)
        due = node->quiet->heard_until_ms;
    else if (node->quiet->missed_ms != 0 && !node->quiet->hq_lost)
        due = lost_at_ms(node);
    return dials_all_ms(node) < due ? dials_all_ms(node) : due;
}

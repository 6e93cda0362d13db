/* SPDX-License-Identifier: MPL-2.0 */
/* quiet.c - Decide whether this chapter has lost HQ, and what to expect of each link. */
#include "daemon/sync/quiet.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/wire.h"

/* How long HQ may take to be heard again, without a link to it and with one. A restart or a
 * short cut then costs the other chapters nothing. */
#define LINK_WAIT_MS 500
#define ROUND_WAIT_MS 5000
/* On a slow line, the heartbeats that replace HQ's summaries would crowd out HQ itself. So wait
 * as long as they would take: per feed, two rounds of a heartbeat on each of four links. */
#define SLOW_LINE_BYTES_PER_S 8000
#define LOSS_BYTES_PER_FEED 2000
#define SLOW_WAIT_MS_MAX 60000
/* The first heartbeat after the loss waits until the other chapters have subscribed. */
#define FIRST_BEAT_AFTER_MS 1000
#define FIRST_BEAT_SPREAD_MS 10 /* per feed, so that not all chapters send at once */
/* A quiet link is tested only once HQ is lost. Both waits together stay below 90 s. */
#define CHAPTER_SILENCE_MS 40000
/* How long a restarting chapter tries HQ alone. The handshake on a slow line takes seconds. */
#define HQ_FAILS_WAIT_MS 2000
#define HQ_SILENT_WAIT_MS 15000

bool quiet_is_round_link(const struct node *node, const struct link *link)
{
    return link->summaries && (node->self->is_hq || links_is_to_hq(node, link));
}

bool quiet_peer_needs_beats(const struct link *link)
{
    return link->summaries && (link->summary.peer_flags & WIRE_NEEDS_BEATS);
}

bool quiet_is_link(const struct node *node, const struct link *link)
{
    return link->summaries && !quiet_is_round_link(node, link) && !node->quiet->hq_lost &&
           !quiet_peer_needs_beats(link);
}

bool quiet_hq_is_older(const struct node *node)
{
    const uint32_t hq = feeds_find_peer(node, "hq");

    return hq != NO_PEER && node->links->contacts[hq].older;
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

        if (links_is_to_hq(node, link) && !link->denied && !quiet_hq_is_older(node) &&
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

static void beat_soon(struct node *node)
{
    const uint64_t spread_ms = FIRST_BEAT_SPREAD_MS * node->feeds->replica.feed_count;
    const int64_t at_ms = turn_now(node) + FIRST_BEAT_AFTER_MS +
                          (int64_t)(node->feeds->replica.random_state % spread_ms);

    if (at_ms < node->pending_work->beat_at_ms)
        node->pending_work->beat_at_ms = at_ms;
}

static void follow_hq(struct node *node)
{
    struct quiet *quiet = node->quiet;
    const struct link *hq = links_to_hq(node);
    const int64_t now = turn_now(node);
    const bool was_lost = quiet->hq_lost;

    quiet->hears_hq = hq != NULL && hq->summaries && now < quiet->heard_until_ms;
    if (quiet->hears_hq || !links_any_up(node) || BUG(NEVER_LOSES_HQ))
        quiet->missed_ms = 0;
    else if (quiet->missed_ms == 0)
        quiet->missed_ms = now;
    quiet->hq_lost = (hq != NULL && !hq->summaries) ||
                     (quiet->missed_ms != 0 && (was_lost || now >= lost_at_ms(node)));
    if (!quiet->hears_hq && slow_wait_ms(node) != 0)
        quiet->decided = false; /* subscribing to every origin takes seconds on such a line */
    quiet->decided |= quiet->hq_lost;
    if (quiet->hq_lost && !was_lost && !quiet_hq_is_older(node))
        beat_soon(node);
}

/* An older chapter subscribes to HQ's topic here if HQ does not reach it. */
static bool subscriber_needs_beats(const struct node *node, const struct link *link)
{
    if (link->dialled || !link->greeted)
        return false;
    if (link->summaries)
        return quiet_peer_needs_beats(link);
    return link->one_port || transport_has_subscriber(node->turn->transport, "hq");
}

static void expect(struct node *node, struct link *link)
{
    int64_t interval_ms = VECTOR_INTERVAL_MS;
    int64_t silence_ms = TRANSPORT_SILENCE_MS;

    if (quiet_is_round_link(node, link)) {
        interval_ms = BEAT_INTERVAL_MS;
    } else if (quiet_is_link(node, link)) {
        interval_ms = QUIET_INTERVAL_MS;
        silence_ms = 0;
    } else if (link->summaries) {
        silence_ms = CHAPTER_SILENCE_MS;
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
    node->quiet->needs_beats = node->quiet->hq_lost;
    for (size_t i = 0; i < node->links->count; i++) {
        node->quiet->needs_beats |= subscriber_needs_beats(node, &node->links->list[i]);
        expect(node, &node->links->list[i]);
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

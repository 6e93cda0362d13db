/* SPDX-License-Identifier: MPL-2.0 */
/* push.c - Send small events as they are, and hints in place of large ones and of bursts. */
#include "daemon/sync/push.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/wire.h"

#include <string.h>

#define BACKLOG_MAX 8192 /* unconfirmed bytes on a link, above which it gets no events */
#define HINT_SIZE_MAX (SIGNED_HEAD_SIZE_MAX + 32)
#define HINT_ROUND_TRIPS 4 /* between hints on a backed-up link, to leave time for the fetch */
#define HINT_SPACING_MS_MIN 50
#define HINT_SPACING_MS_MAX 4000

/* XPUB cannot tell a slow subscriber from a fast one, so its limit must suit the slowest. */
static const struct rate_limit published_events = { 16384, 512 };
/* Each event costs the peer a signature check and a commit, which a fetch shares among many. */
#define SINGLE_EVENTS_PER_SECOND 200
static const struct rate_limit single_events = { 1024, SINGLE_EVENTS_PER_SECOND };
/* A writer that exceeds this rate makes its next change within this time, unless it waits for
 * the last one to arrive. */
#define STREAM_GAP_MS (1000 / SINGLE_EVENTS_PER_SECOND)

/* Write a hint with the feed's head into the buffer. HQ is also offered the origin's hq
 * tier. */
static struct slice write_hint(struct node *node, uint32_t index, const struct link *link,
                               uint8_t buffer[HINT_SIZE_MAX])
{
    const struct node_feed *feed = node->feeds->list[index];
    const bool both = link != NULL && feed->replica.own && links_is_to_hq(node, link);
    struct mp_writer writer;

    mp_writer_init(&writer, buffer, HINT_SIZE_MAX);
    wire_write_event_begin(&writer, both ? TIERS_BOTH : TIERS_FEDERATION,
                           feeds_mark(node, index, TIER_FEDERATION)->seq,
                           signed_head_bytes(&feed->stored.tier[TIER_FEDERATION].head), 0);
    ASSERT(writer.status == OK);
    node->turn->out_has_hint = true;
    return mp_writer_bytes(&writer);
}

/* --- one link ----------------------------------------------------------------------------- */

/* Ask the transport for the link's backlog. Return the time to leave between hints. */
static int64_t measure(struct node *node, struct link *link)
{
    struct transport_traffic traffic = { 0 };
    int64_t spacing_ms;

    (void)transport_traffic(node->turn->transport, link->handle, false, &traffic);
    link->push.backlog =
        traffic.unsent + (link->push.turn == node->turn->number ? link->push.turn_bytes : 0);
    spacing_ms = HINT_ROUND_TRIPS * traffic.round_trip_ms;
    return spacing_ms < HINT_SPACING_MS_MIN   ? HINT_SPACING_MS_MIN
           : spacing_ms > HINT_SPACING_MS_MAX ? HINT_SPACING_MS_MAX
                                              : spacing_ms;
}

static void send_counted(struct node *node, struct link *link, struct slice message)
{
    if (link->push.turn != node->turn->number)
        link->push.turn_bytes = 0;
    link->push.turn = node->turn->number;
    link->push.turn_bytes += message.size;
    link->push.backlog += message.size;
    turn_send(node, link->handle, message);
}

static void note_due(struct push *push, int64_t at_ms)
{
    if (at_ms != 0 && (push->hints_at_ms == 0 || at_ms < push->hints_at_ms))
        push->hints_at_ms = at_ms;
}

/* R11.4: Check whether the link gets hints in place of events. The transport is asked only when
 * the bytes sent since the last time could have filled the link. */
static bool is_backed_up(struct node *node, struct link *link)
{
    if (link->push.hints_at_ms == 0 && link->push.backlog > BACKLOG_MAX) {
        const int64_t spacing_ms = measure(node, link);

        if (link->push.backlog > BACKLOG_MAX)
            link->push.hints_at_ms = turn_now(node) + spacing_ms;
        note_due(node->push, link->push.hints_at_ms);
    }
    if (link->push.hints_at_ms == 0 &&
        !rate_take(&link->push.events, &single_events, 1, turn_now(node))) {
        link->push.events = (struct rate){ 0 };
        link->push.is_stream = true;
        link->push.hints_at_ms = turn_now(node) + STREAM_GAP_MS;
        note_due(node->push, link->push.hints_at_ms);
    }
    return link->push.hints_at_ms != 0;
}

void push_send(struct node *node, struct link *link, uint32_t index, struct slice event)
{
    uint8_t hint[HINT_SIZE_MAX];

    if (links_is_refused(node, link))
        return;
    if (is_backed_up(node, link)) {
        link->push.owed[index] = true;
        link->push.left_out++;
        return;
    }
    send_counted(node, link,
                 event.size == 0 || event.size > PUSH_SIZE_MAX
                     ? write_hint(node, index, link, hint)
                     : event);
}

/* Events resume only after a pause without any. While a burst lasts, they would leave gaps at
 * the peer and compete with its fetch. */
static void send_owed(struct node *node, struct link *link)
{
    const int64_t spacing_ms = measure(node, link);
    uint8_t hint[HINT_SIZE_MAX];

    link->push.hints_at_ms = 0;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        if (!link->push.owed[i])
            continue;
        link->push.hints_at_ms = turn_now(node) + spacing_ms;
        if (link->push.backlog > BACKLOG_MAX)
            return;
        link->push.owed[i] = false;
        /* A turn that was rolled back may have left the feed without a head. */
        if (node->feeds->list[i]->stored.tier[TIER_FEDERATION].head.size != 0)
            send_counted(node, link, write_hint(node, i, link, hint));
    }
    /* A writer that waits for each change to arrive would otherwise stay with hints. */
    if (link->push.is_stream && link->push.left_out <= 1) {
        link->push.is_stream = false;
        link->push.hints_at_ms = 0;
    }
    link->push.left_out = 0;
}

void push_turn(struct node *node)
{
    const int64_t now = turn_now(node);

    if (now < push_next_ms(node))
        return;
    node->push->hints_at_ms = 0;
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (!link->up && !link->greeted) /* the next hello names the heads */
            memset(&link->push, 0, sizeof link->push);
        if (link->push.hints_at_ms != 0 && now >= link->push.hints_at_ms)
            send_owed(node, link);
        note_due(node->push, link->push.hints_at_ms);
    }
}

int64_t push_next_ms(const struct node *node)
{
    return node->push->hints_at_ms != 0 ? node->push->hints_at_ms : INT64_MAX;
}

/* --- all subscribers ---------------------------------------------------------------------- */

void push_publish(struct node *node, uint32_t index, const char *topic, struct slice event)
{
    const struct feed_mark *mark = feeds_mark(node, index, TIER_FEDERATION);
    const char *origin = node->feeds->list[index]->replica.feed.origin;
    uint8_t hint[HINT_SIZE_MAX];

    node->push->announced[index] = (struct replica_claim){ mark->epoch, mark->seq };
    /* HQ signs its first head before it opens the transport. */
    if (node->self->listen[0] == '\0' || node->turn->transport == NULL ||
        !links_have_subscriber(node, topic))
        return;
    if (event.size == 0 || event.size > PUSH_SIZE_MAX)
        event = write_hint(node, index, NULL, hint);
    if (rate_take(&node->push->published, &published_events, event.size, turn_now(node))) {
        links_publish(node, topic, event);
        return;
    }
    /* R11.4: Direct links show their backlog, so each can go at its own pace. */
    for (size_t i = 0; i < node->links->count; i++) {
        struct link *link = &node->links->list[i];

        if (!link->dialled && link->greeted &&
            strcmp(node->feeds->peers[link->peer]->code, origin) != 0)
            push_send(node, link, index, event);
    }
}

void push_announce(struct node *node, uint32_t index)
{
    const struct feed_mark *mark = feeds_mark(node, index, TIER_FEDERATION);
    const struct replica_claim *announced = &node->push->announced[index];

    if (mark->seq != 0 && (mark->epoch != announced->epoch || mark->seq != announced->seq))
        push_publish(node, index, node->feeds->list[index]->replica.feed.origin, SLICE_NONE);
}

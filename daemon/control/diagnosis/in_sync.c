/* SPDX-License-Identifier: MPL-2.0 */
/* in_sync.c - Tell whether a feed is in sync and, if not, how far behind it is. */
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/core/freshness.h"
#include "daemon/io/clock.h"
#include "daemon/sync/last_contact.h"
#include "daemon/sync/vector.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>
#include <stdlib.h>

enum feed_state in_sync_state(const struct node *node, const struct node_feed *feed)
{
    return freshness_state(&feed->replica, &node->feeds->hq_beats, node->self->is_hq,
                           turn_now(node));
}

static void write_behind_changes(struct mp_writer *writer, const struct node *node,
                                 const struct node_feed *feed)
{
    const struct feed_mark *mine = &feed->replica.feed.tier[TIER_FEDERATION];
    const struct replica_claim *target = &feed->replica.tier[TIER_FEDERATION].target;
    const struct roster_node *place = roster_find(node, feed->replica.feed.origin);
    /* The sequence numbers of a feed in custody jump (R25.4), so they do not count changes. */
    const bool jumps = place != NULL && place->entry.custody;

    if (feed->replica.own)
        mp_write_uint(writer, node->signing->recovering && node->signing->proven_seq > mine->seq
                                  ? node->signing->proven_seq - mine->seq
                                  : 0);
    else if (feed_compare(target->epoch, target->seq, mine->epoch, mine->seq) <= 0)
        mp_write_uint(writer, 0);
    else if (target->epoch == mine->epoch || (mine->seq == 0 && !jumps))
        mp_write_uint(writer, target->seq - mine->seq);
    else
        mp_write_nil(writer);
}

void in_sync_write_behind(struct mp_writer *writer, const struct node *node,
                          const struct node_feed *feed)
{
    const int64_t since = feed->replica.tier[TIER_FEDERATION].behind_since_ms;

    mp_write_text(writer, "behind_changes");
    write_behind_changes(writer, node, feed);
    mp_write_key_uint(writer, "behind_seconds",
                      since == 0 ? 0 : (uint64_t)(turn_now(node) - since) / 1000);
}

int64_t in_sync_silence_ms(const struct node *node, const struct node_feed *feed)
{
    const int64_t since_ms = (int64_t)last_contact_or_wait_s(node, feed) * 1000;

    return since_ms != 0 && since_ms < clock_wall_ms() ? clock_wall_ms() - since_ms : 0;
}

int64_t in_sync_hq_away_ms(const struct node *node, int64_t lost_ms)
{
    const struct node_feed *hq = node->feeds->list[feeds_find(node, "hq")];

    return freshness_heard_ms(&hq->replica) == 0 ? in_sync_silence_ms(node, hq)
                                                 : turn_now(node) - lost_ms;
}

const char *in_sync_explain_command(const char *code, char out[EXPLAIN_COMMAND_SIZE])
{
    (void)snprintf(out, EXPLAIN_COMMAND_SIZE, "chapterctl explain %s", code);
    return out;
}

bool in_sync_met_anybody(const struct node *node)
{
    return node->signing->hello_done;
}

int64_t in_sync_heard_ms(const struct node *node, const struct node_feed *feed)
{
    const int64_t beat_ms =
        freshness_due_ms(&feed->replica, &node->feeds->hq_beats, turn_now(node)) -
        BEAT_INTERVAL_MS;

    return beat_ms > node->self->started_ms ? beat_ms : node->self->started_ms;
}

static bool tier_in_sync(const struct node_feed *feed, int tier, uint64_t lag)
{
    const struct replica_claim *target = &feed->replica.tier[tier].target;
    const struct feed_mark *mine = &feed->replica.feed.tier[tier];

    if (!feed->replica.followed[tier] ||
        feed_compare(target->epoch, target->seq, mine->epoch, mine->seq) <= 0)
        return true;
    return target->epoch == mine->epoch && target->seq - mine->seq <= lag;
}

bool in_sync_is(const struct node *node, const struct node_feed *feed, uint64_t lag)
{
    if (feed->replica.own)
        return !node->signing->recovering;
    if (!feed->replica.fetchable || feed->replica.feed.freeze != FREEZE_NONE)
        return true;
    if (feed->replica.ended)
        return !replica_end_missed(&feed->replica, TIER_FEDERATION);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        if (!tier_in_sync(feed, tier, lag))
            return false;
    return true;
}

bool in_sync_is_unasked(const struct node *node, const struct node_feed *feed)
{
    const struct vector *vector = node->vector;
    const bool has_compared =
        vector->has_matched && feed_compare(vector->matched_epoch, vector->matched_seq,
                                            feed->named_at.epoch, feed->named_at.seq) >= 0;

    return !node->self->is_hq && !has_compared && !feed->replica.own &&
           feed->replica.fetchable && !feed->replica.ended &&
           feed->replica.feed.tier[TIER_FEDERATION].seq == 0;
}

bool in_sync_is_catching_up(const struct node *node, const struct node_feed *feed, uint64_t lag)
{
    return !in_sync_is(node, feed, lag) ||
           (in_sync_is_unasked(node, feed) && links_any_up(node)) ||
           (lag == 0 && !feed->replica.ended && in_sync_state(node, feed) == STATE_BEHIND);
}

/* A peer's claim proves nothing, so it counts only while this node has nothing at all. */
static bool lacks_changes(const struct node *node, const struct node_feed *feed)
{
    return in_sync_state(node, feed) == STATE_BEHIND || in_sync_is_unasked(node, feed) ||
           (feed->replica.feed.tier[TIER_FEDERATION].seq == 0 && !feed->replica.own &&
            !in_sync_is(node, feed, 0));
}

bool in_sync_is_incomplete(const struct node *node, uint32_t only)
{
    const uint32_t hq = feeds_find(node, "hq");

    if (only != NO_PEER)
        return lacks_changes(node, node->feeds->list[only]);
    if (hq == NO_PEER || feeds_mark(node, hq, TIER_FEDERATION)->seq == 0)
        return true;
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (lacks_changes(node, node->feeds->list[i]))
            return true;
    return false;
}

uint64_t in_sync_fields_up_to(const struct node *node, uint32_t index)
{
    const struct feed_mark *hq = feeds_mark(node, index, TIER_HQ);

    if (!node->self->is_hq)
        return UINT64_MAX;
    return hq->epoch == feeds_mark(node, index, TIER_FEDERATION)->epoch ? hq->seq : 0;
}

bool in_sync_lacks_members(const struct node *node, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];

    if (feed->replica.own)
        return feed->replica.feed.recovering;
    return lacks_changes(node, feed) ||
           (!feed->replica.revoked &&
            in_sync_fields_up_to(node, index) < feeds_mark(node, index, TIER_FEDERATION)->seq);
}

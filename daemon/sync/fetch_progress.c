/* SPDX-License-Identifier: MPL-2.0 */
/* fetch_progress.c - Record when each fetch last got further than before. */
#include "daemon/sync/fetch_progress.h"
#include "daemon/sync/delivery.h"
#include "daemon/sync/progress.h"
#include "daemon/sync/serve.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define STUCK_MS 20000       /* without progress, on a connection that is not slow */
#define STUCK_SLOW_MS 150000 /* allows for noticing a cut and connecting again */
#define HQ_ASKS_MS 5000      /* HQ's first request and credit come within this time */
#define FEW_CHANGES 32       /* these are cheap enough to send to everyone */
#define QUEUED_FAILURES_MAX 3

/* Return when the fetch counts as stuck, unless it gets further. */
static int64_t stuck_at_ms(const struct node *node, const struct high_water *mark)
{
    if (mark->at_ms == 0)
        return 0;
    return mark->at_ms + (progress_is_slow(node, mark->peer) ? STUCK_SLOW_MS : STUCK_MS);
}

static bool is_recent(const struct node *node, const struct high_water *mark)
{
    return turn_now(node) < stuck_at_ms(node, mark);
}

/* Return true if the fetch has got further than before. */
static bool raise_mark(const struct node *node, struct high_water *mark, uint64_t from,
                       const struct progress *progress)
{
    if (mark->from != from)
        mark->done = 0;
    mark->from = from;
    if (progress->done <= mark->done)
        return false;
    mark->done = progress->done;
    mark->at_ms = turn_now(node);
    mark->peer = progress->peer;
    return true;
}

static void watch_fetches(struct node *node)
{
    struct fetch_progress *marks = node->fetch_progress;

    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct replica_feed *feed = &node->feeds->list[i]->replica;
        const uint64_t from =
            feed->feed.tier[TIER_FEDERATION].seq + feed->feed.tier[TIER_HQ].seq;
        const struct fetch_peer *fetch_peer = &feed->tier[TIER_FEDERATION].fetch_peer;
        struct high_water *mark = &marks->fetch[i];
        struct progress progress;

        if (feed->pull[TIER_FEDERATION].active || feed->pull[TIER_HQ].active) {
            if (progress_of_fetch(node, i, &progress) &&
                raise_mark(node, mark, from, &progress))
                marks->any_fetch = *mark;
        } else if (mark->from != from &&
                   fetch_peer->base == feed->feed.tier[TIER_FEDERATION].seq &&
                   fetch_peer->base != 0) {
            /* R12.20: An answer has advanced the feed, and another is to follow. */
            *mark = (struct high_water){ from, 0, turn_now(node), fetch_peer->peer - 1 };
            marks->any_fetch = *mark;
        }
    }
}

/* An answer may have resumed an earlier one, and it also carries the changes that are made
 * while it runs. So count from HQ's position to the newest change. */
bool fetch_progress_upload(const struct node *node, struct progress *out)
{
    const uint32_t hq = feeds_find_peer(node, "hq");
    const uint64_t stored = node->delivery->stored.seq;
    const uint64_t seq = feeds_own_mark(node)->seq;
    struct serve_state answer;
    struct progress progress;

    if (hq == NO_PEER || !serve_describe(node, hq, node->feeds->own, &answer) ||
        !progress_of_answer(node, hq, node->feeds->own, &progress) || answer.reached > seq)
        return false;
    const uint64_t from = answer.since < stored ? answer.since : stored;

    if (progress.remaining_ms > 0 && answer.reached < answer.base)
        progress.remaining_ms =
            (int64_t)((double)progress.remaining_ms * (double)(seq - answer.reached) /
                      (double)(answer.base - answer.reached));
    else
        progress.remaining_ms = -1;
    progress.done = answer.reached - from;
    progress.total = seq - from;
    progress.interrupted = !node->feeds->peers[hq]->up;
    *out = progress;
    return true;
}

/* R11.5: Let other chapters wait while HQ fetches a large change, which it will pass on. */
static void let_hq_go_first(struct node *node)
{
    const int64_t late_ms = delivery_late_ms(node);
    const uint32_t hq = late_ms != 0 ? feeds_find_peer(node, "hq") : NO_PEER;
    const uint64_t seq = feeds_own_mark(node)->seq;
    const int64_t stuck_ms = stuck_at_ms(node, &node->fetch_progress->to_hq);

    if (hq == NO_PEER || !node->feeds->peers[hq]->up ||
        seq <= node->delivery->stored.seq + FEW_CHANGES)
        serve_defer_own(node, 0, 0);
    else
        serve_defer_own(node, seq - FEW_CHANGES,
                        stuck_ms > late_ms + HQ_ASKS_MS ? stuck_ms : late_ms + HQ_ASKS_MS);
}

void fetch_progress_turn(struct node *node)
{
    struct fetch_progress *marks = node->fetch_progress;
    struct progress progress;

    if (marks->chunks != node->turn->counters.chunks_received)
        watch_fetches(node);
    marks->chunks = node->turn->counters.chunks_received;
    if (delivery_late_ms(node) == 0)
        marks->to_hq.at_ms = 0;
    else if (fetch_progress_upload(node, &progress))
        (void)raise_mark(node, &marks->to_hq, node->delivery->stored.seq, &progress);
    let_hq_go_first(node);
}

static bool is_held_by_peer(const struct node *node, uint32_t index, enum tier tier)
{
    for (size_t i = 0; i < node->feeds->replica.peer_count; i++)
        if (node->feeds->peers[i]->up &&
            replica_claim_newer(&node->feeds->peers[i]->claim[index][tier],
                                feeds_mark(node, index, tier)))
            return true;
    return false;
}

/* While all links are cut, nobody's claim is known, but the fetches will resume. */
static bool is_queued(const struct node *node, uint32_t index, enum tier tier)
{
    return is_recent(node, &node->fetch_progress->any_fetch) &&
           node->feeds->list[index]->replica.tier[tier].failures < QUEUED_FAILURES_MAX &&
           (is_held_by_peer(node, index, tier) || !links_any_up(node));
}

bool fetch_progress_is_arriving(const struct node *node, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];

    if (!feed->replica.fetchable || quota_is_exceeded(&feed->quota) ||
        feed->replica.feed.freeze != FREEZE_NONE)
        return false;
    for (enum tier tier = 0; tier < TIERS_PUBLISHED; tier++)
        if (replica_claim_newer(&feed->replica.tier[tier].target,
                                feeds_mark(node, index, tier)) &&
            feed->replica.tier[tier].mismatches == 0 &&
            (feed->building || is_recent(node, &node->fetch_progress->fetch[index]) ||
             is_queued(node, index, tier)))
            return true;
    return false;
}

bool fetch_progress_is_uploading(const struct node *node)
{
    return is_recent(node, &node->fetch_progress->to_hq);
}

bool fetch_progress_hq_goes_first(const struct node *node)
{
    return fetch_progress_is_uploading(node) && node->walks->deferred_until_ms != 0;
}

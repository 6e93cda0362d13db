/* SPDX-License-Identifier: MPL-2.0 */
/* pending_work.c - Schedule compactions, heartbeats and recounts. */
#include "daemon/turn/pending_work.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define COMPACT_AFTER_MS 1000 /* lets horizons that move together share one compaction */
#define NEXT_HORIZON_MS 5000  /* how long to wait for the next head of a series (R13.17) */

void pending_work_compact(struct node *node)
{
    struct pending_work *pending_work = node->pending_work;
    const bool is_free = pending_work->compact_at_ms == 0 || pending_work->compact_waits;
    const int64_t at =
        turn_now(node) + (pending_work->horizon_goes_on ? NEXT_HORIZON_MS : COMPACT_AFTER_MS);

    if (is_free)
        pending_work->compact_at_ms =
            at > pending_work->compact_not_before_ms ? at : pending_work->compact_not_before_ms;
    pending_work->compact_waits = is_free && pending_work->horizon_goes_on;
    pending_work->horizon_goes_on = false;
}

void pending_work_beat(struct node *node, int64_t spacing_ms)
{
    const int64_t at = node->pending_work->last_beat_ms + spacing_ms;
    const int64_t now = turn_now(node);
    const int64_t due = at > now ? at : now;

    if (due < node->pending_work->beat_at_ms)
        node->pending_work->beat_at_ms = due;
}

void pending_work_vector(struct node *node, int64_t after_ms)
{
    if (turn_now(node) + after_ms < node->pending_work->vector_at_ms)
        node->pending_work->vector_at_ms = turn_now(node) + after_ms;
}

void pending_work_recount(struct node *node, uint32_t feed, unsigned tiers)
{
    node->pending_work->recount[feed] |= tiers;
    node->pending_work->recount_due = true;
}

void pending_work_audit(struct node *node, uint32_t feed)
{
    node->pending_work->audit[feed] = true;
    node->pending_work->audit_due = true;
}

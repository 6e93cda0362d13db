/* SPDX-License-Identifier: MPL-2.0 */
/* feed_end.c - Compare a revoked feed with its end, and time the wait for it. */
#include "daemon/records/feed_end.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#define FETCH_WAIT_MS 60000

bool feed_end_is_final(struct node *node, const char *chapter)
{
    const uint32_t index = feeds_find(node, chapter);
    struct node_feed *feed = index == NO_PEER ? NULL : node->feeds->list[index];

    if (feed == NULL || !feed->replica.revoked || feed->building ||
        feed->replica.pull[TIER_FEDERATION].active)
        return false;
    if (!replica_end_missed(&feed->replica, TIER_FEDERATION) &&
        (feed->replica.until.seq != 0 || feeds_mark(node, index, TIER_FEDERATION)->seq == 0)) {
        feed->end_missed_ms = 0;
        return true;
    }
    if (feed->end_missed_ms == 0)
        feed->end_missed_ms = turn_now(node);
    return node->self->is_hq && turn_now(node) >= feed->end_missed_ms + FETCH_WAIT_MS;
}

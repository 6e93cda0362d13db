/* SPDX-License-Identifier: MPL-2.0 */
/* quota.c - Check a feed against its limits in the roster. */
#include "daemon/trust/quota.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"

/* R13.7 */
bool quota_allows(struct node *node, struct node_feed *feed, const struct head *head)
{
    const struct roster_node *place = roster_find(node, head->origin);

    feed->over_quota = place != NULL && place->entry.records_max != 0 &&
                       head->count[TIER_FEDERATION] > place->entry.records_max;
    return !feed->over_quota;
}

/* R13.7 */
unsigned quota_over_bytes(struct node *node, uint32_t index, unsigned tiers,
                          const struct digest_sum sums[TIERS_PUBLISHED])
{
    struct node_feed *feed = node->feeds->list[index];
    const struct roster_node *place = roster_find(node, feed->replica.feed.origin);
    unsigned over = 0;

    FOR_TIERS (tier, tiers)
        if (place != NULL && place->entry.bytes_max != 0 &&
            sums[tier].bytes > place->entry.bytes_max)
            over |= 1u << tier;
    if (over != 0)
        feed->over_quota = true;
    return over;
}

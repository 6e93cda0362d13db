/* SPDX-License-Identifier: MPL-2.0 */
/* feed_basis.c - Read and compare the counters on which a cache of a feed depends. */
#include "daemon/turn/feed_basis.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"

struct feed_basis feed_basis_of(const struct node *node, uint32_t feed, enum tier tier)
{
    return (struct feed_basis){
        .generation = node->feeds->list[feed]->stored.tier[tier].generation,
        .epoch = feeds_mark(node, feed, tier)->epoch,
        .commits_failed = node->turn->counters.commits_failed,
    };
}

struct feed_basis feed_basis_own(const struct node *node)
{
    return feed_basis_of(node, node->feeds->own, TIER_FEDERATION);
}

uint64_t feed_basis_recovered(const struct node *node)
{
    return feeds_own(node)->replica.feed.recovering ? feeds_own_mark(node)->seq : 0;
}

bool feed_basis_equal(struct feed_basis a, struct feed_basis b)
{
    return a.generation == b.generation && a.epoch == b.epoch &&
           a.commits_failed == b.commits_failed;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* joined.c - Group today's active members by the month in which they joined. */
#include "daemon/days/joined.h"
#include "daemon/core/census.h"
#include "daemon/io/store.h"
#include "daemon/records/census.h"
#include "daemon/records/member_scan.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

struct joined_walk {
    joined_visit *visit;
    void *context;
    uint32_t feed;
};

static enum status visit_counter(void *context, const uint8_t key[CENSUS_KEY_SIZE],
                                 uint64_t count)
{
    const struct joined_walk *walk = context;
    struct census_group group;

    census_group_of(key, &group);
    if (group.status != MEMBER_ACTIVE || group.kind == KIND_NONE || group.kind >= KIND_COUNT)
        return OK;
    return walk->visit(
        walk->context, walk->feed,
        &(struct member_facts){ .kind = group.kind,
                                .status = group.status,
                                .hq_link = group.linked ? HQ_LINK_EXTRA : HQ_LINK_NONE,
                                .joined_month = group.joined_month },
        count);
}

static enum status visit_rows(struct store_txn *txn, uint32_t generation,
                              const struct joined_walk *walk)
{
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_of(txn, generation, TIERS_FEDERATION);
    struct member_facts facts;

    while (member_scan_next(&scan)) {
        member_facts_of(scan.row.value[TIER_FEDERATION], &facts);
        if (facts.kind != KIND_NONE && facts.status == MEMBER_ACTIVE)
            scan.status = walk->visit(walk->context, walk->feed, &facts, 1);
    }
    return member_scan_result(&scan);
}

enum status joined_walk(struct node *node, bool countries, joined_visit *visit, void *context)
{
    static const uint8_t dimension = CENSUS_MONTH;
    struct joined_walk walk = { .visit = visit, .context = context };
    struct store_txn *txn = &node->turn->txn;
    enum status status = turn_check(node, census_flush(node));

    for (; walk.feed < node->feeds->replica.feed_count && status == OK; walk.feed++) {
        const struct node_feed *feed = node->feeds->list[walk.feed];
        const uint32_t generation = feed->stored.tier[TIER_FEDERATION].generation;

        if (generation != 0)
            status = countries ? visit_rows(txn, generation, &walk)
                               : store_census_scan(txn, generation, &dimension, 1,
                                                   visit_counter, &walk);
    }
    return status;
}

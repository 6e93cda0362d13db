/* SPDX-License-Identifier: MPL-2.0 */
/* counters.c - Move linked members to their own counters, in every generation.
 *
 * Versions before 0.5.0 replicate linked members, but count them like any others.
 * HQ's `classes` record cannot tell whether there are any, because a chapter's feed may have
 * arrived before HQ's. */
#include "daemon/core/census.h"
#include "daemon/records/census.h"
#include "daemon/records/persons.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/steps.h"
#include "proto/members/application.h"

#include <string.h>

struct upgrade {
    struct node *node;
    uint32_t generation;
    uint32_t feed; /* NO_PEER if the generation is not in the totals */
    uint64_t moves;
};

/* Move a member to a linked counter from its unlinked twin. */
static enum status move(struct upgrade *upgrade, const uint8_t key[CENSUS_KEY_SIZE])
{
    struct census_delta deltas[] = { { .delta = 1 }, { .delta = -1 } };
    enum status status = OK;

    memcpy(deltas[0].key, key, CENSUS_KEY_SIZE);
    memcpy(deltas[1].key, key, CENSUS_LINKED_AT);
    upgrade->moves++;
    for (size_t i = 0; i < 2 && status == OK; i++)
        if ((status = census_add(upgrade->node, upgrade->generation, &deltas[i])) == OK &&
            upgrade->feed != NO_PEER)
            status = census_add(upgrade->node, 0, &deltas[i]);
    return status;
}

/* Advance *row to the next linked member.  Return NOT_FOUND after the last. */
static enum status next_linked(const struct upgrade *upgrade, struct change *row)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct member_facts facts = { .hq_link = HQ_LINK_NONE };
    enum status status = store_cursor_open(&upgrade->node->turn->txn, upgrade->generation,
                                           TIERS_FEDERATION, row->seq, &cursor);

    while (status == OK && !hq_link_is_linked(facts.hq_link))
        if ((status = store_cursor_next(&cursor, row)) == OK && row->type == RECORD_MEMBER)
            member_facts_of(row->value[TIER_FEDERATION], &facts);
    return status;
}

static enum status upgrade_generation(struct upgrade *upgrade)
{
    struct node *node = upgrade->node;
    const uint64_t moves = upgrade->moves;
    struct change row = { .seq = 0 };
    enum status status = OK;

    while (status == OK && (status = next_linked(upgrade, &row)) == OK) {
        struct census_delta deltas[CENSUS_DELTAS_MAX];
        const size_t count = census_deltas(SLICE_NONE, row.value[TIER_FEDERATION], deltas);

        for (size_t i = 0; i < count && status == OK; i++)
            status = move(upgrade, deltas[i].key);
    }
    if (status != NOT_FOUND)
        return status;
    if (node->self->is_hq && upgrade->feed != NO_PEER && upgrade->moves != moves &&
        (status = persons_mark(node, upgrade->feed, 1)) != OK)
        return status;
    return census_flush(node);
}

static uint32_t feed_of(const struct node *node, uint32_t generation)
{
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (node->feeds->list[i]->stored.tier[TIER_FEDERATION].generation == generation)
            return i;
    return NO_PEER;
}

enum status upgrade_counters(struct node *node)
{
    struct upgrade upgrade = { .node = node };
    enum status status = OK;

    while (status == OK && (status = store_census_next_generation(&node->turn->txn,
                                                                  &upgrade.generation)) == OK) {
        upgrade.feed = feed_of(node, upgrade.generation);
        status = upgrade_generation(&upgrade);
    }
    return status == NOT_FOUND ? OK : status;
}

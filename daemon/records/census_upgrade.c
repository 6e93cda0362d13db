/* SPDX-License-Identifier: MPL-2.0 */
/* census_upgrade.c - Move linked members to their own counters, in every generation.
 *
 * HQ's `classes` record cannot tell whether there are any, because a chapter's feed may have
 * arrived before HQ's. */
#include "daemon/records/census_upgrade.h"
#include "daemon/core/census.h"
#include "daemon/records/census.h"
#include "daemon/records/persons.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/application.h"

#include <string.h>

struct upgrade {
    struct node *node;
    uint32_t generation;
    uint32_t feed; /* NO_PEER if the generation is not in the totals */
    uint64_t moves;
};

/* Move members to a linked counter from its unlinked twin, or back if `count` is negative. */
static enum status move(struct upgrade *upgrade, const uint8_t key[CENSUS_KEY_SIZE], int count)
{
    struct census_delta deltas[] = { { .delta = count }, { .delta = -count } };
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

/* After a downgrade, there are linked counters that the older version has not kept right. */
static enum status move_back(void *context, const uint8_t key[CENSUS_KEY_SIZE], uint64_t count)
{
    return key[CENSUS_LINKED_AT] != 0 ? move(context, key, -(int)count) : OK;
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
    enum status status =
        store_census_scan(&node->turn->txn, upgrade->generation, NULL, 0, move_back, upgrade);

    while (status == OK && (status = next_linked(upgrade, &row)) == OK) {
        struct census_delta deltas[CENSUS_DELTAS_MAX];
        const size_t count = census_deltas(SLICE_NONE, row.value[TIER_FEDERATION], deltas);

        for (size_t i = 0; i < count && status == OK; i++)
            status = move(upgrade, deltas[i].key, 1);
    }
    if (status != OK && status != NOT_FOUND)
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

static enum status upgrade_all(struct upgrade *upgrade, uint64_t boot)
{
    struct store_txn *txn = &upgrade->node->turn->txn;
    enum status status = store_begin_write(upgrade->node->turn->store, txn);

    while (status == OK &&
           (status = store_census_next_generation(txn, &upgrade->generation)) == OK) {
        upgrade->feed = feed_of(upgrade->node, upgrade->generation);
        status = upgrade_generation(upgrade);
    }
    if (status == NOT_FOUND &&
        (status = store_put_meta_uint(txn, META_CENSUS_BOOT, boot)) == OK)
        status = store_commit_turn(txn);
    store_abort(txn);
    return status;
}

enum status census_upgrade(struct node *node)
{
    struct upgrade upgrade = { .node = node };
    struct store_txn *txn = turn_read(node);
    uint64_t boot = 0;
    uint64_t corrected = 0;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    if ((status = store_get_meta_uint(txn, META_BOOT, &boot)) == OK)
        status = store_get_meta_uint(txn, META_CENSUS_BOOT, &corrected);
    store_abort(txn);
    if (status == OK && corrected != boot)
        status = upgrade_all(&upgrade, boot);
    /* A node with a full disk may start, unless its counters are wrong. */
    return status == NO_SPACE && upgrade.moves == 0 ? OK : status;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* census.c - what a turn adds to the counters of members, gathered before it is put. */
#include "daemon/core/census.h"
#include "daemon/records/census.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/node.h"
#include "daemon/turn/turn.h"

#include <string.h>

void census_drop(struct node *node)
{
    memset(node->census->slots, 0, sizeof node->census->slots);
    node->census->used = 0;
}

enum status census_flush(struct node *node)
{
    enum status status = OK;

    if (node->census->used == 0)
        return OK;
    for (size_t i = 0; i < CENSUS_SLOTS && status == OK; i++) {
        const struct census_slot *slot = &node->census->slots[i];

        if (slot->used && slot->delta != 0)
            status = store_census_add(&node->turn->txn, slot->number, slot->key, slot->delta);
    }
    census_drop(node);
    return status;
}

enum status census_add(struct node *node, uint32_t number, const struct census_delta *delta)
{
    uint32_t hash = number * 2654435761u;
    enum status status;

    if (node->census->used > CENSUS_SLOTS / 2 && (status = census_flush(node)) != OK)
        return status;
    for (size_t i = 0; i < CENSUS_KEY_SIZE; i++)
        hash = (hash ^ delta->key[i]) * 16777619u;
    for (size_t i = hash % CENSUS_SLOTS;; i = (i + 1) % CENSUS_SLOTS) {
        struct census_slot *slot = &node->census->slots[i];

        if (!slot->used) {
            slot->used = true;
            slot->number = number;
            memcpy(slot->key, delta->key, CENSUS_KEY_SIZE);
            node->census->used++;
        } else if (slot->number != number ||
                   memcmp(slot->key, delta->key, CENSUS_KEY_SIZE) != 0) {
            continue;
        }
        slot->delta += delta->delta;
        return OK;
    }
}

static enum status add_up(void *context, const uint8_t key[CENSUS_KEY_SIZE], uint64_t count)
{
    uint64_t *by_status = context;
    struct census_group group;

    census_group_of(key, &group);
    by_status[MEMBER_NONE] += count;
    if (group.status < MEMBER_STATUS_COUNT)
        by_status[group.status] += count;
    return OK;
}

uint64_t census_members(struct node *node, const struct node_feed *feed,
                        enum member_status status)
{
    static const uint8_t dimension = CENSUS_COUNTRY;
    const uint32_t number = feed->stored.tier[TIER_FEDERATION].number;
    struct store_txn *txn = number == 0 ? NULL : turn_read(node);
    uint64_t by_status[MEMBER_STATUS_COUNT] = { 0 };

    if (txn == NULL || turn_check(node, census_flush(node)) != OK ||
        store_census_scan(txn, number, &dimension, 1, add_up, by_status) != OK)
        return 0;
    return by_status[status];
}

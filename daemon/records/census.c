/* SPDX-License-Identifier: MPL-2.0 */
/* census.c - Batch a turn's updates to the member counters in a hash table. */
#include "daemon/core/census.h"
#include "daemon/records/census.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/fnv.h"

#include <stdlib.h>
#include <string.h>

void census_drop(struct node *node)
{
    for (size_t i = 0; i < node->census->used; i++)
        node->census->places[node->census->slots[i].place] = 0;
    node->census->used = 0;
}

static int compare_slots(const void *left, const void *right)
{
    const struct census_slot *a = left;
    const struct census_slot *b = right;

    if (a->generation != b->generation)
        return a->generation < b->generation ? -1 : 1;
    return memcmp(a->key, b->key, CENSUS_KEY_SIZE);
}

/* Write in the store's key order, so that consecutive counters are usually on the same page. */
enum status census_flush(struct node *node)
{
    enum status status = OK;

    qsort(node->census->slots, node->census->used, sizeof node->census->slots[0],
          compare_slots);
    for (size_t i = 0; i < node->census->used && status == OK; i++) {
        const struct census_slot *slot = &node->census->slots[i];

        if (slot->delta != 0)
            status =
                store_census_add(&node->turn->txn, slot->generation, slot->key, slot->delta);
    }
    census_drop(node);
    return status;
}

enum status census_add(struct node *node, uint32_t generation, const struct census_delta *delta)
{
    struct census *census = node->census;
    const uint32_t hash =
        fnv_fold(fnv_add(FNV_START * generation, delta->key, CENSUS_KEY_SIZE));
    enum status status;

    if (census->used == CENSUS_SLOTS && (status = census_flush(node)) != OK)
        return status;
    for (uint16_t place = hash % CENSUS_PLACES;; place = (place + 1) % CENSUS_PLACES) {
        struct census_slot *slot;

        if (census->places[place] == 0) {
            slot = &census->slots[census->used++];
            *slot = (struct census_slot){ .generation = generation, .place = place };
            memcpy(slot->key, delta->key, CENSUS_KEY_SIZE);
            census->places[place] = (uint16_t)census->used;
        }
        slot = &census->slots[census->places[place] - 1];
        if (slot->generation == generation &&
            memcmp(slot->key, delta->key, CENSUS_KEY_SIZE) == 0) {
            slot->delta += delta->delta;
            return OK;
        }
    }
}

struct sums {
    uint64_t by_status[MEMBER_STATUS_COUNT];
    uint64_t linked[MEMBER_STATUS_COUNT];
};

static enum status add_up(void *context, const uint8_t key[CENSUS_KEY_SIZE], uint64_t count)
{
    struct sums *sums = context;
    struct census_group group;

    census_group_of(key, &group);
    sums->by_status[MEMBER_NONE] += count;
    if (group.status < MEMBER_STATUS_COUNT)
        sums->by_status[group.status] += count;
    if (group.status < MEMBER_STATUS_COUNT && group.linked)
        sums->linked[group.status] += count;
    return OK;
}

static struct sums sums_of(struct node *node, const struct node_feed *feed)
{
    static const uint8_t dimension = CENSUS_COUNTRY;
    const uint32_t generation = feed->stored.tier[TIER_FEDERATION].generation;
    struct store_txn *txn = generation == 0 ? NULL : turn_read(node);
    struct sums sums = { 0 };

    if (txn == NULL || turn_check(node, census_flush(node)) != OK ||
        store_census_scan(txn, generation, &dimension, 1, add_up, &sums) != OK)
        return (struct sums){ 0 };
    return sums;
}

uint64_t census_members(struct node *node, const struct node_feed *feed,
                        enum member_status status)
{
    return sums_of(node, feed).by_status[status];
}

uint64_t census_linked(struct node *node, const struct node_feed *feed)
{
    return sums_of(node, feed).linked[MEMBER_ACTIVE];
}

uint64_t census_own_applicants(struct node *node)
{
    const struct sums sums = sums_of(node, feeds_own(node));

    return sums.by_status[MEMBER_PENDING] - sums.linked[MEMBER_PENDING];
}

/* SPDX-License-Identifier: MPL-2.0 */
/* shelf.c - the records of one type in one feed. */
#include "daemon/own/shelf.h"
#include "daemon/own/batch.h"
#include "daemon/own/horizon.h"
#include "daemon/own/write.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"

#include <sodium.h>

static uint32_t number_of(const struct node *node, uint32_t feed, enum tier tier)
{
    return feed == NO_PEER ? 0 : node->feeds->list[feed]->stored.tier[tier].number;
}

static enum status read_tier(struct node *node, uint32_t feed, enum tier tier,
                             struct change *record)
{
    const uint32_t number = number_of(node, feed, tier);
    struct store_row row;
    enum status status;

    if (number == 0)
        return NOT_FOUND;
    if (turn_read(node) == NULL)
        return node->turn->error;
    if ((status = store_get_row(&node->turn->txn, number, record->id, &row)) != OK)
        return status;
    if (row.type != record->type || !(row.tiers & (1u << tier)) ||
        value_is_removal(row.value[tier]))
        return NOT_FOUND;
    record->tiers |= 1u << tier;
    record->value[tier] = row.value[tier];
    if (tier == TIER_FEDERATION)
        record->seq = row.seq[tier];
    return OK;
}

enum status shelf_read(struct node *node, uint32_t feed, enum record_type type,
                       const uint8_t id[ID_SIZE], struct change *out_record)
{
    struct change record = { .type = type };
    enum status status;

    memcpy(record.id, id, ID_SIZE);
    if ((status = read_tier(node, feed, TIER_FEDERATION, &record)) != OK ||
        ((status = read_tier(node, feed, TIER_HQ, &record)) != OK && status != NOT_FOUND))
        return status;
    *out_record = record;
    return OK;
}

bool shelf_get(struct node *node, uint32_t feed, enum record_type type,
               const uint8_t id[ID_SIZE], struct change *out_record)
{
    return shelf_read(node, feed, type, id, out_record) == OK;
}

struct shelf shelf_of(struct node *node, uint32_t feed, enum record_type type)
{
    struct shelf shelf = { .node = node, .feed = feed, .type = type };

    shelf_mark_id(type, shelf.after);
    memset(shelf.after + SHELF_PREFIX_SIZE, 0, ID_SIZE - SHELF_PREFIX_SIZE);
    return shelf;
}

bool shelf_next(struct shelf *shelf, struct change *out_record)
{
    struct node *node = shelf->node;
    const uint32_t number = number_of(node, shelf->feed, TIER_FEDERATION);
    struct store_txn *txn = number == 0 ? NULL : turn_read(node);
    uint8_t id[ID_SIZE];

    while (txn != NULL && !node->turn->failed && shelf->count < SHELF_RECORDS_MAX &&
           store_next_id(txn, number, shelf->after, id) == OK &&
           memcmp(id, shelf->after, SHELF_PREFIX_SIZE) == 0) {
        memcpy(shelf->after, id, ID_SIZE);
        if (shelf_get(node, shelf->feed, shelf->type, id, out_record)) {
            shelf->count++;
            return true;
        }
    }
    return false;
}

enum status shelf_new_id(struct node *node, enum record_type type, uint8_t out_id[ID_SIZE])
{
    struct shelf shelf = shelf_of(node, node->feeds->own, type);
    struct change record;

    while (shelf_next(&shelf, &record))
        continue;
    if (shelf.count == SHELF_RECORDS_MAX)
        return TOO_LARGE;
    randombytes_buf(out_id, ID_SIZE);
    shelf_mark_id(type, out_id);
    return OK;
}

enum status shelf_put(struct node *node, enum record_type type, const uint8_t id[ID_SIZE],
                      struct slice federation, struct slice hq)
{
    static const uint8_t empty_map[] = { 0x80 };
    struct change change = { .type = type, .value = { federation, hq } };

    if (hq.size == 0)
        change.value[TIER_HQ] = slice_of(empty_map, sizeof empty_map);
    memcpy(change.id, id, ID_SIZE);
    return write_whole(node, &change);
}

enum status shelf_remove(struct node *node, enum record_type type, const uint8_t id[ID_SIZE])
{
    static const uint8_t nil[] = { 0xc0 };

    return shelf_put(node, type, id, slice_of(nil, sizeof nil), slice_of(nil, sizeof nil));
}

enum status shelf_wipe(struct node *node)
{
    return turn_check(node, horizon_withdraw(node, node->batch->seq));
}

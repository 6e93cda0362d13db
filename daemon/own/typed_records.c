/* SPDX-License-Identifier: MPL-2.0 */
/* typed_records.c - Read and write the records of one type in one feed. */
#include "daemon/own/typed_records.h"
#include "daemon/own/batch.h"
#include "daemon/own/horizon.h"
#include "daemon/own/write.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"

#include <sodium.h>

static uint32_t generation_of(const struct node *node, uint32_t feed, enum tier tier)
{
    return feed == NO_PEER ? 0 : node->feeds->list[feed]->stored.tier[tier].generation;
}

static enum status read_tier(struct node *node, uint32_t feed, enum tier tier,
                             struct change *record)
{
    const uint32_t generation = generation_of(node, feed, tier);
    struct store_row row;
    const enum status status = rows_get(node, feed, tier, record->type, record->id, &row);

    if (status != OK)
        return status;
    record->tiers |= 1u << tier;
    record->value[tier] = row.value[tier];
    if (tier == TIER_FEDERATION)
        record->seq = row.seq[tier];
    /* Both tiers are usually in this row, which saves the second search. */
    if (row.tiers == TIERS_BOTH && generation == generation_of(node, feed, TIER_HQ) &&
        !value_is_removal(row.value[TIER_HQ])) {
        record->tiers = TIERS_BOTH;
        record->value[TIER_HQ] = row.value[TIER_HQ];
    }
    return OK;
}

enum status typed_records_read(struct node *node, uint32_t feed, enum record_type type,
                               const uint8_t id[ID_SIZE], struct change *out_record)
{
    struct change record = { .type = type };
    enum status status;

    memcpy(record.id, id, ID_SIZE);
    if ((status = read_tier(node, feed, TIER_FEDERATION, &record)) != OK ||
        (record.tiers != TIERS_BOTH &&
         (status = read_tier(node, feed, TIER_HQ, &record)) != OK && status != NOT_FOUND))
        return status;
    *out_record = record;
    return OK;
}

bool typed_records_get(struct node *node, uint32_t feed, enum record_type type,
                       const uint8_t id[ID_SIZE], struct change *out_record)
{
    return typed_records_read(node, feed, type, id, out_record) == OK;
}

bool typed_records_get_member(struct node *node, const uint8_t id[ID_SIZE],
                              struct slice out_values[TIERS_ALL])
{
    struct change member;

    return typed_records_get(node, node->feeds->own, RECORD_MEMBER, id, &member) &&
           store_get_values(&node->turn->txn, &member, out_values) == OK;
}

struct typed_records typed_records_of(struct node *node, uint32_t feed, enum record_type type)
{
    struct typed_records records = { .node = node, .feed = feed, .type = type };

    typed_records_mark_id(type, records.after);
    memset(records.after + TYPED_RECORDS_PREFIX_SIZE, 0, ID_SIZE - TYPED_RECORDS_PREFIX_SIZE);
    return records;
}

bool typed_records_none(struct node *node, uint32_t feed, enum record_type type)
{
    const struct typed_records records = typed_records_of(node, feed, type);
    const uint32_t generation = generation_of(node, feed, TIER_FEDERATION);
    uint8_t id[ID_SIZE];
    enum status status;

    if (generation == 0 || turn_read(node) == NULL)
        return false;
    status = store_next_id(&node->turn->txn, generation, records.after, id);
    return status == NOT_FOUND ||
           (status == OK && memcmp(id, records.after, TYPED_RECORDS_PREFIX_SIZE) != 0);
}

/* R24.1: there can be one record of these types for every member. */
static bool is_limited(enum record_type type)
{
    return type != RECORD_TRANSFER && type != RECORD_ERASURE && type != RECORD_ARRIVAL &&
           type != RECORD_DEPARTURE;
}

bool typed_records_next(struct typed_records *records, struct change *out_record)
{
    struct node *node = records->node;
    const uint32_t generation = generation_of(node, records->feed, TIER_FEDERATION);
    struct store_txn *txn = generation == 0 ? NULL : turn_read(node);
    uint8_t id[ID_SIZE];

    while (txn != NULL && !node->turn->failed &&
           (records->count < TYPED_RECORDS_MAX || !is_limited(records->type)) &&
           store_next_id(txn, generation, records->after, id) == OK &&
           memcmp(id, records->after, TYPED_RECORDS_PREFIX_SIZE) == 0) {
        memcpy(records->after, id, ID_SIZE);
        if (typed_records_get(node, records->feed, records->type, id, out_record)) {
            records->count++;
            return true;
        }
    }
    return false;
}

enum status typed_records_new_id(struct node *node, enum record_type type,
                                 uint8_t out_id[ID_SIZE])
{
    struct typed_records records = typed_records_of(node, node->feeds->own, type);
    struct change record;

    while (typed_records_next(&records, &record))
        continue;
    if (records.count == TYPED_RECORDS_MAX)
        return TOO_LARGE;
    randombytes_buf(out_id, ID_SIZE);
    typed_records_mark_id(type, out_id);
    return OK;
}

enum status typed_records_put(struct node *node, enum record_type type,
                              const uint8_t id[ID_SIZE], struct slice federation,
                              struct slice hq)
{
    static const uint8_t empty_map[] = { 0x80 };
    struct change change = { .type = type, .value = { federation, hq } };

    if (hq.size == 0)
        change.value[TIER_HQ] = slice_of(empty_map, sizeof empty_map);
    memcpy(change.id, id, ID_SIZE);
    return write_whole(node, &change);
}

enum status typed_records_remove(struct node *node, enum record_type type,
                                 const uint8_t id[ID_SIZE])
{
    static const uint8_t nil[] = { 0xc0 };

    return typed_records_put(node, type, id, slice_of(nil, sizeof nil),
                             slice_of(nil, sizeof nil));
}

enum status typed_records_wipe(struct node *node)
{
    return turn_check(node, horizon_withdraw(node, node->batch->seq));
}

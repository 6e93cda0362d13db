/* SPDX-License-Identifier: MPL-2.0 */
/* discard.c - Garbage-collect unreferenced generations of rows, one batch per turn.
 *
 * discards: generation 4 -> tiers 1, origin 16, the last sequence number processed 8. This
 * example is the federation tier of fr's generation 5, processed up to 4096:
 *
 *   key     00000005
 *   value   01 66720000000000000000000000000000 0000000000001000
 *
 * A discarded tier gets no new rows, so none can appear in the range that is already
 * processed. */
#include "daemon/io/store.h"

#include "daemon/io/store/census.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/row.h"
#include "daemon/io/store/sum.h"
#include "daemon/io/store/table.h"

#include <string.h>

#define PAGES_A_ROW 8
#define DISCARD_KEY_SIZE 4
#define DISCARD_SIZE (1 + ORIGIN_KEY_SIZE + 8)

struct discard {
    uint32_t generation;
    unsigned tiers;
    char origin[CODE_SIZE];
    uint64_t reached;
};

static struct slice discard_key(uint8_t buffer[DISCARD_KEY_SIZE], uint32_t generation)
{
    struct packer packer = { buffer };

    pack_u32(&packer, generation);
    return slice_of(buffer, DISCARD_KEY_SIZE);
}

static enum status discard_decode(struct store_txn *txn, struct slice key, struct slice value,
                                  struct discard *out)
{
    struct unpacker place = unpacker_of(key);
    struct unpacker unpacker = unpacker_of(value);
    bool good;

    memset(out, 0, sizeof *out);
    out->generation = unpack_u32(&place);
    out->tiers = unpack_u8(&unpacker);
    good = unpack_origin(&unpacker, out->origin);
    out->reached = unpack_u64(&unpacker);
    return good && unpacked_all(&place) && unpacked_all(&unpacker) ? OK : store_damaged(txn);
}

static enum status put_discard(struct store_txn *txn, const struct discard *discard)
{
    uint8_t key[DISCARD_KEY_SIZE];
    uint8_t value[DISCARD_SIZE];
    struct packer packer = { value };

    pack_u8(&packer, discard->tiers);
    pack_origin(&packer, discard->origin);
    pack_u64(&packer, discard->reached);
    return table_put(txn, TABLE_DISCARDS, discard_key(key, discard->generation),
                     slice_of(value, sizeof value));
}

enum status store_discard(struct store_txn *txn, const char *origin, uint32_t generation,
                          unsigned tiers)
{
    struct discard discard = { .generation = generation };
    uint8_t buffer[DISCARD_KEY_SIZE];
    const struct slice key = discard_key(buffer, generation);
    struct slice value;
    enum status status;

    ASSERT(generation != 0 && tiers != 0 && (tiers & ~TIERS_BOTH) == 0);
    ASSERT(strnlen(origin, CODE_SIZE) < CODE_SIZE);
    status = table_get(txn, TABLE_DISCARDS, key, &value);
    if (status == OK)
        status = discard_decode(txn, key, value, &discard);
    if (status != OK && status != NOT_FOUND)
        return status;
    if ((tiers & ~discard.tiers) == 0)
        return OK;
    /* Start over, because the rows up to `reached` were not checked for the added tier. */
    discard.tiers |= tiers;
    discard.reached = 0;
    memcpy(discard.origin, origin, strlen(origin) + 1);
    return put_discard(txn, &discard);
}

static enum status first_discard(struct store_txn *txn, struct discard *out)
{
    struct slice key;
    struct slice value;
    enum status status = table_seek(txn, TABLE_DISCARDS, SLICE_NONE, &key, &value);

    return status != OK ? status : discard_decode(txn, key, value, out);
}

/* Get the first entry at or after `from` in the generation with which `from` begins. */
static enum status seek_within(struct store_txn *txn, enum table table, struct slice from,
                               struct slice *out_key, struct slice *out_value)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    enum status status = table_scan_open(txn, table, from, &scan);

    scan.prefix = slice_of(from.data, DISCARD_KEY_SIZE);
    if (status != OK || (status = table_scan_next(&scan, out_key, out_value)) != OK)
        return status;
    return slice_begins(*out_key, scan.prefix) ? OK : NOT_FOUND;
}

/* Delete the index entries that damaged rows have left behind. */
static enum status forget_index(struct store_txn *txn, const struct discard *discard,
                                enum table table, store_sweep_visit *visit, void *context)
{
    uint8_t buffer[DISCARD_KEY_SIZE];
    const struct slice prefix = discard_key(buffer, discard->generation);
    uint8_t copy[INDEX_KEY_SIZE] = { 0 };
    struct slice key;
    struct slice value;
    enum status status;

    while ((status = seek_within(txn, table, prefix, &key, &value)) == OK) {
        if (key.size > sizeof copy)
            return store_damaged(txn);
        memcpy(copy, key.data, key.size);
        status = table_delete(txn, table, slice_of(copy, key.size));
        if (status == OK && visit != NULL)
            status = visit(context, discard->origin, copy + DISCARD_KEY_SIZE);
        if (status != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

/* Delete the sums, the census and the discard entry, once the rows are gone. */
static enum status finish(struct store_txn *txn, const struct discard *discard,
                          store_sweep_visit *visit, void *context)
{
    uint8_t key[DISCARD_KEY_SIZE];
    struct slice row;
    struct slice value;
    enum status status =
        seek_within(txn, TABLE_RECORDS, discard_key(key, discard->generation), &row, &value);
    const bool is_empty = status == NOT_FOUND;

    if (is_empty && (status = forget_index(txn, discard, TABLE_BY_ID, visit, context)) == OK)
        status = forget_index(txn, discard, TABLE_REMOVALS, NULL, NULL);
    for (int tier = 0; tier < TIERS_PUBLISHED && status == OK; tier++)
        if (discard->tiers & (1u << tier))
            status = sum_forget(txn, discard->generation, (enum tier)tier);
    if (status == OK && (is_empty || (discard->tiers & TIERS_FEDERATION)))
        status = census_forget(txn, discard->generation);
    if (status == OK)
        status = table_delete(txn, TABLE_DISCARDS, discard_key(key, discard->generation));
    return status;
}

/* Remove the discarded tiers from a row. The generation may have been discarded because it is
 * damaged, so a row that does not parse or does not match the index is simply deleted. */
static enum status sweep_row(struct store_txn *txn, const struct discard *discard,
                             struct slice key, struct slice value, store_sweep_visit *visit,
                             void *context)
{
    struct change row;
    bool is_indexed = false;
    enum status status;

    if (!row_decode(key, value, &row))
        return table_delete(txn, TABLE_RECORDS, key);
    const unsigned tiers = row.tiers & discard->tiers;

    if (tiers == 0)
        return OK;
    status = row_drop_if_indexed(txn, discard->generation, row.seq, tiers, row.id, &is_indexed);
    if (status == OK && !is_indexed)
        status = table_delete(txn, TABLE_RECORDS, key);
    return status == OK && visit != NULL ? visit(context, discard->origin, row.id) : status;
}

/* Process up to *left rows. Return NOT_FOUND when there are no more. */
static enum status sweep_rows(struct store_txn *txn, struct discard *discard, size_t *left,
                              store_sweep_visit *visit, void *context)
{
    for (; *left > 0; --*left) {
        uint8_t buffer[ROW_KEY_SIZE];
        struct slice key = row_key(buffer, discard->generation, discard->reached + 1);
        struct slice value;
        enum status status = discard->reached == UINT64_MAX
                                 ? NOT_FOUND
                                 : seek_within(txn, TABLE_RECORDS, key, &key, &value);

        if (status != OK)
            return status;
        struct unpacker place = unpacker_of(key);

        (void)unpack_u32(&place);
        discard->reached = unpack_u64(&place);
        if (!unpacked_all(&place))
            return store_damaged(txn);
        key = row_key(buffer, discard->generation, discard->reached);
        if ((status = sweep_row(txn, discard, key, value, visit, context)) != OK)
            return status;
    }
    return OK;
}

/* Rows that keep another tier also count toward `max`, because it limits the work of a turn.
 * The batch is also limited by the free space, since deleting a row can use several pages
 * before it frees one. */
enum status store_sweep(struct store_txn *txn, size_t max, store_sweep_visit *visit,
                        void *context, bool *out_more)
{
    struct discard discard;
    uint64_t left_over = 0;
    size_t left = max;
    enum status status = OK;

    if (left > txn->store->writer.space / PAGES_A_ROW)
        left = txn->store->writer.space / PAGES_A_ROW;
    if (left == 0 && max > 0)
        left = 1;
    while (left > 0 && (status = first_discard(txn, &discard)) == OK) {
        status = sweep_rows(txn, &discard, &left, visit, context);
        if (status == OK)
            status = put_discard(txn, &discard);
        else if (status == NOT_FOUND)
            status = finish(txn, &discard, visit, context);
        if (status != OK)
            return status;
    }
    if (status != OK && status != NOT_FOUND)
        return status;
    if ((status = table_count(txn, TABLE_DISCARDS, &left_over)) == OK)
        *out_more = left_over > 0;
    return status;
}

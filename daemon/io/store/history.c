/* SPDX-License-Identifier: MPL-2.0 */
/* history.c - Store the audit trail of this node's edits.
 *
 * A record is number 8 (from 1) -> time 8 in seconds, the caller's value. This example is the
 * first entry, made at 2026-01-01 00:00 UTC, with the value nil:
 *
 *   key     0000000000000001
 *   value   000000006955b900 c0
 *
 * In place of the caller's value, a record may hold a range of entries (range.c). Its key is
 * the number of its last entry, so a search for any of its numbers finds it. */
#include "daemon/io/store/history.h"

#include "daemon/io/store/meta.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/range.h"
#include "daemon/io/store/table.h"

#define NUMBER_SIZE 8
#define TIME_SIZE 8

/* --- records ----------------------------------------------------------------------------- */

struct record {
    uint64_t first; /* the numbers of its entries */
    uint64_t last;
    uint64_t time_s;
    struct slice value;
    bool is_range;
    struct range range;
};

static struct slice key_of(uint8_t buffer[NUMBER_SIZE], uint64_t number)
{
    pack_u64(&(struct packer){ buffer }, number);
    return slice_of(buffer, NUMBER_SIZE);
}

static enum status decode(struct store_txn *txn, struct slice key, struct slice value,
                          struct record *out)
{
    struct unpacker place = unpacker_of(key);
    struct unpacker unpacker = unpacker_of(value);

    out->last = unpack_u64(&place);
    out->time_s = unpack_u64(&unpacker);
    out->value = unpack_slice(&unpacker, (size_t)(unpacker.end - unpacker.at));
    out->is_range = range_is_one(out->value);
    if (!unpacked_all(&place) || !unpacked_all(&unpacker) ||
        (out->is_range && range_decode(out->last, out->time_s, out->value, &out->range) != OK))
        return store_damaged(txn);
    out->first = out->is_range ? out->range.first : out->last;
    return OK;
}

/* Get the first record that has an entry with this number or a higher one. */
static enum status seek(struct store_txn *txn, uint64_t number, struct record *out)
{
    uint8_t buffer[NUMBER_SIZE];
    struct slice key;
    struct slice value;
    enum status status;

    if ((status = history_end_range(txn)) != OK ||
        (status = table_seek(txn, TABLE_HISTORY, key_of(buffer, number), &key, &value)) != OK)
        return status;
    return decode(txn, key, value, out);
}

static struct slice entry_of(const struct record *record, uint64_t number,
                             uint8_t buffer[STORE_EXPANDED_SIZE])
{
    return record->is_range ? range_entry(&record->range, number, buffer) : record->value;
}

/* --- appending --------------------------------------------------------------------------- */

/* The last number is kept in meta, so it is not reused even if every entry is pruned. */
static enum status append(struct store_txn *txn, uint64_t last, uint64_t time_s,
                          struct slice value)
{
    uint8_t key[NUMBER_SIZE];
    uint8_t time[TIME_SIZE];
    const enum status status = meta_put_own(txn, META_HISTORY, last);

    if (status != OK)
        return status;
    pack_u64(&(struct packer){ time }, time_s);
    return table_append(txn, TABLE_HISTORY, key_of(key, last), slice_of(time, sizeof time),
                        value);
}

static bool is_filling_range(const struct store_txn *txn)
{
    return txn->writing && txn->store->writer.range.count != 0;
}

enum status history_end_range(struct store_txn *txn)
{
    struct range *range = &txn->store->writer.range;
    uint8_t buffer[RANGE_SIZE_MAX];
    enum status status;

    if (!is_filling_range(txn))
        return OK;
    status = append(txn, range_number(range, range->count) - 1, range->time_s,
                    range_encode(range, 0, range->count, buffer));
    if (status == OK) /* otherwise the commit fails too */
        range->count = 0;
    return status;
}

enum status store_append_history(struct store_txn *txn, uint64_t time_s, struct slice value)
{
    uint64_t last = 0;
    enum status status;

    ASSERT(!range_is_one(value));
    if ((status = history_end_range(txn)) != OK ||
        (status = store_last_history(txn, &last)) != OK)
        return status;
    return append(txn, last + 1, time_s, value);
}

enum status store_append_addition(struct store_txn *txn, const struct store_addition *addition)
{
    uint64_t last = 0;
    enum status status;

    ASSERT(txn->writing);
    if (is_filling_range(txn) && range_add(&txn->store->writer.range, addition))
        return OK;
    if ((status = history_end_range(txn)) != OK ||
        (status = store_last_history(txn, &last)) != OK)
        return status;
    range_init(&txn->store->writer.range, last + 1, addition);
    return OK;
}

/* --- reading ----------------------------------------------------------------------------- */

enum status store_last_history(struct store_txn *txn, uint64_t *out_number)
{
    const struct range *range = &txn->store->writer.range;

    if (!is_filling_range(txn))
        return meta_get_own(txn, META_HISTORY, out_number);
    *out_number = range_number(range, range->count) - 1;
    return OK;
}

enum status store_next_history(struct store_txn *txn, uint64_t after,
                               struct store_history_entry *out)
{
    struct record record;
    const enum status status = after == UINT64_MAX ? NOT_FOUND : seek(txn, after + 1, &record);

    if (status != OK)
        return status;
    if (record.last <= after) /* the table is out of order */
        return store_damaged(txn);
    out->number = record.first > after ? record.first : after + 1;
    out->time_s = record.time_s;
    out->value = entry_of(&record, out->number, out->expanded);
    return OK;
}

static enum status visit_record(const struct record *record, uint64_t before,
                                store_history_visit *visit, void *context)
{
    uint64_t number = record->last < before ? record->last + 1 : before;
    uint8_t buffer[STORE_EXPANDED_SIZE];
    enum status status = OK;

    while (status == OK && number > record->first) {
        number--;
        status = visit(context, number, record->time_s, entry_of(record, number, buffer));
    }
    return status;
}

enum status store_scan_history(struct store_txn *txn, uint64_t before,
                               store_history_visit *visit, void *context)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    uint8_t buffer[NUMBER_SIZE];
    struct record record;
    struct slice key;
    struct slice value;
    enum status status = seek(txn, before, &record);

    if (status == OK) /* the scan may begin inside a range */
        status = visit_record(&record, before, visit, context);
    else if (status == NOT_FOUND)
        status = OK;
    if (status == OK)
        status = table_scan_open(txn, TABLE_HISTORY, key_of(buffer, before), &scan);
    while (status == OK && (status = table_scan_previous(&scan, &key, &value)) == OK &&
           (status = decode(txn, key, value, &record)) == OK)
        status = visit_record(&record, before, visit, context);
    return status == NOT_FOUND || status == AGAIN ? OK : status;
}

/* --- deleting ---------------------------------------------------------------------------- */

static enum status delete_record(struct store_txn *txn, uint64_t last)
{
    uint8_t key[NUMBER_SIZE];

    return table_delete(txn, TABLE_HISTORY, key_of(key, last));
}

enum status store_prune_history(struct store_txn *txn, uint64_t last, size_t max)
{
    struct record oldest;
    enum status status = OK;

    for (uint64_t deleted = 0; deleted < max && status == OK;) {
        if ((status = seek(txn, 1, &oldest)) != OK || oldest.last > last)
            break;
        status = delete_record(txn, oldest.last);
        deleted += oldest.last - oldest.first + 1;
    }
    return status == NOT_FOUND ? OK : status;
}

/* Store the members with from <= index < to as a range of their own. */
static enum status put_part(struct store_txn *txn, const struct range *range, size_t from,
                            size_t to)
{
    uint8_t value[TIME_SIZE + RANGE_SIZE_MAX];
    uint8_t key[NUMBER_SIZE];
    size_t size;

    if (from == to)
        return OK;
    pack_u64(&(struct packer){ value }, range->time_s);
    size = TIME_SIZE + range_encode(range, from, to, value + TIME_SIZE).size;
    return table_put(txn, TABLE_HISTORY, key_of(key, range_number(range, to) - 1),
                     slice_of(value, size));
}

/* Split the range around the picked members, so that nothing of them remains. */
static enum status purge_range(struct store_txn *txn, const struct record *record,
                               store_history_pick *pick, void *context)
{
    const struct range *range = &record->range;
    uint8_t buffer[STORE_EXPANDED_SIZE];
    size_t from = 0;
    enum status status;

    for (size_t i = 0; i < range->count; i++) {
        if (!pick(context, range_entry(range, range_number(range, i), buffer)))
            continue;
        if ((from == 0 && (status = delete_record(txn, record->last)) != OK) ||
            (status = put_part(txn, range, from, i)) != OK)
            return status;
        from = i + 1;
    }
    return from == 0 ? OK : put_part(txn, range, from, range->count);
}

enum status store_purge_history(struct store_txn *txn, uint64_t from, size_t max,
                                store_history_pick *pick, void *context, uint64_t *out_next)
{
    for (uint64_t examined = 0; examined < max;) {
        struct record record;
        enum status status = seek(txn, from, &record);

        if (status == NOT_FOUND) {
            *out_next = 0;
            return OK;
        }
        if (status == OK && record.is_range)
            status = purge_range(txn, &record, pick, context);
        else if (status == OK && pick(context, record.value))
            status = delete_record(txn, record.last);
        if (status != OK)
            return status;
        examined += record.last - record.first + 1;
        from = record.last + 1;
    }
    *out_next = from;
    return OK;
}

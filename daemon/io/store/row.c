/* SPDX-License-Identifier: MPL-2.0 */
/* row.c - Store rows, each of which is one version of a record in one or both tiers.
 *
 * The two tiers of a record share a row while they are at the same sequence number. The
 * federation tier can get ahead when another peer forwards it alone. The older row then keeps
 * the hq tier until that tier catches up and the rows are joined again.
 *
 *   key     generation 4, seq 8
 *   value   tiers 1, type 1, id 16, salt 16 (with the hq tier), length of the federation
 *           value 4 (with that tier), federation value, hq value
 *
 * This example is a member in both tiers, in generation 5 at sequence number 9, with the values
 * {"a": "x"} and {}:
 *
 *   key     00000005 0000000000000009
 *   value   03 01 0190a1b2c3d47e5f8a6b7c8d9eafb0c1 000102030405060708090a0b0c0d0e0f
 *           00000005 81a161a178 80
 *
 * The table removals indexes the tombstones, which are the rows with a nil value in some tier.
 * It has the row's key, and the value is the nil tiers 1, id 16. This is the same record,
 * removed at sequence number 10:
 *
 *   key     00000005 000000000000000a
 *   value   03 0190a1b2c3d47e5f8a6b7c8d9eafb0c1 */
#include "daemon/io/store/row.h"

#include "daemon/io/store/index.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/space.h"
#include "daemon/io/store/table.h"

#include <string.h>

#include "proto/bug.h"

#define REMOVAL_SIZE (1 + ID_SIZE)

/* --- encoding ---------------------------------------------------------------------------- */

struct slice row_key(uint8_t buffer[ROW_KEY_SIZE], uint32_t generation, uint64_t seq)
{
    struct packer packer = { buffer };

    pack_u32(&packer, generation);
    pack_u64(&packer, seq);
    return slice_of(buffer, ROW_KEY_SIZE);
}

static struct slice row_encode(const struct change *row, uint8_t buffer[STORED_ROW_SIZE_MAX])
{
    const bool federation = row->tiers & TIERS_FEDERATION;
    const bool hq = row->tiers & TIERS_HQ;
    struct packer packer = { buffer };

    pack_u8(&packer, row->tiers);
    pack_u8(&packer, row->type);
    pack_bytes(&packer, row->id, ID_SIZE);
    if (hq)
        pack_bytes(&packer, row->salt, SALT_SIZE);
    if (federation) {
        pack_u32(&packer, (uint32_t)row->value[TIER_FEDERATION].size);
        pack_bytes(&packer, row->value[TIER_FEDERATION].data, row->value[TIER_FEDERATION].size);
    }
    if (hq)
        pack_bytes(&packer, row->value[TIER_HQ].data, row->value[TIER_HQ].size);
    return slice_of(buffer, (size_t)(packer.at - buffer));
}

bool row_decode(struct slice key, struct slice value, struct change *out_row)
{
    struct unpacker place = unpacker_of(key);
    struct unpacker unpacker = unpacker_of(value);
    struct change row;

    memset(&row, 0, sizeof row);
    (void)unpack_u32(&place);
    row.seq = unpack_u64(&place);
    row.tiers = unpack_u8(&unpacker);
    row.type = (enum record_type)unpack_u8(&unpacker);
    unpack_bytes(&unpacker, row.id, ID_SIZE);
    if (row.tiers & TIERS_HQ)
        unpack_bytes(&unpacker, row.salt, SALT_SIZE);
    if (row.tiers & TIERS_FEDERATION)
        row.value[TIER_FEDERATION] = unpack_slice(&unpacker, unpack_u32(&unpacker));
    if (row.tiers & TIERS_HQ)
        row.value[TIER_HQ] = unpack_slice(&unpacker, (size_t)(unpacker.end - unpacker.at));
    if (!unpacked_all(&place) || !unpacked_all(&unpacker) || row.tiers == 0 ||
        row.tiers > TIERS_BOTH)
        return false;
    *out_row = row;
    return true;
}

/* Get a row that the index points to. If it is missing, the store is damaged. */
static enum status row_get(struct store_txn *txn, uint32_t generation, uint64_t seq,
                           unsigned tiers, const uint8_t id[ID_SIZE], struct change *out_row)
{
    uint8_t buffer[ROW_KEY_SIZE];
    const struct slice key = row_key(buffer, generation, seq);
    struct slice value;
    const enum status status = table_get(txn, TABLE_RECORDS, key, &value);

    if (status != OK && status != NOT_FOUND)
        return status;
    if (status == NOT_FOUND || !row_decode(key, value, out_row) ||
        (tiers & ~out_row->tiers) != 0 || memcmp(out_row->id, id, ID_SIZE) != 0)
        return store_damaged_in(txn, generation);
    return OK;
}

/* --- tombstones -------------------------------------------------------------------------- */

static unsigned tiers_nil(const struct change *row)
{
    unsigned nil = 0;

    FOR_TIERS (tier, row->tiers)
        if (value_is_removal(row->value[tier]))
            nil |= 1u << tier;
    return nil;
}

static enum status removal_put(struct store_txn *txn, struct slice key, unsigned nil,
                               const uint8_t id[ID_SIZE])
{
    uint8_t value[REMOVAL_SIZE];
    struct packer packer = { value };

    if (nil == 0)
        return table_delete(txn, TABLE_REMOVALS, key);
    pack_u8(&packer, nil);
    pack_bytes(&packer, id, ID_SIZE);
    return table_put(txn, TABLE_REMOVALS, key, slice_of(value, sizeof value));
}

enum status store_list_removals(struct store_txn *txn, uint32_t generation, unsigned tiers,
                                uint64_t after, uint64_t up_to, uint8_t (*out_ids)[ID_SIZE],
                                size_t max, size_t *out_count)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    uint8_t buffer[ROW_KEY_SIZE];
    struct slice key;
    struct slice value;
    size_t count = 0;
    enum status status = OK;

    if (after < up_to)
        status =
            table_scan_open(txn, TABLE_REMOVALS, row_key(buffer, generation, after + 1), &scan);
    while (status == OK && after < up_to && count < max &&
           (status = table_scan_next(&scan, &key, &value)) == OK) {
        struct unpacker place = unpacker_of(key);
        struct unpacker unpacker = unpacker_of(value);
        const bool here = unpack_u32(&place) == generation;
        const uint64_t seq = unpack_u64(&place);
        const bool wanted = unpack_u8(&unpacker) & tiers;
        const struct slice id = unpack_slice(&unpacker, ID_SIZE);

        if (!unpacked_all(&place) || !unpacked_all(&unpacker))
            return store_damaged_in(txn, generation);
        if (!here || seq > up_to)
            break;
        if (wanted)
            memcpy(out_ids[count++], id.data, ID_SIZE);
    }
    if (status != OK && status != NOT_FOUND)
        return status;
    *out_count = count;
    return OK;
}

/* --- reading ----------------------------------------------------------------------------- */

enum status store_get_row(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                          struct store_row *out)
{
    struct row_index index;
    struct store_row found;
    enum status status = index_get(txn, generation, id, &index);

    if (status != OK)
        return status;
    if (index.tiers == 0)
        return NOT_FOUND;
    memset(&found, 0, sizeof found);
    found.tiers = index.tiers;
    memcpy(found.id, id, ID_SIZE);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const unsigned here = index_tiers_at(&index, index.seq[tier]);
        struct change row;

        /* A row with both tiers was already read for the first tier. */
        if (!(index.tiers & (1u << tier)) || (tier > 0 && here == TIERS_BOTH))
            continue;
        if ((status = row_get(txn, generation, index.seq[tier], here, id, &row)) != OK)
            return status;
        found.type = row.type;
        for (int other = 0; other < TIERS_PUBLISHED; other++)
            if (here & (1u << other)) {
                found.seq[other] = row.seq;
                found.value[other] = row.value[other];
            }
        if (here & TIERS_HQ)
            memcpy(found.salt, row.salt, SALT_SIZE);
    }
    *out = found;
    return OK;
}

/* --- writing ----------------------------------------------------------------------------- */

/* Remove tiers from a row. Any remaining tier stays at the same sequence number.
 * `superseded` says that a newer row has taken the tiers over. */
static enum status row_reduce(struct store_txn *txn, uint32_t generation, uint64_t seq,
                              unsigned tiers, const uint8_t id[ID_SIZE], bool superseded)
{
    uint8_t buffer[ROW_KEY_SIZE];
    const struct slice key = row_key(buffer, generation, seq);
    struct change row;
    unsigned nil;
    enum status status;

    if ((status = row_get(txn, generation, seq, tiers, id, &row)) != OK)
        return status;
    nil = tiers_nil(&row);
    row.tiers &= ~tiers;
    if (row.tiers == 0 && superseded)
        status = table_scatter(txn, TABLE_RECORDS, key, SLICE_NONE, false);
    else if (row.tiers == 0)
        status = table_delete(txn, TABLE_RECORDS, key);
    else
        status = table_put(txn, TABLE_RECORDS, key, row_encode(&row, txn->store->writer.row));
    if (status == OK && (nil & tiers) != 0)
        status = removal_put(txn, key, nil & ~tiers, id);
    return status;
}

static enum status row_drop(struct store_txn *txn, uint32_t generation, uint64_t seq,
                            unsigned tiers, const uint8_t id[ID_SIZE], struct row_index *index)
{
    const enum status status = row_reduce(txn, generation, seq, tiers, id, false);

    index->tiers &= ~tiers;
    return status == OK ? index_put(txn, generation, id, index, INDEX_EXISTING) : status;
}

enum status row_drop_if_indexed(struct store_txn *txn, uint32_t generation, uint64_t seq,
                                unsigned tiers, const uint8_t id[ID_SIZE], bool *out_indexed)
{
    struct row_index index;
    bool is_sound = false;
    const enum status status = index_examine(txn, generation, id, &index, &is_sound);

    if (status != OK)
        return status;
    *out_indexed = is_sound && (tiers & ~index_tiers_at(&index, seq)) == 0;
    return *out_indexed ? row_drop(txn, generation, seq, tiers, id, &index) : OK;
}

enum status store_drop_row(struct store_txn *txn, uint32_t generation, unsigned tiers,
                           const uint8_t id[ID_SIZE])
{
    struct row_index index = { 0 };
    enum status status = index_get(txn, generation, id, &index);

    tiers &= index.tiers;
    for (int tier = 0; tier < TIERS_PUBLISHED && status == OK; tier++)
        if (tiers & (1u << tier)) {
            const unsigned here = index_tiers_at(&index, index.seq[tier]) & tiers;

            status = row_drop(txn, generation, index.seq[tier], here, id, &index);
            tiers &= ~here;
        }
    return status;
}

/* Assemble the new row from the change and, if it is already at the same sequence number, the
 * other tier. */
static enum status row_join(struct store_txn *txn, uint32_t generation,
                            const struct change *change, unsigned waiting, struct change *row)
{
    struct change there;
    enum status status;

    *row = *change;
    if (waiting == 0)
        return OK;
    if ((status = row_get(txn, generation, change->seq, waiting, change->id, &there)) != OK)
        return status;
    if (there.type != change->type)
        return INVALID;
    row->tiers |= waiting;
    if (waiting & TIERS_HQ)
        memcpy(row->salt, there.salt, SALT_SIZE);
    FOR_TIERS (tier, waiting)
        row->value[tier] = there.value[tier];
    return OK;
}

/* Remove the change's tiers from their older rows. */
static enum status leave_old(struct store_txn *txn, uint32_t generation,
                             const struct change *change, const struct row_index *index)
{
    unsigned left = change->tiers & index->tiers & ~index_tiers_at(index, change->seq);

    if (BUG(OLD_ROW_KEPT))
        return OK;
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const unsigned here = index_tiers_at(index, index->seq[tier]) & left;
        enum status status;

        if (!(here & (1u << tier)))
            continue;
        status = row_reduce(txn, generation, index->seq[tier], here, change->id, true);
        if (status != OK)
            return status;
        left &= ~here;
    }
    return OK;
}

static enum status check_change(const struct store_txn *txn, const struct change *change)
{
    ASSERT(change->tiers != 0 && (change->tiers & ~TIERS_BOTH) == 0);
    FOR_TIERS (tier, change->tiers)
        if (change->value[tier].size > RECORD_SIZE_MAX)
            return TOO_LARGE;
    /* Only tombstones may use the reserve, because they eventually free pages. */
    return tiers_nil(change) == change->tiers ? OK : space_check_growth(txn->store);
}

size_t store_rows_put(const struct store_txn *txn)
{
    return txn->handle != NULL && txn->writing ? txn->store->writer.rows : 0;
}

static enum status put_row(struct store_txn *txn, uint32_t generation,
                           const struct change *change, enum index_entry if_new)
{
    uint8_t buffer[ROW_KEY_SIZE];
    const struct slice key = row_key(buffer, generation, change->seq);
    struct row_index index;
    struct change row;
    struct slice value;
    unsigned here;
    unsigned nil;
    bool indexed;
    enum status status;

    ASSERT(generation != 0);
    if ((status = check_change(txn, change)) != OK ||
        (status = index_get(txn, generation, change->id, &index)) != OK)
        return status;
    txn->store->writer.rows++;
    here = index_tiers_at(&index, change->seq);
    if ((status = row_join(txn, generation, change, here & ~change->tiers, &row)) != OK)
        return status;
    nil = tiers_nil(&row);
    /* The change's values may point into the map, so copy them before the first write. */
    value = row_encode(&row, txn->store->writer.row);
    status = here != 0 ? table_put(txn, TABLE_RECORDS, key, value)
                       : table_insert(txn, TABLE_RECORDS, key, value);
    if (status != OK)
        return status == EXISTS ? INVALID : status; /* another id has this sequence number */
    if (nil != 0 || here != 0)
        status = removal_put(txn, key, nil, row.id);
    if (status != OK || (status = leave_old(txn, generation, &row, &index)) != OK)
        return status;
    FOR_TIERS (tier, change->tiers)
        index.seq[tier] = change->seq;
    indexed = index.tiers != 0;
    index.tiers |= change->tiers;
    return index_put(txn, generation, row.id, &index, indexed ? INDEX_EXISTING : if_new);
}

enum status store_put_row(struct store_txn *txn, uint32_t generation,
                          const struct change *change)
{
    return put_row(txn, generation, change, INDEX_NEW);
}

enum status store_put_unsorted_row(struct store_txn *txn, uint32_t generation,
                                   const struct change *change)
{
    return put_row(txn, generation, change, INDEX_NEW_UNSORTED);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* index.c - Maintain the table by_id, which maps a record's id to its rows.
 *
 * Unlike the rows, this table is written in random order. The value is form 1, then one or two
 * sequence numbers of 8 bytes each. These examples are for the id
 * 0190a1b2-c3d4-7e5f-8a6b-7c8d9eafb0c1 in generation 5:
 *
 *   key                         00000005 0190a1b2c3d47e5f8a6b7c8d9eafb0c1
 *   federation at 9             01 0000000000000009
 *   hq at 9                     02 0000000000000009
 *   both at 9                   03 0000000000000009
 *   federation at 12, hq at 9   07 000000000000000c 0000000000000009 */
#include "daemon/io/store/index.h"

#include "daemon/io/store/pack.h"
#include "daemon/io/store/table.h"

#include <string.h>

#define INDEX_SIZE_MAX (1 + 8 * TIERS_PUBLISHED)
#define FORM_SPLIT (4u | TIERS_BOTH)

static struct slice index_key(uint8_t buffer[INDEX_KEY_SIZE], uint32_t generation,
                              const uint8_t id[ID_SIZE])
{
    struct packer packer = { buffer };

    pack_u32(&packer, generation);
    pack_bytes(&packer, id, ID_SIZE);
    return slice_of(buffer, INDEX_KEY_SIZE);
}

enum status index_examine(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                          struct row_index *out_index, bool *out_sound)
{
    uint8_t key[INDEX_KEY_SIZE];
    struct slice value;
    struct unpacker unpacker;
    struct row_index index = { 0 };
    unsigned form;
    enum status status = table_get(txn, TABLE_BY_ID, index_key(key, generation, id), &value);

    if (status == NOT_FOUND) {
        *out_index = index;
        *out_sound = true;
        return OK;
    }
    if (status != OK)
        return status;
    unpacker = unpacker_of(value);
    form = unpack_u8(&unpacker);
    index.tiers = form & TIERS_BOTH;
    index.seq[0] = unpack_u64(&unpacker);
    index.seq[1] = form == FORM_SPLIT ? unpack_u64(&unpacker) : index.seq[0];
    *out_sound = unpacked_all(&unpacker) && index.tiers != 0 &&
                 (form == FORM_SPLIT || form == index.tiers);
    *out_index = index;
    return OK;
}

enum status index_get(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                      struct row_index *out_index)
{
    bool is_sound = false;
    const enum status status = index_examine(txn, generation, id, out_index, &is_sound);

    return status == OK && !is_sound ? store_damaged_in(txn, generation) : status;
}

enum status index_put(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                      const struct row_index *index, enum index_entry entry)
{
    uint8_t key[INDEX_KEY_SIZE];
    uint8_t value[INDEX_SIZE_MAX];
    struct packer packer = { value };
    struct slice packed;

    if (index->tiers == 0)
        return table_delete(txn, TABLE_BY_ID, index_key(key, generation, id));
    if (index->tiers == TIERS_BOTH && index->seq[0] != index->seq[1]) {
        pack_u8(&packer, FORM_SPLIT);
        pack_u64(&packer, index->seq[0]);
        pack_u64(&packer, index->seq[1]);
    } else {
        pack_u8(&packer, index->tiers);
        pack_u64(&packer, index->seq[index->tiers & TIERS_FEDERATION ? 0 : 1]);
    }
    packed = slice_of(value, (size_t)(packer.at - value));
    return entry != INDEX_NEW
               ? table_scatter(txn, TABLE_BY_ID, index_key(key, generation, id), packed,
                               entry == INDEX_NEW_UNSORTED)
               : table_put(txn, TABLE_BY_ID, index_key(key, generation, id), packed);
}

enum status store_next_id(struct store_txn *txn, uint32_t generation,
                          const uint8_t after[ID_SIZE], uint8_t out_id[ID_SIZE])
{
    uint8_t from[INDEX_KEY_SIZE + 1] = { 0 }; /* the extra NUL skips the key itself */
    struct unpacker unpacker;
    struct slice key;
    struct slice value;
    enum status status;

    (void)index_key(from, generation, after);
    if ((status = table_seek(txn, TABLE_BY_ID, slice_of(from, sizeof from), &key, &value)) !=
        OK)
        return status;
    unpacker = unpacker_of(key);
    if (unpack_u32(&unpacker) != generation)
        return NOT_FOUND;
    unpack_bytes(&unpacker, out_id, ID_SIZE);
    return unpacked_all(&unpacker) && memcmp(out_id, after, ID_SIZE) > 0
               ? OK
               : store_damaged_in(txn, generation);
}

unsigned index_tiers_at(const struct row_index *index, uint64_t seq)
{
    unsigned tiers = 0;

    FOR_TIERS (tier, index->tiers)
        if (index->seq[tier] == seq)
            tiers |= 1u << tier;
    return tiers;
}

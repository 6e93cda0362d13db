/* SPDX-License-Identifier: MPL-2.0 */
/* sum.c - Store the digest sum of each tier of a generation.
 *
 * sums: generation 4, tier 1 -> the 2,064-byte format of digest.h. That is 1,024 lanes of 16
 * bits, the number of records, and the size of their leaves in bytes. This example is the hq
 * tier of generation 5, with 3 records of 195 bytes in total and all lanes zero:
 *
 *   key     00000005 01
 *   value   0000 ... 0000 0000000000000003 00000000000000c3 */
#include "daemon/io/store/sum.h"

#include "daemon/io/store/pack.h"
#include "daemon/io/store/table.h"

#define SUM_KEY_SIZE 5

static struct slice sum_key(uint8_t buffer[SUM_KEY_SIZE], uint32_t generation, enum tier tier)
{
    struct packer packer = { buffer };

    ASSERT(tier < TIERS_PUBLISHED);
    pack_u32(&packer, generation);
    pack_u8(&packer, tier);
    return slice_of(buffer, SUM_KEY_SIZE);
}

enum status store_get_sum(struct store_txn *txn, uint32_t generation, enum tier tier,
                          struct digest_sum *out)
{
    uint8_t key[SUM_KEY_SIZE];
    struct slice value;
    enum status status = table_get(txn, TABLE_SUMS, sum_key(key, generation, tier), &value);

    if (status == NOT_FOUND) {
        digest_sum_clear(out);
        return OK;
    }
    if (status != OK)
        return status;
    if (value.size != DIGEST_SUM_STORED_SIZE)
        return store_damaged_in(txn, generation);
    digest_sum_load(value.data, out);
    return OK;
}

enum status store_put_sum(struct store_txn *txn, uint32_t generation, enum tier tier,
                          const struct digest_sum *sum)
{
    uint8_t key[SUM_KEY_SIZE];
    uint8_t value[DIGEST_SUM_STORED_SIZE];

    ASSERT(generation != 0);
    digest_sum_store(sum, value);
    return table_put(txn, TABLE_SUMS, sum_key(key, generation, tier),
                     slice_of(value, sizeof value));
}

enum status sum_forget(struct store_txn *txn, uint32_t generation, enum tier tier)
{
    uint8_t key[SUM_KEY_SIZE];

    return table_delete(txn, TABLE_SUMS, sum_key(key, generation, tier));
}

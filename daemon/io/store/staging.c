/* SPDX-License-Identifier: MPL-2.0 */
/* staging.c - Store the progress of staged fetches, so that a crash loses at most one chunk.
 *
 * builds: origin 16, tiers 1 -> generation 4, peer 32, epoch 8, since 8, base 8, reached 8,
 * rows 8, copied_to 8, size of the final head 2, head.
 *
 * This example is a snapshot of both tiers of fr, staged in generation 6 from the peer with the
 * key 11 11 ... 11. It has epoch 1, base 9, 2 rows up to sequence number 4, and no head yet:
 *
 *   key     66720000000000000000000000000000 03
 *   value   00000006 1111111111111111111111111111111111111111111111111111111111111111
 *           0000000000000001 0000000000000000 0000000000000009 0000000000000004
 *           0000000000000002 0000000000000000 0000 */
#include "daemon/io/store.h"

#include "daemon/io/store/pack.h"
#include "daemon/io/store/table.h"

#include <string.h>

#define STAGING_KEY_SIZE (ORIGIN_KEY_SIZE + 1)
#define STAGING_SIZE_MAX (4 + KEY_SIZE + 6 * 8 + 2 + SIGNED_HEAD_SIZE_MAX)

static struct slice staging_key(uint8_t buffer[STAGING_KEY_SIZE], const char *origin,
                                unsigned tiers)
{
    struct packer packer = { buffer };

    pack_origin(&packer, origin);
    pack_u8(&packer, tiers);
    return slice_of(buffer, STAGING_KEY_SIZE);
}

static enum status staging_decode(struct store_txn *txn, struct slice key, struct slice value,
                                  struct store_staging *out)
{
    struct unpacker place = unpacker_of(key);
    struct unpacker unpacker = unpacker_of(value);

    memset(out, 0, sizeof *out);
    if (!unpack_origin(&place, out->origin))
        return store_damaged(txn);
    out->tiers = unpack_u8(&place);
    out->generation = unpack_u32(&unpacker);
    unpack_bytes(&unpacker, out->peer, KEY_SIZE);
    out->epoch = unpack_u64(&unpacker);
    out->since = unpack_u64(&unpacker);
    out->base = unpack_u64(&unpacker);
    out->reached = unpack_u64(&unpacker);
    out->rows = unpack_u64(&unpacker);
    out->copied_to = unpack_u64(&unpacker);
    unpack_signed_head(&unpacker, &out->head);
    return unpacked_all(&place) && unpacked_all(&unpacker) ? OK : store_damaged(txn);
}

static enum status staging_result(struct store_txn *txn, enum status status, struct slice key,
                                  struct slice value, struct store_staging *out)
{
    struct store_staging staging;

    if (status == OK)
        status = staging_decode(txn, key, value, &staging);
    if (status == OK)
        *out = staging;
    return status;
}

enum status store_get_staging(struct store_txn *txn, const char *origin, unsigned tiers,
                              struct store_staging *out)
{
    uint8_t buffer[STAGING_KEY_SIZE];
    const struct slice key = staging_key(buffer, origin, tiers);
    struct slice value;
    const enum status status = table_get(txn, TABLE_STAGING, key, &value);

    return staging_result(txn, status, key, value, out);
}

enum status store_put_staging(struct store_txn *txn, const struct store_staging *staging)
{
    uint8_t key[STAGING_KEY_SIZE];
    uint8_t value[STAGING_SIZE_MAX];
    struct packer packer = { value };

    pack_u32(&packer, staging->generation);
    pack_bytes(&packer, staging->peer, KEY_SIZE);
    pack_u64(&packer, staging->epoch);
    pack_u64(&packer, staging->since);
    pack_u64(&packer, staging->base);
    pack_u64(&packer, staging->reached);
    pack_u64(&packer, staging->rows);
    pack_u64(&packer, staging->copied_to);
    pack_signed_head(&packer, &staging->head);
    return table_put(txn, TABLE_STAGING, staging_key(key, staging->origin, staging->tiers),
                     slice_of(value, (size_t)(packer.at - value)));
}

enum status store_delete_staging(struct store_txn *txn, const char *origin, unsigned tiers)
{
    uint8_t key[STAGING_KEY_SIZE];

    return table_delete(txn, TABLE_STAGING, staging_key(key, origin, tiers));
}

enum status store_next_staging(struct store_txn *txn, const char *after_origin,
                               unsigned after_tiers, struct store_staging *out)
{
    uint8_t buffer[STAGING_KEY_SIZE];
    struct slice key;
    struct slice value;
    enum status status;

    staging_key(buffer, after_origin, after_tiers + 1);
    status = table_seek(txn, TABLE_STAGING, slice_of(buffer, sizeof buffer), &key, &value);
    return staging_result(txn, status, key, value, out);
}

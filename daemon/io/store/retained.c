/* SPDX-License-Identifier: MPL-2.0 */
/* retained.c - Store the retained states of closed epochs, and the origin's notes on offers.
 *
 * kept: a state that this node retains until its origin has reviewed it. This example is fr's
 * state in epoch 1 at the head with hash 01..01. It is in generation 7, has the federation
 * tier, and its signed head has 3 bytes:
 *
 *   key     66720000000000000000000000000000 0000000000000001 0101..01
 *   value   00000007 01 0003 aabbcc
 *                    tiers and flags
 *
 * offered: at the origin, a record that a peer offered. In this example, the highest offer was
 * at (1, 5), was written again at sequence number 9, and lacked the hq tier:
 *
 *   key     0190a1b2c3d47e5f8a6b7c8d9eafb0c1
 *   value   0000000000000001 0000000000000005 0000000000000009 00 */
#include "daemon/io/store.h"

#include "daemon/io/store/pack.h"
#include "daemon/io/store/table.h"

#include <string.h>

#define RETAINED_KEY_SIZE (ORIGIN_KEY_SIZE + 8 + HASH_SIZE)
#define OFFERED_SIZE 25

static struct slice retained_key(uint8_t buffer[RETAINED_KEY_SIZE], const char *origin,
                                 uint64_t epoch, const uint8_t hash[HASH_SIZE])
{
    struct packer packer = { buffer };

    pack_origin(&packer, origin);
    pack_u64(&packer, epoch);
    pack_bytes(&packer, hash, HASH_SIZE);
    return slice_of(buffer, RETAINED_KEY_SIZE);
}

static enum status retained_decode(struct store_txn *txn, struct slice key, struct slice value,
                                   struct store_retained *out)
{
    struct unpacker place = unpacker_of(key);
    struct unpacker unpacker = unpacker_of(value);
    struct store_retained retained;
    uint8_t tiers_and_flags;

    memset(&retained, 0, sizeof retained);
    if (!unpack_origin(&place, retained.origin))
        return store_damaged(txn);
    retained.epoch = unpack_u64(&place);
    unpack_bytes(&place, retained.hash, HASH_SIZE);
    retained.generation = unpack_u32(&unpacker);
    tiers_and_flags = unpack_u8(&unpacker);
    retained.tiers = tiers_and_flags & TIERS_BOTH;
    retained.flags = tiers_and_flags & ~TIERS_BOTH;
    unpack_signed_head(&unpacker, &retained.head);
    if (!unpacked_all(&place) || !unpacked_all(&unpacker))
        return store_damaged(txn);
    *out = retained;
    return OK;
}

enum status store_get_retained(struct store_txn *txn, const char *origin, uint64_t epoch,
                               const uint8_t hash[HASH_SIZE], struct store_retained *out)
{
    uint8_t buffer[RETAINED_KEY_SIZE];
    const struct slice key = retained_key(buffer, origin, epoch, hash);
    struct slice value;
    const enum status status = table_get(txn, TABLE_RETAINED, key, &value);

    return status == OK ? retained_decode(txn, key, value, out) : status;
}

enum status store_put_retained(struct store_txn *txn, const struct store_retained *retained)
{
    uint8_t buffer[RETAINED_KEY_SIZE];
    uint8_t value[4 + 1 + 2 + SIGNED_HEAD_SIZE_MAX];
    struct packer packer = { value };

    pack_u32(&packer, retained->generation);
    pack_u8(&packer, retained->tiers | retained->flags);
    pack_signed_head(&packer, &retained->head);
    return table_put(txn, TABLE_RETAINED,
                     retained_key(buffer, retained->origin, retained->epoch, retained->hash),
                     slice_of(value, (size_t)(packer.at - value)));
}

enum status store_delete_retained(struct store_txn *txn, const struct store_retained *retained)
{
    uint8_t buffer[RETAINED_KEY_SIZE];

    return table_delete(
        txn, TABLE_RETAINED,
        retained_key(buffer, retained->origin, retained->epoch, retained->hash));
}

enum status store_next_retained(struct store_txn *txn, const struct store_retained *after,
                                struct store_retained *out)
{
    uint8_t from[RETAINED_KEY_SIZE + 1] = { 0 };
    struct slice key;
    struct slice value;
    enum status status;

    /* Appending a NUL gives the smallest key above the given one. */
    if (after != NULL)
        (void)retained_key(from, after->origin, after->epoch, after->hash);
    status = table_seek(txn, TABLE_RETAINED, slice_of(from, after == NULL ? 0 : sizeof from),
                        &key, &value);
    return status == OK ? retained_decode(txn, key, value, out) : status;
}

/* --- at the origin ------------------------------------------------------------------------ */

enum status store_get_offered(struct store_txn *txn, const uint8_t id[ID_SIZE],
                              struct store_offered *out)
{
    struct slice value;
    struct unpacker unpacker;
    struct store_offered offered;
    const enum status status = table_get(txn, TABLE_OFFERED, slice_of(id, ID_SIZE), &value);

    if (status == NOT_FOUND) {
        memset(out, 0, sizeof *out);
        return OK;
    }
    if (status != OK)
        return status;
    unpacker = unpacker_of(value);
    offered.epoch = unpack_u64(&unpacker);
    offered.seq = unpack_u64(&unpacker);
    offered.put_seq = unpack_u64(&unpacker);
    offered.with_hq = unpack_u8(&unpacker) != 0;
    if (!unpacked_all(&unpacker))
        return store_damaged(txn);
    *out = offered;
    return OK;
}

enum status store_put_offered(struct store_txn *txn, const uint8_t id[ID_SIZE],
                              const struct store_offered *offered)
{
    uint8_t value[OFFERED_SIZE];
    struct packer packer = { value };

    pack_u64(&packer, offered->epoch);
    pack_u64(&packer, offered->seq);
    pack_u64(&packer, offered->put_seq);
    pack_u8(&packer, offered->with_hq);
    return table_put(txn, TABLE_OFFERED, slice_of(id, ID_SIZE), slice_of(value, sizeof value));
}

enum status store_delete_offered(struct store_txn *txn, const uint8_t id[ID_SIZE])
{
    return table_delete(txn, TABLE_OFFERED, slice_of(id, ID_SIZE));
}

enum status store_forget_offered(struct store_txn *txn, size_t max, bool *out_more)
{
    for (size_t i = 0; i < max; i++) {
        uint8_t id[ID_SIZE];
        struct slice key;
        struct slice value;
        enum status status = table_seek(txn, TABLE_OFFERED, SLICE_NONE, &key, &value);

        if (status == NOT_FOUND) {
            *out_more = false;
            return OK;
        }
        if (status == OK && key.size != ID_SIZE)
            status = store_damaged(txn);
        if (status != OK)
            return status;
        memcpy(id, key.data, ID_SIZE);
        if ((status = table_delete(txn, TABLE_OFFERED, slice_of(id, ID_SIZE))) != OK)
            return status;
    }
    *out_more = true;
    return OK;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* membership.c - Read and write the record of which federation and chapter a directory belongs
 * to. */
#include "daemon/program/membership.h"

#include "daemon/io/directory.h"
#include "daemon/io/identity.h"
#include "daemon/io/store.h"
#include "daemon/turn/meta.h"

#include <string.h>

static enum status get_membership(struct store_txn *txn, struct membership *membership)
{
    uint64_t minimal = 0;
    struct slice value;
    enum status status;

    if ((status = store_get_meta(txn, META_GENESIS, &value)) != OK)
        return status;
    if (value.size > sizeof membership->genesis)
        return STORE_DAMAGED;
    memcpy(membership->genesis, value.data, value.size);
    membership->genesis_size = value.size;
    if ((status = store_get_meta(txn, META_HQ_CURVE, &value)) != OK)
        return status == NOT_FOUND ? STORE_DAMAGED : status;
    if (value.size != KEY_SIZE)
        return STORE_DAMAGED;
    memcpy(membership->hq_curve, value.data, KEY_SIZE);
    if ((status = store_get_meta_text(txn, META_CODE, membership->code, CODE_SIZE)) != OK ||
        (status = store_get_meta_text(txn, META_HQ_ADDRESS, membership->hq_address,
                                      ADDRESS_SIZE)) != OK ||
        (status = store_get_meta_text(txn, META_LISTEN, membership->listen, ADDRESS_SIZE)) !=
            OK ||
        (status = store_get_meta_text(txn, META_ADVERTISE, membership->advertise,
                                      ADDRESS_SIZE)) != OK ||
        (status = store_get_meta_uint(txn, META_FLOOR_EPOCH, &membership->floor_epoch)) != OK ||
        (status = store_get_meta_uint(txn, META_TIERS_MINIMAL, &minimal)) != OK)
        return status;
    membership->minimal = minimal != 0;
    return store_get_meta_uint(txn, META_FLOOR_SEQ, &membership->floor_seq);
}

enum status membership_load(const char *dir, struct membership *out_membership)
{
    CLEANUP(store_close) struct store *store = NULL;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct membership membership;
    enum status status;

    memset(&membership, 0, sizeof membership);
    if ((status = store_open(dir, STORE_SIZE_DEFAULT, &store)) != OK ||
        (status = store_begin_read(store, &txn)) != OK ||
        (status = get_membership(&txn, &membership)) != OK)
        return status;
    *out_membership = membership;
    return OK;
}

static enum status put_text(struct store_txn *txn, const char *name, const char *text)
{
    return store_put_meta(txn, name, slice_of_text(text));
}

static enum status put_membership(struct store_txn *txn, const struct membership *membership)
{
    enum status status;

    if ((status = store_put_meta(txn, META_GENESIS,
                                 slice_of(membership->genesis, membership->genesis_size))) !=
            OK ||
        (status = store_put_meta(txn, META_HQ_CURVE,
                                 slice_of(membership->hq_curve, KEY_SIZE))) != OK ||
        (status = put_text(txn, META_CODE, membership->code)) != OK ||
        (status = put_text(txn, META_HQ_ADDRESS, membership->hq_address)) != OK ||
        (status = put_text(txn, META_LISTEN, membership->listen)) != OK ||
        (status = put_text(txn, META_ADVERTISE, membership->advertise)) != OK ||
        (status = store_put_meta_uint(txn, META_FLOOR_EPOCH, membership->floor_epoch)) != OK)
        return status;
    if (membership->minimal && (status = store_put_meta_uint(txn, META_TIERS_MINIMAL, 1)) != OK)
        return status;
    return store_put_meta_uint(txn, META_FLOOR_SEQ, membership->floor_seq);
}

enum status membership_store(const char *dir, const struct membership *membership)
{
    CLEANUP(store_close) struct store *store = NULL;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status = store_create(dir);

    if (status != OK && status != EXISTS)
        return status;
    if ((status = store_open(dir, STORE_SIZE_DEFAULT, &store)) != OK ||
        (status = store_begin_write(store, &txn)) != OK ||
        (status = put_membership(&txn, membership)) != OK)
        return status;
    return store_commit_turn(&txn);
}

enum status membership_look(const char *dir, int *lock, struct membership *out_membership)
{
    long pid = 0;
    const enum status status = directory_lock(dir, lock, &pid);

    return status != OK ? status : membership_load(dir, out_membership);
}

enum status membership_make_keys(const char *dir, int *lock, struct identity *out_identity)
{
    CLEANUP(identity_wipe) struct identity identity = { 0 };
    struct membership membership;
    long pid = 0;
    enum status status = identity_create(dir, &identity);

    if (status == EXISTS)
        status = identity_load(dir, &identity);
    /* Another process may have created and initialized DIR since membership_look(). */
    if (status == OK && *lock < 0 && (status = directory_lock(dir, lock, &pid)) == OK &&
        membership_load(dir, &membership) != NOT_FOUND)
        status = LOCKED;
    if (status == OK)
        *out_identity = identity;
    return status;
}

void membership_fingerprint(const struct membership *membership,
                            char out_text[FINGERPRINT_SIZE])
{
    uint8_t federation[HASH_SIZE];
    char *at = out_text;

    genesis_federation(slice_of(membership->genesis, membership->genesis_size), federation);
    for (size_t i = 0; i < HASH_SIZE; i += 2) {
        if (i != 0)
            *at++ = ' ';
        hex_format(federation + i, 2, at);
        at += 4;
    }
}

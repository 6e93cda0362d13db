/* SPDX-License-Identifier: MPL-2.0 */
/* origin.c - Store "origin.<hash of the id>" -> enum member_origin in the meta table. */
#include "daemon/gate/origin.h"
#include "daemon/own/batch.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <sodium.h>
#include <string.h>

/* A note can outlive its member, who may be erased later, so it lacks the id. */
static void name_of(const uint8_t id[ID_SIZE], char out[META_NAME_SIZE])
{
    uint8_t hash[crypto_generichash_BYTES_MIN];

    (void)crypto_generichash(hash, sizeof hash, id, ID_SIZE, NULL, 0);
    hex_format(hash, sizeof hash, stpcpy(out, META_ORIGIN));
}

enum member_origin origin_get(struct store_txn *txn, const uint8_t id[ID_SIZE])
{
    char name[META_NAME_SIZE];
    uint64_t origin = 0;

    name_of(id, name);
    return store_get_meta_uint(txn, name, &origin) == OK && origin <= ORIGIN_RECOVERED
               ? (enum member_origin)origin
               : ORIGIN_OUTSIDE;
}

enum status origin_put(struct store_txn *txn, const uint8_t id[ID_SIZE],
                       enum member_origin origin)
{
    char name[META_NAME_SIZE];

    name_of(id, name);
    return origin == ORIGIN_UNNOTED ? store_delete_meta(txn, name)
                                    : store_put_meta_uint(txn, name, origin);
}

enum status origin_note(struct node *node, const struct write_op *op, const uint8_t id[ID_SIZE])
{
    if (op->remove) /* a restore needs the note again */
        return op->source == FROM_ERASURE ? origin_put(&node->turn->txn, id, ORIGIN_UNNOTED)
                                          : OK;
    if (fields_is_present(&node->batch->scratch) || op->source == FROM_LIST ||
        op->source == FROM_MIRROR || op->source == FROM_REVIEW || op->source == FROM_RECOVERY ||
        op->source == FROM_UNDO)
        return OK;
    return origin_put(&node->turn->txn, id, ORIGIN_OUTSIDE);
}

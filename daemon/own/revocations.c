/* SPDX-License-Identifier: MPL-2.0 */
/* revocations.c - Queue revocations until the node may sign, and look them up. */
#include "daemon/own/revocations.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/record.h"

#include <sodium.h>

static void id_of(struct slice credential, uint8_t out[ID_SIZE])
{
    (void)crypto_generichash(out, ID_SIZE, credential.data, credential.size, NULL, 0);
    typed_records_mark_id(RECORD_REVOCATION, out);
}

enum status revocations_add(struct node *node, struct slice credential)
{
    char key[META_NAME_SIZE];
    uint8_t id[ID_SIZE];

    id_of(credential, id);
    uuid_format(id, stpcpy(key, META_REVOKED));
    return store_put_meta_uint(&node->turn->txn, key, 1);
}

enum status revocations_publish(struct node *node)
{
    struct store_txn *txn = &node->turn->txn;
    char key[META_NAME_SIZE] = "";
    uint8_t id[ID_SIZE];
    struct slice value;
    enum status status = OK;

    while (status == OK && store_next_meta(txn, META_REVOKED, key, key, &value) == OK)
        if (uuid_parse(slice_of_text(key + strlen(META_REVOKED)), id) &&
            (status = typed_records_put(node, RECORD_REVOCATION, id, slice_of_text("\x80"),
                                        SLICE_NONE)) == OK)
            status = store_delete_meta(txn, key);
    return status;
}

static enum status apply_to(struct node *node, const char *prefix)
{
    char key[META_NAME_SIZE] = "";
    struct change record;
    struct slice value;
    enum status status;

    while ((status = store_next_meta(&node->turn->txn, prefix, key, key, &value)) == OK) {
        id_of(value, record.id);
        if (typed_records_get(node, node->feeds->own, RECORD_REVOCATION, record.id, &record) &&
            (status = store_delete_meta(&node->turn->txn, key)) != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

enum status revocations_apply(struct node *node)
{
    const enum status status = apply_to(node, META_WEB_LINK);

    return status == OK ? apply_to(node, META_API_TOKEN) : status;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* backup_key.c - Find the backup key in the store, in the genesis or in the waiting file. */
#include "daemon/turn/backup_key.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <sodium.h>
#include <string.h>

static enum status read_key(struct store_txn *txn, const char *name,
                            char out[AGE_RECIPIENT_SIZE])
{
    uint8_t key[AGE_KEY_SIZE];
    struct slice text;
    const enum status status = store_get_meta(txn, name, &text);

    if (status == NOT_FOUND) {
        out[0] = '\0';
        return OK;
    }
    if (status != OK)
        return status;
    if (!age_recipient_parse(text, key))
        return STORE_DAMAGED;
    age_recipient_format(key, out);
    return OK;
}

enum status backup_key_chosen(struct store_txn *txn, char out[AGE_RECIPIENT_SIZE])
{
    return read_key(txn, META_BACKUP_KEY, out);
}

enum status backup_key_read(struct store_txn *txn, char out[AGE_RECIPIENT_SIZE])
{
    const enum status status = backup_key_chosen(txn, out);

    return status == OK && out[0] == '\0' ? read_key(txn, META_SAVED_KEY, out) : status;
}

bool backup_key_waits(const struct node *node, struct store_txn *txn)
{
    char key[AGE_RECIPIENT_SIZE];

    return !node->self->is_hq && backup_key_read(txn, key) == OK && key[0] == '\0';
}

enum status backup_key_of_paper(const struct node *node, struct store_txn *txn,
                                char out[AGE_RECIPIENT_SIZE])
{
    CLEANUP(age_key_wipe) struct age_key_pair waiting = { 0 };
    uint8_t key[AGE_KEY_SIZE];
    enum status status;

    if (node->self->is_hq) {
        if (crypto_sign_ed25519_pk_to_curve25519(key, node->self->genesis.recovery_key) != 0)
            return NOT_FOUND;
        age_recipient_format(key, out);
        return OK;
    }
    if ((status = backup_key_read(txn, out)) != OK || out[0] != '\0')
        return status;
    if (identity_waiting_backup_key(node->self->dir, &waiting) != OK)
        return NOT_FOUND;
    memcpy(out, waiting.recipient, AGE_RECIPIENT_SIZE);
    return OK;
}

enum status backup_key_of_files(const struct node *node, struct store_txn *txn,
                                char out[AGE_RECIPIENT_SIZE])
{
    const enum status status = backup_key_chosen(txn, out);

    return status == OK && out[0] == '\0' ? backup_key_of_paper(node, txn, out) : status;
}

void backup_key_settle(struct node *node)
{
    CLEANUP(age_key_wipe) struct age_key_pair waiting = { 0 };
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    char key[AGE_RECIPIENT_SIZE];

    node->pending_work->backup_key_saved = false;
    store_abort(&node->turn->txn);
    if (node->self->is_hq || store_begin_read(node->turn->store, &txn) != OK ||
        backup_key_read(&txn, key) != OK)
        return;
    const enum status status = key[0] == '\0'
                                   ? identity_waiting_backup_key(node->self->dir, &waiting)
                                   : identity_delete_backup_key(node->self->dir);

    if (status != OK)
        log_event(LOG_WARNING,
                  "event=backup_key_failed status=%s remedy=\"check the free space and the "
                  "permissions of %s/keys\"",
                  status_name(status), node->self->dir);
}

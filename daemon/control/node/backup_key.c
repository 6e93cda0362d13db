/* SPDX-License-Identifier: MPL-2.0 */
/* backup_key.c - Handle the commands that show, confirm and replace the backup key.
 *
 * "keys.waiting" and "keys.confirm" hand over the key that a chapter has made.  For
 * "keys.backup", the client creates the key pair, so the daemon never sees the secret.  The key
 * is local and unsigned, so a node that accepts no edits can still set it. */
#include "daemon/turn/backup_key.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

static enum status store_key(struct request *request, const char *name, struct slice recipient,
                             struct mp_writer *writer)
{
    struct node *node = request->node;
    struct store_txn *txn = turn_write(node);
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    if ((status = turn_check(node, store_put_meta(txn, name, recipient))) != OK)
        return status;
    node->pending_work->backup_key_saved = true;
    log_event(LOG_NOTICE, "event=backup_key_set uid=%lld", (long long)request->uid);
    const size_t map = mp_map_begin(writer);
    value_write_key_text(writer, "backup_key", recipient);
    mp_map_end(writer, map);
    return OK;
}

enum status control_keys_backup(struct request *request, struct mp_writer *writer)
{
    const struct slice recipient = ARGUMENT(request, recipient)->text;
    struct node *node = request->node;
    char before[AGE_RECIPIENT_SIZE] = "";
    uint8_t key[AGE_KEY_SIZE];
    struct store_txn *txn;
    enum status status;

    if (!age_recipient_parse(recipient, key))
        return request_error(request, INVALID, "give a public key that starts with age1",
                             "the recipient is not an X25519 public key of the age format");
    if ((status = request_read(request, &txn)) != OK)
        return status;
    turn_begin_taking(node); /* a damaged key may be replaced */
    status = backup_key_read(txn, before);
    turn_end_taking(node);
    if (status != OK && status != STORE_DAMAGED)
        return request_store_error(request, status);
    if (before[0] != '\0' && !slice_is_text(recipient, before) &&
        !ARGUMENT(request, confirm)->flag)
        return request_error(request, EXISTS, "chapterctl keys backup --replace",
                             "this node already has a backup key, so nothing was changed");
    return store_key(request, META_BACKUP_KEY, recipient, writer);
}

/* Leave `out_key` as it is if no key waits. */
static enum status load_waiting(struct request *request, struct age_key_pair *out_key)
{
    struct store_txn *txn;
    enum status status = request_read(request, &txn);

    if (status != OK || !backup_key_waits(request->node, txn) ||
        (status = identity_waiting_backup_key(request->node->self->dir, out_key)) == OK)
        return status;
    return request_error(request, status,
                         "check the free space and the permissions of the node's folder keys",
                         "the backup key cannot be stored or read: %s", status_text(status));
}

enum status control_keys_waiting(struct request *request, struct mp_writer *writer)
{
    CLEANUP(age_key_wipe) struct age_key_pair key = { 0 };
    const enum status status = load_waiting(request, &key);

    if (status != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    value_write_key_text(writer, "backup_key", slice_of_text(key.recipient));
    value_write_key_text(writer, "secret", slice_of_text(key.identity));
    mp_map_end(writer, map);
    return OK;
}

enum status control_keys_confirm(struct request *request, struct mp_writer *writer)
{
    CLEANUP(age_key_wipe) struct age_key_pair key = { 0 };
    const enum status status = load_waiting(request, &key);

    if (status != OK)
        return status;
    if (key.identity[0] == '\0')
        return request_refuse(request, REFUSAL("no-key-waits"), NOT_FOUND,
                              "chapterctl keys show",
                              "no backup key waits here. Someone else may have saved or "
                              "replaced it.");
    if (!age_key_ends_with(&key, ARGUMENT(request, secret)->text))
        return request_refuse(request, REFUSAL("key-mistyped"), INVALID,
                              "compare your copy with the key, and try again",
                              "those are not the last eight characters of the backup key");
    return store_key(request, META_SAVED_KEY, slice_of_text(key.recipient), writer);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* backup_key.c - Handle "keys.backup", which sets the public key for this node's backups.
 *
 * The client creates the key pair, so the daemon never sees the secret.  The key is local and
 * unsigned, so a node that accepts no edits can still set it. */
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/turn/backup.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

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
    if ((txn = turn_write(node)) == NULL)
        return node->turn->error;
    if ((status = turn_check(node, store_put_meta(txn, META_BACKUP_KEY, recipient))) != OK)
        return status;
    log_event(LOG_NOTICE, "event=backup_key_set key=%.*s uid=%lld", (int)recipient.size,
              (const char *)recipient.data, (long long)request->uid);
    const size_t map = mp_map_begin(writer);
    value_write_key_text(writer, "backup_key", recipient);
    mp_map_end(writer, map);
    return OK;
}

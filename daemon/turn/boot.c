/* SPDX-License-Identifier: MPL-2.0 */
/* boot.c - Count the starts of the daemon in the store. */
#include "daemon/turn/boot.h"

#include "daemon/io/store.h"
#include "daemon/turn/full.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

/* Commit the count before any heartbeat is sent, so that (boot, counter) never repeats. */
static enum status put_boot(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status;

    store_abort(&node->turn->txn);
    if ((status = store_begin_write(node->turn->store, &txn)) != OK ||
        (status = store_get_meta_uint(&txn, META_BOOT, &node->self->boot)) != OK ||
        (status = store_put_meta_uint(&txn, META_BOOT, ++node->self->boot)) != OK)
        return status;
    return BUG(BOOT_NOT_COUNTED) ? OK : store_commit_turn(&txn);
}

enum status boot_count(struct node *node)
{
    const enum status status = put_boot(node);

    node->self->boot_counted = status == OK;
    if (status == OK)
        full_note_commit(node);
    if (status != NO_SPACE)
        return status;
    full_note(node, status);
    return OK;
}

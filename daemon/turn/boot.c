/* SPDX-License-Identifier: MPL-2.0 */
/* boot.c - Count the starts of the daemon in the store. */
#include "daemon/turn/boot.h"

#include "daemon/io/clock.h"
#include "daemon/io/store.h"
#include "daemon/turn/full.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#define START_COUNTS_S 300 /* starts that are further apart do not add up */
#define STARTS_MANY 10

/* Each start moves a stored time ahead, so its lead over the clock counts the recent starts. A
 * lead that is too large comes from a clock that was set back. */
static enum status count_recent(struct node *node, struct store_txn *txn)
{
    const uint64_t now_s = clock_wall_s();
    const uint64_t most_s = now_s + (STARTS_MANY + 1) * START_COUNTS_S;
    uint64_t until_s = 0;
    const enum status status = store_get_meta_uint(txn, META_STARTS_S, &until_s);

    if (status != OK)
        return status;
    until_s = (until_s > now_s && until_s <= most_s ? until_s : now_s) + START_COUNTS_S;
    node->self->keeps_restarting = until_s > now_s + STARTS_MANY * START_COUNTS_S;
    return store_put_meta_uint(txn, META_STARTS_S, until_s < most_s ? until_s : most_s);
}

/* Commit the count before any heartbeat is sent, so that (boot, counter) never repeats. */
static enum status put_boot(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status;

    store_abort(&node->turn->txn);
    if ((status = store_begin_write(node->turn->store, &txn)) != OK ||
        (status = store_get_meta_uint(&txn, META_BOOT, &node->self->boot)) != OK ||
        (status = store_put_meta_uint(&txn, META_BOOT, ++node->self->boot)) != OK ||
        (status = count_recent(node, &txn)) != OK)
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

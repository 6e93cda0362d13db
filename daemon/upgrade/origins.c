/* SPDX-License-Identifier: MPL-2.0 */
/* origins.c - Make the notes of gate/origin.h from the history. */
#include "daemon/gate/origin.h"
#include "daemon/own/history.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/steps.h"

/* An addition is an import's if a mark follows it. */
enum status upgrade_origins(struct node *node)
{
    struct store_txn *txn = &node->turn->txn;
    struct store_history_entry stored = { .number = 0 };
    struct history_entry entry;
    enum status status = OK;

    while (status == OK && (status = store_next_history(txn, stored.number, &stored)) == OK) {
        if (stored.value.data == stored.expanded || !history_read_head(stored.value, &entry))
            continue;
        if (slice_is_text(entry.op, "add"))
            status = origin_put(txn, entry.id, ORIGIN_OUTSIDE);
        else if (history_is_removal(&entry) ||
                 (slice_is_text(entry.op, HISTORY_OP_MARK) && entry.seq < BULK_MARK_BASE))
            status = origin_put(txn, entry.id, ORIGIN_UNNOTED);
    }
    return status == NOT_FOUND ? OK : status;
}

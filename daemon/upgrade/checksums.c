/* SPDX-License-Identifier: MPL-2.0 */
/* checksums.c - Give the rolls and HQ's counted lists the checksums of days/checked.h. */
#include "daemon/days/checked.h"
#include "daemon/days/counted_lists.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/steps.h"

#include <string.h>

/* A lost block in a roll fails the check against the signed root in any case. */
static bool roll_needs_checksum(const char *, struct slice)
{
    return true;
}

/* Every entry has a kind.  A list that has already lost a block gets no checksum, so it reads
 * as damaged.  The salt is stored without one. */
static bool list_needs_checksum(const char *name, struct slice value)
{
    const struct counted_entry *entries = (const void *)value.data;
    const char part = name[strlen(name) - 1];

    if (part != LEDGER_FIRST && part != LEDGER_HQ_DRAFT)
        return part == 'h';
    for (size_t i = 0; i < value.size / sizeof *entries; i++)
        if (entries[i].kind == KIND_NONE)
            return false;
    return true;
}

static enum status add_checksums(struct store_txn *txn, const char *prefix,
                                 bool needs_checksum(const char *, struct slice))
{
    char name[META_NAME_SIZE] = "";
    struct slice value;
    enum status status;

    while ((status = store_next_meta(txn, prefix, name, name, &value)) == OK) {
        if (!needs_checksum(name, value))
            continue;
        if ((status = checked_get(txn, name, &value)) == STORE_DAMAGED)
            status = checked_put(txn, name, value);
        if (status != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

enum status upgrade_checksums(struct node *node)
{
    const enum status status = add_checksums(&node->turn->txn, META_ROLL, roll_needs_checksum);

    return status == OK ? add_checksums(&node->turn->txn, META_COUNTED, list_needs_checksum)
                        : status;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* limit.c - Compare a confirmation with the labels. */
#include "daemon/held/limit.h"

#include "daemon/held/sending.h"
#include "daemon/records/horizon_age.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <sys/param.h>

/* A holder answers for the files that it has.  But it may have confirmed the erasure before an
 * old file reached it, and cannot take that back.  The sender then waits in its place. */
static bool holder_is_too_early(const struct node *node, struct store_txn *txn,
                                const struct held_owner *owner, const char *origin,
                                struct held_purged sent)
{
    for (int i = 0; i < HELD_HOLDERS_MAX; i++) {
        struct store_purged theirs;

        if (sending_is_behind(node, owner, i) &&
            store_get_purged(txn, node->held->stored.holders[i].code, origin, &theirs) == OK &&
            theirs.seq > sent.seq)
            return true;
    }
    return false;
}

/* Epoch 0 would withdraw a confirmation of HQ (R13.19), so a file cannot cause that. */
bool limit_confirmation(const struct node *node, struct store_txn *txn,
                        struct store_purged *purged)
{
    const struct store_purged before = *purged;

    for (size_t i = 0; i < node->held->owner_count && !BUG(HELD_FILE_NOT_AWAITED); i++) {
        const struct held_owner *owner = node->held->owners[i];

        for (int slot = 0; slot < SHELF_SLOTS; slot++) {
            const struct shelved *file = owner->shelf.slots[slot];
            struct held_purged allowed;

            if (file == NULL || !held_find_purged(&file->label, purged->origin, &allowed))
                continue;
            if (slot == SHELF_SENT &&
                !holder_is_too_early(node, txn, owner, purged->origin, allowed))
                continue;
            purged->seq = MIN(purged->seq, allowed.seq);
            if (allowed.epoch != 0)
                purged->epoch = MIN(purged->epoch, allowed.epoch);
        }
    }
    return purged->seq != before.seq || purged->epoch != before.epoch;
}

bool limit_awaits_others(struct node *node)
{
    struct store_txn *txn = turn_read(node);

    for (size_t i = 1; txn != NULL && i < node->held->owner_count; i++) {
        const struct shelved *file = node->held->owners[i]->shelf.slots[SHELF_NEWEST];

        for (uint32_t feed = 0; file != NULL && feed < node->feeds->replica.feed_count;
             feed++) {
            const char *origin = node->feeds->list[feed]->stored.origin;
            struct held_purged allowed;
            struct store_purged own;

            if (held_find_purged(&file->label, origin, &allowed) &&
                store_get_purged(txn, node->self->code, origin, &own) == OK &&
                (own.seq > allowed.seq || own.epoch > allowed.epoch) &&
                !horizon_age_is_old(txn, origin, own.epoch, own.seq))
                return true;
        }
    }
    return false;
}

bool limit_take_rise(struct node *node)
{
    bool has_risen = false;

    for (size_t i = 0; i < node->held->owner_count; i++) {
        has_risen |= node->held->owners[i]->shelf.has_risen;
        node->held->owners[i]->shelf.has_risen = false;
    }
    return has_risen;
}

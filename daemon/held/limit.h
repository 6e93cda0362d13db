/* SPDX-License-Identifier: MPL-2.0 */
/* limit.h - Keep an erasure unconfirmed while a held file has the person.
 *
 * erasure/confirmations.c and erasure/progress.c apply this limit to the node's own
 * confirmations. */
#ifndef CHAPTERD_HELD_LIMIT_H
#define CHAPTERD_HELD_LIMIT_H

#include "daemon/io/store.h"

struct node;

/* Lower a confirmation to what the files on this node's shelves allow.  Return true if that
 * has changed it. */
bool limit_confirmation(const struct node *node, struct store_txn *txn,
                        struct store_purged *purged);
/* Check whether an erasure waits for the replacement of another node's file. */
bool limit_awaits_others(struct node *node);
/* Check whether a limit may have risen since the last call. */
bool limit_take_rise(struct node *node);

#endif

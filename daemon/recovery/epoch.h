/* SPDX-License-Identifier: MPL-2.0 */
/* epoch.h - Detect that this node is an old or duplicate copy, and bring it back into service.
 *
 * A restored or copied directory must not sign changes, because they could conflict with
 * changes that peers already have.  This module asks headquarters for a new signing period
 * (epoch), waits until the missing changes have been fetched from peers, and then lets the node
 * write again.  node_turn() calls it in every iteration of the event loop. */
#ifndef CHAPTERD_RECOVERY_EPOCH_H
#define CHAPTERD_RECOVERY_EPOCH_H

#include "proto/base/mp.h"

struct link;
struct node;
struct store_txn;

struct recovery {
    uint64_t copy_s;           /* the date of this directory, in case it is an old copy */
    int64_t ask_at_ms;         /* when to ask HQ next */
    uint64_t waiting_instance; /* the instance that HQ last answered by waiting for the head */
};

enum status epoch_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Start a recovery if the directory was copied or restored (R21.2 a).  Call this at startup. */
enum status epoch_check_marker(struct node *node) MUST_CHECK;
void epoch_turn(struct node *node);
int64_t epoch_next_ms(const struct node *node);
/* Describe what is blocking the recovery and how to fix it.  Returns false if the recovery will
 * continue without help. */
bool epoch_waits(struct node *node, const char **out_text, const char **out_remedy);
void epoch_on_reply(struct node *node, struct link *link, struct slice message);

#endif

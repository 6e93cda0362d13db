/* SPDX-License-Identifier: MPL-2.0 */
/* closure.h - Store and forward the statement that lets a restored headquarters sign again.
 *
 * After headquarters (HQ) is restored from a backup, its operator signs this statement (a
 * closure) with the federation's recovery key. The closure ends the old period (epoch) of HQ's
 * changes and names the copy of HQ that may sign the next one. load.c loads the newest closure,
 * sync/hello.c sends it with every hello message, and messages.c passes in the closures that
 * arrive. */
#ifndef CHAPTERD_TRUST_CLOSURE_H
#define CHAPTERD_TRUST_CLOSURE_H

#include "proto/closure.h"

struct link;
struct node;
struct store_txn;

/* The newest closure of HQ's epoch. */
struct hq_closure {
    struct closure stated; /* its epoch is 0 if there is none */
    struct signed_closure bytes;
    /* HQ received a closure that opens its epoch for another instance (R21.35) */
    bool opened_twice;
};

enum status closure_load(struct node *node, struct store_txn *txn) MUST_CHECK;
void closure_send(struct node *node, const struct link *link);
/* Store a closure and pass it on, if it is valid and newer than the one that this node has. */
void closure_take(struct node *node, struct slice bytes);
void closure_on_message(struct node *node, struct link *link, struct slice message);

#endif

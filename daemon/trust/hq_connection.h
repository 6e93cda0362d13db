/* SPDX-License-Identifier: MPL-2.0 */
/* hq_connection.h - Store and forward the statement that replaces HQ's connection key.
 *
 * The recovery key signs this statement (a key notice), so a thief of HQ's directory cannot
 * undo it. trust/roster.c puts its key in place of the one in HQ's roster entry, and all other
 * code reads HQ's key from there. hq/key_change.c makes the notice, and messages.c and
 * `chapterctl hq` pass in those that arrive. */
#ifndef CHAPTERD_TRUST_HQ_CONNECTION_H
#define CHAPTERD_TRUST_HQ_CONNECTION_H

#include "proto/key_notice.h"

struct link;
struct node;
struct store_txn;

/* The newest key notice. */
struct hq_connection {
    struct key_notice stated; /* its serial is 0 if there is none */
    struct signed_key_notice bytes;
    uint64_t checked_epoch; /* of the roster with which the feeds were compared (R4.24) */
};

enum status hq_connection_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Store a notice and pass it on. It takes effect after the commit. Return OK also if it is the
 * one that this node has, EXISTS if this node has a newer one, INVALID if it is malformed, and
 * REFUSED if this federation's recovery key did not sign it. */
enum status hq_connection_take(struct node *node, struct slice bytes) MUST_CHECK;
/* Check a notice in the same way, without storing it. */
enum status hq_connection_check(struct node *node, struct slice bytes) MUST_CHECK;
void hq_connection_send(struct node *node, const struct link *link);
void hq_connection_on_message(struct node *node, struct link *link, struct slice message);

#endif

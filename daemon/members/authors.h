/* SPDX-License-Identifier: MPL-2.0 */
/* authors.h - in whose name changes of the own feed were made, by their seq: for `log`.  It
 * never leaves this node, and is kept as long as the history. */
#ifndef CHAPTERD_MEMBERS_AUTHORS_H
#define CHAPTERD_MEMBERS_AUTHORS_H

#include "proto/mp.h"

struct node;
struct store_txn;

#define AUTHOR_SIZE 32 /* a name and its NUL */

/* Does the daemon write under it?  It acts on some of these names in the history. */
bool authors_name_reserved(struct slice name);
/* Not empty, too long or reserved, without control characters or a space at either end? */
bool authors_name_valid(struct slice name);
/* The newest own change, be it signed or not. */
uint64_t authors_seq(const struct node *node);
/* All own changes after that seq were made in this name. */
enum status authors_note(struct node *node, uint64_t after, struct slice name) MUST_CHECK;
/* False if nobody was named for that change of the epoch in force. */
bool authors_find(const struct node *node, struct store_txn *txn, uint64_t seq,
                  struct slice *out_name);
/* Forgets up to max notes from before that time. */
enum status authors_prune(struct store_txn *txn, uint64_t before_s, size_t max) MUST_CHECK;

#endif

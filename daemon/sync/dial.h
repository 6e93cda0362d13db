/* SPDX-License-Identifier: MPL-2.0 */
/* dial.h - whom this node dials, where, and who is hung up on. */
#ifndef CHAPTERD_SYNC_DIAL_H
#define CHAPTERD_SYNC_DIAL_H

#include "chapterd/status.h"

struct link;
struct node;
struct roster_entry;

/* Ends the connections of all that dialled this node: only keys of the roster come back. */
void dial_cut(struct node *node);
void dial_turn(struct node *node); /* dials whom it should, hangs up on the others */
/* After a link came or went: the same, and remembers where HQ answers. */
void dial_follow(struct node *node);
/* A link on which that chapter's key, or HQ's, is asked for at an address; NULL: it cannot be
 * dialled.  It stays until the trial ends. */
struct link *dial_probe(struct node *node, const struct roster_entry *entry,
                        const char *address);
void dial_end_probe(struct node *node, struct link *link);
/* That is HQ's address from now on, unless it answers where the roster says. */
enum status dial_keep(struct node *node, const char *address) MUST_CHECK;

#endif

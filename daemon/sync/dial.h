/* SPDX-License-Identifier: MPL-2.0 */
/* dial.h - Open and close this node's outgoing connections to its peers.
 *
 * core/peer.h chooses the peers from the list of chapters (the roster). This module connects to
 * (dials) them and closes the connections that are no longer needed. It runs at startup, after
 * the roster changes, and when an outgoing connection comes up or goes down. */
#ifndef CHAPTERD_SYNC_DIAL_H
#define CHAPTERD_SYNC_DIAL_H

#include "chapterd/status.h"

struct link;
struct node;
struct roster_entry;

/* Close all incoming connections. Only peers whose keys are still in the roster can
 * reconnect. */
void dial_cut(struct node *node);
void dial_turn(struct node *node); /* dials the chosen peers and disconnects the others */
/* Run dial_turn() and store the address at which HQ answers. Call this after a link comes up or
 * goes down. */
void dial_follow(struct node *node);
/* Open a link to test whether the entry's node answers at an address. Return NULL if the
 * address cannot be dialled. The link stays until dial_end_probe(). */
struct link *dial_probe(struct node *node, const struct roster_entry *entry,
                        const char *address);
void dial_end_probe(struct node *node, struct link *link);
/* Store HQ's address. It is used whenever HQ does not answer at the address in the roster. */
enum status dial_keep(struct node *node, const char *address) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* node.h - Open a node and run its event loop.
 *
 * A node is one running chapterd, with its database and its connections.  `chapterd run` and
 * the simulator call node_turn() in a loop.  Each call runs one turn, which is one iteration of
 * the event loop and one transaction:
 *
 * 1. Receive and validate at most TURN_MESSAGES_MAX messages, and do the work that is due.
 * 2. Commit once.
 * 3. Send broadcasts and replies.  Nothing is sent or acknowledged before the commit.  Only
 *    messages that promise no durability leave before the disk is flushed (turn/commit.h).
 *
 * If the store fails, the turn is dropped and the node reloads its state as it does at
 * startup. */
#ifndef CHAPTERD_NODE_H
#define CHAPTERD_NODE_H

#include <stdint.h>

#include "chapterd/status.h"

struct node;
struct node_config;

/* Open the node's directory, load its state, start listening and connect to peers.  The caller
 * reports a failure, except for REFUSED, whose cause is in the log. */
enum status node_open(const struct node_config *config, struct node **out_node) MUST_CHECK;
void node_close(struct node **node);
/* Wait for at most `timeout_ms` (-1 to wait until something is due), then run one turn.  Any
 * status other than OK is fatal, and the daemon must stop. */
enum status node_turn(struct node *node, int64_t timeout_ms) MUST_CHECK;

#endif

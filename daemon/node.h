/* SPDX-License-Identifier: MPL-2.0 */
/* node.h - one chapterd: its store, its links, and the turns it takes.
 *
 * A turn:
 * 1. takes in at most TURN_MESSAGES_MAX messages, and judges them;
 * 2. makes ONE commit;
 * 3. publishes and answers: nothing is sent or acknowledged before the commit.  Only what
 *    promises nothing leaves before the disk is flushed (turn/commit.h).
 * If the store fails, the turn is dropped, and all is loaded from the store as at a start. */
#ifndef CHAPTERD_NODE_H
#define CHAPTERD_NODE_H

#include <stdint.h>

#include "chapterd/status.h"

struct node;
struct node_config;

/* Opens DIR, loads everything, binds and dials.  Errors are logged with their remedy. */
enum status node_open(const struct node_config *config, struct node **out_node) MUST_CHECK;
void node_close(struct node **node);
/* Waits for at most timeout_ms (-1: until something is due), then takes a turn.  A status other
 * than OK is fatal: the daemon must stop. */
enum status node_turn(struct node *node, int64_t timeout_ms) MUST_CHECK;

#endif

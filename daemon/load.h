/* SPDX-License-Identifier: MPL-2.0 */
/* load.h - Rebuild the node's in-memory state from its database.
 *
 * node.c calls this module at startup, and again whenever a transaction fails.  Reloading is
 * how the daemon rolls back the changes that the failed transaction made in memory. */
#ifndef CHAPTERD_LOAD_H
#define CHAPTERD_LOAD_H

#include "chapterd/status.h"

struct node;

/* Load the state of every module from the store. */
enum status load_node(struct node *node) MUST_CHECK;
/* Do the same after a failed turn, which may have written to HQ's feed. */
enum status load_again(struct node *node, bool hq_changed) MUST_CHECK;
/* Load what upgrade/upgrade.h needs.  This writes nothing, and reads only values that have the
 * same form in every format of the store. */
enum status load_for_upgrade(struct node *node) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* full.h - Track whether the store is full or damaged, and back off while it is.
 *
 * node.c, boot.c and commit.c report each write that fails for these reasons. This module logs
 * the condition once, and tells the event loop to pause background work after each failure.
 *
 * Small writes often still succeed in a full store. The condition therefore ends only when the
 * store confirms that it has space again. */
#ifndef CHAPTERD_TURN_FULL_H
#define CHAPTERD_TURN_FULL_H

#include "chapterd/status.h"
#include "daemon/io/full.h"
#include "daemon/turn/state.h"

#include <stdbool.h>

#define FULL_PAUSE_MS 1000 /* during the pause, only requested writes are attempted */

/* Record that a write failed with NO_SPACE or STORE_DAMAGED, and start the pause. */
void full_note(struct node *node, enum status status);
/* Record a successful commit, and end the pause. Log the recovery once there is space and no
 * write has failed for a while. */
void full_note_commit(struct node *node);
/* Notice that space has been freed, even if nothing is written. No write may be open. */
void full_turn(struct node *node);
/* Return the cause to report in an alarm. Damage outranks a later lack of space. */
enum full_cause full_worst_cause(const struct node *node);
/* Return a sentence about what this node cannot save, or NULL if it can save everything. */
const char *full_effect(const struct node *node);
bool full_has_paused(const struct node *node);

#endif

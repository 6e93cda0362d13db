/* SPDX-License-Identifier: MPL-2.0 */
/* full.h - Log and back off while the store is full or damaged.
 *
 * node.c, boot.c and commit.c report each write that fails for these reasons. This module logs
 * the condition once, and tells the event loop to pause background work after each failure. */
#ifndef CHAPTERD_TURN_FULL_H
#define CHAPTERD_TURN_FULL_H

#include "chapterd/status.h"
#include "daemon/turn/state.h"

#include <stdbool.h>

#define FULL_PAUSE_MS 1000 /* during the pause, only requested writes are attempted */

/* Record that a write failed with NO_SPACE or STORE_DAMAGED, and start the pause. */
void full_note(struct node *node, enum status status);
/* Record a successful commit. Log the recovery once no write has failed for a while. */
void full_note_room(struct node *node);
bool full_has_paused(const struct node *node);

#endif

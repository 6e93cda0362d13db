/* SPDX-License-Identifier: MPL-2.0 */
/* full.h - what a node does while its store takes nothing: it says so once, and pauses. */
#ifndef CHAPTERD_TURN_FULL_H
#define CHAPTERD_TURN_FULL_H

#include "chapterd/status.h"
#include "daemon/turn/state.h"

#include <stdbool.h>

#define FULL_PAUSE_MS 1000 /* only what is asked for is written meanwhile */

/* A turn has just been dropped, or a start not counted: NO_SPACE, or STORE_DAMAGED. */
void full_note(struct node *node, enum status status);
/* After each commit that found room: says so when the store has taken everything for a
 * while. */
void full_note_room(struct node *node);
bool full_has_paused(const struct node *node);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* movers.h - Keep the notes (records/gone.h) about members who were transferred or merged.
 *
 * The gate calls this module, and returns.h reads the notes. */
#ifndef CHAPTERD_GATE_MOVERS_H
#define CHAPTERD_GATE_MOVERS_H

#include "daemon/own/write.h"

/* Remember or forget the member in the scratch area, after the change has been stored. */
enum status movers_note(struct node *node, const struct write_op *op) MUST_CHECK;
/* Write the notes that only the history can supply, unless nobody has moved since the last
 * call.  A list may have a mover's former address.  Versions before 0.3 wrote no notes, and a
 * restored copy may know a mover only as removed. */
enum status movers_read_history(struct node *node) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* joining.h - Keep an active member pending until their join date (proto/members/joining.h).
 *
 * The gate calls joining_open() before its other rules and joining_close() after them.  In
 * between, a member who waits is active.  members/lapse.h makes them active when the date has
 * come. */
#ifndef CHAPTERD_GATE_JOINING_H
#define CHAPTERD_GATE_JOINING_H

#include "daemon/own/write.h"

/* Show the member in the scratch area as active, if they wait.  Return whether they did
 * wait. */
bool joining_open(struct node *node, const struct write_op *op);
/* Decide whether the member waits after the change.  `waited` is what joining_open()
 * returned. */
void joining_close(struct node *node, const struct write_op *op, bool waited,
                   struct write_result *result);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* boot.h - Count how many times the daemon has started.
 *
 * Heartbeats carry this count, so that peers can tell which of two heartbeats is newer, even
 * across a restart. node.c calls boot_count() at startup, and again from the event loop if the
 * disk was full. */
#ifndef CHAPTERD_TURN_BOOT_H
#define CHAPTERD_TURN_BOOT_H

#include "chapterd/status.h"
#include "daemon/turn/state.h"

/* Increment the stored count of starts. A full store also returns OK, so that members can still
 * be read. In that case self->boot_counted stays false, and the caller must try again later.
 * The node sends no heartbeats until the start is counted. */
enum status boot_count(struct node *node) MUST_CHECK;

#endif

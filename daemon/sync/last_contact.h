/* SPDX-License-Identifier: MPL-2.0 */
/* last_contact.h - Remember when each other node was last heard from, across restarts.
 *
 * node_turn() stores the times when one of them is an hour out of date, and the daemon stores
 * them when it stops.  After a crash, they can therefore be an hour too early. */
#ifndef CHAPTERD_SYNC_LAST_CONTACT_H
#define CHAPTERD_SYNC_LAST_CONTACT_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/status.h"

struct node;
struct node_feed;

/* Return the time of the last contact, or 0 if none is known. */
uint64_t last_contact_s(const struct node *node, const struct node_feed *feed);
/* Return the same, but in place of 0, the time since which this node has waited for one. */
uint64_t last_contact_or_wait_s(const struct node *node, const struct node_feed *feed);
enum status last_contact_load(struct node *node) MUST_CHECK;
void last_contact_turn(struct node *node, bool is_stopping);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* pull.h - Fetch missing changes from a peer.
 *
 * node_turn() calls pull_plan() to send the fetch requests (`want` on the wire) that
 * core/replica.h has planned. messages.c passes in the chunks of each answer. A short answer is
 * applied at once, and a long one goes through staging.h. */
#ifndef CHAPTERD_SYNC_PULL_H
#define CHAPTERD_SYNC_PULL_H

#include <stddef.h>
#include <stdint.h>

struct link;
struct node;
struct wire_changes;
struct wire_refusal;

/* Run the fetch planner and send its requests. */
void pull_plan(struct node *node);
/* Process one chunk of an answer. `size` is the size of the message that carried it. */
void pull_take(struct node *node, const struct link *link, const struct wire_changes *chunk,
               size_t size);
void pull_refused(struct node *node, uint32_t peer, const struct wire_refusal *refusal);

#endif

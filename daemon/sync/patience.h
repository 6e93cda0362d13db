/* SPDX-License-Identifier: MPL-2.0 */
/* patience.h - Lengthen a timeout for a link that is slow.
 *
 * Code that waits for a peer's reply, other than the fetch planner, asks here how long. */
#ifndef CHAPTERD_SYNC_PATIENCE_H
#define CHAPTERD_SYNC_PATIENCE_H

#include <stdint.h>

struct link;
struct node;

#define PATIENCE_EXTRA_MS_MAX 20000

/* Return how long to wait on this link for a reply that takes at most fast_ms on a fast one. */
int64_t patience_ms(const struct node *node, const struct link *link, int64_t fast_ms);

#endif

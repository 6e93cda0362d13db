/* SPDX-License-Identifier: MPL-2.0 */
/* sweep.h - Garbage-collect discarded rows and counters in the background.
 *
 * When a full copy from a peer (a snapshot) replaces a chapter's rows, the old rows are only
 * marked as discarded. node_turn() calls sweep_turn(), which starts a job that deletes one
 * batch per iteration of the event loop. */
#ifndef CHAPTERD_RECORDS_SWEEP_H
#define CHAPTERD_RECORDS_SWEEP_H

#include <stdint.h>

struct node;

void sweep_turn(struct node *node);
int64_t sweep_next_ms(const struct node *node);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* staging.h - long answers, built under a fresh number chunk by chunk. */
#ifndef CHAPTERD_SYNC_STAGING_H
#define CHAPTERD_SYNC_STAGING_H

#include <stdbool.h>
#include <stdint.h>

struct node;
struct wire_changes;

/* Puts a chunk into the build of its answer; the last one ends it. */
void staging_add_chunk(struct node *node, uint32_t peer, uint32_t index,
                       const struct wire_changes *answer, bool first);
/* A slice of merging long deltas; true if there is more. */
bool staging_merge_slice(struct node *node);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* staging.h - Collect a large download of a chapter's data on disk, then validate and apply it.
 *
 * sync/pull.c and sync/file.c pass in the chunks. They are stored in a new set of rows (a
 * generation) that readers do not see, so a fetch can resume after a crash. After the last
 * chunk, the staged rows are merged into the chapter's current rows or replace them. */
#ifndef CHAPTERD_SYNC_STAGING_H
#define CHAPTERD_SYNC_STAGING_H

#include <stdbool.h>
#include <stdint.h>

struct node;
struct wire_changes;

/* Stage one chunk. If it is the last, validate and apply the whole answer. */
void staging_add_chunk(struct node *node, uint32_t peer, uint32_t index,
                       const struct wire_changes *answer, bool first);
/* Do one slice of the work of merging long deltas. Return true if work remains. */
bool staging_merge_slice(struct node *node);

#endif

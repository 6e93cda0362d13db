/* SPDX-License-Identifier: MPL-2.0 */
/* presumption.h - Decide whether a member who is gone after a recovery was erased (R13.20).
 *
 * A restored copy may have members whom the recovered feed lacks, and whose tombstones have
 * expired.  Older versions leave no erasure record, so such a member is presumed erased, unless
 * the feed shows that they moved.  apply.c and recovery/reissue.c call this module. */
#ifndef CHAPTERD_RECORDS_PRESUMPTION_H
#define CHAPTERD_RECORDS_PRESUMPTION_H

#include "proto/record.h"

struct node;

/* What the calls of one turn share.  Start with a zeroed struct. */
struct presumption {
    uint8_t (*in_transit)[ID_SIZE]; /* the members who are being transferred, sorted */
    size_t count;
};

/* `row` is the member's old row, with any tiers.  The turn must have a write transaction. */
enum status presumption_apply(struct node *node, struct presumption *presumption,
                              const struct change *row) MUST_CHECK;
void presumption_done(struct presumption *presumption);

#endif

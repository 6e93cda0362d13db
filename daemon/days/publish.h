/* SPDX-License-Identifier: MPL-2.0 */
/* publish.h - Publish signed member counts, and the dates of counts, to the other nodes.
 *
 * draft.c and result.c call this module to add such a record to this node's replicated changes
 * (its feed), after checking that it fits within the size limits. */
#ifndef CHAPTERD_DAYS_PUBLISH_H
#define CHAPTERD_DAYS_PUBLISH_H

#include "proto/record.h"

struct node;

/* Sign what the turn has written so far, and check the feed's limits.  Returns TOO_LARGE if
 * `records` more records, with values of `bytes` in total, would exceed them. */
enum status publish_make_room(struct node *node, size_t records, size_t bytes) MUST_CHECK;
/* Add a record to the turn's batch.  `value` must not point into the store or the turn's
 * writer. */
enum status publish_put(struct node *node, enum record_type type, const char *code,
                        int32_t date, struct slice value) MUST_CHECK;
/* Do the same with a value in tier hq, which may be SLICE_NONE. */
enum status publish_put_tiers(struct node *node, enum record_type type, const char *code,
                              int32_t date, struct slice value, struct slice for_hq) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* publish.h - tallies and days become records of the own feed. */
#ifndef CHAPTERD_DAYS_PUBLISH_H
#define CHAPTERD_DAYS_PUBLISH_H

#include "proto/record.h"

struct node;

/* Signs what the turn has written so far.  TOO_LARGE: so many more records, whose values have
 * so many bytes in all, are beyond the limits of the feed. */
enum status publish_make_room(struct node *node, size_t records, size_t bytes) MUST_CHECK;
/* Into the turn's batch.  value is not the store's, nor in the turn's writer. */
enum status publish_put(struct node *node, enum record_type type, const char *code,
                        int32_t date, struct slice value) MUST_CHECK;

#endif

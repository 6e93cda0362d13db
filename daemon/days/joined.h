/* SPDX-License-Identifier: MPL-2.0 */
/* joined.h - Group today's active members by the month in which they joined.
 *
 * The control commands that show past membership use this as an estimate for the time before
 * the first signed count.  The estimate misses members who have since left. */
#ifndef CHAPTERD_DAYS_JOINED_H
#define CHAPTERD_DAYS_JOINED_H

#include "proto/record.h"

struct node;

typedef enum status joined_visit(void *context, uint32_t feed, const struct member_facts *facts,
                                 uint64_t count);

/* Visit the members of all feeds, in the turn's transaction.  The cost
 * is proportional to the number of months, or with `countries` to the number of members.
 * `hq_link` tells only whether the members are linked. */
enum status joined_walk(struct node *node, bool countries, joined_visit *visit,
                        void *context) MUST_CHECK;

#endif

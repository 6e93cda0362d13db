/* SPDX-License-Identifier: MPL-2.0 */
/* joined.h - today's active members by the month in which they joined: all that tells of the
 * time before the first tally.  Whoever has left is missing in it. */
#ifndef CHAPTERD_DAYS_JOINED_H
#define CHAPTERD_DAYS_JOINED_H

#include "proto/record.h"

struct node;

typedef enum status joined_visit(void *context, uint32_t feed, const struct member_facts *facts,
                                 uint64_t count);

/* Of all chapters that are not revoked, in the turn's transaction.  Without countries it costs
 * the number of months; with them, that of members. */
enum status joined_walk(struct node *node, bool countries, joined_visit *visit,
                        void *context) MUST_CHECK;

#endif

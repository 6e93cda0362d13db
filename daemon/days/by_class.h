/* SPDX-License-Identifier: MPL-2.0 */
/* by_class.h - Count a feed's active members by class, link and expiry.
 *
 * The member counters have no class or expiry, so this module reads the rows, all in one turn
 * so that the result fits the counters.  It serves a chapter's own count and roll, HQ's count
 * in case that never arrives (R23.14), and estimates of dues. */
#ifndef CHAPTERD_DAYS_BY_CLASS_H
#define CHAPTERD_DAYS_BY_CLASS_H

#include "proto/members/breakdown.h"

struct node;

struct counted_member {
    const uint8_t *id;
    enum member_kind kind;
    enum hq_link link;
    const struct member_class *member_class; /* NULL if none, or if this node cannot see it */
    bool expired; /* this node holds an end date, and it is before the count date */
};

typedef enum status by_class_visit(void *context, const struct counted_member *member);

enum status by_class_walk(struct node *node, uint32_t feed, int32_t date,
                          const struct classes *classes, by_class_visit *visit,
                          void *context) MUST_CHECK;
void by_class_add(struct breakdown *breakdown, const struct counted_member *member);
/* Count by the classes that this node knows, and those that have no vote under the terms.
 * After a failure, `out->known` is false. */
enum status by_class_count(struct node *node, uint32_t feed, const struct day_terms *terms,
                           struct breakdown *out) MUST_CHECK;

#endif

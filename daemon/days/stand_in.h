/* SPDX-License-Identifier: MPL-2.0 */
/* stand_in.h - Count a chapter's members in its place (R23.14).
 *
 * HQ counts every chapter when it opens a date.  It signs that count for a chapter that stays
 * silent, and for a dissolved one whose members are still on their way (R23.39).  Nobody lapses
 * the members of such a chapter, so the count goes by their end dates. */
#ifndef CHAPTERD_DAYS_STAND_IN_H
#define CHAPTERD_DAYS_STAND_IN_H

#include "daemon/days/counting.h"
#include "daemon/own/lapse_rule.h"
#include "proto/members/day.h"

struct stand_in {
    struct node *node;
    const char *code;
    struct lapse_rule rule; /* in a merger, with the receiver's grace period */
    bool is_merger;
    uint32_t receiver;
    bool takes_moved; /* a restore has lost HQ's knowledge of who had moved by the date */
};

/* `into` is the receiver of a dissolved chapter's members, or "". */
struct stand_in stand_in_of(struct node *node, int32_t date, uint32_t feed, const char *into);
/* Return OK if an active member is counted, and NOT_FOUND if not. */
enum status stand_in_includes(const struct stand_in *stand_in,
                              const struct counted_member *member) MUST_CHECK;
/* Visit the chapter's active members like counting_walk().  After a restore, also visit those
 * of a merger who are only at the receiver by now. */
enum status stand_in_walk(const struct stand_in *stand_in, const struct counting *counting,
                          counting_visit *visit, void *context) MUST_CHECK;
/* Count the members that this node holds now.  Any node may call this function. */
enum status stand_in_count(struct node *node, const struct day_terms *terms, uint32_t feed,
                           const char *into, struct tally_record *out) MUST_CHECK;
/* HQ: Count a participant and store the count, unless it has one.  Adds the rows that were read
 * to `*work`. */
enum status stand_in_make(struct node *node, const struct day *day, size_t index,
                          uint64_t *work) MUST_CHECK;
/* HQ: Store a count in the ledger. */
enum status stand_in_put(struct node *node, struct tally_record *record) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* offices.h - Read and write the terms of office of HQ's trustees and a chapter's officers.
 *
 * The control commands for offices call this module.  rules.c uses it to check that a chapter
 * has filled the required seats. */
#ifndef CHAPTERD_GOVERNANCE_OFFICES_H
#define CHAPTERD_GOVERNANCE_OFFICES_H

#include "proto/members/governance.h"

struct node;

#define OFFICE_NOTICE_DAYS 90 /* warn this long before and after a term ends */

/* All offices in one feed, ordered by the end of their terms.  Valid until the turn writes. */
struct offices {
    struct office *list;
    size_t count;
    bool revoked; /* the chapter is revoked, so all its terms have ended (R24.2) */
};

enum status offices_load(struct node *node, uint32_t feed, struct offices *out) MUST_CHECK;
void offices_done(struct offices *offices);
/* Write an office to this node's feed.  Returns TOO_LARGE if the feed is full. */
enum status offices_put(struct node *node, const struct office *office) MUST_CHECK;

/* Compare the names of two seats or bodies, ignoring case, because many people type them. */
bool offices_same_name(struct slice a, struct slice b);
/* Return true if two different terms in the same seat have a day in common. */
bool offices_overlap(const struct office *a, const struct office *b);
/* Return true if the term ends within OFFICE_NOTICE_DAYS of today and no successor is
 * recorded. */
bool offices_needs_successor(const struct offices *offices, const struct office *office,
                             int32_t today);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* offices.h - seats with terms: HQ's trustees, a chapter's officers. */
#ifndef CHAPTERD_GOVERNANCE_OFFICES_H
#define CHAPTERD_GOVERNANCE_OFFICES_H

#include "proto/seats.h"

struct node;

#define OFFICE_NOTICE_DAYS 90 /* before a term ends, and after it */

/* All of one feed, who leaves first in front.  Valid until the turn writes. */
struct offices {
    struct office *list;
    size_t count;
};

enum status offices_load(struct node *node, uint32_t feed, struct offices *out) MUST_CHECK;
void offices_done(struct offices *offices);
/* Into the own feed.  TOO_LARGE as for typed_records_put. */
enum status offices_put(struct node *node, const struct office *office) MUST_CHECK;

/* Names of seats and bodies are typed by many people: capitals make no difference. */
bool offices_same_name(struct slice a, struct slice b);
/* Does the term end within OFFICE_NOTICE_DAYS of today, with nobody entered to follow? */
bool offices_needs_successor(const struct offices *offices, const struct office *office,
                             int32_t today);

#endif

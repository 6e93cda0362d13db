/* SPDX-License-Identifier: MPL-2.0 */
/* census.h - Batch the updates to the member counters (the census).
 *
 * The code that stores members adds its counter changes to a hash table in memory. node.c
 * flushes the table before each commit, so a large import writes each counter once instead of
 * once per member. core/census.h defines the counters. */
#ifndef CHAPTERD_RECORDS_CENSUS_H
#define CHAPTERD_RECORDS_CENSUS_H

#include "daemon/io/store.h"
#include "proto/members/tally.h"

struct census_delta;
struct node;
struct node_feed;

struct census_slot {
    uint32_t generation;
    uint8_t key[CENSUS_KEY_SIZE];
    uint16_t place; /* the index in `places` that points to this slot */
    int64_t delta;
};

/* Enough for every country and month of a large import, both in its feed and in the totals. */
#define CENSUS_SLOTS 8192
#define CENSUS_PLACES (2 * CENSUS_SLOTS)

struct census {
    struct census_slot slots[CENSUS_SLOTS];
    size_t used;
    uint16_t places[CENSUS_PLACES]; /* hash table of slot index + 1; 0 if free */
};

/* Add a delta to a counter. Generation 0 holds the totals over all feeds. */
enum status census_add(struct node *node, uint32_t generation,
                       const struct census_delta *delta) MUST_CHECK;
/* Write the batched deltas to the store. */
enum status census_flush(struct node *node) MUST_CHECK;
void census_drop(struct node *node);
/* Return the number of the feed's members with that status, or with any status for MEMBER_NONE.
 * Return 0 if the counters are damaged, so that the `status` command still works. */
uint64_t census_members(struct node *node, const struct node_feed *feed,
                        enum member_status status);
/* Return how many of the feed's active members are linked, likewise. */
uint64_t census_linked(struct node *node, const struct node_feed *feed);
/* Return how many of this node's pending members are not linked, likewise. */
uint64_t census_own_applicants(struct node *node);

#endif

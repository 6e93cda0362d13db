/* SPDX-License-Identifier: MPL-2.0 */
/* census.h - what a turn adds to the counters of members, gathered before it is put. */
#ifndef CHAPTERD_RECORDS_CENSUS_H
#define CHAPTERD_RECORDS_CENSUS_H

#include "daemon/io/store.h"

struct census_delta;
struct node;
struct node_feed;

struct census_slot {
    uint32_t generation;
    uint8_t key[CENSUS_KEY_SIZE];
    uint16_t place; /* that leads to it */
    int64_t delta;
};

/* Enough for all countries and months of a large import, for its feed and for the view. */
#define CENSUS_SLOTS 8192
#define CENSUS_PLACES (2 * CENSUS_SLOTS)

struct census {
    struct census_slot slots[CENSUS_SLOTS];
    size_t used;
    uint16_t places[CENSUS_PLACES]; /* by hash: a slot, from 1; 0: free */
};

/* Lets a counter go up or down; number 0: that of all feeds. */
enum status census_add(struct node *node, uint32_t generation,
                       const struct census_delta *delta) MUST_CHECK;
/* Puts what was gathered. */
enum status census_flush(struct node *node) MUST_CHECK;
void census_drop(struct node *node);
/* The feed's members of that status; MEMBER_NONE: of any.  0 where its counters are damaged:
 * `status` is to answer all the same. */
uint64_t census_members(struct node *node, const struct node_feed *feed,
                        enum member_status status);

#endif

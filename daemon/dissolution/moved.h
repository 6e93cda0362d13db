/* SPDX-License-Identifier: MPL-2.0 */
/* moved.h - Find the members of a dissolved chapter whom a new chapter has accepted.
 *
 * Such members stay in the old feed until HQ rewrites it, which HQ puts off while the receiver
 * is answering.  They already count at the new chapter, so the commands that report a revoked
 * chapter's members leave them out.  HQ's signed feed decides, so every node agrees. */
#ifndef CHAPTERD_DISSOLUTION_MOVED_H
#define CHAPTERD_DISSOLUTION_MOVED_H

#include "daemon/days/joined.h"
#include "daemon/own/id_table.h"
#include "daemon/turn/feed_basis.h"

struct node_feed;

struct moved {
    uint64_t members; /* of any status */
    uint64_t active;
    uint64_t active_by_kind[KIND_COUNT];
};

/* The count of one feed, which follows the arrivals and departures in HQ's feed. */
struct moved_count {
    bool known;
    uint8_t head[HASH_SIZE]; /* of the dissolved chapter's feed */
    struct feed_basis hq_basis;
    uint64_t hq_seq;
    struct id_table members; /* the id that an arrival would have -> the member */
    struct id_table counted; /* those who are in `moved` */
    struct moved moved;
};

struct moved_counts {
    struct moved_count feeds[ORIGINS_MAX];
};

bool moved_has(struct node *node, const struct node_feed *feed, const uint8_t member[ID_SIZE]);
/* Visit each of the feed's members who has moved, with a count of 1. */
enum status moved_walk(struct node *node, uint32_t feed, joined_visit *visit,
                       void *context) MUST_CHECK;
/* Count them.  Only the first call for each state of the feed reads all its members. */
struct moved moved_from(struct node *node, uint32_t feed);
void moved_done(struct moved_counts *counts);

#endif

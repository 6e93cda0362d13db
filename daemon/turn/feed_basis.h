/* SPDX-License-Identifier: MPL-2.0 */
/* feed_basis.h - Tell whether a cache still describes the rows of a feed.
 *
 * A cache in memory can follow a feed as long as the feed only gains rows.  The cache stores
 * the feed's basis when it is built, and starts again if the present basis differs. */
#ifndef CHAPTERD_TURN_FEED_BASIS_H
#define CHAPTERD_TURN_FEED_BASIS_H

#include "proto/record.h"

struct node;

struct feed_basis {
    uint32_t generation;     /* a snapshot replaces all rows; 0: the feed has none */
    uint64_t epoch;          /* a recovery can take changes back */
    uint64_t commits_failed; /* a dropped turn gives its sequence numbers to other rows */
};

struct feed_basis feed_basis_of(const struct node *node, uint32_t feed, enum tier tier);
/* Return the basis of the federation tier of this node's feed. */
struct feed_basis feed_basis_own(const struct node *node);
/* Return how far a running recovery of this node's feed has come, or 0 if there is none.  Its
 * rows pass neither the gate nor the history, so a cache that follows those must start again
 * when this number changes. */
uint64_t feed_basis_recovered(const struct node *node);
bool feed_basis_equal(struct feed_basis a, struct feed_basis b);

#endif

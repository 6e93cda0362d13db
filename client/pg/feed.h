/* SPDX-License-Identifier: MPL-2.0 */
/* feed.h - one feed, from the position in the database to the node's head, in one transaction.
 * Nothing is remembered from one to the next: that is why each change arrives exactly once. */
#ifndef CHAPTERD_PG_FEED_H
#define CHAPTERD_PG_FEED_H

#include "client/pg/heads.h"

/* node: says which tiers there are; with none, all of that chapter is deleted.  anew: whatever
 * the database has is replaced.  That is done unasked where it turns out to be damaged. */
bool feed_follow(struct pg *pg, const char *chapter, const struct feed_places *node, bool anew);
/* Tells the node up to which horizons these positions have come: erasures wait for that. */
bool feed_confirm(struct pg *pg, const struct heads *positions);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* feed.h - Bring one chapter's records (its feed) up to date in the database.
 *
 * The rows and the database's position in the feed change in one transaction.  No state is kept
 * outside the database, so each change is applied exactly once.  `chapterd-pg run` and `verify
 * --repair` call this for each chapter that differs from the node. */
#ifndef CHAPTERD_PG_FEED_H
#define CHAPTERD_PG_FEED_H

#include "client/pg/heads.h"

/* Update one feed.  node says which tiers the node holds.  If it holds none, all of the
 * chapter's rows are deleted.  With `anew`, all rows are reloaded.  That also happens
 * automatically if they turn out to be damaged. */
bool feed_follow(struct pg *pg, const char *chapter, const struct feed_places *node, bool anew);
/* Report the horizons of these positions to the node.  Erasures wait for this confirmation. */
bool feed_confirm(struct pg *pg, const struct heads *positions);

#endif

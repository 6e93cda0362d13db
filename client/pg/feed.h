/* SPDX-License-Identifier: MPL-2.0 */
/* feed.h - Bring PostgreSQL's copy of one chapter's records up to date.
 *
 * The module reads the chapter's numbered changes (its feed) from the daemon.  It writes the
 * rows and the number of the last change in one transaction, so each change is applied exactly
 * once.  No state is kept outside the database.  `chapterd-pg run` and `verify --repair` call
 * this for each chapter whose data differs between PostgreSQL and the daemon. */
#ifndef CHAPTERD_PG_FEED_H
#define CHAPTERD_PG_FEED_H

#include "client/pg/heads.h"

enum feed_mode {
    FEED_UPDATE,
    FEED_RELOAD, /* reload all rows, which also happens if they turn out to be damaged */
    FEED_LAST    /* update, and mark the database as complete in the same transaction */
};

/* Update one feed.  node says which tiers the node holds.  If it holds none, all of the
 * chapter's rows are deleted. */
bool feed_follow(struct pg *pg, const char *chapter, const struct feed_places *node,
                 enum feed_mode mode);
/* Report the horizons of these positions to the node.  Erasures wait for this confirmation. */
bool feed_confirm(struct pg *pg, const struct heads *positions);

#endif

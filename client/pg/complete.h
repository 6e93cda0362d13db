/* SPDX-License-Identifier: MPL-2.0 */
/* complete.h - Decide whether the database is complete enough for its views to answer.
 *
 * A mailing list that follows a partial view would lose members.  The views therefore fail
 * while the column about.incomplete gives a reason.  `chapterd-pg run` clears it once the node
 * has every feed and the database has caught up.  Later changes are atomic, so a reason returns
 * only if a whole feed is deleted. */
#ifndef CHAPTERD_PG_COMPLETE_H
#define CHAPTERD_PG_COMPLETE_H

#include "client/pg/pg.h"

#define COMPLETE_LOADING "The first load has not finished."

/* Ask the node what it lacks.  The reason is empty if the node has every feed. */
bool complete_ask_node(struct pg *pg, char out_reason[PG_TEXT_SIZE]);
/* Store the reason in the current transaction.  An empty reason lets the views answer. */
bool complete_set(struct pg *pg, const char *reason);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* activity.h - Find out what a database session is waiting for.
 *
 * chapterd-pg sets no time limit on its statements, because a large load is one transaction.  A
 * second thread therefore logs each statement that takes long, with the cause.  `chapterd-pg
 * status` shows the same text. */
#ifndef CHAPTERD_PG_ACTIVITY_H
#define CHAPTERD_PG_ACTIVITY_H

#include "client/pg/pg.h"

/* Describe what the server process `pid` is waiting for, as in "a lock held by ...".  The text
 * is empty if nothing holds that process up. */
bool activity_describe(struct pg *pg, int pid, char out_text[PG_TEXT_SIZE]);
/* Start the thread that watches pg's statements.  pg must exist until activity_stop(). */
bool activity_watch(struct pg *pg);
void activity_stop(void);

#endif

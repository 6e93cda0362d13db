/* SPDX-License-Identifier: MPL-2.0 */
/* commands.h - what `chapterd-pg WORD` does.  Each prints its own errors. */
#ifndef CHAPTERD_PG_COMMANDS_H
#define CHAPTERD_PG_COMMANDS_H

#include "client/pg/pg.h"

enum exit_code pg_init(struct pg *pg);
/* Returns only if it cannot begin. */
enum exit_code pg_run(struct pg *pg);
enum exit_code pg_status(struct pg *pg);
enum exit_code pg_verify(struct pg *pg, bool repair);
/* name NULL: the database of the connection. */
enum exit_code pg_leave(struct pg *pg, const char *name);

#endif

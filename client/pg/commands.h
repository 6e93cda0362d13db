/* SPDX-License-Identifier: MPL-2.0 */
/* commands.h - Declare the commands of chapterd-pg.
 *
 * main() calls one of them.  Each prints its own errors and returns the exit code. */
#ifndef CHAPTERD_PG_COMMANDS_H
#define CHAPTERD_PG_COMMANDS_H

#include "client/pg/pg.h"

enum exit_code pg_init(struct pg *pg);
/* Keep the database up to date.  Returns only if it cannot start. */
enum exit_code pg_run(struct pg *pg);
enum exit_code pg_status(struct pg *pg);
enum exit_code pg_verify(struct pg *pg, bool repair);
/* Unregister the named database.  If name is NULL, empty and unregister the configured one. */
enum exit_code pg_leave(struct pg *pg, const char *name);

#endif

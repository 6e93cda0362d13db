/* SPDX-License-Identifier: MPL-2.0 */
/* sql.h - Connect to PostgreSQL and run statements.
 *
 * chapterd-pg, the program that copies a node's data to PostgreSQL, does all its database
 * access through these wrappers around libpq.  Data is passed as parameters or with COPY, never
 * in the text of a statement.  Results are in binary format. */
#ifndef CHAPTERD_PG_SQL_H
#define CHAPTERD_PG_SQL_H

#include "client/pg/pg.h"

#define SQL_SIZE 1024 /* for a statement that is built at run time */
/* A list of string parameters. */
#define WITH(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* Connect with the settings in libpq's environment and files.  Sets pg->name and
 * pg->address.  The session has no time limits, whatever is set for the role or database. */
bool sql_connect(struct pg *pg);
void sql_disconnect(struct pg *pg);
/* Return whether the server is a standby, or was made read-only.  This is not a failure. */
bool sql_is_read_only(const struct pg *pg);
/* Run any number of statements without parameters.  SET LOCAL must stand alone, because Citus
 * sends the whole text to its workers. */
bool sql_script(struct pg *pg, const char *statements);
/* Run a query.  parameters is WITH(...) or NULL.  Free the result with sql_clear(). */
PGresult *sql_query(struct pg *pg, const char *statement, const char *const *parameters);
bool sql_do(struct pg *pg, const char *statement, const char *const *parameters);
/* Run a query that returns one boolean. */
bool sql_ask(struct pg *pg, const char *statement, bool *out_answer);
/* Run the statement once per id, in few round trips.  $1 is the chapter and $2 is the id. */
bool sql_do_each(struct pg *pg, const char *statement, const char *chapter,
                 const uint8_t *const *ids, size_t count);
/* Insert rows, encoded as in row.h, and empty the buffer.  target is a table with its
 * columns. */
bool sql_copy(struct pg *pg, const char *target, struct mp_writer *rows);
/* Insert rows like sql_copy(), but from several buffers.  Call sql_copy_begin(), then
 * sql_copy_put() for each buffer, then sql_copy_end(). */
bool sql_copy_begin(struct pg *pg, const char *target);
bool sql_copy_put(struct pg *pg, struct mp_writer *rows);
bool sql_copy_end(struct pg *pg);
/* Begin a transaction.  mode is empty or names an isolation level. */
bool sql_begin(struct pg *pg, const char *mode);
/* Commit if ok is true.  Otherwise roll back, without overwriting the error that pg_fail()
 * stored in pg.  Returns true if the transaction was committed. */
bool sql_end(struct pg *pg, bool ok);

void sql_clear(PGresult **result);
struct slice sql_bytes(const PGresult *result, int row, int column);
/* Read an integer or a boolean.  Returns 0 for NULL. */
uint64_t sql_number(const PGresult *result, int row, int column);

#endif

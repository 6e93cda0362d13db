/* SPDX-License-Identifier: MPL-2.0 */
/* sql.h - the connection to PostgreSQL.  Data travel as parameters or by COPY, never in the
 * text of a statement.  Results are binary. */
#ifndef CHAPTERD_PG_SQL_H
#define CHAPTERD_PG_SQL_H

#include "client/pg/pg.h"

#define SQL_SIZE 1024 /* of a statement that is put together */
/* Parameters, as texts. */
#define WITH(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* Connects as libpq's environment and files say; sets pg->name and pg->address. */
bool sql_connect(struct pg *pg);
void sql_disconnect(struct pg *pg);
/* Any number of statements without parameters. */
bool sql_script(struct pg *pg, const char *statements);
/* parameters: WITH(...), or NULL.  The caller ends the result with sql_clear. */
PGresult *sql_query(struct pg *pg, const char *statement, const char *const *parameters);
bool sql_do(struct pg *pg, const char *statement, const char *const *parameters);
/* Of a query that gives one boolean. */
bool sql_ask(struct pg *pg, const char *statement, bool *out_answer);
/* The statement for each id, with $1 the chapter and $2 the id, in one round trip. */
bool sql_do_each(struct pg *pg, const char *statement, const char *chapter,
                 const uint8_t *const *ids, size_t count);
/* target: a table and its columns; rows: as row.h writes them, and emptied here. */
bool sql_copy(struct pg *pg, const char *target, struct mp_writer *rows);
/* The same in pieces. */
bool sql_copy_begin(struct pg *pg, const char *target);
bool sql_copy_put(struct pg *pg, struct mp_writer *rows);
bool sql_copy_end(struct pg *pg);
/* Commits if ok, else rolls back and leaves the failure as it is.  True: committed. */
bool sql_end(struct pg *pg, bool ok);

void sql_clear(PGresult **result);
struct slice sql_bytes(const PGresult *result, int row, int column);
/* Of an integer or a boolean; 0 for NULL. */
uint64_t sql_number(const PGresult *result, int row, int column);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* schema.h - Create and check the database schema, and coordinate the processes that write.
 *
 * `chapterd-pg init` creates or migrates the schema.  The other commands check that it has the
 * right version and belongs to this node.  A lock ensures that only one `run` is active. */
#ifndef CHAPTERD_PG_SCHEMA_H
#define CHAPTERD_PG_SCHEMA_H

#include "client/pg/pg.h"

/* Create the schema and the roles, or migrate them, in one transaction.  *out_from is 0 if
 * there was no schema. */
bool schema_init(struct pg *pg, unsigned *out_from, unsigned *out_to);
/* Check that the schema is complete, has this program's version, and belongs to pg->node or to
 * no node yet. */
bool schema_check(struct pg *pg);
/* Begin a write transaction, wait for other writers, and make the same checks.  This binds the
 * database to pg->node.  The caller must call sql_end(), even after a failure. */
bool schema_begin(struct pg *pg);
/* Try to become the active `run`.  The connection keeps that lock until it closes. */
bool schema_lead(struct pg *pg, bool *out_leads);
/* Find the server process that holds that lock.  *out_pid is 0 if there is none. */
bool schema_leader(struct pg *pg, int *out_pid);

#endif

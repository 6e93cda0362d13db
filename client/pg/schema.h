/* SPDX-License-Identifier: MPL-2.0 */
/* schema.h - whether a database is one that this program may write, and who does. */
#ifndef CHAPTERD_PG_SCHEMA_H
#define CHAPTERD_PG_SCHEMA_H

#include "client/pg/pg.h"

/* Makes the schema and the roles, or migrates; all or nothing.  Version 0: there was none. */
bool schema_init(struct pg *pg, unsigned *out_from, unsigned *out_to);
/* Is it whole, of this program's version, and of pg->node or of no node yet? */
bool schema_check(struct pg *pg);
/* Begins a transaction that writes, after all others of that kind, and checks the same.  The
 * database is pg->node's from then on.  The caller ends it with sql_end in any case. */
bool schema_begin(struct pg *pg);
/* Is this connection the one that follows now?  It stays that until it ends. */
bool schema_lead(struct pg *pg, bool *out_leads);
/* Is there such a connection? */
bool schema_is_led(struct pg *pg, bool *out_led);

#endif

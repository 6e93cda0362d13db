/* SPDX-License-Identifier: MPL-2.0 */
/* derived.h - rows of the tables for people, on their way into the database. */
#ifndef CHAPTERD_PG_DERIVED_H
#define CHAPTERD_PG_DERIVED_H

#include "client/pg/pg.h"
#include "client/pg/tables.h"
#include "proto/digest.h"

struct derived {
    struct mp_writer rows[TABLE_COUNT];
};

void derived_init(struct derived *derived);
void derived_done(struct derived *derived);
/* tiers: a record in each; seq 0 where it is not held.  A removal gives no row. */
void derived_add(struct derived *derived, const struct pg *pg, const char *chapter,
                 const struct change tiers[TIERS_PUBLISHED]);
/* Copies what was added into the tables of that schema, and forgets it. */
bool derived_send(struct pg *pg, struct derived *derived, const char *schema);
/* Deletes all rows that were made of that chapter's feed. */
bool derived_delete(struct pg *pg, const char *chapter);

/* A query of the table record that begins with these columns can be read row by row.  False if
 * the bytes are no change, or not the one that the other columns say (no pg_fail). */
#define RECORD_COLUMNS "tier, id, type, seq, removed, packed"
bool derived_read_record(const PGresult *result, int row, enum tier *out_tier,
                         struct change *out_change);

struct recount {
    struct digest_sum sum[TIERS_PUBLISHED];
    uint64_t unreadable;
};
/* Within a transaction: makes the rows of all that the table record has of a chapter, in the
 * tables of that schema, and sums the records up on the way. */
bool derived_from_records(struct pg *pg, const char *chapter, const char *schema,
                          struct recount *out_recount);

#endif

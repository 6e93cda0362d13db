/* SPDX-License-Identifier: MPL-2.0 */
/* derived.h - Fill the tables that users query, such as `member`, from the encoded records.
 *
 * Rows are buffered and then sent to PostgreSQL with COPY.  batch.c does this for new changes.
 * schema.c rebuilds the tables after a migration, and verify.c builds copies to compare. */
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
/* Buffer the row for one record.  tiers has the record in each tier, with seq 0 where it is not
 * held.  A tombstone produces no row. */
void derived_add(struct derived *derived, const struct pg *pg, const char *chapter,
                 const struct change tiers[TIERS_PUBLISHED]);
/* Copy the buffered rows into the tables of schema, and empty the buffers. */
bool derived_send(struct pg *pg, struct derived *derived, const char *schema);
/* Delete all rows that were derived from the chapter's feed. */
bool derived_delete(struct pg *pg, const char *chapter);

/* Decode one row of a query on the table `record`.  The query must start with RECORD_COLUMNS.
 * Returns false, without calling pg_fail(), if the bytes are not a valid change or contradict
 * the other columns. */
#define RECORD_COLUMNS "tier, id, type, seq, removed, packed"
bool derived_read_record(const PGresult *result, int row, enum tier *out_tier,
                         struct change *out_change);

struct recount {
    struct digest_sum sum[TIERS_PUBLISHED];
    uint64_t unreadable;
};
/* Derive the rows for all of a chapter's records into the tables of schema, and recompute the
 * digest sums.  Must be called inside a transaction. */
bool derived_from_records(struct pg *pg, const char *chapter, const char *schema,
                          struct recount *out_recount);

#endif

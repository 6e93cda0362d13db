/* SPDX-License-Identifier: MPL-2.0 */
/* batch.c - Read and delete the old rows of a batch's ids, then insert the new rows with COPY.
 *
 * Rows are looked up one by one, by key.  Given a list of ids, the planner would scan all of a
 * chapter's rows until its statistics include that chapter. */
#include "client/pg/batch.h"

#include <inttypes.h>
#include <stdlib.h>

#include "client/pg/derived.h"
#include "client/pg/row.h"
#include "client/pg/sql.h"

#define PIECE_SIZE (32 * 1024) /* the server stores one piece while the next is hashed here */

struct batch {
    const char *chapter;
    struct batch_entry *entries;
    size_t count;
    struct digest_sum *sums;
    /* For each entry: whether the table `record` has it, and its type in tier federation. */
    bool held[BATCH_MAX];
    uint8_t old_type[BATCH_MAX];
};

static bool fail_damaged(struct pg *pg, const char *chapter)
{
    return pg_fail(pg, FAILURE_DAMAGED, "chapterd-pg verify --repair",
                   "a record of %s was modified directly in the database", chapter);
}

/* Sort the entries by id, and merge those with the same id. */
static void join_tiers(struct batch *batch)
{
    struct batch_entry *entries = batch->entries;
    size_t last = 0;

    qsort(entries, batch->count, sizeof *entries, uuid_compare);
    for (size_t i = 1; i < batch->count; i++) {
        if (uuid_compare(&entries[last], &entries[i]) != 0) {
            if (++last != i)
                entries[last] = entries[i];
            continue;
        }
        FOR_TIERS (tier, TIERS_BOTH)
            if (entries[i].tiers[tier].seq != 0)
                entries[last].tiers[tier] = entries[i].tiers[tier];
    }
    batch->count = last + 1;
}

/* Read the stored records of the batch's ids.  *out_rows stays NULL if all ids are new. */
static bool fetch_old(struct pg *pg, const struct batch *batch, PGresult **out_rows)
{
    CLEANUP(mp_writer_done) struct mp_writer ids = { 0 };

    mp_writer_init_heap(&ids, ROWS_SIZE_MAX);
    for (size_t i = 0; i < batch->count; i++) {
        char text[1 + UUID_TEXT_SIZE] = { ids.size == 0 ? '{' : ',' };

        if (batch->entries[i].is_new)
            continue;
        uuid_format(batch->entries[i].id, text + 1);
        mp_write_raw(&ids, slice_of_text(text));
    }
    if (ids.size == 0 && ids.status == OK)
        return true;
    mp_write_raw(&ids, slice_of("}", sizeof "}"));
    if (ids.status != OK)
        return pg_no_memory(pg);
    *out_rows = sql_query(
        pg,
        "SELECT held.* FROM unnest($2::uuid[]) wanted, LATERAL (SELECT " RECORD_COLUMNS
        " FROM chapterd.record WHERE chapter = $1 AND id = wanted OFFSET 0) held",
        WITH(batch->chapter, (const char *)ids.data));
    return *out_rows != NULL;
}

/* Subtract the old records from the sums.  An unchanged tier is written again, because a
 * member's row needs both tiers. */
static bool take_old(struct pg *pg, struct batch *batch, const PGresult *rows)
{
    for (int row = 0; row < PQntuples(rows); row++) {
        struct batch_entry *entry;
        struct change old;
        enum tier tier;

        if (!derived_read_record(rows, row, &tier, &old) ||
            (entry = bsearch(old.id, batch->entries, batch->count, sizeof *entry,
                             uuid_compare)) == NULL)
            return fail_damaged(pg, batch->chapter);
        digest_subtract(&batch->sums[tier], batch->chapter, tier, &old);
        batch->held[entry - batch->entries] = true;
        if (tier == TIER_FEDERATION)
            batch->old_type[entry - batch->entries] = (uint8_t)old.type;
        if (entry->tiers[tier].seq == 0)
            entry->tiers[tier] = old;
    }
    return true;
}

/* If a record was deleted by hand but its derived row was not, the digest check will notice. */
static bool delete_old(struct pg *pg, const struct batch *batch)
{
    const uint8_t *ids[BATCH_MAX];
    size_t count = 0;

    for (size_t i = 0; i < batch->count; i++)
        if (batch->held[i])
            ids[count++] = batch->entries[i].id;
    if (count == 0)
        return true;
    if (!sql_do_each(pg, "DELETE FROM chapterd.record WHERE chapter = $1 AND id = $2",
                     batch->chapter, ids, count))
        return false;
    for (const struct derived_table *table = tables; table < tables + TABLE_COUNT; table++) {
        char statement[SQL_SIZE];

        count = 0;
        for (size_t i = 0; i < batch->count; i++)
            if (batch->old_type[i] == table->type)
                ids[count++] = batch->entries[i].id;
        (void)snprintf(statement, sizeof statement,
                       "DELETE FROM chapterd.%s WHERE %s = $1 AND id = $2", table->name,
                       table->origin);
        if (!sql_do_each(pg, statement, batch->chapter, ids, count))
            return false;
    }
    return true;
}

/* A change has only one encoding, so this reproduces the bytes that were published. */
static void write_record(struct mp_writer *rows, const char *chapter, enum tier tier,
                         const struct change *change)
{
    uint8_t bytes[RECORD_SIZE_MAX + 64];
    struct mp_writer packed;

    mp_writer_init(&packed, bytes, sizeof bytes);
    change_write(&packed, change, 1u << tier);
    ASSERT(packed.status == OK);
    row_begin(rows, 7);
    row_text(rows, chapter);
    row_text(rows, tier_name(tier));
    row_bytes(rows, slice_of(change->id, ID_SIZE));
    row_bigint(rows, change->type);
    row_bigint(rows, (int64_t)change->seq);
    row_boolean(rows, value_is_removal(change->value[tier]));
    row_bytes(rows, mp_writer_bytes(&packed));
}

static bool write_new(struct pg *pg, const struct batch *batch)
{
    CLEANUP(mp_writer_done) struct mp_writer records = { 0 };
    CLEANUP(derived_done) struct derived derived = { 0 };

    mp_writer_init_heap(&records, ROWS_SIZE_MAX);
    derived_init(&derived);
    if (!sql_copy_begin(pg, "chapterd.record (chapter, " RECORD_COLUMNS ")"))
        return false;
    for (size_t i = 0; i < batch->count; i++) {
        const struct change *tiers = batch->entries[i].tiers;

        FOR_TIERS (tier, TIERS_BOTH) {
            if (tiers[tier].seq == 0)
                continue;
            digest_add(&batch->sums[tier], batch->chapter, (enum tier)tier, &tiers[tier]);
            write_record(&records, batch->chapter, (enum tier)tier, &tiers[tier]);
        }
        derived_add(&derived, pg, batch->chapter, tiers);
        if (records.size >= PIECE_SIZE && !sql_copy_put(pg, &records))
            return false;
    }
    return sql_copy_put(pg, &records) && sql_copy_end(pg) &&
           derived_send(pg, &derived, "chapterd");
}

bool batch_write(struct pg *pg, const char *chapter, struct batch_entry *entries, size_t count,
                 struct digest_sum sums[TIERS_PUBLISHED])
{
    CLEANUP(sql_clear) PGresult *old = NULL;
    struct batch batch = {
        .chapter = chapter, .entries = entries, .count = count, .sums = sums
    };

    if (count == 0)
        return true;
    join_tiers(&batch);
    return fetch_old(pg, &batch, &old) && take_old(pg, &batch, old) && delete_old(pg, &batch) &&
           write_new(pg, &batch);
}

bool batch_forget(struct pg *pg, const char *chapter, enum tier tier, uint64_t horizon,
                  struct digest_sum *sum)
{
    CLEANUP(sql_clear) PGresult *gone = NULL;
    char seq[24];

    (void)snprintf(seq, sizeof seq, "%" PRIu64, horizon);
    gone = sql_query(pg,
                     "DELETE FROM chapterd.record WHERE chapter = $1 AND tier = $2"
                     " AND removed AND seq <= $3 RETURNING " RECORD_COLUMNS,
                     WITH(chapter, tier_name(tier), seq));
    for (int row = 0; row < PQntuples(gone); row++) {
        struct change removal;

        if (!derived_read_record(gone, row, &tier, &removal))
            return fail_damaged(pg, chapter);
        digest_subtract(sum, chapter, tier, &removal);
    }
    return gone != NULL;
}

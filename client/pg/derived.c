/* SPDX-License-Identifier: MPL-2.0 */
/* derived.c - Turn records into rows.  Updating, migrating and verifying all use this code. */
#include "client/pg/derived.h"

#include "client/pg/row.h"
#include "client/pg/sql.h"

void derived_init(struct derived *derived)
{
    for (size_t i = 0; i < TABLE_COUNT; i++)
        mp_writer_init_heap(&derived->rows[i], ROWS_SIZE_MAX);
}

void derived_done(struct derived *derived)
{
    for (size_t i = 0; i < TABLE_COUNT; i++)
        mp_writer_done(&derived->rows[i]);
}

void derived_add(struct derived *derived, const struct pg *pg, const char *chapter,
                 const struct change tiers[TIERS_PUBLISHED])
{
    const struct change *open = &tiers[TIER_FEDERATION];
    const struct record record = { pg->federation, chapter, open,
                                   tiers[TIER_HQ].seq != 0 ? tiers[TIER_HQ].value[TIER_HQ]
                                                           : SLICE_NONE };

    if (open->seq == 0 || value_is_removal(open->value[TIER_FEDERATION]))
        return;
    for (size_t i = 0; i < TABLE_COUNT; i++)
        if (tables[i].type == open->type)
            tables[i].write(&derived->rows[i], &record);
}

bool derived_send(struct pg *pg, struct derived *derived, const char *schema)
{
    for (size_t i = 0; i < TABLE_COUNT; i++) {
        const struct derived_table *table = &tables[i];
        char target[SQL_SIZE / 2];

        (void)snprintf(target, sizeof target, "%s.%s (chapter, id, seq, %s)", schema,
                       table->name, table->columns);
        if (!sql_copy(pg, target, &derived->rows[i]))
            return false;
    }
    return true;
}

bool derived_delete(struct pg *pg, const char *chapter)
{
    for (size_t i = 0; i < TABLE_COUNT; i++) {
        char statement[SQL_SIZE];

        (void)snprintf(statement, sizeof statement, "DELETE FROM chapterd.%s WHERE %s = $1",
                       tables[i].name, tables[i].origin);
        if (!sql_do(pg, statement, WITH(chapter)))
            return false;
    }
    return true;
}

static bool unpack(struct slice packed, enum tier tier, struct change *out_change)
{
    struct mp_reader reader;
    struct change change;

    mp_reader_init(&reader, packed);
    change_read(&reader, 1u << tier, &change);
    if (mp_reader_finish(&reader) != OK)
        return false;
    *out_change = change;
    return true;
}

bool derived_read_record(const PGresult *result, int row, enum tier *out_tier,
                         struct change *out_change)
{
    const struct slice name = sql_bytes(result, row, 0);
    const enum tier tier = slice_is_text(name, "hq") ? TIER_HQ : TIER_FEDERATION;
    struct change change;

    if (!slice_is_text(name, tier_name(tier)) ||
        !unpack(sql_bytes(result, row, 5), tier, &change) ||
        !slice_equal(sql_bytes(result, row, 1), slice_of(change.id, ID_SIZE)) ||
        sql_number(result, row, 2) != change.type || sql_number(result, row, 3) != change.seq ||
        sql_number(result, row, 4) != value_is_removal(change.value[tier]))
        return false;
    *out_tier = tier;
    *out_change = change;
    return true;
}

static void take_page(const struct pg *pg, const char *chapter, const PGresult *page,
                      struct derived *derived, struct recount *recount)
{
    for (int row = 0; row < PQntuples(page); row++) {
        struct change tiers[TIERS_PUBLISHED] = { { .seq = 0 } };
        struct change change;
        enum tier tier;

        if (!code_valid(slice_of_text(chapter)) ||
            !derived_read_record(page, row, &tier, &change)) {
            recount->unreadable++;
            continue;
        }
        digest_add(&recount->sum[tier], chapter, tier, &change);
        tiers[tier] = change;
        (void)unpack(sql_bytes(page, row, 6), TIER_HQ, &tiers[TIER_HQ]);
        derived_add(derived, pg, chapter, tiers);
    }
}

bool derived_from_records(struct pg *pg, const char *chapter, const char *schema,
                          struct recount *out_recount)
{
    /* Fetch tier hq together with tier federation, because a page could end between them. */
    static const char all[] =
        "DECLARE records NO SCROLL CURSOR FOR SELECT " RECORD_COLUMNS ","
        " CASE WHEN lead(id) OVER keys = id THEN lead(packed) OVER keys END"
        " FROM chapterd.record WHERE chapter = $1 WINDOW keys AS (ORDER BY id, tier)";
    CLEANUP(derived_done) struct derived derived = { 0 };

    derived_init(&derived);
    memset(out_recount, 0, sizeof *out_recount);
    if (!sql_do(pg, all, WITH(chapter)))
        return false;
    for (;;) {
        CLEANUP(sql_clear) PGresult *page = sql_query(pg, "FETCH 2000 FROM records", NULL);

        if (page == NULL)
            return false;
        if (PQntuples(page) == 0)
            return sql_script(pg, "CLOSE records");
        take_page(pg, chapter, page, &derived, out_recount);
        if (!derived_send(pg, &derived, schema))
            return false;
    }
}

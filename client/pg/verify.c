/* SPDX-License-Identifier: MPL-2.0 */
/* verify.c - Implement `chapterd-pg verify`.
 *
 * Three checks run on one snapshot of the database.  Each head must be signed by its chapter,
 * the records must match the head's digest, and the derived tables must match the records. */
#include <inttypes.h>
#include <sodium.h>

#include "client/base/time.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/table.h"
#include "client/pg/commands.h"
#include "client/pg/derived.h"
#include "client/pg/feed.h"
#include "client/pg/node.h"
#include "client/pg/schema.h"
#include "client/pg/sql.h"
#include "proto/base/words.h"

#define CATCH_UP_MS 10000
#define ROWS_TOLD "20" /* the most rows to report per chapter and table */

struct proof {
    struct heads before; /* the node's heads before the snapshot was taken */
    struct heads after;  /* and after it, since chapters keep writing */
    struct heads mine;
    json_t *differences;
    json_t *chapters; /* maps each code to whether its feed matches */
    uint64_t records;
};

static void proof_done(struct proof *proof)
{
    heads_done(&proof->before);
    heads_done(&proof->after);
    heads_done(&proof->mine);
    json_decref(proof->differences);
    json_decref(proof->chapters);
}

/* Record a difference.  id is NULL if it is not about one row.  Takes ownership of problem. */
static bool note(struct pg *pg, struct proof *proof, const char *chapter, const char *table,
                 const char *id, json_t *problem)
{
    json_t *difference = json_pack("{s:s, s:s, s:s?, s:o}", "chapter", chapter, "table", table,
                                   "id", id, "problem", problem);

    return (json_array_append_new(proof->differences, difference) == 0 &&
            json_object_set_new(proof->chapters, chapter, json_false()) == 0) ||
           pg_no_memory(pg);
}

/* --- heads -------------------------------------------------------------------------------- */

/* Return whether the node was at the database's position at some time during this check. */
static bool is_current(const struct proof *proof, const char *chapter)
{
    FOR_TIERS (tier, TIERS_BOTH) {
        const struct place *before = &heads_find(&proof->before, chapter)->tier[tier];
        const struct place *after = &heads_find(&proof->after, chapter)->tier[tier];
        const struct place *mine = &heads_find(&proof->mine, chapter)->tier[tier];

        if (!place_equal(mine, before) && !place_equal(mine, after) &&
            (mine->head.seq <= before->head.seq || mine->head.seq >= after->head.seq))
            return false;
    }
    return true;
}

/* Changes in transit are not differences, so give `run` some time to catch up. */
static bool take_snapshot(struct pg *pg, struct proof *proof)
{
    const int64_t deadline_ms = time_monotonic_ms() + CATCH_UP_MS;

    for (;; pg_pause_ms(50)) {
        const char *chapter = "";
        int leader = 0;

        if (!sql_begin(pg, "ISOLATION LEVEL REPEATABLE READ") ||
            !heads_of_table(pg, "position", &proof->mine) ||
            !heads_of_node(pg, 0, &proof->after) || !schema_leader(pg, &leader))
            return false;
        do
            chapter = heads_next(&proof->mine, &proof->before, chapter);
        while (chapter != NULL && is_current(proof, chapter));
        if (chapter == NULL || leader == 0 || time_monotonic_ms() > deadline_ms)
            return true;
        (void)sql_end(pg, false);
    }
}

static bool is_signed_by(const struct place *place, const json_t *entry, const char *key_name)
{
    const char *digits = json_text(entry, key_name);
    uint8_t key[KEY_SIZE];

    return strlen(digits) == 2 * KEY_SIZE &&
           sodium_hex2bin(key, KEY_SIZE, digits, 2 * KEY_SIZE, NULL, NULL, NULL) == 0 &&
           head_verify(signed_head_bytes(&place->bytes), key) == OK;
}

/* The node has verified its own heads.  Verify any other head with the node's keys, never with
 * keys from the database. */
static bool check_heads(struct pg *pg, struct proof *proof, const char *chapter)
{
    const struct feed_places *mine = heads_find(&proof->mine, chapter);
    const struct feed_places *node = heads_find(&proof->after, chapter);

    if (!is_current(proof, chapter) && heads_ahead(mine, node))
        return note(pg, proof, chapter, "position", NULL,
                    json_string("ahead of the node, so a repair may bring back erased people"));
    if (!is_current(proof, chapter))
        return note(
            pg, proof, chapter, "position", NULL,
            json_sprintf("changes behind the node: %" PRIu64, heads_behind(mine, node)));
    FOR_TIERS (tier, TIERS_BOTH) {
        const struct place *place = &mine->tier[tier];
        json_auto_t *shown = NULL;
        const json_t *entry;

        if (place->head.seq == 0 || slice_equal(signed_head_bytes(&place->bytes),
                                                signed_head_bytes(&node->tier[tier].bytes)))
            continue;
        if ((shown = node_ask_json(pg, "chapters.show",
                                   json_pack("{s:s}", "chapter", chapter))) == NULL)
            return false;
        entry = json_object_get(shown, "chapter");
        if (!is_signed_by(place, entry, "sign_key") &&
            !is_signed_by(place, entry, "former_key"))
            return note(pg, proof, chapter, "position", NULL,
                        json_string("the head is not signed by its chapter"));
    }
    return true;
}

/* --- rows --------------------------------------------------------------------------------- */

static bool check_records(struct pg *pg, struct proof *proof, const char *chapter)
{
    struct recount recount;

    if (!derived_from_records(pg, chapter, "pg_temp", &recount))
        return false;
    proof->records += recount.sum[TIER_FEDERATION].count;
    if (recount.unreadable != 0)
        return note(pg, proof, chapter, "record", NULL,
                    json_sprintf("rows whose columns do not match their bytes: %" PRIu64,
                                 recount.unreadable));
    FOR_TIERS (tier, TIERS_BOTH) {
        const struct head *head = &heads_find(&proof->mine, chapter)->tier[tier].head;
        const struct digest_sum *sum = &recount.sum[tier];
        uint8_t digest[HASH_SIZE];

        digest_of(sum, (enum tier)tier, digest);
        if (head->seq == 0 ? sum->bytes == 0
                           : memcmp(digest, head->digest[tier], HASH_SIZE) == 0)
            continue;
        if (!note(pg, proof, chapter, "record", NULL,
                  json_sprintf("tier %s does not match the signed digest (records: %" PRIu64
                               " found, %" PRIu64 " signed)",
                               tier_name((enum tier)tier), sum->count, head->count[tier])))
            return false;
    }
    return true;
}

static bool check_table(struct pg *pg, struct proof *proof, const struct derived_table *table)
{
    CLEANUP(sql_clear) PGresult *rows = NULL;
    char statement[SQL_SIZE];

    (void)snprintf(
        statement, sizeof statement,
        "SELECT origin, CASE WHEN n <= " ROWS_TOLD " THEN id::text END, CASE"
        " WHEN n > " ROWS_TOLD " THEN 'and ' || total - " ROWS_TOLD " || ' more'"
        " WHEN held IS NULL THEN 'deleted' WHEN made IS NULL THEN 'added'"
        " ELSE 'changed: ' || (SELECT string_agg(key, ', ' ORDER BY key)"
        "  FROM jsonb_each(held) WHERE value <> made -> key) END"
        " FROM (SELECT %s::text AS origin, id, to_jsonb(h) AS held, to_jsonb(m) AS made,"
        "  row_number() OVER (feed ORDER BY id) AS n, count(*) OVER feed AS total"
        "  FROM chapterd.%s h FULL JOIN pg_temp.%s m USING (chapter, id%s)"
        "  WHERE ROW(h.*) IS DISTINCT FROM ROW(m.*)"
        "  WINDOW feed AS (PARTITION BY chapter)) different"
        " WHERE n <= " ROWS_TOLD " + 1 ORDER BY origin, n",
        table->origin, table->name, table->name, table->key);
    rows = sql_query(pg, statement, NULL);
    for (int row = 0; row < PQntuples(rows); row++)
        if (!note(pg, proof, PQgetvalue(rows, row, 0), table->name,
                  PQgetisnull(rows, row, 1) ? NULL : PQgetvalue(rows, row, 1),
                  json_string(PQgetvalue(rows, row, 2))))
            return false;
    return rows != NULL;
}

static bool check_feed(struct pg *pg, struct proof *proof, const char *chapter)
{
    if (json_object_get(proof->chapters, chapter) != NULL)
        return true;
    if (json_object_set_new(proof->chapters, chapter, json_true()) != 0)
        return pg_no_memory(pg);
    return check_heads(pg, proof, chapter) && check_records(pg, proof, chapter);
}

static bool check_all(struct pg *pg, struct proof *proof)
{
    CLEANUP(sql_clear)
    PGresult *held = sql_query(pg,
                               "SELECT DISTINCT chapter FROM chapterd.record UNION SELECT "
                               "chapter FROM chapterd.position",
                               NULL);
    bool ok = held != NULL;

    for (size_t i = 0; ok && i < TABLE_COUNT; i++) {
        char statement[SQL_SIZE];

        (void)snprintf(
            statement, sizeof statement,
            "CREATE TABLE pg_temp.%s (LIKE chapterd.%s INCLUDING GENERATED) ON COMMIT DROP",
            tables[i].name, tables[i].name);
        ok = sql_script(pg, statement);
    }
    for (size_t i = 0; ok && i < proof->before.count; i++)
        ok = check_feed(pg, proof, proof->before.feeds[i].chapter);
    for (int row = 0; ok && row < PQntuples(held); row++)
        ok = check_feed(pg, proof, PQgetvalue(held, row, 0));
    for (size_t i = 0; ok && i < TABLE_COUNT; i++)
        ok = check_table(pg, proof, &tables[i]);
    return ok;
}

/* --- the command -------------------------------------------------------------------------- */

static bool repair_all(struct pg *pg, struct proof *proof)
{
    const char *chapter;
    json_t *equal;

    if (!heads_of_node(pg, 0, &proof->after) || !feed_confirm(pg, &proof->mine))
        return false;
    json_object_foreach(proof->chapters, chapter, equal)
    {
        if (json_is_false(equal) &&
            !feed_follow(pg, chapter, heads_find(&proof->after, chapter), FEED_RELOAD))
            return false;
    }
    return heads_of_table(pg, "position", &proof->mine) && feed_confirm(pg, &proof->mine);
}

static void print_proof(const struct pg *pg, const struct proof *proof, bool repaired)
{
    static const struct table_column columns[] = {
        { "CHAPTER", "chapter", NULL, 0, 0 },
        { "TABLE", "table", NULL, 0, 0 },
        { "ID", "id", NULL, 0, 0 },
        { "PROBLEM", "problem", NULL, 0, 0 },
    };
    const size_t feeds = json_object_size(proof->chapters);
    const char *chapter;
    json_t *equal;
    size_t ok = 0;

    json_object_foreach(proof->chapters, chapter, equal) ok += json_is_true(equal);
    if (pg->options.form == OUTPUT_JSON) {
        json_auto_t *answer =
            json_pack("{s:I, s:I, s:I, s:O, s:b}", "origins", (json_int_t)feeds, "ok",
                      (json_int_t)ok, "records", (json_int_t)proof->records, "differences",
                      proof->differences, "repaired", repaired);

        print_json(stdout, answer);
        return;
    }
    print_line(
        "%zu of %zu %s in %s %s (%" PRIu64 " %s).", ok, feeds,
        words_plural(feeds, "feed", "feeds"), pg->name,
        words_plural(ok, "matches what its chapter signed", "match what their chapters signed"),
        proof->records, words_plural(proof->records, "record", "records"));
    if (ok == feeds)
        return;
    (void)table_print_objects(&pg->options, columns, COUNT_OF(columns), proof->differences);
    print_advice("", "%s",
                 repaired ? "These feeds were reloaded."
                          : "Run chapterd-pg verify --repair to reload these feeds.");
}

enum exit_code pg_verify(struct pg *pg, bool repair)
{
    CLEANUP(proof_done)
    struct proof proof = { .differences = json_array(), .chapters = json_object() };
    bool differs;

    if (!heads_of_node(pg, 0, &proof.before) || !sql_connect(pg) || !schema_check(pg) ||
        !sql_end(pg, take_snapshot(pg, &proof) && check_all(pg, &proof)))
        return pg_report(pg);
    differs = json_array_size(proof.differences) != 0;
    if (differs && repair && !repair_all(pg, &proof))
        return pg_report(pg);
    print_proof(pg, &proof, differs && repair);
    return differs && !repair ? EXIT_DIFFERENCES : EXIT_OK;
}

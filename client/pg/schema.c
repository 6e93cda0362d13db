/* SPDX-License-Identifier: MPL-2.0 */
/* schema.c - Create, migrate and check the database schema.
 *
 * The folder schema/ has one script per version, which migrates from the version before.  Never
 * change the statements of a released script. */
#include "client/pg/schema.h"

#include <jansson.h>

#include "client/pg/complete.h"
#include "client/pg/derived.h"
#include "client/pg/sql.h"

/* Each script is a string.  Its type is unsigned because some are not ASCII.
 * The word __TIME__ here makes ccache notice a change to an embedded file. */
static const unsigned char *const versions[] = {
    (const unsigned char[]){
#embed "schema/1.sql" suffix(, 0)
    },
    (const unsigned char[]){
#embed "schema/2.sql" suffix(, 0)
    },
    (const unsigned char[]){
#embed "schema/3.sql" suffix(, 0)
    },
    (const unsigned char[]){
#embed "schema/4.sql" suffix(, 0)
    },
    (const unsigned char[]){
#embed "schema/5.sql" suffix(, 0)
    },
    (const unsigned char[]){
#embed "schema/6.sql" suffix(, 0)
    },
    (const unsigned char[]){
#embed "schema/7.sql" suffix(, 0)
    },
    (const unsigned char[]){
#embed "schema/8.sql" suffix(, 0)
    },
    (const unsigned char[]){
#embed "schema/9.sql" suffix(, 0)
    },
    (const unsigned char[]){
#embed "schema/10.sql" suffix(, 0)
    },
};
static const unsigned char rights[] = {
#embed "schema/rights.sql" suffix(, 0)
};

#define VERSION ((unsigned)COUNT_OF(versions))
#define LOCKS "1667785072" /* "chap": the first half of our advisory locks' keys */

struct about {
    unsigned version; /* 0: there is no schema */
    bool left;
    char node[CODE_SIZE]; /* "": none yet */
    char federation[2 * HASH_SIZE + 1];
    char incomplete[PG_TEXT_SIZE];
    char problem[PG_TEXT_SIZE];
};

static bool fail_restoring(struct pg *pg)
{
    return pg_fail(pg, FAILURE_OTHER,
                   "wait for the restore to finish. If no restore is running, run DROP SCHEMA "
                   "chapterd CASCADE and then chapterd-pg init.",
                   "the schema in %s is incomplete. A restore may be in progress.", pg->name);
}

/* Require the primary keys.  A restore creates them last, and rows written before that would be
 * duplicated. */
static bool read_about(struct pg *pg, bool lock, struct about *out)
{
    CLEANUP(sql_clear) PGresult *rows = NULL;
    char statement[SQL_SIZE];

    (void)snprintf(statement, sizeof statement,
                   "SELECT version, signed_off, node, federation, (SELECT bool_and(to_regclass("
                   "'chapterd.' || name || '_pkey') IS NOT NULL) FROM unnest(tables) name),"
                   " to_jsonb(about) ->> 'incomplete', to_jsonb(about) ->> 'problem'"
                   " FROM chapterd.about %s",
                   lock ? "FOR UPDATE" : "");
    if ((rows = sql_query(pg, statement, NULL)) == NULL)
        return false;
    if (PQntuples(rows) != 1 || sql_number(rows, 0, 4) == 0)
        return fail_restoring(pg);
    out->version = (unsigned)sql_number(rows, 0, 0);
    out->left = sql_number(rows, 0, 1) != 0;
    (void)slice_copy_text(sql_bytes(rows, 0, 2), out->node, sizeof out->node);
    (void)slice_copy_text(sql_bytes(rows, 0, 3), out->federation, sizeof out->federation);
    (void)snprintf(out->incomplete, sizeof out->incomplete, "%s", PQgetvalue(rows, 0, 5));
    (void)snprintf(out->problem, sizeof out->problem, "%s", PQgetvalue(rows, 0, 6));
    return out->version <= VERSION || pg_fail(pg, FAILURE_SETUP, "install a newer chapterd-pg",
                                              "the schema in %s has version %u, but this "
                                              "program supports only versions up to %u",
                                              pg->name, out->version, VERSION);
}

/* A migration locks the table and not its row.  A writer that waited for the row would hold a
 * lock on the table, and deadlock with ALTER TABLE. */
static bool find_about(struct pg *pg, bool lock, struct about *out)
{
    bool there = false;

    return sql_ask(pg, "SELECT to_regclass('chapterd.about') IS NOT NULL", &there) &&
           (!there || ((!lock || sql_script(pg, "LOCK chapterd.about IN EXCLUSIVE MODE")) &&
                       read_about(pg, false, out)));
}

static bool is_usable(struct pg *pg, const struct about *about)
{
    static const char init[] = "run chapterd-pg init as the database administrator";

    if (about->version == 0)
        return pg_fail(pg, FAILURE_SETUP, init, "the database %s has no chapterd tables yet",
                       pg->name);
    if (about->version < VERSION)
        return pg_fail(pg, FAILURE_SETUP, init,
                       "the schema in %s has version %u and must be migrated to version %u",
                       pg->name, about->version, VERSION);
    if (about->left)
        return pg_fail(pg, FAILURE_SETUP, "run chapterd-pg init to use it again",
                       "the database %s was unregistered with \"chapterd-pg leave\"", pg->name);
    if (about->node[0] != '\0' &&
        (strcmp(about->node, pg->node) != 0 || strcmp(about->federation, pg->federation) != 0))
        return pg_fail(pg, FAILURE_SETUP,
                       "set PGDATABASE to another database, or give that node's socket with -s",
                       "the database %s mirrors the node %s of federation %.8s, but this node "
                       "is %s of federation %.8s",
                       pg->name, about->node, about->federation, pg->node, pg->federation);
    memcpy(pg->incomplete, about->incomplete, sizeof pg->incomplete);
    memcpy(pg->problem, about->problem, sizeof pg->problem);
    return true;
}

bool schema_check(struct pg *pg)
{
    struct about about = { .version = 0 };

    return find_about(pg, false, &about) && is_usable(pg, &about);
}

bool schema_begin(struct pg *pg)
{
    struct about about = { .version = 0 };

    /* Forbid sequential scans, because the statistics do not cover the rows that this
     * transaction loads. */
    return sql_begin(pg, "") && sql_script(pg, "SET LOCAL enable_seqscan = off") &&
           read_about(pg, true, &about) && is_usable(pg, &about) &&
           (about.node[0] != '\0' ||
            sql_do(pg, "UPDATE chapterd.about SET node = $1, federation = $2",
                   WITH(pg->node, pg->federation)));
}

bool schema_lead(struct pg *pg, bool *out_leads)
{
    return sql_ask(pg, "SELECT pg_try_advisory_lock(" LOCKS ", 1)", out_leads);
}

bool schema_leader(struct pg *pg, int *out_pid)
{
    CLEANUP(sql_clear)
    PGresult *result =
        sql_query(pg,
                  "SELECT max(pid) FROM pg_locks JOIN pg_database d ON d.oid = database"
                  " WHERE locktype = 'advisory' AND classid = " LOCKS " AND objid = 1"
                  " AND datname = current_database()",
                  NULL);

    if (result != NULL)
        *out_pid = (int)sql_number(result, 0, 0);
    return result != NULL;
}

/* --- migrating ---------------------------------------------------------------------------- */

/* Fill new tables and columns from the stored records.  This does not need the node. */
static bool make_rows_anew(struct pg *pg)
{
    CLEANUP(sql_clear)
    PGresult *chapters = sql_query(pg, "SELECT DISTINCT chapter FROM chapterd.position", NULL);

    for (int row = 0; row < PQntuples(chapters); row++) {
        const char *chapter = PQgetvalue(chapters, row, 0);
        struct recount recount;

        if (!derived_delete(pg, chapter) ||
            !derived_from_records(pg, chapter, "chapterd", &recount))
            return false;
    }
    return chapters != NULL;
}

/* Run a script as one block.  Citus would otherwise send the whole text to its workers for each
 * statement. */
static bool run_script(struct pg *pg, const char *script)
{
    json_auto_t *block = json_sprintf("DO $script$ BEGIN\n%s\nEND $script$", script);

    return block != NULL ? sql_script(pg, json_string_value(block)) : pg_no_memory(pg);
}

static bool migrate(struct pg *pg, const struct about *about)
{
    memcpy(pg->federation, about->federation, sizeof pg->federation);
    /* Citus cannot change views and functions after a parallel statement. */
    if (pg->has_citus &&
        !sql_script(pg, "SET LOCAL citus.multi_shard_modify_mode = sequential"))
        return false;
    for (unsigned version = about->version; version < VERSION; version++)
        if (!run_script(pg, (const char *)versions[version]))
            return false;
    /* The rows have changed, so the statistics must follow.  A new database has neither. */
    return about->version == VERSION || about->version == 0 ||
           (make_rows_anew(pg) &&
            sql_script(pg, "ANALYZE chapterd.record, chapterd.member, chapterd.office"));
}

bool schema_init(struct pg *pg, unsigned *out_from, unsigned *out_to)
{
    struct about about = { .version = 0 };

    if (!sql_end(pg, sql_begin(pg, "") &&
                         sql_script(pg, "SELECT pg_advisory_xact_lock(" LOCKS ", 2)") &&
                         find_about(pg, true, &about) && migrate(pg, &about) &&
                         sql_script(pg, (const char *)rights) &&
                         sql_script(pg, "UPDATE chapterd.about SET signed_off = false") &&
                         (!about.left || complete_set(pg, COMPLETE_LOADING))))
        return false;
    *out_from = about.version;
    *out_to = VERSION;
    return true;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* status.c - Implement `chapterd-pg status`: show the lag and the registered databases. */
#include <inttypes.h>

#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/table.h"
#include "client/pg/activity.h"
#include "client/pg/commands.h"
#include "client/pg/heads.h"
#include "client/pg/node.h"
#include "client/pg/schema.h"
#include "client/pg/sql.h"
#include "proto/base/words.h"

/* List the registered databases.  Leave out the one called name, unless erasures wait for
 * it. */
static void print_databases(const json_t *databases, const char *name)
{
    JSON_FOR_EACH (database, databases) {
        const bool awaited = json_flag(database, "awaited");

        if (awaited || strcmp(json_text(database, "name"), name) != 0)
            print_line("%s the database %s at %s.",
                       awaited ? "Erasures are waiting for" : "The node has registered",
                       json_text(database, "name"), json_text(database, "address"));
    }
}

/* List the feeds that differ.  With `all`, also list those that are in sync. */
static json_t *list_feeds(const struct heads *mine, const struct heads *node, bool all,
                          uint64_t *out_behind)
{
    json_t *feeds = json_array();

    *out_behind = 0;
    for (const char *chapter = ""; (chapter = heads_next(mine, node, chapter)) != NULL;) {
        const struct feed_places *here = heads_find(mine, chapter);
        const struct feed_places *there = heads_find(node, chapter);
        const struct head *head = &here->tier[TIER_FEDERATION].head;
        const uint64_t behind = heads_behind(here, there);

        *out_behind += behind;
        if (all || behind != 0)
            (void)json_array_append_new(
                feeds,
                json_pack("{s:s, s:I, s:I, s:I, s:I, s:I, s:b}", "chapter", chapter, "records",
                          (json_int_t)head->count[TIER_FEDERATION], "epoch",
                          (json_int_t)head->epoch, "seq", (json_int_t)head->seq, "node_seq",
                          (json_int_t)there->tier[TIER_FEDERATION].head.seq, "behind_changes",
                          (json_int_t)behind, "ahead", heads_ahead(here, there)));
    }
    return feeds;
}

static enum exit_code print_status(const struct pg *pg, const json_t *status, size_t feed_count)
{
    static const struct table_column columns[] = {
        { "CHAPTER", "chapter", NULL, 0, 0 },
        { "RECORDS", "records", NULL, COLUMN_RIGHT, 0 },
        { "EPOCH", "epoch", NULL, COLUMN_RIGHT, 0 },
        { "SEQ", "seq", NULL, COLUMN_RIGHT, 0 },
        { "AT NODE", "node_seq", NULL, COLUMN_RIGHT, 0 },
        { "BEHIND", "behind_changes", NULL, COLUMN_RIGHT, 0 },
    };
    const json_t *feeds = json_object_get(status, "feeds");
    const long long behind = json_count(status, "behind_changes");

    if (behind == 0)
        print_line("%s at %s is in sync with %s (%zu %s).", pg->name, pg->address, pg->node,
                   feed_count, words_plural(feed_count, "feed", "feeds"));
    else
        print_line("%s at %s is behind %s by %lld %s.", pg->name, pg->address, pg->node, behind,
                   words_plural((uint64_t)behind, "change", "changes"));
    JSON_FOR_EACH (feed, feeds)
        if (json_flag(feed, "ahead"))
            print_line("The database has changes from %s that the node lacks, and is waiting "
                       "for the node to catch up.",
                       json_text(feed, "chapter"));
    if (pg->incomplete[0] != '\0')
        print_line("The views do not answer, because the copy is incomplete. %s",
                   pg->incomplete);
    if (json_text(status, "waiting_for")[0] != '\0')
        print_line("The update is waiting for %s.", json_text(status, "waiting_for"));
    if (pg->problem[0] != '\0')
        print_line("The last attempt to update the database failed: %s", pg->problem);
    if (!json_flag(status, "running") && !sql_is_read_only(pg))
        print_advice("",
                     "The database is not being updated. Run systemctl start chapterd-pg, or "
                     "chapterd-pg run.");
    print_databases(json_object_get(status, "databases"), pg->name);
    if (json_array_size(feeds) == 0)
        return EXIT_OK;
    return table_print_objects(&pg->options, columns, COUNT_OF(columns), feeds);
}

/* Find the active `run` and what holds it up, and then read the positions.  Give up soon on a
 * table that is locked. */
static bool read_database(struct pg *pg, struct heads *mine, int *out_leader,
                          char out_waiting[PG_TEXT_SIZE])
{
    if (!sql_connect(pg) || !schema_leader(pg, out_leader) ||
        !activity_describe(pg, *out_leader, out_waiting))
        return false;
    if (sql_is_read_only(pg))
        (void)snprintf(out_waiting, PG_TEXT_SIZE,
                       "a server that accepts writes. This one is a standby or read-only");
    if (sql_script(pg, "SET lock_timeout = '2s'") && schema_check(pg) &&
        heads_of_table(pg, "position", mine))
        return true;
    if (pg->failure != FAILURE_LOCKED || !activity_describe(pg, *out_leader, out_waiting))
        return false;
    return pg_fail(pg, FAILURE_LOCKED, "wait for the session that holds the lock, or end it",
                   "the tables in %s are locked%s%s", pg->name,
                   out_waiting[0] != '\0' ? ". The update is waiting for " : "", out_waiting);
}

static const char *or_null(const char *text)
{
    return text[0] != '\0' ? text : NULL;
}

enum exit_code pg_status(struct pg *pg)
{
    CLEANUP(heads_done) struct heads node = { 0 };
    CLEANUP(heads_done) struct heads mine = { 0 };
    json_auto_t *known = node_ask_json(pg, "databases.list", json_object());
    json_auto_t *status = NULL;
    json_t *databases = json_object_get(known, "databases");
    const bool as_json = pg->options.form == OUTPUT_JSON;
    char waiting[PG_TEXT_SIZE] = "";
    int leader = 0;
    uint64_t behind;
    json_t *feeds;

    if (known == NULL || !heads_of_node(pg, 0, &node))
        return pg_report(pg);
    if (!read_database(pg, &mine, &leader, waiting) || !heads_of_node(pg, 0, &node)) {
        /* List the databases anyway.  An operator needs the name to unregister a lost one. */
        if (as_json)
            print_json(stdout, known);
        else
            print_databases(databases, "");
        return pg_report(pg);
    }
    feeds = list_feeds(&mine, &node, as_json || pg->options.verbose, &behind);
    status = json_pack("{s:s, s:s, s:s, s:b, s:I, s:o, s:O, s:s?, s:s?, s:s?}", "database",
                       pg->name, "address", pg->address, "node", pg->node, "running",
                       leader != 0, "behind_changes", (json_int_t)behind, "feeds", feeds,
                       "databases", databases, "incomplete", or_null(pg->incomplete),
                       "waiting_for", or_null(waiting), "problem", or_null(pg->problem));
    if (status == NULL) {
        (void)pg_no_memory(pg);
        return pg_report(pg);
    }
    if (!as_json)
        return print_status(pg, status, node.count);
    print_json(stdout, status);
    return EXIT_OK;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* setup.c - Implement `chapterd-pg init` and `chapterd-pg leave`. */
#include "client/output/print.h"
#include "client/pg/commands.h"
#include "client/pg/complete.h"
#include "client/pg/feed.h"
#include "client/pg/node.h"
#include "client/pg/schema.h"
#include "client/pg/sql.h"
#include "client/pg/tables.h"
#include "client/pg/unsubscriptions.h"

enum exit_code pg_init(struct pg *pg)
{
    unsigned from = 0;
    unsigned to = 0;

    if (!sql_connect(pg) || !schema_init(pg, &from, &to))
        return pg_report(pg);
    if (pg->options.form == OUTPUT_JSON) {
        json_auto_t *answer = json_pack("{s:s, s:i, s:i}", "database", pg->name,
                                        "former_version", (int)from, "version", (int)to);

        print_json(stdout, answer);
    } else if (from == 0) {
        print_line("Created the schema chapterd in %s (version %u). Next steps:", pg->name, to);
        print_line("  Add the service's user, with psql in this database:");
        print_line("    CREATE USER chapterd IN ROLE chapterd_writer;");
        print_line("  Add each reader in the same way:");
        print_line("    CREATE USER NAME IN ROLE chapterd_reader;");
        print_line("  Start the mirror:");
        print_advice("", "    systemctl enable --now chapterd-pg (or chapterd-pg run)");
    } else if (from < to) {
        print_line("Migrated %s from version %u to %u.", pg->name, from, to);
    } else {
        print_line("%s is ready. Its schema has version %u.", pg->name, to);
    }
    return EXIT_OK;
}

static bool delete_all(struct pg *pg)
{
    for (size_t i = 0; i < TABLE_COUNT; i++) {
        char statement[SQL_SIZE];

        (void)snprintf(statement, sizeof statement, "DELETE FROM chapterd.%s", tables[i].name);
        if (!sql_script(pg, statement))
            return false;
    }
    return unsubscriptions_prune(pg) &&
           complete_set(pg, "The database was emptied with chapterd-pg leave.") &&
           sql_script(pg, "DELETE FROM chapterd.record; DELETE FROM chapterd.position;"
                          "DELETE FROM chapterd.heard; UPDATE chapterd.about"
                          " SET signed_off = true, node = NULL, federation = NULL");
}

/* Delete all rows.  An unregistered database receives no more erasures, so it must not keep any
 * member. */
static bool empty_database(struct pg *pg)
{
    CLEANUP(heads_done) struct heads node = { 0 };
    const struct heads none = { 0 };
    bool leads = false;

    if (!heads_of_node(pg, 0, &node))
        return false;
    if (!sql_connect(pg)) {
        (void)snprintf(pg->remedy, sizeof pg->remedy,
                       "if the database no longer exists, find its name with chapterd-pg "
                       "status and run chapterd-pg leave NAME");
        return false;
    }
    if (!schema_check(pg))
        return false;
    /* The server takes a moment to notice that a program has ended. */
    for (int tries = 0; !leads && tries < 20; tries++) {
        pg_pause_ms(tries == 0 ? 0 : 50);
        if (!schema_lead(pg, &leads))
            return false;
    }
    if (!leads)
        return pg_fail(pg, FAILURE_SETUP, "systemctl disable --now chapterd-pg",
                       "\"chapterd-pg run\" is still running on %s", pg->name);
    /* Register first, in case the node has never seen this database.  Otherwise there would be
     * no name to unregister. */
    return feed_confirm(pg, &none) && sql_end(pg, schema_begin(pg) && delete_all(pg));
}

enum exit_code pg_leave(struct pg *pg, const char *name)
{
    const bool empties = name == NULL;
    struct slice result;

    if (empties)
        name = pg->name;
    if ((empties && !empty_database(pg)) ||
        !node_ask(pg, "databases.leave", json_pack("{s:s}", "name", name), &result))
        return pg_report(pg);
    if (pg->options.form == OUTPUT_JSON) {
        json_auto_t *answer = json_pack("{s:s, s:b}", "database", name, "emptied", empties);

        print_json(stdout, answer);
    } else {
        print_line("%s was %sunregistered. Erasures no longer wait for it.", name,
                   empties ? "emptied and " : "");
        print_line("Its files, dumps and WAL archives may still hold personal data. Delete "
                   "them yourself.");
    }
    return EXIT_OK;
}

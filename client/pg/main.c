/* SPDX-License-Identifier: MPL-2.0 */
/* main.c - Parse the command line of chapterd-pg, which mirrors a node's data in PostgreSQL.
 *
 * To learn the program, read run.c and then feed.c. */
#include <getopt.h>
#include <locale.h>
#include <sodium.h>
#include <stdlib.h>

#include "chapterd/version.h"
#include "client/output/log_stream.h"
#include "client/pg/activity.h"
#include "client/pg/commands.h"
#include "client/pg/sql.h"
#include "proto/base/advice.h"
#include "proto/base/words.h"

#define NODE_TIMEOUT_MS 60000 /* compacting a large store must not abort a long load */

enum command { INIT, RUN, STATUS, VERIFY, LEAVE, HELP, VERSION, COMMAND_COUNT };
static const char *const names[] = { "init",  "run",  "status", "verify",
                                     "leave", "help", "version" };

static const char help[] =
    "usage: chapterd-pg [-s SOCKET] [--json] COMMAND\n"
    "Mirror the data of the local chapterd node in a PostgreSQL database.\n\n"
    "  init               create or migrate the schema chapterd and its roles\n"
    "  run                keep the database up to date until stopped\n"
    "  status [-v]        show how far the database is behind (-v: list every chapter)\n"
    "  verify [--repair]  check all rows against the chapters' signatures\n"
    "                     (--repair: reload the chapters that differ)\n"
    "  leave              empty the database and unregister it from the node, so that\n"
    "                     erasures no longer wait for it\n"
    "  leave NAME         unregister a database that no longer exists\n\n"
    "Choose the database as for psql, with PGHOST, PGDATABASE, PGUSER or PGSERVICE.\n"
    "Put the password in ~/.pgpass. For details, run man chapterd-pg.\n";

struct call {
    enum command command;
    bool repair;
    const char *name;
};

/* Never echo the arguments, because one of them may be a URL with a password. */
static bool refuse(struct pg *pg, const char *error)
{
    return pg_fail(pg, FAILURE_SETUP, "chapterd-pg help", "%s", error);
}

static bool parse_words(struct pg *pg, char **words, struct call *call)
{
    const char *meant;

    if (*words == NULL)
        return refuse(pg, "no command was given");
    while (call->command < COMMAND_COUNT && strcmp(*words, names[call->command]) != 0)
        call->command++;
    if (call->command == COMMAND_COUNT) {
        if ((meant = words_nearest(*words, names, COMMAND_COUNT)) == NULL)
            return refuse(pg, "unknown command");
        return pg_fail(pg, FAILURE_SETUP, "chapterd-pg help",
                       "unknown command. Did you mean %s?", meant);
    }
    if (call->command == LEAVE && words[1] != NULL)
        call->name = *++words;
    if (call->name != NULL && !words_name_valid(call->name, DATABASE_NAME_SIZE))
        return refuse(pg, "invalid database name. Run chapterd-pg status to list the names.");
    if (words[1] != NULL && call->command != HELP)
        return refuse(pg,
                      "too many arguments. Choose the database with PGDATABASE or PGSERVICE.");
    return !call->repair || call->command == VERIFY ||
           refuse(pg, "--repair works only with verify");
}

static bool parse(struct pg *pg, int argc, char **argv, struct call *call)
{
    static const struct option options[] = {
        { "help", no_argument, NULL, 'h' },    { "json", no_argument, NULL, 'j' },
        { "repair", no_argument, NULL, 'r' },  { "socket", required_argument, NULL, 's' },
        { "version", no_argument, NULL, 'V' }, { NULL, 0, NULL, 0 },
    };

    for (int option; (option = getopt_long(argc, argv, ":hs:v", options, NULL)) != -1;)
        switch (option) {
        case 'h':
        case 'V':
            call->command = option == 'h' ? HELP : VERSION;
            /* A user may type psql's -h HOST.  That must not look like a successful command. */
            return optind == argc ||
                   refuse(pg, "choose the server with PGHOST, not with an option");
        case 'j':
            pg->options.form = OUTPUT_JSON;
            break;
        case 'r':
            call->repair = true;
            break;
        case 's':
            pg->options.socket_path = optarg;
            advice_set_socket(optarg);
            break;
        case 'v':
            pg->options.verbose = true;
            break;
        case ':':
            return refuse(pg, "-s needs the path of the daemon's socket");
        default:
            return refuse(pg, "unknown option. The server, user and password come from libpq's "
                              "environment variables and files.");
        }
    return parse_words(pg, argv + optind, call);
}

static enum exit_code perform(struct pg *pg, const struct call *call)
{
    switch (call->command) {
    case INIT:
        return pg_init(pg);
    case RUN:
        return pg_run(pg);
    case STATUS:
        return pg_status(pg);
    case VERIFY:
        return pg_verify(pg, call->repair);
    case LEAVE:
        return pg_leave(pg, call->name);
    default:
        (void)fputs(call->command == HELP ? help : "chapterd-pg " CHAPTERD_VERSION "\n",
                    stdout);
        return EXIT_OK;
    }
}

int main(int argc, char **argv)
{
    struct pg pg = { .options.program = "chapterd-pg" };
    struct call call = { .command = INIT };
    enum exit_code code;

    (void)setlocale(LC_CTYPE, "");
    (void)setenv("PGCONNECT_TIMEOUT", "10", 0); /* libpq would wait forever */
    if (!parse(&pg, argc, argv, &call)) {
        (void)pg_report(&pg);
        return EXIT_USAGE;
    }
    if (sodium_init() < 0 || (pg.client = chapterd_open(pg.options.socket_path)) == NULL) {
        (void)pg_no_memory(&pg);
        return (int)pg_report(&pg);
    }
    if (call.command == RUN || call.repair)
        chapterd_set_timeout(pg.client, NODE_TIMEOUT_MS);
    if (call.command == RUN)
        log_stream_begin(pg.options.form == OUTPUT_JSON);
    code = activity_watch(&pg) ? perform(&pg, &call) : pg_report(&pg);
    activity_stop();
    sql_disconnect(&pg);
    chapterd_close(pg.client);
    return fflush(stdout) == 0 ? (int)code : EXIT_FAILED;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* main.c - chapterd-pg keeps a PostgreSQL database equal to what its node may see.
 * Read run.c, then feed.c. */
#include <getopt.h>
#include <locale.h>
#include <sodium.h>
#include <stdlib.h>

#include "chapterd/version.h"
#include "client/pg/commands.h"
#include "client/pg/sql.h"
#include "proto/words.h"

#define NODE_TIMEOUT_MS 60000 /* a large store's compaction must not undo a long load */

enum command { INIT, RUN, STATUS, VERIFY, LEAVE, HELP, VERSION, COMMAND_COUNT };
static const char *const names[] = { "init",  "run",  "status", "verify",
                                     "leave", "help", "version" };

static const char help[] =
    "usage: chapterd-pg [-s SOCKET] [--json] COMMAND\n"
    "Keeps a PostgreSQL database equal to what this machine's chapterd may see.\n\n"
    "  init               make the schema chapterd and its roles, or migrate it\n"
    "  run                follow the node, until stopped\n"
    "  status [-v]        how far the database is behind; -v: every feed\n"
    "  verify [--repair]  prove all rows against the signed heads; load anew what differs\n"
    "  leave              empty the database and sign it off: erasures wait for it no more\n"
    "  leave NAME         sign off a database that is gone\n\n"
    "The database is the one that psql would take: PGHOST, PGDATABASE, PGUSER, PGSERVICE,\n"
    "and ~/.pgpass for a password.  More: man chapterd-pg\n";

struct call {
    enum command command;
    bool repair;
    const char *name;
};

/* Words are not repeated: one may be an address with a password. */
static bool refuse(struct pg *pg, const char *error)
{
    return pg_fail(pg, FAILURE_SETUP, "chapterd-pg help", "%s", error);
}

static bool parse_words(struct pg *pg, char **words, struct call *call)
{
    const char *meant;

    if (*words == NULL)
        return refuse(pg, "a command is missing");
    while (call->command < COMMAND_COUNT && strcmp(*words, names[call->command]) != 0)
        call->command++;
    if (call->command == COMMAND_COUNT) {
        if ((meant = words_nearest(*words, names, COMMAND_COUNT)) == NULL)
            return refuse(pg, "there is no such command");
        return pg_fail(pg, FAILURE_SETUP, "chapterd-pg help",
                       "there is no such command; did you mean %s?", meant);
    }
    if (call->command == LEAVE && words[1] != NULL)
        call->name = *++words;
    if (call->name != NULL && !words_name_valid(call->name, DATABASE_NAME_SIZE))
        return refuse(pg, "that is no database's name; chapterd-pg status has them");
    if (words[1] != NULL && call->command != HELP)
        return refuse(pg, "too many words; the database is named by PGDATABASE or PGSERVICE");
    return !call->repair || call->command == VERIFY || refuse(pg, "--repair is for verify");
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
            /* psql's -h HOST must not pass for a command that was done. */
            return optind == argc ||
                   refuse(pg, "the server is named by PGHOST, not by an option");
        case 'j':
            pg->options.form = OUTPUT_JSON;
            break;
        case 'r':
            call->repair = true;
            break;
        case 's':
            pg->options.socket_path = optarg;
            break;
        case 'v':
            pg->options.verbose = true;
            break;
        case ':':
            return refuse(pg, "-s needs the path of the daemon's socket");
        default:
            return refuse(pg, "there is no such option; server, user and password come from "
                              "libpq's environment and files");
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
    (void)setenv("PGCONNECT_TIMEOUT", "10", 0); /* libpq would wait for ever */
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
    code = perform(&pg, &call);
    sql_disconnect(&pg);
    chapterd_close(pg.client);
    return fflush(stdout) == 0 ? (int)code : EXIT_FAILED;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* command.h - List chapterctl's commands, and find and run a command.
 *
 * main.c calls command_split(), command_find() and command_run() for the command line.  Help,
 * the manual, completion and "did you mean" read the same definitions.  Define a new command
 * with COMMAND() in its heading's folder, and add it to COMMAND_LIST and chapterctl.1.md. */
#ifndef CHAPTERCTL_COMMAND_H
#define CHAPTERCTL_COMMAND_H

#include <limits.h>

#include "client/base/language.h"
#include "client/base/options.h"
#include "client/commands/arguments.h"
#include "client/session/session.h"

/* The headings and commands of `chapterctl help all`, in order, with common commands first. */
#define COMMAND_LIST(HEADING, X)                                                               \
    HEADING("Members")                                                                         \
    X(members_list)                                                                            \
    X(members_show)                                                                            \
    X(members_history)                                                                         \
    X(members_add)                                                                             \
    X(members_edit)                                                                            \
    X(members_renew)                                                                           \
    X(members_applications)                                                                    \
    X(members_merge)                                                                           \
    X(members_remove)                                                                          \
    X(members_restore)                                                                         \
    X(members_erase)                                                                           \
    X(members_lapse)                                                                           \
    X(members_year)                                                                            \
    X(members_transfer)                                                                        \
    X(members_transfers)                                                                       \
    X(members_dupes)                                                                           \
    X(members_apply)                                                                           \
    X(who_sees)                                                                                \
    X(log)                                                                                     \
    X(tiers_list)                                                                              \
    X(tiers_set)                                                                               \
    X(tiers_preset)                                                                            \
    X(members_count)                                                                           \
    X(retention_show)                                                                          \
    X(retention_set)                                                                           \
    X(retention_off)                                                                           \
    HEADING("Import and export")                                                               \
    X(import)                                                                                  \
    X(export)                                                                                  \
    X(import_review)                                                                           \
    X(import_list)                                                                             \
    X(import_undo)                                                                             \
    X(source_set)                                                                              \
    X(source_show)                                                                             \
    X(source_run)                                                                              \
    X(source_remove)                                                                           \
    HEADING("Web UI")                                                                          \
    X(web)                                                                                     \
    X(web_invite)                                                                              \
    X(web_list)                                                                                \
    X(web_revoke)                                                                              \
    X(web_token)                                                                               \
    HEADING("Status and counts")                                                               \
    X(status)                                                                                  \
    X(counts)                                                                                  \
    X(explain)                                                                                 \
    X(doctor)                                                                                  \
    X(clock_confirm)                                                                           \
    X(wait)                                                                                    \
    X(verify)                                                                                  \
    HEADING("Count dates, dues and elections")                                                 \
    X(days_list)                                                                               \
    X(days_show)                                                                               \
    X(days_declare)                                                                            \
    X(days_withdraw)                                                                           \
    X(days_close)                                                                              \
    X(days_open)                                                                               \
    X(classes)                                                                                 \
    X(dues)                                                                                    \
    X(counts_certificate)                                                                      \
    X(certificate)                                                                             \
    X(roll_export)                                                                             \
    X(roll_quorum)                                                                             \
    X(roll_prove)                                                                              \
    X(roll_check)                                                                              \
    HEADING("Chapters and invitations")                                                        \
    X(chapters_list)                                                                           \
    X(chapters_show)                                                                           \
    X(invite)                                                                                  \
    X(invite_list)                                                                             \
    X(invite_approve)                                                                          \
    X(invite_revoke)                                                                           \
    X(chapters_edit)                                                                           \
    X(chapters_suspend)                                                                        \
    X(chapters_resume)                                                                         \
    X(chapters_rekey)                                                                          \
    X(chapters_revoke)                                                                         \
    X(chapters_dissolve)                                                                       \
    HEADING("Offices, income and rules")                                                       \
    X(offices_list)                                                                            \
    X(offices_add)                                                                             \
    X(offices_end)                                                                             \
    X(offices_remove)                                                                          \
    X(funding)                                                                                 \
    X(funding_list)                                                                            \
    X(funding_add)                                                                             \
    X(funding_remove)                                                                          \
    X(health)                                                                                  \
    X(health_rules)                                                                            \
    HEADING("Backup and recovery")                                                             \
    X(backup)                                                                                  \
    X(chapters_backup)                                                                         \
    X(surplus_list)                                                                            \
    X(surplus_adopt)                                                                           \
    X(surplus_discard)                                                                         \
    X(keys_backup)                                                                             \
    X(keys_show)                                                                               \
    X(keys_rotate)                                                                             \
    X(hq)                                                                                      \
    X(feeds_export)                                                                            \
    X(feeds_import)                                                                            \
    X(compact)                                                                                 \
    HEADING("Monitoring and configuration")                                                    \
    X(check)                                                                                   \
    X(metrics)                                                                                 \
    X(report)                                                                                  \
    X(config_show)                                                                             \
    X(config_check)                                                                            \
    X(config_reload)                                                                           \
    HEADING("Help")                                                                            \
    X(help)                                                                                    \
    X(version)                                                                                 \
    X(completion)

/* The global options.  X(option with its value, description) */
#define COMMAND_OPTION_TABLE(X)                                                                \
    X("--dir DIR", "use the node in this directory")                                           \
    X("-s SOCKET", "use the daemon at this control socket, or in this directory")              \
    X("--json", "print JSON (log and members apply print one value per line)")                 \
    X("--csv", "print tables as CSV")                                                          \
    X("-w[SECONDS]", "repeat a read-only command every few seconds (default: 2)")              \
    X("-q", "print fewer messages")                                                            \
    X("-t SECONDS", "wait this long for the daemon to answer (default: 10)")                   \
    X("-v", "show more detail")                                                                \
    X("--color=auto|always|never", "choose when to use color (auto: only on a terminal)")

#define COMMAND_READS 1u    /* changes nothing, so -w may repeat it */
#define COMMAND_MONITORS 2u /* uses the exit codes of monitoring systems */
#define COMMAND_UNPARSED 4u /* gets all of argv as its words, and parses them itself */
#define COMMAND_NAMES 8u    /* acts on its last word, which may be any name */

/* Run a command.  The function may change the arguments, but does not own them. */
typedef enum exit_code command_function(struct session *session, struct arguments arguments);

struct command {
    command_function *run;
    const char *noun;
    const char *verb;    /* the subcommand, or "" if the noun alone names the command */
    const char *usage;   /* shell completion parses this (see usage.h) */
    const char *summary; /* starts with a verb and has at most 58 characters */
    unsigned flags;
    int words_min; /* the number of arguments that are not options */
    int words_max;
    const char *details;               /* lines of at most 80 characters */
    const struct argument_rule *rules; /* the options */
    size_t rule_count;
};

/* Define command_NAME, which calls the static function run_NAME().  The arguments follow the
 * order of struct command.  Leave out the flags or the rules if there are none:
 *
 * COMMAND(name, noun, verb, usage, summary, flags, WORDS(min, max), details, RULES(...)); */
#define COMMAND(name, ...)                                                                     \
    static command_function run_##name;                                                        \
    const struct command command_##name = { .run = run_##name, __VA_ARGS__ }
#define WORDS(min, max) .words_min = (min), .words_max = (max)
#define RULES(...)                                                                             \
    .rules = (const struct argument_rule[]){ __VA_ARGS__ },                                    \
    .rule_count =                                                                              \
        sizeof((struct argument_rule[]){ __VA_ARGS__ }) / sizeof(struct argument_rule)

struct command_option {
    const char *usage; /* "-s SOCKET" */
    const char *summary;
};

/* The result of command_split().  The texts are not validated, and are NULL if absent. */
struct command_line {
    int named; /* the words at the front that may name the command: 0, 1 or 2 */
    bool help;
    bool version;
    const char *color;
    const char *watch;
    const char *timeout;
    const char *unknown;    /* an option before the command that no command has */
    const char *unfinished; /* a global option that lacks its value */
    char socket[PATH_MAX];  /* options->socket_path may point here */
};

/* Remove argv[0] and the global options from argv, and move the command's name to the front.
 * Return the number of words left.  Nothing is reported. */
int command_split(int argc, char **argv, struct options *options, struct command_line *line);

/* Return the commands, in the order of the help, and the global options. */
const struct command *const *command_list(size_t *out_count);
const struct command_option *command_options(size_t *out_count);

/* Return whether any command starts with this word. */
bool command_is_noun(const char *noun);
/* Find the command named by argv[0], and by argv[1] if that is one of the noun's verbs.
 * *out_words is the number of words in its name.  If there is no such command, report an error
 * and return NULL. */
const struct command *command_find(const struct options *options, int argc, char **argv,
                                   int *out_words);
/* Call arguments_parse() with the command's rules and word counts. */
bool command_parse(const struct options *options, const struct command *command, int argc,
                   char **argv, struct arguments *out);
/* Parse the arguments and run a command in a new session.  argv[0] is the command's full name,
 * for messages.  The arguments after it may be reordered. */
enum exit_code command_run(const struct options *options, const struct command *command,
                           int argc, char **argv);
/* Return the exit code for a usage error in this noun's commands.  noun may be NULL or
 * unknown. */
enum exit_code command_usage_code(const char *noun);

#define COMMAND_SKIP(heading)
#define COMMAND_DECLARE(name) extern const struct command command_##name;
COMMAND_LIST(COMMAND_SKIP, COMMAND_DECLARE)
#undef COMMAND_DECLARE

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* command.c - Find a command in the list of command.h, parse its arguments and run it. */
#include "client/commands/command.h"

#include <getopt.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "chapterd/control.h"
#include "client/commands/confirm.h"
#include "client/commands/usage.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "proto/base/advice.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"

#define COMMAND_ROW(name) &command_##name,
static const struct command *const commands[] = { COMMAND_LIST(COMMAND_SKIP, COMMAND_ROW) };
#define COMMAND_COUNT COUNT_OF(commands)

#define OPTION_ROW(usage, summary) { usage, summary },
static const struct command_option global_options[] = { COMMAND_OPTION_TABLE(OPTION_ROW) };
#define OPTION_COUNT COUNT_OF(global_options)

const struct command *const *command_list(size_t *out_count)
{
    *out_count = COMMAND_COUNT;
    return commands;
}

const struct command_option *command_options(size_t *out_count)
{
    *out_count = OPTION_COUNT;
    return global_options;
}

bool command_is_noun(const char *noun)
{
    for (size_t i = 0; i < COMMAND_COUNT; i++)
        if (strcmp(commands[i]->noun, noun) == 0)
            return true;
    return false;
}

/* Return the noun's subcommand `verb`, or else the noun's own command, or NULL. */
static const struct command *look_up(const char *noun, const char *verb)
{
    const struct command *plain = NULL;

    if (strcmp(noun, "health") == 0) /* an unlisted spelling that scripts use */
        return strcmp(verb, "rules") == 0 ? &command_health_rules : &command_health;
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        if (strcmp(commands[i]->noun, noun) != 0)
            continue;
        if (strcmp(commands[i]->verb, verb) == 0)
            return commands[i];
        if (commands[i]->verb[0] == '\0')
            plain = commands[i];
    }
    return plain;
}

static const char *socket_of(const char *path, bool is_directory, char out[PATH_MAX])
{
    const char *slash = strrchr(path, '/');
    struct stat file;

    if (!is_directory && (stat(path, &file) != 0 || !S_ISDIR(file.st_mode)))
        return path;
    (void)snprintf(out, PATH_MAX, "%s%s" CONTROL_SOCKET_NAME, path,
                   slash != NULL && slash[1] == '\0' ? "" : "/");
    return out;
}

/* Take the global options in argv[1], such as "-qv".  Return the number of words used, which
 * is 0 for any other option. */
static int take_global(int argc, char **argv, struct options *options,
                       struct command_line *line)
{
    static const struct option rules[] = { { "json", no_argument, NULL, 'J' },
                                           { "csv", no_argument, NULL, 'C' },
                                           { "dir", required_argument, NULL, 'D' },
                                           { "color", required_argument, NULL, 'O' },
                                           { "help", no_argument, NULL, 'h' },
                                           { "version", no_argument, NULL, 'V' },
                                           { NULL, 0, NULL, 0 } };

    for (optind = 0; optind <= 1;) {
        const int option = getopt_long(argc, argv, "+:s:w::qvt:h", rules, NULL);
        const char *value = optarg != NULL ? optarg : "";

        options->quiet |= option == 'q';
        options->verbose |= option == 'v';
        line->help |= option == 'h';
        line->version |= option == 'V';
        if (option == 's' || option == 'D')
            options->socket_path = socket_of(value, option == 'D', line->socket);
        else if (option == 'J' || option == 'C')
            options->form = option == 'J' ? OUTPUT_JSON : OUTPUT_CSV;
        else if (option == 'O')
            line->color = value;
        else if (option == 'w')
            line->watch = value;
        else if (option == 't')
            line->timeout = value;
        else if (option == ':')
            line->unfinished = argv[1];
        else if (option == '?')
            return 0;
    }
    return optind - 1;
}

/* Return the number of words that the option argv[0] takes up, or 0 if `command` lacks it.
 * NULL stands for any command.  A value may look like an option, unless it asks for help. */
static int option_size(const struct command *command, int argc, char **argv)
{
    const struct argument_rule *rule = NULL;

    for (size_t i = 0; i < COMMAND_COUNT && rule == NULL; i++)
        if (command == NULL || command == commands[i])
            rule = arguments_rule(commands[i]->rules, commands[i]->rule_count, argv[0]);
    if (rule == NULL)
        return 0;
    return 1 + (rule->form != ARGUMENT_FLAG && strcmp(rule->name, argv[0]) == 0 && argc > 1 &&
                !words_contain("--help -h", argv[1]));
}

int command_split(int argc, char **argv, struct options *options, struct command_line *line)
{
    const struct command *command = NULL;
    int name_max = 2;
    int kept = 0;

    *line = (struct command_line){ .named = 0 };
    for (int at = 1, size; at < argc; at += size) {
        char *word = argv[at];

        size = 1;
        if (word[0] != '-' || word[1] == '\0') {
            if (line->named < name_max) {
                memmove(argv + line->named + 1, argv + line->named,
                        (size_t)(kept++ - line->named) * sizeof *argv);
                argv[line->named++] = word;
                command = look_up(argv[0], line->named == 2 ? word : "");
                continue;
            }
        } else if (strcmp(word, "--") == 0) {
            if (line->named == 0)
                continue;
            size = argc - at;
        } else if (command != NULL && (size = option_size(command, argc - at, argv + at)) != 0)
            name_max = line->named; /* in "import --apply list", list is a file */
        else if ((size = take_global(argc - at + 1, argv + at - 1, options, line)) != 0)
            continue;
        else if ((size = option_size(NULL, argc - at, argv + at)) == 0) {
            line->unknown = line->named == 0 ? word : line->unknown;
            size = 1;
        }
        memmove(argv + kept, argv + at, (size_t)size * sizeof *argv);
        kept += size;
    }
    argv[kept] = NULL;
    return kept;
}

static bool has_verb(const char *noun, const char *verb)
{
    const struct command *command = look_up(noun, verb);

    return command != NULL && strcmp(command->verb, verb) == 0;
}

static void report_noun(const struct options *options, const char *noun)
{
    struct suggestion suggestion = words_suggest(noun);
    char other[64];

    if (words_contain(ADVICE_DAEMON_COMMANDS, noun)) {
        (void)snprintf(other, sizeof other, "chapterd %s --help", noun);
        report_error(options, other, "unknown command \"%s\"; did you mean chapterd %s?", noun,
                     noun);
        return;
    }
    for (size_t i = 0; i < COMMAND_COUNT; i++)
        words_offer(&suggestion, commands[i]->noun);
    /* Someone who leaves out the group most likely means the members, or else an import. */
    if (noun[0] != '\0' && (has_verb("members", noun) || has_verb("import", noun))) {
        (void)snprintf(other, sizeof other, "%s %s",
                       has_verb("members", noun) ? "members" : "import", noun);
        suggestion.best = other;
    }
    if (suggestion.best != NULL)
        report_error(options, "chapterctl help", "unknown command \"%s\"; did you mean %s?",
                     noun, suggestion.best);
    else
        report_error(options, "chapterctl help", "unknown command \"%s\"", noun);
}

/* Write the noun's verbs, separated by commas. */
static const char *list_verbs(const char *noun, char *out, size_t out_size)
{
    out[0] = '\0';
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        if (strcmp(commands[i]->noun, noun) == 0)
            text_add_item(out, out_size, ", ", commands[i]->verb);
    }
    return out;
}

static void report_verb(const struct options *options, const char *noun, const char *verb)
{
    const struct command *list = look_up(noun, "list");
    struct suggestion suggestion = words_suggest(verb);
    char option[32];
    char remedy[64];
    char verbs[256];

    for (size_t i = 0; i < COMMAND_COUNT; i++)
        if (strcmp(commands[i]->noun, noun) == 0)
            words_offer(&suggestion, commands[i]->verb);
    (void)snprintf(remedy, sizeof remedy, "chapterctl help %s", noun);
    (void)snprintf(option, sizeof option, "--%s", verb);
    if (verb[0] == '\0')
        report_error(options, remedy, "%s needs a subcommand: %s", noun,
                     list_verbs(noun, verbs, sizeof verbs));
    else if (list != NULL && arguments_rule(list->rules, list->rule_count, option) != NULL)
        report_error(options, remedy, "unknown command \"%s %s\"; did you mean %s list %s?",
                     noun, verb, noun, option);
    else if (suggestion.best != NULL)
        report_error(options, remedy, "unknown command \"%s %s\"; did you mean %s %s?", noun,
                     verb, noun, suggestion.best);
    else
        report_error(options, remedy, "unknown command \"%s %s\"", noun, verb);
}

const struct command *command_find(const struct options *options, int argc, char **argv,
                                   int *out_words)
{
    const char *noun = argv[0];
    const char *verb = argc > 1 && argv[1][0] != '-' ? argv[1] : "";
    const struct command *command = look_up(noun, verb);

    if (command == NULL && verb[0] == '\0' && (command = look_up(noun, "list")) == NULL)
        command = look_up(noun, "show");
    if (command != NULL)
        *out_words = verb[0] == '\0' || command == look_up(noun, "") ? 1 : 2;
    else if (command_is_noun(noun))
        report_verb(options, noun, verb);
    else
        report_noun(options, noun);
    return command;
}

bool command_parse(const struct options *options, const struct command *command, int argc,
                   char **argv, struct arguments *out)
{
    struct usage_part part;
    bool takes_chapter = false;

    for (const char *usage = command->usage; usage_next(&usage, &part);)
        takes_chapter |= part.option.size == 0 && slice_is_text(part.value, "CHAPTER");
    return arguments_parse(options, argc, argv, command->rules, command->rule_count,
                           command->words_min, command->words_max, takes_chapter, out);
}

/* Ask before taking a usual verb, or a subcommand with one typo, for a name. */
static bool confirm_name(const struct options *options, const char *title, const char *noun,
                         const char *word)
{
    struct suggestion typo = { .word = word, .distance = 2 };
    bool is_verb = words_contain(
        "? all cancel create del delete get info ls new now rm start status stop verify", word);
    char subject[256];

    words_offer(&typo, "help");
    for (size_t i = 0; i < COMMAND_COUNT; i++)
        if (strcmp(commands[i]->noun, noun) == 0 ||
            words_contain("list show restore", commands[i]->verb))
            words_offer(&typo, commands[i]->verb);
        else if (strcmp(commands[i]->verb, word) == 0 && strcmp(noun, word) != 0)
            is_verb = word[0] != '\0';
    (void)snprintf(subject, sizeof subject,
                   "\"%s\" is not a subcommand of %s (see chapterctl help %s).", word, title,
                   title);
    return (!is_verb && typo.best == NULL) ||
           confirm_ask(options, subject, "Use it as the name and go ahead?");
}

enum exit_code command_run(const struct options *options, const struct command *command,
                           int argc, char **argv)
{
    CLEANUP(session_close) struct session *session = NULL;
    CLEANUP(arguments_done) struct arguments arguments = { NULL, argc, argv };
    const enum status status = session_open(options, &session);

    if (status != OK)
        return status == USAGE ? command_usage_code(command->noun) : EXIT_FAILED;
    if ((command->flags & COMMAND_UNPARSED) == 0 &&
        !command_parse(options, command, argc, argv, &arguments))
        return EXIT_USAGE;
    if ((command->flags & COMMAND_NAMES) != 0 && arguments.word_count == command->words_max &&
        !confirm_name(options, argv[0], command->noun, arguments.words[command->words_max - 1]))
        return EXIT_FAILED;
    /* The daemon's counters cannot select a chapter or a class. */
    if (command == &command_counts && (json_object_get(arguments.args, "chapter") != NULL ||
                                       strcmp(json_text(arguments.args, "by"), "class") == 0))
        command = &command_members_count;
    return command->run(session, arguments);
}

enum exit_code command_usage_code(const char *noun)
{
    for (size_t i = 0; noun != NULL && i < COMMAND_COUNT; i++)
        if (strcmp(commands[i]->noun, noun) == 0 &&
            (commands[i]->flags & COMMAND_MONITORS) != 0)
            return EXIT_UNKNOWN;
    return EXIT_USAGE;
}

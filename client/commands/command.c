/* SPDX-License-Identifier: MPL-2.0 */
/* command.c - Find a command in the list of command.h, parse its arguments and run it. */
#include "client/commands/command.h"

#include <stdio.h>
#include <string.h>

#include "client/output/report.h"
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

/* Return whether the word after a noun is one of its verbs rather than an argument. */
static bool has_verb(const char *noun, const char *verb)
{
    for (size_t i = 0; i < COMMAND_COUNT; i++)
        if (verb[0] != '\0' && strcmp(commands[i]->noun, noun) == 0 &&
            strcmp(commands[i]->verb, verb) == 0)
            return true;
    return false;
}

static void report_noun(const struct options *options, const char *noun)
{
    struct suggestion suggestion = words_suggest(noun);

    for (size_t i = 0; i < COMMAND_COUNT; i++)
        words_offer(&suggestion, commands[i]->noun);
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
    struct suggestion suggestion = words_suggest(verb);
    char remedy[64];
    char verbs[256];

    for (size_t i = 0; i < COMMAND_COUNT; i++)
        if (strcmp(commands[i]->noun, noun) == 0)
            words_offer(&suggestion, commands[i]->verb);
    (void)snprintf(remedy, sizeof remedy, "chapterctl help %s", noun);
    if (verb[0] == '\0')
        report_error(options, remedy, "%s needs a subcommand: %s", noun,
                     list_verbs(noun, verbs, sizeof verbs));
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

    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        const struct command *command = commands[i];

        if (strcmp(command->noun, noun) == 0 &&
            (strcmp(command->verb, verb) == 0 ||
             (command->verb[0] == '\0' && !has_verb(noun, verb)))) {
            *out_words = command->verb[0] == '\0' ? 1 : 2;
            return command;
        }
    }
    if (command_is_noun(noun))
        report_verb(options, noun, verb);
    else
        report_noun(options, noun);
    return NULL;
}

bool command_parse(const struct options *options, const struct command *command, int argc,
                   char **argv, struct arguments *out)
{
    return arguments_parse(options, argc, argv, command->rules, command->rule_count,
                           command->words_min, command->words_max, out);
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

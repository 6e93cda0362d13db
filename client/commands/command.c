/* SPDX-License-Identifier: MPL-2.0 */
/* command.c - finds and runs a command of the table in command.h, and prints help. */
#include "client/commands/command.h"

#include <stdio.h>
#include <string.h>

#include "client/output/report.h"
#include "proto/words.h"

#define COMMAND_ROW(function, noun, verb, arguments, summary, flags, details)                  \
    { function, noun, verb, arguments, summary, flags, details },
static const struct command commands[] = { COMMAND_TABLE(COMMAND_ROW) };
#define COMMAND_COUNT (sizeof commands / sizeof commands[0])

#define OPTION_ROW(usage, summary) { usage, summary },
static const struct command_option global_options[] = { COMMAND_OPTION_TABLE(OPTION_ROW) };
#define OPTION_COUNT (sizeof global_options / sizeof global_options[0])

const struct command *command_list(size_t *out_count)
{
    *out_count = COMMAND_COUNT;
    return commands;
}

const struct command_option *command_options(size_t *out_count)
{
    *out_count = OPTION_COUNT;
    return global_options;
}

static bool is_noun(const char *noun)
{
    for (size_t i = 0; i < COMMAND_COUNT; i++)
        if (strcmp(commands[i].noun, noun) == 0)
            return true;
    return false;
}

/* Is the word after the noun one of its verbs?  Else it is an argument. */
static bool has_verb(const char *noun, const char *verb)
{
    for (size_t i = 0; i < COMMAND_COUNT; i++)
        if (verb[0] != '\0' && strcmp(commands[i].noun, noun) == 0 &&
            strcmp(commands[i].verb, verb) == 0)
            return true;
    return false;
}

static void report_noun(const struct options *options, const char *noun)
{
    struct suggestion suggestion = words_suggest(noun);

    for (size_t i = 0; i < COMMAND_COUNT; i++)
        words_offer(&suggestion, commands[i].noun);
    if (suggestion.best != NULL)
        report_error(options, "chapterctl help", "unknown command \"%s\"; did you mean %s?",
                     noun, suggestion.best);
    else
        report_error(options, "chapterctl help", "unknown command \"%s\"", noun);
}

static void report_verb(const struct options *options, const char *noun, const char *verb)
{
    struct suggestion suggestion = words_suggest(verb);
    char remedy[64];

    for (size_t i = 0; i < COMMAND_COUNT; i++)
        if (strcmp(commands[i].noun, noun) == 0)
            words_offer(&suggestion, commands[i].verb);
    (void)snprintf(remedy, sizeof remedy, "chapterctl help %s", noun);
    if (verb[0] == '\0')
        report_error(options, remedy, "%s needs to know what to do", noun);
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
        const struct command *command = &commands[i];

        if (strcmp(command->noun, noun) == 0 &&
            (strcmp(command->verb, verb) == 0 ||
             (command->verb[0] == '\0' && !has_verb(noun, verb)))) {
            *out_words = command->verb[0] == '\0' ? 1 : 2;
            return command;
        }
    }
    if (is_noun(noun))
        report_verb(options, noun, verb);
    else
        report_noun(options, noun);
    return NULL;
}

enum exit_code command_run(const struct options *options, const struct command *command,
                           int argc, char **argv)
{
    CLEANUP(session_close) struct session *session = NULL;

    switch (session_open(options, &session)) {
    case OK:
        return command->function(session, argc, argv);
    case USAGE:
        return command_usage_code(command->noun);
    default:
        return EXIT_FAILED;
    }
}

enum exit_code command_usage_code(const char *noun)
{
    for (size_t i = 0; noun != NULL && i < COMMAND_COUNT; i++)
        if (strcmp(commands[i].noun, noun) == 0 && (commands[i].flags & COMMAND_MONITORS) != 0)
            return EXIT_UNKNOWN;
    return EXIT_USAGE;
}

void command_print_help(const struct command *command)
{
    printf("chapterctl [OPTIONS] %s%s%s%s%s\n%s\n", command->noun,
           command->verb[0] == '\0' ? "" : " ", command->verb,
           command->arguments[0] == '\0' ? "" : " ", command->arguments,
           language_text(command->summary));
    fputs(language_text(command->details), stdout);
}

static void print_all(void)
{
    fputs("chapterctl [OPTIONS] COMMAND [ARGUMENTS]   asks the local chapterd\n\ncommands:\n",
          stdout);
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        char name[32];

        (void)snprintf(name, sizeof name, "%s %s", commands[i].noun, commands[i].verb);
        printf("  %-19s %s\n", name, language_text(commands[i].summary));
    }
    fputs("\noptions, before the command:\n", stdout);
    for (size_t i = 0; i < OPTION_COUNT; i++)
        printf("  %-11s %s\n", global_options[i].usage, global_options[i].summary);
    fputs("\nchapterctl help COMMAND says more; chapterctl(1) says all.\n", stdout);
}

enum exit_code command_help(struct session *session, int argc, char **argv)
{
    const char *verb = argc > 2 ? argv[2] : "";
    bool found = false;
    int words;

    if (argc < 2) {
        print_all();
        return EXIT_OK;
    }
    for (size_t i = 0; i < COMMAND_COUNT; i++)
        if (strcmp(commands[i].noun, argv[1]) == 0 &&
            (verb[0] == '\0' || commands[i].verb[0] == '\0' ||
             strcmp(commands[i].verb, verb) == 0)) {
            if (found)
                fputc('\n', stdout);
            command_print_help(&commands[i]);
            found = true;
        }
    if (found)
        return EXIT_OK;
    /* Report the unknown command, with a suggestion. */
    (void)command_find(session_options(session), argc - 1, argv + 1, &words);
    return EXIT_USAGE;
}

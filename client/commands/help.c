/* SPDX-License-Identifier: MPL-2.0 */
/* help.c - Print the overview, all commands, a noun's subcommands, or one command's help. */
#include "client/commands/help.h"

#include <stdio.h>
#include <string.h>

#include "client/commands/command.h"
#include "proto/base/words.h"

#define COMMAND_COLUMN_WIDTH 18
#define OPTION_COLUMN_WIDTH 11

#define HEADING_ROW(heading) { heading, NULL },
#define COMMAND_ROW(name) { NULL, &command_##name },
static const struct {
    const char *heading;
    const struct command *command;
} outline[] = { COMMAND_LIST(HEADING_ROW, COMMAND_ROW) };

static const char *verb_separator(const struct command *command)
{
    return command->verb[0] == '\0' ? "" : " ";
}

static void print_row(const struct command *command)
{
    char name[64];

    (void)snprintf(name, sizeof name, "%s%s%s", command->noun, verb_separator(command),
                   command->verb);
    printf("  %-*s  %s\n", COMMAND_COLUMN_WIDTH, name, language_text(command->summary));
}

static void print_options(void)
{
    size_t count;
    const struct command_option *rows = command_options(&count);

    puts("\nOptions:");
    for (size_t i = 0; i < count; i++)
        printf("  %-*s  %s\n", OPTION_COLUMN_WIDTH, rows[i].usage, rows[i].summary);
    puts("\nOptions may come before or after the command.\n"
         "Without -s, chapterctl uses $CHAPTERD_SOCKET, then the socket in your state\n"
         "directory (~/.local/state/chapterd), then /run/chapterd/control.sock.\n"
         "Run \"chapterctl help COMMAND\" for details, or \"man chapterctl\" for the manual.");
}

/* Keep this within 23 lines, so that it fits on one screen with the prompt. */
static void print_overview(void)
{
    static const struct command *const everyday[] = {
        &command_status,      &command_doctor,       &command_web,    &command_members_list,
        &command_members_add, &command_members_edit, &command_import, &command_export,
        &command_counts,      &command_dues,         &command_log,    &command_invite,
        &command_backup
    };

    puts("Usage: chapterctl [--dir DIR] [--json|--csv] COMMAND [ARGUMENTS]\n\n"
         "Everyday commands:");
    for (size_t i = 0; i < COUNT_OF(everyday); i++)
        print_row(everyday[i]);
    puts("\nGroups of commands:\n"
         "  members, tiers, retention, import, source, web, counts, days, classes, roll,\n"
         "  chapters, invite, offices, funding, keys, surplus, feeds, clock, config\n\n"
         "Run \"chapterctl help NAME\" for a command or a group.\n"
         "Run \"chapterctl help all\" for all commands and options.");
}

static void print_all(void)
{
    puts("Usage: chapterctl [OPTIONS] COMMAND [ARGUMENTS]\n"
         "\n"
         "chapterctl manages the member lists of a federation of chapters. It talks to\n"
         "chapterd, the background program (daemon) on this computer. Each chapter and\n"
         "the headquarters (HQ) runs its own chapterd, called a node. Commands marked\n"
         "(HQ) work only at headquarters. If you prefer a browser, run \"chapterctl web\".");
    for (size_t i = 0; i < COUNT_OF(outline); i++)
        if (outline[i].heading != NULL)
            printf("\n%s:\n", outline[i].heading);
        else
            print_row(outline[i].command);
    print_options();
}

static void print_command(const struct command *command)
{
    char name[64];

    (void)snprintf(name, sizeof name, "Usage: chapterctl [OPTIONS] %s%s%s", command->noun,
                   verb_separator(command), command->verb);
    words_print_usage(stdout, name, command->usage);
    puts(language_text(command->summary));
    if (command->details[0] != '\0')
        printf("\n%s", language_text(command->details));
}

/* A noun may be a command itself (status), have subcommands (members), or both (import). */
static void print_noun(const char *noun)
{
    size_t count;
    const struct command *const *commands = command_list(&count);
    const struct command *plain = NULL;
    bool has_verbs = false;

    for (size_t i = 0; i < count; i++) {
        if (strcmp(commands[i]->noun, noun) != 0)
            continue;
        if (commands[i]->verb[0] == '\0')
            plain = commands[i];
        else
            has_verbs = true;
    }
    if (plain != NULL)
        print_command(plain);
    else
        printf("Usage: chapterctl [OPTIONS] %s SUBCOMMAND [ARGUMENTS]\n", noun);
    if (!has_verbs)
        return;
    puts("\nSubcommands:");
    for (size_t i = 0; i < count; i++)
        if (strcmp(commands[i]->noun, noun) == 0 && commands[i]->verb[0] != '\0')
            print_row(commands[i]);
    printf("\nRun \"chapterctl help %s SUBCOMMAND\" for details.\n", noun);
}

enum exit_code help_print(const struct options *options, int argc, char **argv)
{
    const struct command *command;
    int words;

    if (argc == 0 || strcmp(argv[0], "all") == 0) {
        (argc == 0 ? print_overview : print_all)();
        return EXIT_OK;
    }
    if (command_is_noun(argv[0]) && (argc == 1 || argv[1][0] == '-')) {
        print_noun(argv[0]);
        return EXIT_OK;
    }
    if ((command = command_find(options, argc, argv, &words)) == NULL)
        return EXIT_USAGE;
    print_command(command);
    return EXIT_OK;
}

COMMAND(help, "help", "", "[COMMAND|all]", "list the commands, or explain one of them",
        COMMAND_UNPARSED, WORDS(0, 2),
        "Examples:\n"
        "  chapterctl help members\n"
        "  chapterctl help members list\n");

static enum exit_code run_help(struct session *session, struct arguments raw)
{
    return help_print(session_options(session), raw.word_count - 1, raw.words + 1);
}

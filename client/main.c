/* SPDX-License-Identifier: MPL-2.0 */
/* main.c - Check chapterctl's global options, then run one command.  See chapterctl(1). */
#include <errno.h>
#include <langinfo.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "chapterd/version.h"
#include "client/base/language.h"
#include "client/base/time.h"
#include "client/commands/command.h"
#include "client/commands/help.h"
#include "client/commands/watch.h"
#include "client/output/report.h"
#include "client/session/chosen_node.h"
#include "proto/base/advice.h"
#include "proto/base/words.h"

#define TIMEOUT_SECONDS_DEFAULT 10
#define TIMEOUT_SECONDS_MAX 1e6
#define WATCH_SECONDS_DEFAULT 2
#define WATCH_SECONDS_MAX 86400

static bool color_wanted(void)
{
    const char *no_color = getenv("NO_COLOR");
    const char *terminal = getenv("TERM");

    return isatty(STDOUT_FILENO) == 1 && (no_color == NULL || no_color[0] == '\0') &&
           terminal != NULL && strcmp(terminal, "dumb") != 0;
}

static bool set_color(struct options *options, const char *when)
{
    if (when == NULL || strcmp(when, "auto") == 0)
        options->color = color_wanted();
    else if (strcmp(when, "always") == 0)
        options->color = true;
    else if (strcmp(when, "never") == 0)
        options->color = false;
    else {
        report_error(options, "use --color=auto, --color=always or --color=never",
                     "\"%s\" is not a valid value for --color", when);
        return false;
    }
    return true;
}

static bool set_watch(struct options *options, const char *text)
{
    double seconds = WATCH_SECONDS_DEFAULT;

    if (text[0] != '\0' &&
        (!time_parse_span(text, &seconds) || seconds < 1 || seconds > WATCH_SECONDS_MAX)) {
        report_error(options, "use -w5 to repeat the command every five seconds",
                     "\"%s\" is not a valid interval for -w", text);
        return false;
    }
    options->watch_seconds = (int)seconds;
    return true;
}

static bool set_timeout(struct options *options, const char *text)
{
    double seconds;

    if (!time_parse_span(text, &seconds) || seconds <= 0 || seconds > TIMEOUT_SECONDS_MAX) {
        report_error(options, "use -t 30 to wait for thirty seconds",
                     "\"%s\" is not a valid timeout for -t", text);
        return false;
    }
    options->timeout_seconds = seconds;
    return true;
}

static bool set_options(struct options *options, const struct command_line *line)
{
    if (line->unknown != NULL)
        return arguments_report_unknown(options, NULL, 0, "all", line->unknown);
    if (line->unfinished != NULL) {
        report_error(options, "chapterctl help all", "%s needs a value", line->unfinished);
        return false;
    }
    return set_color(options, line->color) &&
           (line->watch == NULL || set_watch(options, line->watch)) &&
           (line->timeout == NULL || set_timeout(options, line->timeout));
}

static enum exit_code run(const struct options *options, int argc, char **argv)
{
    int words = 1;
    const struct command *command;
    static char name[64];

    if ((command = command_find(options, argc, argv, &words)) == NULL)
        return EXIT_USAGE;
    argc -= words - 1;
    argv += words - 1;
    (void)snprintf(name, sizeof name, "%s%s%s", command->noun,
                   command->verb[0] == '\0' ? "" : " ", command->verb);
    argv[0] = name; /* for messages */
    if (options->watch_seconds == 0)
        return command_run(options, command, argc, argv);
    if ((command->flags & COMMAND_READS) == 0) {
        report_error(
            options, "run the command without -w",
            "-w cannot be used with this %s command. It repeats only commands that read data.",
            command->noun);
        return command_usage_code(command->noun);
    }
    return watch(options, command, argc, argv);
}

/* Save the command line, quoted for a shell, for use in remedies.  The string is never
 * freed. */
static void name_words(struct options *options, int argc, char **argv)
{
    static char *words;
    size_t size = 1;
    size_t used = 0;

    for (int i = 0; i < argc; i++)
        size += WORDS_QUOTED_SIZE(strlen(argv[i])) + 1;
    if ((words = calloc(1, size)) == NULL)
        return;
    for (int i = 0; i < argc; i++) {
        if (i > 0)
            words[used++] = ' ';
        (void)words_quote(words + used, size - used, argv[i]);
        used += strlen(words + used);
    }
    options->words = words;
}

/* Flush standard output.  The command fails if its output could not be written. */
static enum exit_code close_output(const struct options *options, enum exit_code code)
{
    const bool failed = ferror(stdout) != 0;

    if (fflush(stdout) == 0 && !failed)
        return code;
    report_error(options, "run df -h to check for free disk space",
                 "the output could not be written: %s", strerror(errno));
    return code == EXIT_OK ? EXIT_FAILED : code;
}

int main(int argc, char **argv)
{
    struct command_line line;
    struct options options = { .program = advice_program(),
                               .timeout_seconds = TIMEOUT_SECONDS_DEFAULT };
    enum exit_code code = EXIT_OK;

    /* Treat all text as UTF-8, even if the locale names another encoding. */
    if (setlocale(LC_CTYPE, "") == NULL || strcmp(nl_langinfo(CODESET), "UTF-8") != 0)
        (void)setlocale(LC_CTYPE, "C.UTF-8");
    argc = command_split(argc, argv, &options, &line);
    chosen_node_advise_for(&options);
    name_words(&options, argc, argv);
    if (options.form == OUTPUT_TEXT)
        language_begin();
    if (line.help)
        code = help_print(&options, line.named, argv);
    else if (line.version)
        puts("chapterctl " CHAPTERD_VERSION);
    else if (!set_options(&options, &line))
        code = command_usage_code(argv[0]);
    else if (line.named == 0) {
        report_error(&options, "chapterctl help", "no command was given");
        code = EXIT_USAGE;
    } else
        code = run(&options, argc, argv);
    return (int)close_output(&options, code);
}

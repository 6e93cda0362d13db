/* SPDX-License-Identifier: MPL-2.0 */
/* main.c - Parse chapterctl's global options, then run one command.  See chapterctl(1). */
#include <errno.h>
#include <getopt.h>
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
#include "proto/base/words.h"

#define TIMEOUT_SECONDS_DEFAULT 10
#define TIMEOUT_SECONDS_MAX 1e6
#define WATCH_SECONDS_DEFAULT 2
#define WATCH_SECONDS_MAX 86400

enum { OPTION_JSON = 256, OPTION_CSV, OPTION_COLOR, OPTION_VERSION };

static bool color_wanted(void)
{
    const char *no_color = getenv("NO_COLOR");
    const char *terminal = getenv("TERM");

    return isatty(STDOUT_FILENO) == 1 && (no_color == NULL || no_color[0] == '\0') &&
           terminal != NULL && strcmp(terminal, "dumb") != 0;
}

static bool set_color(struct options *options, const char *when)
{
    if (strcmp(when, "auto") == 0)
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

    if (text != NULL &&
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

/* Accept --json, --csv, -q and -v after the command too, and remove them from argv. */
static void take_late_options(struct options *options, int *argc, char **argv)
{
    int kept = 0;

    for (int i = 0; i < *argc; i++) {
        if (strcmp(argv[i], "--") == 0) {
            while (i < *argc)
                argv[kept++] = argv[i++];
            break;
        }
        if (strcmp(argv[i], "--json") == 0)
            options->form = OUTPUT_JSON;
        else if (strcmp(argv[i], "--csv") == 0)
            options->form = OUTPUT_CSV;
        else if (strcmp(argv[i], "-q") == 0)
            options->quiet = true;
        else if (strcmp(argv[i], "-v") == 0)
            options->verbose = true;
        else
            argv[kept++] = argv[i];
    }
    argv[kept] = NULL;
    *argc = kept;
}

enum parsed { PARSED_COMMAND, PARSED_HELP, PARSED_VERSION, PARSED_WRONG };

static enum parsed parse_option(struct options *options, int option)
{
    switch (option) {
    case 's':
        options->socket_path = optarg;
        return PARSED_COMMAND;
    case 'w':
        return set_watch(options, optarg) ? PARSED_COMMAND : PARSED_WRONG;
    case 't':
        return set_timeout(options, optarg) ? PARSED_COMMAND : PARSED_WRONG;
    case 'q':
        options->quiet = true;
        return PARSED_COMMAND;
    case 'v':
        options->verbose = true;
        return PARSED_COMMAND;
    case OPTION_JSON:
        options->form = OUTPUT_JSON;
        return PARSED_COMMAND;
    case OPTION_CSV:
        options->form = OUTPUT_CSV;
        return PARSED_COMMAND;
    case OPTION_COLOR:
        return set_color(options, optarg) ? PARSED_COMMAND : PARSED_WRONG;
    case 'h':
        return PARSED_HELP;
    case OPTION_VERSION:
        return PARSED_VERSION;
    default:
        return PARSED_WRONG;
    }
}

static void report_unknown(const struct options *options, const struct option *rules,
                           const char *word)
{
    struct suggestion suggestion;
    char name[32];

    (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(word, "="), word);
    suggestion = words_suggest(name + strspn(name, "-"));
    for (; rules->name != NULL; rules++)
        words_offer(&suggestion, rules->name);
    if (suggestion.best != NULL)
        report_error(options, "chapterctl help", "unknown option %s; did you mean --%s?", word,
                     suggestion.best);
    else
        report_error(options, "chapterctl help", "unknown option %s", word);
}

/* Parse the global options.  optind is left at the command, even if an option is invalid. */
static enum parsed parse_options(int argc, char **argv, struct options *options)
{
    static const struct option rules[] = { { "json", no_argument, NULL, OPTION_JSON },
                                           { "csv", no_argument, NULL, OPTION_CSV },
                                           { "color", required_argument, NULL, OPTION_COLOR },
                                           { "help", no_argument, NULL, 'h' },
                                           { "version", no_argument, NULL, OPTION_VERSION },
                                           { NULL, 0, NULL, 0 } };
    int option;

    opterr = 0;
    while ((option = getopt_long(argc, argv, "+:s:w::qvt:h", rules, NULL)) != -1) {
        const enum parsed parsed = parse_option(options, option);

        if (option == ':')
            report_error(options, "chapterctl help", "%s needs a value", argv[optind - 1]);
        else if (option == '?')
            report_unknown(options, rules, argv[optind - 1]);
        if (parsed == PARSED_COMMAND)
            continue;
        while (getopt_long(argc, argv, "+:s:w::qvt:h", rules, NULL) != -1)
            continue;
        return parsed;
    }
    return PARSED_COMMAND;
}

static bool asks_for_help(int argc, char **argv)
{
    for (int i = 0; i < argc && strcmp(argv[i], "--") != 0; i++)
        if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-h") == 0)
            return true;
    return false;
}

static enum exit_code run(const struct options *options, int argc, char **argv)
{
    int words = 1;
    const struct command *command;
    static char name[64];

    if (asks_for_help(argc, argv))
        return help_print(options, argc, argv);
    if ((command = command_find(options, argc, argv, &words)) == NULL)
        return EXIT_USAGE;
    argc -= words - 1;
    argv += words - 1;
    (void)snprintf(name, sizeof name, "%s%s%s", command->noun, words == 1 ? "" : " ",
                   command->verb);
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

/* Set the program name that remedies use, including -s if given.  The string is never freed. */
static void name_program(struct options *options)
{
    static const char lead[] = "chapterctl -s ";
    const size_t lead_size = sizeof lead - 1;
    static char *program;
    size_t size;

    if (options->socket_path == NULL)
        return;
    size = WORDS_QUOTED_SIZE(strlen(options->socket_path));
    if ((program = malloc(lead_size + size)) == NULL)
        return;
    memcpy(program, lead, lead_size);
    (void)words_quote(program + lead_size, size, options->socket_path);
    options->program = program;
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
    static char help_word[] = "help";
    char *help[] = { help_word, NULL };
    struct options options = { .program = "chapterctl",
                               .timeout_seconds = TIMEOUT_SECONDS_DEFAULT };
    enum exit_code code = EXIT_USAGE;

    /* Treat all text as UTF-8, even if the locale names another encoding. */
    if (setlocale(LC_CTYPE, "") == NULL || strcmp(nl_langinfo(CODESET), "UTF-8") != 0)
        (void)setlocale(LC_CTYPE, "C.UTF-8");
    options.color = color_wanted();
    switch (parse_options(argc, argv, &options)) {
    case PARSED_HELP:
        code = run(&options, 1, help);
        break;
    case PARSED_VERSION:
        puts("chapterctl " CHAPTERD_VERSION);
        code = EXIT_OK;
        break;
    case PARSED_WRONG:
        code = command_usage_code(argv[optind]);
        break;
    case PARSED_COMMAND:
        argc -= optind;
        argv += optind;
        name_program(&options);
        take_late_options(&options, &argc, argv);
        if (options.form == OUTPUT_TEXT)
            language_begin();
        name_words(&options, argc, argv);
        if (argc == 0)
            report_error(&options, "chapterctl help", "no command was given");
        else
            code = run(&options, argc, argv);
        break;
    }
    return (int)close_output(&options, code);
}

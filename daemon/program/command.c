/* SPDX-License-Identifier: MPL-2.0 */
/* command.c - Parse the options of chapterd's commands and print their messages.
 *
 * Every message is escaped, because it may contain names from an untrusted source. */
#include "daemon/program/command.h"

#include "daemon/program/settings.h"
#include "daemon/turn/config.h"
#include "daemon/turn/log.h"
#include "proto/base/advice.h"
#include "proto/base/words.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/un.h>
#include <unistd.h>

#define MESSAGE_TEXT_SIZE 8192
#define OPTIONS_MAX 8

/* --- messages ----------------------------------------------------------------------------- */

__attribute__((format(printf, 3, 0))) static void print_escaped(FILE *stream,
                                                                const char *before,
                                                                const char *format,
                                                                va_list arguments)
{
    char text[MESSAGE_TEXT_SIZE];
    char here[MESSAGE_TEXT_SIZE];
    char escaped[2 * MESSAGE_TEXT_SIZE];

    if (vsnprintf(text, sizeof text, format, arguments) < 0)
        return;
    (void)advice_write(here, sizeof here, text);
    (void)words_escape(escaped, sizeof escaped, slice_of_text(here), "");
    fprintf(stream, "%s%s\n", before, escaped);
}

void command_error(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    print_escaped(stderr, "chapterd: ", format, arguments);
    va_end(arguments);
}

void command_remedy(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    print_escaped(stderr, "  ", format, arguments);
    va_end(arguments);
}

void command_note(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    print_escaped(stderr, "", format, arguments);
    va_end(arguments);
}

void command_print(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    print_escaped(stdout, "", format, arguments);
    va_end(arguments);
}

bool command_flush(void)
{
    return fflush(stdout) == 0 && ferror(stdout) == 0;
}

/* --- options ------------------------------------------------------------------------------ */

static const char *usage_of(const char *command)
{
#define COMMAND_USAGE_ROW(name, function, arguments, help)                                     \
    if (strcmp(command, name) == 0)                                                            \
        return arguments;
    COMMAND_TABLE(COMMAND_USAGE_ROW)
#undef COMMAND_USAGE_ROW
    return "";
}

void command_print_usage(FILE *stream, const char *before, const char *command)
{
    char name[64];

    (void)snprintf(name, sizeof name, "%schapterd %s", before, command);
    words_print_usage(stream, name, usage_of(command));
}

static bool usage_error(const char *command, int *out_exit)
{
    command_print_usage(stderr, "  usage: ", command);
    *out_exit = COMMAND_USAGE;
    return false;
}

int command_misused(const char *command, const char *error)
{
    int code;

    command_error("%s %s", command, error);
    (void)usage_error(command, &code);
    return code;
}

static const struct command_option *find_option(const struct command_line *line,
                                                const char *name, size_t size)
{
    for (size_t i = 0; i < line->option_count; i++)
        if (strlen(line->options[i].name) == size &&
            memcmp(line->options[i].name, name, size) == 0)
            return &line->options[i];
    return NULL;
}

static bool unknown_option(const struct command_line *line, const char *command,
                           const char *name, int *out_exit)
{
    const char *names[OPTIONS_MAX];
    const char *nearest;

    for (size_t i = 0; i < line->option_count; i++)
        names[i] = line->options[i].name;
    nearest = words_nearest(name, names, line->option_count);
    command_error("%s has no option %s", command, name);
    if (nearest != NULL)
        command_remedy("did you mean %s?", nearest);
    return usage_error(command, out_exit);
}

static bool take_option(const struct command_line *line, int argc, char **argv, int *at,
                        int *out_exit)
{
    const char *given = argv[*at];
    const char *equals = strchr(given, '=');
    const size_t size = equals != NULL ? (size_t)(equals - given) : strlen(given);
    const struct command_option *option = find_option(line, given, size);
    char name[64];

    (void)snprintf(name, sizeof name, "%.*s", (int)(size < 63 ? size : 63), given);
    if (option == NULL)
        return unknown_option(line, argv[0], name, out_exit);
    if ((option->flag != NULL && *option->flag) ||
        (option->value != NULL && *option->value != NULL)) {
        command_error("%s was given more than once", name);
        return usage_error(argv[0], out_exit);
    }
    if (option->flag != NULL && equals != NULL) {
        command_error("%s does not take a value", name);
        return usage_error(argv[0], out_exit);
    }
    if (option->flag != NULL) {
        *option->flag = true;
        return true;
    }
    if (equals == NULL && *at + 1 == argc) {
        command_error("%s needs a value", name);
        return usage_error(argv[0], out_exit);
    }
    ASSERT(option->value != NULL); /* an option is a flag or has a value */
    *option->value = equals != NULL ? equals + 1 : argv[++*at];
    return true;
}

bool command_parse(const struct command_line *line, int argc, char **argv, int *out_exit)
{
    bool only_arguments = false;

    ASSERT(line->option_count <= OPTIONS_MAX);
    for (int at = 1; at < argc; at++) {
        if (!only_arguments && strcmp(argv[at], "--") == 0) {
            only_arguments = true;
        } else if (!only_arguments &&
                   (strcmp(argv[at], "--help") == 0 || strcmp(argv[at], "-h") == 0)) {
            command_print_usage(stdout, "usage: ", argv[0]);
            *out_exit = command_flush() ? COMMAND_OK : COMMAND_FAILED;
            return false;
        } else if (!only_arguments && argv[at][0] == '-' && argv[at][1] != '\0') {
            if (!take_option(line, argc, argv, &at, out_exit))
                return false;
        } else if (line->argument == NULL || *line->argument != NULL) {
            command_error("%s does not take the argument \"%s\"", argv[0], argv[at]);
            return usage_error(argv[0], out_exit);
        } else {
            *line->argument = argv[at];
        }
    }
    return true;
}

/* --- DIR ---------------------------------------------------------------------------------- */

void command_advise_for(const char *dir)
{
    char socket[COMMAND_PATH_SIZE + sizeof CONTROL_PATH_SUFFIX];

    if (strcmp(dir, COMMAND_SYSTEM_DIRECTORY) == 0) /* a plain chapterctl finds the service */
        return;
    (void)snprintf(socket, sizeof socket, "%s" CONTROL_PATH_SUFFIX, dir);
    advice_set_socket(socket);
}

const char *command_directory(const char *given, char buffer[COMMAND_PATH_SIZE])
{
    const char *state = getenv("XDG_STATE_HOME");
    const char *home = getenv("HOME");
    int length;

    if (given != NULL)
        length = snprintf(buffer, COMMAND_PATH_SIZE, "%s", given);
    else if (geteuid() == 0)
        length = snprintf(buffer, COMMAND_PATH_SIZE, "%s", COMMAND_SYSTEM_DIRECTORY);
    else if (state != NULL && state[0] == '/')
        length = snprintf(buffer, COMMAND_PATH_SIZE, "%s/chapterd", state);
    else if (home != NULL && home[0] == '/')
        length = snprintf(buffer, COMMAND_PATH_SIZE, "%s/.local/state/chapterd", home);
    else
        length = 0;
    if (length > 0 && length < COMMAND_PATH_SIZE) {
        if (given != NULL)
            command_advise_for(buffer);
        return buffer;
    }
    command_error("cannot determine the node's directory from --dir or $HOME");
    command_remedy("give a valid path with --dir DIR");
    return NULL;
}

const char *command_system_settings(const char *dir)
{
    static const char own[] = COMMAND_SYSTEM_DIRECTORY "/" SETTINGS_FILE_NAME;
    static const char shared[] = "/etc/chapterd/" SETTINGS_FILE_NAME;

    return strcmp(dir, COMMAND_SYSTEM_DIRECTORY) == 0 && access(own, F_OK) != 0 &&
                   errno == ENOENT && access(shared, F_OK) == 0
               ? shared
               : NULL;
}

bool command_socket_fits(const char *dir)
{
    const size_t most = sizeof(((struct sockaddr_un *)NULL)->sun_path) - 1;
    const size_t size = strlen(dir) + strlen(CONTROL_PATH_SUFFIX);

    if (size <= most)
        return true;
    command_error("the path of the control socket, %s%s, is %zu bytes long, but this system "
                  "allows only %zu",
                  dir, CONTROL_PATH_SUFFIX, size, most);
    command_remedy("choose a directory with a shorter path, using --dir DIR");
    return false;
}

/* --- the process -------------------------------------------------------------------------- */

void command_allow_files(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
        return;
    limit.rlim_cur = limit.rlim_max < DESCRIPTORS_MAX ? limit.rlim_max : DESCRIPTORS_MAX;
    (void)setrlimit(RLIMIT_NOFILE, &limit);
    if (limit.rlim_cur < DESCRIPTORS_WANTED)
        log_event(LOG_WARNING,
                  "event=few_open_files limit=%llu remedy=\"raise the limit on open files to "
                  "%d (ulimit -Hn, or LimitNOFILE= for the service), so that unauthenticated "
                  "connections cannot use them all up\"",
                  (unsigned long long)limit.rlim_cur, DESCRIPTORS_WANTED);
}

void command_harden(bool core_dumps)
{
    const struct rlimit none = { 0, 0 };

    if (core_dumps)
        return;
    if (setrlimit(RLIMIT_CORE, &none) != 0 || prctl(PR_SET_DUMPABLE, 0L, 0L, 0L, 0L) != 0)
        log_event(LOG_WARNING, "event=core_dumps_possible error=\"%s\"", strerror(errno));
}

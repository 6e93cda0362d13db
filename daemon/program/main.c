/* SPDX-License-Identifier: MPL-2.0 */
/* main.c - Set up the process and run the requested chapterd command.
 *
 * The commands are the rows of COMMAND_TABLE in command.h.  Most have a file of their own. */
#include "chapterd/limits.h"
#include "chapterd/version.h"
#include "daemon/program/command.h"
#include "proto/base/words.h"

#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

struct command {
    const char *name;
    int (*run)(int argc, char **argv);
    const char *help;
};

#define COMMAND_ROW(name, function, arguments, help) { name, command_##function, help },
static const struct command commands[] = { COMMAND_TABLE(COMMAND_ROW) };
#undef COMMAND_ROW
#define COMMAND_COUNT COUNT_OF(commands)

int command_version(int argc, char **argv)
{
    const struct command_line line = { NULL, 0, NULL };
    int code;

    if (!command_parse(&line, argc, argv, &code))
        return code;
    command_print("chapterd %s (protocol %d, store format %d)", CHAPTERD_VERSION,
                  PROTOCOL_VERSION, STORE_FORMAT);
    return command_flush() ? COMMAND_OK : COMMAND_FAILED;
}

static void print_commands(FILE *stream, const char *prefix)
{
    fprintf(stream, "usage: chapterd %sCOMMAND [ARGUMENTS]\n\n", prefix);
    for (size_t i = 0; i < COMMAND_COUNT; i++) {
        if (strncmp(commands[i].name, prefix, strlen(prefix)) != 0)
            continue;
        command_print_usage(stream, "  ", commands[i].name);
        fprintf(stream, "      %s\n", commands[i].help);
    }
}

static void print_usage(FILE *stream)
{
    print_commands(stream, "");
    fputs("\nDIR holds the node's keys and database. The default is /var/lib/chapterd for\n"
          "root, and $XDG_STATE_HOME/chapterd or ~/.local/state/chapterd for other users.\n"
          "When root runs init or join without --dir, the command also starts the system\n"
          "service. See man chapterd for details.\n\n"
          "To work with a running node, use chapterctl. Start with: chapterctl help\n",
          stream);
}

static int unknown_command(const char *name)
{
    const char *names[COMMAND_COUNT];
    const char *nearest;

    for (size_t i = 0; i < COMMAND_COUNT; i++)
        names[i] = commands[i].name;
    nearest = words_nearest(name, names, COMMAND_COUNT);
    command_error("unknown command \"%s\"", name);
    if (nearest != NULL)
        command_remedy("did you mean chapterd %s?", nearest);
    else
        command_remedy("run chapterd --help to list the commands");
    command_remedy("for the status, members and backups of a running node: chapterctl help");
    return COMMAND_USAGE;
}

static bool is_help(const char *word)
{
    return strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0 || strcmp(word, "help") == 0;
}

static int run_command(int argc, char **argv)
{
    for (size_t i = 0; i < COMMAND_COUNT; i++)
        if (strcmp(argv[0], commands[i].name) == 0)
            return commands[i].run(argc, argv);
    return unknown_command(argv[0]);
}

static int dispatch_host(int argc, char **argv)
{
    static char name[64];

    if (argc == 0) {
        print_commands(stderr, "host ");
        return COMMAND_USAGE;
    }
    if (is_help(argv[0])) {
        print_commands(stdout, "host ");
        return command_flush() ? COMMAND_OK : COMMAND_FAILED;
    }
    (void)snprintf(name, sizeof name, "host %s", argv[0]);
    argv[0] = name;
    return run_command(argc, argv);
}

static int dispatch(int argc, char **argv)
{
    const char *name = argc > 1 ? argv[1] : "";

    if (is_help(name)) {
        print_usage(stdout);
        return command_flush() ? COMMAND_OK : COMMAND_FAILED;
    }
    if (name[0] == '\0') {
        print_usage(stderr);
        return COMMAND_USAGE;
    }
    if (strcmp(name, "--version") == 0)
        return command_version(1, argv);
    if (strcmp(name, "host") == 0)
        return dispatch_host(argc - 2, argv + 2);
    return run_command(argc - 1, argv + 1);
}

int main(int argc, char **argv)
{
    /* SIGHUP can arrive as soon as the process exists.  Ignoring it is safe here, because
     * `run` has yet to read its settings and installs a handler before it does. */
    if (argc > 1 && strcmp(argv[1], "run") == 0)
        (void)signal(SIGHUP, SIG_IGN);
    (void)umask(077);
    if (signal(SIGPIPE, SIG_IGN) == SIG_ERR || signal(SIGXFSZ, SIG_IGN) == SIG_ERR ||
        sodium_init() < 0) {
        command_error(
            "cannot initialize the random number generator or set up signal handling");
        command_remedy("check that /dev/urandom or getrandom(2) works on this machine");
        return COMMAND_FAILED;
    }
    return dispatch(argc, argv);
}

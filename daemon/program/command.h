/* SPDX-License-Identifier: MPL-2.0 */
/* command.h - Declare the commands of the chapterd program and the helpers that they share.
 *
 * main.c dispatches on COMMAND_TABLE.  Each command uses the helpers to parse its options,
 * print messages and find the node's directory (DIR).  An error message says what happened, and
 * the remedy below it says what to do. */
#ifndef CHAPTERD_COMMAND_H
#define CHAPTERD_COMMAND_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

enum command_exit { COMMAND_OK = 0, COMMAND_FAILED = 1, COMMAND_USAGE = 2 };

/* X(name, function suffix, arguments, help).  Each function gets the command's name in
 * argv[0].  A name can have two words. */
#define COMMAND_TABLE(X)                                                                       \
    X("init", init, "--hq --dir DIR [--name NAME] [--listen HOST:PORT] [--advertise HOST]",    \
      "create a federation and its headquarters (HQ), and print the recovery key")             \
    X("join", join,                                                                            \
      "[TOKEN|-] --dir DIR [--listen HOST:PORT [--advertise HOST] | --dial-only] "             \
      "[--proxy URL|none] [--proxy-credentials FILE] [--preset minimal|default]",              \
      "enroll this chapter in a federation, using the invitation token from HQ")               \
    X("restore", restore, "FILE --dir DIR [--identity KEYFILE|-]",                             \
      "restore a node's directory from a backup")                                              \
    X("recover", recover, "--dir DIR",                                                         \
      "let HQ resume after a restore or a lost key; asks for the recovery key")                \
    X("run", run, "--dir DIR [--config FILE] [--log-format=text|json]",                        \
      "run the daemon in the foreground")                                                      \
    X("check-config", check_config, "[FILE] [--dir DIR] [--json]",                             \
      "check a configuration file and print the resulting settings")                           \
    X("host setup", host_setup, "DOMAIN[:PORT]",                                               \
      "prepare this machine to host chapters at https://NAME.DOMAIN")                          \
    X("host add", host_add,                                                                    \
      "TOKEN|-|--backup FILE [--identity KEYFILE|-] [--name NAME] [--secretary PERSON] "       \
      "[--preset minimal|default]",                                                            \
      "run a chapter's node on this machine, and print its secretary's link")                  \
    X("host list", host_list, "[--json]",                                                      \
      "list the hosted chapters with their state, last backup and address")                    \
    X("host ctl", host_ctl, "NAME COMMAND...",                                                 \
      "run a chapterctl command for a hosted chapter")                                         \
    X("host remove", host_remove, "NAME [--discard-keys]",                                     \
      "stop hosting a chapter, and leave a final backup with which it can move")               \
    X("version", version, "",                                                                  \
      "print the versions of the program, the protocol and the database format")

#define COMMAND_FUNCTION(name, function, arguments, help)                                      \
    int command_##function(int argc, char **argv);
COMMAND_TABLE(COMMAND_FUNCTION)
#undef COMMAND_FUNCTION

/* --- options ------------------------------------------------------------------------------ */

struct command_option {
    const char *name;   /* including the dashes */
    const char **value; /* set for an option that takes a value */
    bool *flag;         /* set for an option that takes none */
};
struct command_line {
    const struct command_option *options;
    size_t option_count;
    const char **argument; /* receives the one positional argument; NULL if none is allowed */
};
/* Parse the command line.  Returns false and sets the exit code if the command must not run,
 * which happens after a usage error or --help has been printed. */
bool command_parse(const struct command_line *line, int argc, char **argv, int *out_exit);

/* Print `before`, and then the command with its arguments. */
void command_print_usage(FILE *stream, const char *before, const char *command);
/* Print an error and the command's usage.  Returns COMMAND_USAGE. */
int command_misused(const char *command, const char *error);

/* --- messages ----------------------------------------------------------------------------- */

/* Print "chapterd: ..." on stderr, or an indented remedy below it.  Both are escaped. */
void command_error(const char *format, ...) __attribute__((format(printf, 1, 2)));
void command_remedy(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Print an escaped line on stdout.  command_flush() returns false if any output was lost. */
void command_print(const char *format, ...) __attribute__((format(printf, 1, 2)));
bool command_flush(void);
/* Print an escaped progress note on stderr. */
void command_note(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* --- DIR ---------------------------------------------------------------------------------- */

#define COMMAND_PATH_SIZE 4096
#define COMMAND_SYSTEM_DIRECTORY "/var/lib/chapterd" /* used by the system service */
/* Make the commands that messages suggest act on the node in `dir` (see advice.h). */
void command_advise_for(const char *dir);
/* Return `given`, or the current user's default directory if `given` is NULL.  Later messages
 * are about that node.  Prints an error and returns NULL if there is no usable path. */
const char *command_directory(const char *given, char buffer[COMMAND_PATH_SIZE]);
/* Return the path of the configuration file in /etc if that file exists and `dir` is the system
 * service's directory without a configuration file of its own.  Otherwise return NULL. */
const char *command_system_settings(const char *dir);
/* Check that the path of the control socket in `dir` fits into a socket address.  Prints an
 * error and returns false if it does not. */
bool command_socket_fits(const char *dir);

/* --- the process -------------------------------------------------------------------------- */

/* Set the limit on open files as high as the system allows, but no higher than a node can need.
 * Each connection takes a file descriptor and some memory. */
void command_allow_files(void);
/* Forbid core dumps and debuggers of the same user, because the process holds secret keys.
 * Does nothing if `core_dumps` is true. */
void command_harden(bool core_dumps);

#endif

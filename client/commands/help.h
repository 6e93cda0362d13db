/* SPDX-License-Identifier: MPL-2.0 */
/* help.h - Print help from the commands' definitions.
 *
 * main.c calls this module when the command line has --help or -h.  The `help` command uses
 * the same code, so both forms print the same text. */
#ifndef CHAPTERCTL_HELP_H
#define CHAPTERCTL_HELP_H

#include "client/base/options.h"

/* Print help for the command or noun that starts at argv[0], or the overview if argc is 0.
 * If there is no such command, report an error and return EXIT_USAGE. */
enum exit_code help_print(const struct options *options, int argc, char **argv);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* watch.h - Repeat a read-only command at an interval.
 *
 * main.c calls watch() when -w is given.  On a terminal, each run's output replaces the
 * previous one.  In a file or pipe, the outputs follow each other. */
#ifndef CHAPTERCTL_WATCH_H
#define CHAPTERCTL_WATCH_H

#include "client/commands/command.h"

/* Run the command repeatedly.  Return only after a usage error, or if the output cannot be
 * written. */
enum exit_code watch(const struct options *options, const struct command *command, int argc,
                     char **argv);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* source_print.h - Print a source and the outcome of a run, for the commands in source.c. */
#ifndef CHAPTERCTL_COMMANDS_SOURCE_PRINT_H
#define CHAPTERCTL_COMMANDS_SOURCE_PRINT_H

#include "client/source/run.h"

/* Print the daemon's "source", which may be null. */
enum exit_code source_print(const struct options *options, const json_t *source);
/* Print the outcome, and return the command's exit code. */
enum exit_code source_print_run(const struct options *options, const struct source_run *run);

#endif

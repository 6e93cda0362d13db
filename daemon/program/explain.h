/* SPDX-License-Identifier: MPL-2.0 */
/* explain.h - Explain why a node's directory could not be opened, and what to do about it.
 *
 * The commands of chapterd call this module to turn a failure status into an error message and
 * a remedy.  It inspects the directory to find the cause. */
#ifndef CHAPTERD_PROGRAM_EXPLAIN_H
#define CHAPTERD_PROGRAM_EXPLAIN_H

#include "chapterd/status.h"
#include "daemon/program/command.h"

struct explanation {
    char what[COMMAND_PATH_SIZE + 512];
    char remedy[COMMAND_PATH_SIZE + 512];
};
void explain_say(struct explanation *explanation, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void explain_advise(struct explanation *explanation, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Write the explanation.  `listen` is the address that the node listens on, or "" for none. */
void explain_open(const char *dir, const char *listen, enum status status,
                  struct explanation *out_explanation);
/* Print the explanation on stderr and return COMMAND_FAILED. */
int explain_failure(const char *dir, enum status status);

#endif

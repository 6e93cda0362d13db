/* SPDX-License-Identifier: MPL-2.0 */
/* advice.h - Make the commands in a message act on the node that the message is about.
 *
 * Messages suggest commands such as "chapterctl import undo 1".  One machine can run many
 * nodes, and a plain chapterctl talks to the default one.  A program that works on another node
 * names that node's socket once, and the code that prints messages adds it to each command.
 *
 * A message marks a command that must stay unchanged in one of these ways:
 *
 *   at fr: chapterctl status             the command is for another node
 *   at hq: chapterctl invite fr          the same, unless this node is HQ
 *   ask HQ to run chapterctl invite fr   for another node: "to run[:]" or "other node, run:"
 *   "chapterctl backup" wrote the file   quotes mention a command, or hold a user's text */
#ifndef CHAPTERD_ADVICE_H
#define CHAPTERD_ADVICE_H

#include <stdbool.h>
#include <stddef.h>

/* The commands that chapterd has and chapterctl lacks. */
#define ADVICE_DAEMON_COMMANDS "check-config host init join recover restore run"

/* Name the control socket of the node that this process works on.  Call this before any thread
 * starts. */
void advice_set_socket(const char *path);
/* Name a function that tells whether that node is HQ.  It is called only for a command that
 * is marked for HQ. */
void advice_set_hq_check(bool (*is_hq)(void));
/* Return "chapterctl", with -s and the socket if one was named. */
const char *advice_program(void);

/* Copy text, and add the socket to each command that is meant for this node.  Like snprintf(),
 * cut the copy to fit, and return its full length.  out may be NULL if out_size is 0. */
size_t advice_write(char *out, size_t out_size, const char *text);
/* Do the same in new memory, which the caller frees.  Return NULL if out of memory. */
char *advice_copy(const char *text);

/* Return the length of the command with which text begins, or 0 if it begins with none.  The
 * command lasts until the next punctuation, or a word of prose such as "with". */
size_t advice_command_length(const char *text);

#endif

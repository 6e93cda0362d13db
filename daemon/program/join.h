/* SPDX-License-Identifier: MPL-2.0 */
/* join.h - Enroll a hosted chapter with the code of `chapterd join`.
 *
 * `chapterd host add` calls these functions once each, in this order.  They print their
 * errors. */
#ifndef CHAPTERD_PROGRAM_JOIN_H
#define CHAPTERD_PROGRAM_JOIN_H

#include "proto/token.h"

/* Read the token from `argument`, or from stdin if that is "-".  `preset` may be NULL.  Returns
 * NULL if either is invalid. */
const struct token *join_hosted_read(const char *argument, const char *preset);
/* Join in `dir` as a dial-only chapter, and wait for HQ's approval if necessary.  Call this in
 * a child process, as the chapter's user.  Returns an exit code. */
int join_hosted(const char *dir);

#endif

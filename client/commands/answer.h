/* SPDX-License-Identifier: MPL-2.0 */
/* answer.h - a list that comes in pages, and the answer to a change of one thing. */
#ifndef CHAPTERCTL_ANSWER_H
#define CHAPTERCTL_ANSWER_H

#include "client/session/session.h"

/* Asks until no cursor comes.  *out_list, the caller's, has what all pages had under key. */
enum exit_code answer_gather(struct session *session, const char *command, json_t *args,
                             const char *key, json_t **out_list) MUST_CHECK;
/* Asks, and prints "done ID" of the object under key (NULL: of the result itself): with -q the
 * id alone, with --json the object. */
enum exit_code answer_change(struct session *session, const char *command, json_t *args,
                             const char *key, const char *done) MUST_CHECK;
/* A whole command that takes an ID, and removes it.  listed_by: the command that shows ids. */
enum exit_code answer_removal(struct session *session, const char *command,
                              const char *listed_by, int argc, char **argv) MUST_CHECK;
/* Makes a number of the text under key, if it is one; else the daemon says what is wrong. */
void answer_as_number(json_t *fields, const char *key);

#endif

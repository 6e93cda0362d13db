/* SPDX-License-Identifier: MPL-2.0 */
/* answer.h - Handle two common kinds of request: listing records and changing one record.
 *
 * Commands such as those for offices and income share these helpers.  They collect all pages of
 * a list, or send one change and print its result. */
#ifndef CHAPTERCTL_ANSWER_H
#define CHAPTERCTL_ANSWER_H

#include "client/commands/arguments.h"
#include "client/session/session.h"

/* Repeat a request until the reply has no cursor.  *out_list receives the items under key from
 * all pages.  The caller releases it. */
enum exit_code answer_gather(struct session *session, const char *command, json_t *args,
                             const char *key, json_t **out_list) MUST_CHECK;
/* Send a change, then print the word `done` and the id of the object under key (or of the reply
 * itself, if key is NULL).  Print only the id with -q, and the whole object with --json. */
enum exit_code answer_change(struct session *session, const char *command, json_t *args,
                             const char *key, const char *done) MUST_CHECK;
/* Run a command that takes one ID and removes that record.  listed_by is the command that lists
 * the ids. */
enum exit_code answer_removal(struct session *session, const char *command,
                              const char *listed_by, struct arguments arguments) MUST_CHECK;
/* Convert the text under key to a number if it is one.  Otherwise leave it for the daemon to
 * reject. */
void answer_as_number(json_t *fields, const char *key);

#endif

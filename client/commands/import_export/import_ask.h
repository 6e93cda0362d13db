/* SPDX-License-Identifier: MPL-2.0 */
/* import_ask.h - Put an import's questions to the user.
 *
 * `import` and `export --diff` run through this module.  On a terminal it prompts for answers
 * and starts the import again.  Otherwise it prints each choice as an --answer option, or as
 * JSON. */
#ifndef CHAPTERCTL_IMPORT_ASK_H
#define CHAPTERCTL_IMPORT_ASK_H

#include "client/import/import.h"

/* Run an import until no question is left, or until one stays unanswered.  restart resets the
 * view's context before each further run, and may be NULL. */
enum exit_code import_ask_run(struct session *session, const struct import_settings *settings,
                              void (*restart)(void *context));
/* Show the questions that have not stopped an import.  JSON results have them already, except
 * that of a comparison. */
void import_ask_report(const struct options *options, bool compare, json_t *questions);
/* Check whether someone at a terminal can answer questions. */
bool import_ask_has_terminal(const struct options *options);

#endif

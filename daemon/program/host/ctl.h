/* SPDX-License-Identifier: MPL-2.0 */
/* ctl.h - Talk to a hosted chapter's daemon and web UI.
 *
 * `host add` and `host list` use this module, which runs chapterctl as the operator would. */
#ifndef CHAPTERD_PROGRAM_HOST_CTL_H
#define CHAPTERD_PROGRAM_HOST_CTL_H

#include "daemon/program/host/chapter.h"

#include <jansson.h>

/* Run chapterctl with these words, which end with NULL.  Returns false if it has failed. */
bool ctl_run(const struct hosted *chapter, const char *const *words);
/* Run chapterctl silently.  Returns a new reference to its JSON output, or NULL. */
json_t *ctl_ask(const struct hosted *chapter, const char *const *words);
/* Return a new reference to `node` in the daemon's status, or NULL if there is no answer. */
json_t *ctl_node(const struct hosted *chapter);
/* Check that the socket for the reverse proxy leads to a web UI that serves `address`. */
bool ctl_web_answers(const struct hosted *chapter, const char *address);

#endif

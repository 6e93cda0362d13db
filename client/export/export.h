/* SPDX-License-Identifier: MPL-2.0 */
/* export.h - the chapter's members as a file, or as JSON under --json. */
#ifndef CHAPTERCTL_EXPORT_H
#define CHAPTERCTL_EXPORT_H

#include <stdio.h>

#include "client/base/options.h"
#include "client/export/forms.h"
#include "client/session/session.h"

/* path is NULL for standard output.  Failures have been reported. */
enum exit_code export_run(struct session *session, const struct form *form, const char *path);
/* The same, to a stream that stays open, as fast as the daemon gives them: for whoever handles
 * signals by itself. */
enum exit_code export_write(struct session *session, const struct form *form, FILE *stream);

#endif

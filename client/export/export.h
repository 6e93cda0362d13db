/* SPDX-License-Identifier: MPL-2.0 */
/* export.h - Export the chapter's members as CSV, as a spreadsheet or, with --json, as JSON.
 *
 * `chapterctl export` and the web UI's download button call this module. */
#ifndef CHAPTERCTL_EXPORT_H
#define CHAPTERCTL_EXPORT_H

#include <stdio.h>

#include "client/base/options.h"
#include "client/export/summary.h"
#include "client/session/session.h"

/* Export to path, or to standard output if path is NULL.  code is NULL for this node's own
 * chapter.  Report any failure. */
enum exit_code export_run(struct session *session, const struct form *form, const char *code,
                          const char *path);
/* Export to a stream, which stays open, for the web UI.  The format excel then has the words of
 * the pages (page_headings.h) and real dates.  This function installs no signal handlers. */
enum exit_code export_write(struct session *session, const struct form *form, FILE *stream);
/* Do the same for selected members, and count what was written in place of reporting it.  If
 * `columns` is an array of field names, the formats plain and excel have only the id and those
 * fields. */
enum exit_code export_selection(struct selection *selection, const struct form *form,
                                const json_t *columns, FILE *stream,
                                struct export_summary *out_summary) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* upload.h - Preview or import an uploaded member list.
 *
 * web.c calls upload_answer() for the web UI.  The HTTP API uses the steps directly.  Both do
 * so in a deferred request, because an import can take minutes. */
#ifndef CHAPTERCTL_UPLOAD_H
#define CHAPTERCTL_UPLOAD_H

#include "client/web/import_preview.h"
#include "client/web/reply.h"

#define UPLOAD_SIZE_MAX ((size_t)64 * 1024 * 1024)

/* Hold this lock during any use of client/import/.  The importer is not thread-safe. */
void upload_lock(void);
void upload_unlock(void);

/* Return the choice "file" as a name for messages.  It is never used to open anything. */
const char *upload_name(const json_t *choices);
/* Save the file.  The import compares modified_s, or else the present time, with that of
 * edits. */
enum status upload_save(struct slice file, json_int_t modified_s, int *out_fd) MUST_CHECK;
/* Run the import of settings->fd.  The preview also receives any "questions".  The caller frees
 * *out_rejects, the rejected rows as a CSV file, even after a failure. */
enum exit_code upload_import(struct reply *reply, struct import_settings *settings,
                             struct import_preview *preview, char **out_rejects,
                             size_t *out_size);

/* Handle an upload from the web UI.  The browser sends the file with every request, so the
 * server keeps nothing.  The reply has the time `began_ms`, which the browser sends back as
 * `previewed_ms` (import/settings.h). */
void upload_answer(struct reply *reply, const struct http_request *request, bool read_only,
                   struct http_answer *out);

#endif

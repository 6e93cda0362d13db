/* SPDX-License-Identifier: MPL-2.0 */
/* upload.h - Preview or import a member list that the web UI uploads.
 *
 * web.c calls this module for POST /api/import. */
#ifndef CHAPTERCTL_UPLOAD_H
#define CHAPTERCTL_UPLOAD_H

#include "client/web/reply.h"

/* Handle an upload.  The browser sends the file with every request, so the server keeps
 * nothing. */
void upload_answer(struct reply *reply, const struct http_request *request, bool read_only,
                   struct http_answer *out);

#endif

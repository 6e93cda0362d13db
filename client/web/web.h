/* SPDX-License-Identifier: MPL-2.0 */
/* web.h - Serve the web UI: its static files and the JSON API that its scripts use.
 *
 * `chapterctl web` (commands/web/web.c) passes these handlers to the HTTP server.  They reach
 * the daemon through its control socket like any other client.  This process has neither the
 * node's keys nor its database. */
#ifndef CHAPTERCTL_WEB_H
#define CHAPTERCTL_WEB_H

#include "client/base/options.h"
#include "client/http/http.h"
#include "client/web/api/api.h"
#include "client/web/files.h"
#include "client/web/guard.h"

struct web {
    struct options options; /* for the sessions with the daemon */
    struct guard guard;
    struct api api;
    struct web_files files;
    char address[GUARD_ADDRESS_SIZE]; /* the proxy's address, or else the server's own */
    bool read_only;
};

/* These functions are the callbacks for http_settings, with a struct web as their
 * context.  They serve these routes:
 *
 *   GET /                 the web UI, and its files by name
 *   POST /api/sign-in     {token}; sets the cookie
 *   GET /?token=TOKEN     sets the cookie, for scripts and for links of earlier versions
 *   GET /members.xlsx     the members as a spreadsheet
 *   POST /api/COMMAND     a command from calls.h, with its arguments as JSON
 *   POST /api/import      a line of JSON, {file, apply, map: [line], dates, encoding,
 *                         rejects}, followed by the bytes of a member list
 *   POST /api/NAME        a request from endpoints.h
 *   /api/v1/...           the API for other programs, which has its own rules (api/api.h)
 *
 * A failure returns {error, remedy} in the browser's first supported language. */
bool web_admit(void *context, const struct http_request *request, struct http_answer *out);
void web_answer(void *context, const struct http_request *request, struct http_answer *out);
void web_refuse(const struct http_request *request, unsigned code, const char *text,
                struct http_answer *out);

#endif

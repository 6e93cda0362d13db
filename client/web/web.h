/* SPDX-License-Identifier: MPL-2.0 */
/* web.h - the server of the page: its files, and answers in JSON for their scripts.
 * It asks the daemon as every client does, and has neither keys nor a database. */
#ifndef CHAPTERCTL_WEB_H
#define CHAPTERCTL_WEB_H

#include "client/base/options.h"
#include "client/http/http.h"
#include "client/web/files.h"
#include "client/web/guard.h"

struct web {
    struct options options; /* of the sessions with the daemon */
    struct guard guard;
    struct web_files files;
    bool read_only;
};

/* For http_settings; context is a struct web.  The browser asks for
 *   GET /                     the page, and its files by name; ?token= gets the cookie
 *   GET /members.xlsx         the members as a spreadsheet
 *   POST /api/COMMAND         a command of calls.h, with its arguments as JSON
 *   POST /api/import          a list of members: a line of JSON with what was chosen for it,
 *                             {file, apply, map: [line], dates, encoding, rejects}, then its
 *                             bytes
 *   POST /api/currency        {currency}: its {decimals}
 *   POST /api/page            what the page must know of its server
 * What fails has {error, remedy}, in the browser's first language that there is.
 * web_prepare must be called once, before files are taken from the process. */
void web_prepare(const struct web *web);
bool web_admit(void *context, const struct http_request *request, struct http_answer *out);
void web_answer(void *context, const struct http_request *request, struct http_answer *out);

#endif

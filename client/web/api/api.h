/* SPDX-License-Identifier: MPL-2.0 */
/* api.h - Serve the HTTP API for other programs, under /api/v1.
 *
 * web.c passes these requests on.  They carry a bearer token instead of the web UI's cookie.
 * The API holds no business rules: it asks the daemon, or the importer that the CLI also uses.
 * client/doc/api.md is its manual. */
#ifndef CHAPTERCTL_API_H
#define CHAPTERCTL_API_H

#include <jansson.h>

#include "client/base/options.h"
#include "client/http/http.h"
#include "client/web/guard.h"

struct api {
    struct options options;
    const struct guard *guard;
    bool read_only;
    json_t *refilled_ms; /* by token name: when the token has its full allowance again */
};

void api_init(struct api *api, const struct options *options, const struct guard *guard,
              bool read_only);
void api_done(struct api *api);

bool api_owns(const struct http_request *request);
/* These work like the callbacks of http_settings. */
bool api_admit(struct api *api, const struct http_request *request, struct http_answer *out);
void api_answer(struct api *api, const struct http_request *request, struct http_answer *out);

#endif

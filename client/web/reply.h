/* SPDX-License-Identifier: MPL-2.0 */
/* reply.h - Build the JSON response to a web UI request.
 *
 * struct reply holds the request's session with the daemon and captures the errors that the CLI
 * would print.  web.c, upload.c and visitor.c use it for each request that reaches the
 * daemon. */
#ifndef CHAPTERCTL_REPLY_H
#define CHAPTERCTL_REPLY_H

#include <jansson.h>

#include "client/http/http.h"
#include "client/session/session.h"

struct reply {
    struct listener listener;
    struct options options;
    struct session *session;
    /* The last error as {error, remedy}, or NULL.  A failed request to the daemon adds `code`,
     * and the daemon's `cause`, `field` and `values`.  Its texts are then in English. */
    json_t *error;
};

/* Open the session.  reply must not move afterward.  Return false if memory runs out. */
bool reply_begin(struct reply *reply, const struct options *options) MUST_CHECK;
void reply_done(struct reply *reply);

/* Respond with value, and release it. */
void reply_json(struct http_answer *out, unsigned code, json_t *value);
/* Respond with an error.  Both texts are in English and are translated here. */
void reply_error(struct http_answer *out, unsigned code, const char *error, const char *remedy);
/* Respond with the captured error, merged into object.  Release object, which may be NULL. */
void reply_failed(const struct reply *reply, enum exit_code exit_code, json_t *object,
                  struct http_answer *out);

#endif

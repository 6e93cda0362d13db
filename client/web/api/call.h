/* SPDX-License-Identifier: MPL-2.0 */
/* call.h - Hold one API request for its handler, and ask the daemon on its behalf.
 *
 * A function that returns false or NULL has already put the error into the answer.  If memory
 * runs out, the answer stays empty, which the server reports as an internal error. */
#ifndef CHAPTERCTL_API_CALL_H
#define CHAPTERCTL_API_CALL_H

#include "client/web/api/problem.h"
#include "proto/scope.h"

struct api_call {
    const struct http_request *request;
    struct http_answer *out;
    struct reply reply;
    json_t *args;        /* the parameters from the path and the query */
    const char *token;   /* as the client sent it */
    char token_name[64]; /* the author of any change */
    enum scope scope;
};

/* Begin a call, which must not move afterward.  Call api_call_done() even after a failure. */
bool api_call_init(struct api_call *call, const struct options *options,
                   const struct http_request *request, struct http_answer *out) MUST_CHECK;
void api_call_done(struct api_call *call);

/* Look up the bearer token.  The daemon is asked every time, so revoking takes effect at
 * once. */
bool api_call_authenticate(struct api_call *call) MUST_CHECK;
/* Parse the body as a JSON object, which the caller releases.  Whole numbers become texts. */
json_t *api_call_body(struct api_call *call);
/* Send a command with call->args, and return its result, which the caller releases. */
json_t *api_call_ask(struct api_call *call, const char *command);
/* Merge one of the daemon's pages into `all`: append its lists, and take its other values.  Set
 * "cursor" in `all` and in call->args, to null after the last page. */
bool api_call_append(struct api_call *call, json_t *all, json_t *page) MUST_CHECK;
/* Send a command with call->args, and answer with its result. */
void api_call_forward(struct api_call *call, const char *command);

#endif

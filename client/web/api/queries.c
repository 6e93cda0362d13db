/* SPDX-License-Identifier: MPL-2.0 */
/* queries.c - Answer the API's simple questions: counts, status, count dates and checks. */
#include "client/web/api/routes.h"

#include <stdlib.h>
#include <string.h>

#include "client/output/json.h"
#include "proto/base/words.h"

/* The description is compiled in, so it always matches the program.
 * The word __TIME__ here makes ccache notice a change to an embedded file. */
void api_describe(struct api_call *call)
{
    static const unsigned char document[] = {
#embed "openapi.json"
    };
    const size_t size = sizeof document;

    *call->out = (struct http_answer){
        .code = 200, .type = "application/json", .size = size, .body = malloc(size)
    };
    if (call->out->body != NULL)
        memcpy(call->out->body, document, size);
}

void api_counts(struct api_call *call)
{
    api_call_forward(call, "counts");
}

void api_status(struct api_call *call)
{
    api_call_forward(call, "status");
}

void api_day(struct api_call *call)
{
    api_call_forward(call, "days.show");
}

void api_check_membership(struct api_call *call)
{
    json_auto_t *body = api_call_body(call);
    json_auto_t *result = NULL;
    const char *key = json_object_iter_key(json_object_iter(body));

    if (body == NULL)
        return;
    if (json_object_size(body) != 1 || !words_contain("email external_id id", key) ||
        !json_is_string(json_object_get(body, key))) {
        (void)problem_say(call->out, 400, "invalid-parameter",
                          "the body must have exactly one of \"email\", \"id\" and "
                          "\"external_id\", as a string");
        return;
    }
    if (json_object_update(call->args, body) != 0 ||
        (result = api_call_ask(call, "members.check")) == NULL)
        return;
    if (json_flag(result, "incomplete"))
        (void)problem_say(call->out, 503, "incomplete",
                          "this node cannot tell yet, because it is still receiving members");
    else
        reply_json(call->out, 200,
                   json_pack("{s:O}", "active", json_object_get(result, "active")));
}

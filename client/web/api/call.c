/* SPDX-License-Identifier: MPL-2.0 */
/* call.c - Check an API request's token, parse its body, and pass it to the daemon. */
#include "client/web/api/call.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "client/output/json.h"
#include "client/web/guard.h"

#define BEARER "Bearer "

bool api_call_init(struct api_call *call, const struct options *options,
                   const struct http_request *request, struct http_answer *out)
{
    *call = (struct api_call){ .request = request, .out = out, .args = json_object() };
    return call->args != NULL && reply_begin(&call->reply, options);
}

void api_call_done(struct api_call *call)
{
    reply_done(&call->reply);
    json_decref(call->args);
}

static bool find_token(struct api_call *call, const char *token)
{
    char secret[GUARD_SECRET_SIZE];
    json_auto_t *args = NULL;
    json_auto_t *result = NULL;
    const json_t *found;

    guard_exchange(token, secret);
    args = json_pack("{s:s}", "secret", secret);
    const enum exit_code exit_code =
        args == NULL ? EXIT_UNREACHABLE
                     : session_request(call->reply.session, "web.token_list", args, &result);

    if (exit_code == EXIT_FAILED)
        return problem_say(call->out, 503, "recovering",
                           "tokens do not work until this node has caught up with the others");
    if (exit_code != EXIT_OK)
        return problem_say(call->out, 503, "unavailable",
                           "the chapterd service is not responding, or needs a restart after "
                           "an upgrade. Nothing was changed");
    if ((found = json_array_get(json_object_get(result, "tokens"), 0)) == NULL) {
        http_add_header(call->out, "WWW-Authenticate", "Bearer error=\"invalid_token\"");
        return problem_say(call->out, 401, "invalid-token",
                           "the token is unknown here or has been revoked");
    }
    call->token = token;
    call->scope = scope_of(slice_of_text(json_text(found, "scope")));
    (void)snprintf(call->token_name, sizeof call->token_name, "%s", json_text(found, "name"));
    session_act_for(call->reply.session, call->token_name);
    return true;
}

bool api_call_authenticate(struct api_call *call)
{
    const char *header = http_header(call->request, "Authorization");

    if (header == NULL || strncasecmp(header, BEARER, strlen(BEARER)) != 0) {
        http_add_header(call->out, "WWW-Authenticate", "Bearer");
        return problem_say(
            call->out, 401, "no-token",
            "send the header \"Authorization: Bearer TOKEN\". The node's operator "
            "creates a token with chapterctl web token add");
    }
    header += strlen(BEARER);
    return find_token(call, header + strspn(header, " "));
}

/* A whole number has only one spelling, except as a phone number, which has lost its leading 0
 * or +. */
static json_t *with_numbers_as_text(json_t *body)
{
    const char *name;
    json_t *value;

    json_object_foreach(body, name, value)
    {
        if (json_is_integer(value) && strcmp(name, "phone") != 0)
            (void)json_object_set_new(body, name,
                                      json_sprintf("%lld", json_integer_value(value)));
    }
    return body;
}

json_t *api_call_body(struct api_call *call)
{
    const struct slice mark = slice_of_text("\xef\xbb\xbf"); /* which Windows programs add */
    struct slice text = slice_of(call->request->body, call->request->body_size);
    json_error_t error;
    json_t *body;

    if (slice_begins(text, mark))
        text = slice_of(text.data + mark.size, text.size - mark.size);
    body = json_loadb((const char *)text.data, text.size, JSON_REJECT_DUPLICATES, &error);
    if (json_is_object(body))
        return with_numbers_as_text(body);
    (void)problem_say(call->out, 400, "invalid-json",
                      "the body must be a JSON object in UTF-8: %s",
                      body == NULL ? error.text : "it is an array");
    json_decref(body);
    return NULL;
}

json_t *api_call_ask(struct api_call *call, const char *command)
{
    json_t *result = NULL;
    const enum exit_code exit_code =
        session_request(call->reply.session, command, call->args, &result);

    if (exit_code != EXIT_OK)
        (void)problem_from_reply(call->out, &call->reply, exit_code, NULL);
    return result;
}

bool api_call_append(struct api_call *call, json_t *all, json_t *page)
{
    bool ok = json_object_set_new(all, "cursor", json_null()) == 0;
    const char *key;
    json_t *value;

    json_object_foreach(page, key, value)
    {
        json_t *earlier = json_object_get(all, key);

        ok = ok && (json_is_array(earlier) ? json_array_extend(earlier, value)
                                           : json_object_set(all, key, value)) == 0;
    }
    return ok && json_object_set(call->args, "cursor", json_object_get(all, "cursor")) == 0;
}

void api_call_forward(struct api_call *call, const char *command)
{
    json_t *result = api_call_ask(call, command);

    if (result != NULL)
        reply_json(call->out, 200, result);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* api.c - Find an API request's route, and check its token and the limits. */
#include "client/web/api/api.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "client/base/language.h"
#include "client/base/time.h"
#include "client/output/json.h"
#include "client/web/api/call.h"
#include "client/web/api/routes.h"
#include "client/web/upload.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"

#define RATE_BURST 600 /* requests that a token may make without a pause */
#define RATE_PER_SECOND 10

static const struct route {
    const char *method;
    const char *path;
    route_handler *handle;
    enum scope scope;
    enum route_kind kind;
    const char *parameters;
} routes[] = {
#define ROUTE_ROW(method, path, handler, scope, kind, parameters)                              \
    { method, API_ROOT path, handler, SCOPE_##scope, ROUTE_##kind, parameters },
    ROUTE_TABLE(ROUTE_ROW)
#undef ROUTE_ROW
};

/* --- parameters --------------------------------------------------------------------------- */

/* An unknown or repeated parameter is an error, because a mistyped filter must not return
 * everybody.  The daemon validates the texts. */

#define FLAGS "again apply confirm force"
#define NUMBERS "import limit wait"
#define LIST "answer"
#define DIGITS_MAX 15

/* Return the part of the path that stands for the pattern's parameter.  It is empty if the path
 * does not match. */
static struct slice value_in_path(const char *pattern, const char *path)
{
    const size_t before = strcspn(pattern, "{");
    const char *ending = strchr(pattern, '}') + 1;
    const size_t size = strlen(path);

    if (size <= before + strlen(ending) || strncmp(path, pattern, before) != 0 ||
        strcmp(path + size - strlen(ending), ending) != 0)
        return SLICE_NONE;
    return slice_of(path + before, size - before - strlen(ending));
}

/* Check a path against a pattern with at most one {parameter}. */
static bool parameters_match(const char *pattern, const char *path)
{
    struct slice value;

    if (strchr(pattern, '{') == NULL)
        return strcmp(pattern, path) == 0;
    value = value_in_path(pattern, path);
    /* Only a membership number, such as 2026/17, can contain a slash, but not at its end. */
    return value.size != 0 && value.data[value.size - 1] != '/' &&
           (strstr(pattern, "{external_id}") != NULL ||
            memchr(value.data, '/', value.size) == NULL);
}

static bool refuse(struct api_call *call, const char *name, const char *reason)
{
    return problem_say(call->out, 400, "invalid-parameter", "the parameter \"%s\" %s", name,
                       reason);
}

static bool add(struct api_call *call, const char *name, const char *text)
{
    json_t *earlier = json_object_get(call->args, name);
    json_t *value;

    if (earlier != NULL && !json_is_array(earlier))
        return refuse(call, name, "is given twice");
    if (words_contain(FLAGS, name)) {
        const bool is_set = strcasecmp(text, "true") == 0 || strcmp(text, "1") == 0;

        if (!is_set && strcasecmp(text, "false") != 0 && strcmp(text, "0") != 0)
            return refuse(call, name, "must be true, false, 1 or 0");
        value = json_boolean(is_set);
    } else if (words_contain(NUMBERS, name)) {
        const size_t digits = strspn(text, "0123456789");

        if (digits == 0 || digits > DIGITS_MAX || text[digits] != '\0')
            return refuse(call, name, "must be a whole number");
        value = json_integer(strtoll(text, NULL, 10));
    } else if ((value = json_string(text)) == NULL) {
        return refuse(call, name, "must be text in UTF-8");
    }
    if (earlier != NULL)
        return json_array_append_new(earlier, value) == 0;
    return json_object_set_new(call->args, name,
                               strcmp(name, LIST) == 0 ? json_pack("[o]", value) : value) == 0;
}

static bool read_path(struct api_call *call, const char *pattern, const char *path)
{
    const char *start = strchr(pattern, '{') + 1;
    const struct slice value = value_in_path(pattern, path);
    char *name = strndup(start, strcspn(start, "}"));
    char *text = value.size == 0 ? NULL : strndup((const char *)value.data, value.size);
    const bool added = name != NULL && text != NULL && add(call, name, text);

    free(name);
    free(text);
    return added;
}

struct query {
    struct api_call *call;
    const char *allowed;
};

/* PHP and Ruby write the items of a list as name[0] or name[]. */
static bool is_item(const char *name)
{
    if (strncmp(name, LIST "[", strlen(LIST "[")) != 0)
        return false;
    name += strlen(LIST "[");
    return strcmp(name + strspn(name, "0123456789"), "]") == 0;
}

static bool read_argument(void *context, const char *name, const char *value)
{
    const struct query *query = context;

    if (is_item(name))
        name = LIST;
    if (words_contain(query->allowed, name))
        return add(query->call, name, value);
    return problem_say(query->call->out, 400, "invalid-parameter",
                       "the parameter \"%s\" is unknown. This request takes: %s", name,
                       query->allowed[0] == '\0' ? "no parameters" : query->allowed);
}

/* Put the parameters of a matching path and of the query into call->args.  `allowed` names the
 * query's parameters, separated by spaces.  Return false after answering with an error. */
static bool parameters_read(struct api_call *call, const char *pattern, const char *path,
                            const char *allowed)
{
    struct query query = { call, allowed };

    return (strchr(pattern, '{') == NULL || read_path(call, pattern, path)) &&
           http_each_argument(call->request, read_argument, &query);
}

/* --- routes ------------------------------------------------------------------------------- */

void api_init(struct api *api, const struct options *options, const struct guard *guard,
              bool read_only)
{
    *api = (struct api){ *options, guard, read_only, json_object() };
    api->options.program = "chapterctl"; /* keeps the socket's path out of messages */
}

void api_done(struct api *api)
{
    json_decref(api->refilled_ms);
}

bool api_owns(const struct http_request *request)
{
    return strcmp(request->path, API_ROOT) == 0 ||
           strncmp(request->path, API_ROOT "/", strlen(API_ROOT "/")) == 0;
}

/* Return NULL after answering with an error. */
static const struct route *find_route(const struct http_request *request,
                                      struct http_answer *out)
{
    const char *method = strcmp(request->method, "HEAD") == 0 ? "GET" : request->method;
    char allowed[64] = "";

    for (size_t i = 0; i < COUNT_OF(routes); i++) {
        if (!parameters_match(routes[i].path, request->path))
            continue;
        if (strcmp(routes[i].method, method) == 0)
            return &routes[i];
        text_add_item(allowed, sizeof allowed, ", ", routes[i].method);
    }
    if (allowed[0] == '\0') {
        (void)problem_say(out, 404, "no-route",
                          "the API has no such path. See " API_ROOT "/openapi.json");
    } else {
        http_add_header(out, "Allow", "%s", allowed);
        (void)problem_say(out, 405, "no-route", "this path allows only %s", allowed);
    }
    return NULL;
}

/* --- checks.  Each returns false after answering with an error. --------------------------- */

static bool check_host(const struct api *api, const struct api_call *call)
{
    return guard_knows_host(api->guard, http_header(call->request, "Host")) ||
           problem_say(
               call->out, 403, "unknown-host",
               "the server does not accept this host name. Its operator must give the public "
               "address with chapterctl web --origin");
}

static bool check_token(const struct api *api, const struct route *route, struct api_call *call)
{
    /* A refusal names the scope that allows the request in full. */
    const enum scope full = route->scope == SCOPE_APPLY ? SCOPE_WRITE : route->scope;

    if (route->scope == SCOPE_NONE)
        return true;
    if (!api_call_authenticate(call))
        return false;
    if (!scope_includes(call->scope, route->scope)) {
        http_add_header(call->out, "WWW-Authenticate",
                        "Bearer error=\"insufficient_scope\", scope=\"%s\"", scope_name(full));
        return problem_say(call->out, 403, "wrong-scope",
                           "this request needs the scope %s, but the token has the scope %s",
                           scope_name(full), scope_name(call->scope));
    }
    return full != SCOPE_WRITE || !api->read_only ||
           problem_say(call->out, 403, "read-only", "the server was started with --read-only");
}

static bool check_body(const struct route *route, const struct api_call *call)
{
    const size_t size_max = route->kind == ROUTE_UPLOAD ? UPLOAD_SIZE_MAX : HTTP_SMALL_BODY;
    const char *type = http_header(call->request, "Content-Type");
    const char *encoding = http_header(call->request, "Content-Encoding");

    if (call->request->body_size > size_max)
        return problem_say(call->out, 413, "too-large",
                           "the body of this request may have at most %zu bytes", size_max);
    if (type != NULL && strncasecmp(type, "multipart/", strlen("multipart/")) == 0)
        return problem_say(call->out, 415, "unsupported-body",
                           "send the data itself as the body, not a form. With curl, use "
                           "--data-binary @FILE instead of -F");
    return encoding == NULL || strcasecmp(encoding, "identity") == 0 ||
           problem_say(call->out, 415, "unsupported-body",
                       "send the body without Content-Encoding");
}

/* Check the token's allowance, and take the request from it if `counts` is set. */
static bool check_rate(struct api *api, const struct api_call *call, bool counts)
{
    const int64_t cost_ms = 1000 / RATE_PER_SECOND;
    const int64_t now_ms = time_monotonic_ms();
    const int64_t before_ms = json_count(api->refilled_ms, call->token_name);
    const int64_t refilled_ms = (before_ms > now_ms ? before_ms : now_ms) + cost_ms;

    if (call->scope == SCOPE_NONE)
        return true;
    if (refilled_ms - now_ms > RATE_BURST * cost_ms)
        return problem_say(
            call->out, 429, "too-many-requests",
            "a token may make %d requests in a row, and then %d per second. To change "
            "many members, use POST " API_ROOT "/imports",
            RATE_BURST, RATE_PER_SECOND);
    return !counts || json_object_set_new(api->refilled_ms, call->token_name,
                                          json_integer(refilled_ms)) == 0;
}

/* Begin a call, and make every check except that of the rate. */
static bool begin(const struct api *api, const struct route *route,
                  const struct http_request *request, struct api_call *call,
                  struct http_answer *out)
{
    return route != NULL && api_call_init(call, &api->options, request, out) &&
           check_host(api, call) && check_token(api, route, call) && check_body(route, call) &&
           parameters_read(call, route->path, request->path, route->parameters);
}

/* --- the steps of a request --------------------------------------------------------------- */

/* A large body is refused before it is read.  A small one is read first, which saves looking up
 * the token twice. */
bool api_admit(struct api *api, const struct http_request *request, struct http_answer *out)
{
    CLEANUP(api_call_done) struct api_call call = { 0 };

    return request->body_size <= HTTP_SMALL_BODY ||
           (begin(api, find_route(request, out), request, &call, out) &&
            check_rate(api, &call, false));
}

/* This thread needs its own session.  An upload's token may also be revoked while it waits. */
static void answer_deferred(void *context, const struct http_request *request,
                            struct http_answer *out)
{
    CLEANUP(api_call_done) struct api_call call = { 0 };
    const struct route *route = find_route(request, out);

    ASSERT(route != NULL);
    if (route->kind == ROUTE_UPLOAD) {
        language_use(http_header(request, "Accept-Language"));
        upload_lock();
    }
    if (begin(context, route, request, &call, out))
        route->handle(&call);
    if (route->kind == ROUTE_UPLOAD)
        upload_unlock();
}

void api_answer(struct api *api, const struct http_request *request, struct http_answer *out)
{
    CLEANUP(api_call_done) struct api_call call = { 0 };
    const struct route *route = find_route(request, out);

    if (!begin(api, route, request, &call, out) || !check_rate(api, &call, true))
        return;
    if (route->kind == ROUTE_QUICK)
        route->handle(&call);
    else if (!http_defer(request, answer_deferred, api))
        (void)problem_say(out, 429, "too-many-at-once",
                          "the server is already working on %d lists and imports",
                          HTTP_DEFERRED_MAX);
}

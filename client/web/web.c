/* SPDX-License-Identifier: MPL-2.0 */
/* web.c - Check access and route each request to its handler. */
#include "client/web/web.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "chapterd/version.h"
#include "client/base/language.h"
#include "client/export/export.h"
#include "client/output/json.h"
#include "client/web/api/problem.h"
#include "client/web/calls.h"
#include "client/web/endpoints.h"
#include "client/web/reply.h"
#include "client/web/upload.h"
#include "client/web/visitor.h"
#include "proto/base/words.h"

#define API "/api/"
#define SPREADSHEET "/members.xlsx"
#define SLOW_CALLS "import backup backup.download held.download" /* each gets a thread */

/* Forbid content from other sites, embedding in a frame, and turning text into markup. */
static const char policy[] =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src"
    " 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
    " require-trusted-types-for 'script'";
static const char *const page_headers[] = { "Content-Security-Policy",
                                            policy,
                                            "Referrer-Policy",
                                            "no-referrer",
                                            "Cross-Origin-Opener-Policy",
                                            "same-origin",
                                            "Cross-Origin-Resource-Policy",
                                            "same-origin",
                                            NULL };

static const struct endpoint {
    const char *name;
    endpoint_handler *handle;
    size_t size_max;
    bool writes;
} endpoints[] = {
#define ENDPOINT_ROW(name, handler, size_max, writes) { name, handler, size_max, writes },
    ENDPOINT_TABLE(ENDPOINT_ROW)
#undef ENDPOINT_ROW
};

static const struct endpoint *endpoint_find(const char *name)
{
    for (size_t i = 0; i < COUNT_OF(endpoints); i++)
        if (strcmp(endpoints[i].name, name) == 0)
            return &endpoints[i];
    return NULL;
}

/* Return the part of the path after /api/, or NULL if this is not an API path. */
static const char *api_name(const struct http_request *request)
{
    return strncmp(request->path, API, sizeof API - 1) == 0 ? request->path + sizeof API - 1
                                                            : NULL;
}

/* --- access control ----------------------------------------------------------------------- */

static bool refuse(struct http_answer *out, unsigned code, const char *error,
                   const char *remedy)
{
    reply_error(out, code, error, remedy);
    out->headers = page_headers;
    return false;
}

static bool is_known(const struct web *web, const struct http_request *request,
                     struct visitor *out_visitor, struct http_answer *out)
{
    char secret[GUARD_SECRET_SIZE];

    out->headers = page_headers;
    http_cookie(request, web->guard.cookie_name, secret, sizeof secret);
    if (!visitor_find(&web->guard, &web->options, secret, out_visitor, out))
        return false;
    out_visitor->address = web->address;
    out_visitor->local_only = http_host_is_local(strstr(web->address, "://") + strlen("://"));
    out_visitor->read_only |= web->read_only;
    return true;
}

static bool admit_api(const struct web *web, const struct http_request *request,
                      struct http_answer *out)
{
    const char *name = api_name(request);
    const bool uploads = strcmp(name, "import") == 0;
    const struct endpoint *endpoint = endpoint_find(name);
    const size_t size_max = endpoint != NULL ? endpoint->size_max : ENDPOINT_SMALL;
    struct visitor visitor;

    if (!guard_knows_origin(&web->guard, http_header(request, "Host"),
                            http_header(request, "Origin")))
        return refuse(out, 403, "the request was refused because it came from another website",
                      "");
    /* The user is normally identified after the body arrives.  Check first if the body is
     * large. */
    if (request->body_size > ENDPOINT_SMALL && !is_known(web, request, &visitor, out))
        return false;
    if (request->body_size > (uploads ? UPLOAD_SIZE_MAX : size_max))
        return refuse(
            out, 413, "the request is too large for the web UI",
            uploads ? "split the file and import the parts, or run: chapterctl import FILE"
                    : "");
    return true;
}

bool web_admit(void *context, const struct http_request *request, struct http_answer *out)
{
    struct web *web = context;

    if (api_owns(request))
        return api_admit(&web->api, request, out);
    language_use(http_header(request, "Accept-Language"));
    if (!guard_knows_host(&web->guard, http_header(request, "Host")))
        return refuse(
            out, 403, "the server does not accept this host name",
            "open the address that \"chapterctl web\" printed. If you use a proxy, give "
            "its address with --origin");
    if (strcmp(request->method, "POST") == 0 && api_name(request) != NULL)
        return admit_api(web, request, out);
    if (strcmp(request->method, "GET") != 0 && strcmp(request->method, "HEAD") != 0)
        return refuse(out, 405, "this address is read-only", "");
    if (request->body_size != 0)
        return refuse(out, 413, "this request must not have a body", "");
    if (api_name(request) != NULL)
        return refuse(out, 405, "the web UI does not allow this request", "");
    return true;
}

/* --- static files and sign-in ------------------------------------------------------------- */

/* Serve a static file.  These files contain no data, so a browser that is not signed in gets
 * them too and can show what to do. */
static void answer_file(const struct web *web, const struct http_request *request,
                        struct http_answer *out)
{
    const struct web_file *file = web_files_find(&web->files, request->path);

    if (file == NULL) {
        http_say(out, 404, "page not found");
        return;
    }
    out->code = 200;
    out->type = file->type;
    out->etag = file->etag;
    out->size = file->size;
    if ((out->body = malloc(file->size + 1)) != NULL)
        memcpy(out->body, file->bytes, file->size);
}

/* Check whether the client reaches this server without the proxy.  A local Host header does not
 * prove that, because many proxies replace it.  A POST names its origin.  A GET counts as
 * direct only if nothing suggests a browser or a proxy.  A script on this computer then gets a
 * cookie that it may send without TLS. */
static bool is_direct(const struct web *web, const struct http_request *request)
{
    const char *origin = http_header(request, "Origin");
    const char *accepted = http_header(request, "Accept");

    if (guard_is_proxy(&web->guard, http_header(request, "Host")))
        return false;
    if (origin != NULL)
        return strcmp(origin, web->guard.origin) != 0;
    return (accepted == NULL || strstr(accepted, "text/html") == NULL) &&
           http_header(request, "X-Forwarded-For") == NULL &&
           strcmp(request->version, "HTTP/1.0") != 0; /* as nginx sends by default */
}

/* Exchange a token for a cookie.  Return false, with the refusal in out, if that fails. */
static bool sign_in(struct web *web, const struct http_request *request, const char *token,
                    struct http_answer *out)
{
    char secret[GUARD_SECRET_SIZE];
    struct visitor visitor;

    guard_exchange(token, secret);
    if (!visitor_find(&web->guard, &web->options, secret, &visitor, out))
        return false;
    out->cookie = guard_cookie(&web->guard, secret, is_direct(web, request));
    return true;
}

/* {token} -> {} */
static void answer_sign_in(struct web *web, const struct http_request *request,
                           struct http_answer *out)
{
    json_auto_t *args = json_loadb(request->body, request->body_size, 0, NULL);

    if (sign_in(web, request, json_text(args, "token"), out))
        reply_json(out, 200, json_object());
}

/* Exchange the token for a cookie and redirect, so that the token is not bookmarked or left
 * visible. */
static void answer_token(struct web *web, const struct http_request *request, const char *token,
                         struct http_answer *out)
{
    static const char *const go_on[] = { "Location", "/", "Referrer-Policy", "no-referrer",
                                         NULL };

    if (sign_in(web, request, token, out)) {
        http_say(out, 303, "redirecting to the web UI");
        out->headers = go_on;
        return;
    }
    free(out->body);
    if (out->code != 401) { /* the link may still be valid */
        http_say(out, out->code == 503 ? 503 : 502,
                 out->code == 503 ? _("links do not work until this computer has caught up")
                                  : _("the chapterd service is not responding"));
        return;
    }
    answer_file(web, request, out);
    out->code = 403;
    out->etag = NULL; /* no cache may keep an address with a token */
}

/* --- answers of the daemon ---------------------------------------------------------------- */

static void answer_spreadsheet(struct reply *reply, struct http_answer *out)
{
    char *bytes = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&bytes, &size);
    enum exit_code exit_code;

    if (stream == NULL)
        return;
    exit_code = export_write(reply->session, form_of("excel"), stream);
    if (fclose(stream) != 0 || exit_code != EXIT_OK) {
        free(bytes);
        reply_failed(reply, exit_code, NULL, out);
        return;
    }
    *out = (struct http_answer){
        .code = 200,
        .type = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
        .body = bytes,
        .size = size,
        .file = "members.xlsx"
    };
}

static void answer_call(struct reply *reply, const struct call *call, json_t *args,
                        struct http_answer *out)
{
    json_t *result = NULL;
    enum exit_code exit_code;

    if (!call_takes(call, args)) {
        reply_error(out, 400, "the web UI does not allow this request", "");
        return;
    }
    /* Requests are served one at a time, so a search must not keep the others waiting. */
    if (strcmp(call->command, "members.find") == 0)
        (void)json_object_set_new(args, "wait_ms", json_integer(ENDPOINT_INDEX_WAIT_MS));
    exit_code = session_request(reply->session, call->command, args, &result);
    if (exit_code == EXIT_OK)
        reply_json(out, 200, result);
    else
        reply_failed(reply, exit_code, NULL, out);
}

/* {} -> {who, read_only, version, address, local_only} */
void endpoint_page(const struct visitor *visitor, struct reply *reply, json_t *args,
                   struct http_answer *out)
{
    (void)reply;
    (void)args;
    reply_json(out, 200,
               json_pack("{s:s, s:b, s:s, s:s, s:b}", "who", visitor->name, "read_only",
                         visitor->read_only, "version", CHAPTERD_VERSION, "address",
                         visitor->address, "local_only", visitor->local_only));
}

static void answer_json(const struct visitor *visitor, struct reply *reply,
                        const struct http_request *request, struct http_answer *out)
{
    const char *name = api_name(request);
    const struct call *call = call_find(name);
    const struct endpoint *endpoint = endpoint_find(name);
    const bool writes = call != NULL ? call->writes : endpoint != NULL && endpoint->writes;
    json_t *args = json_loadb(request->body, request->body_size, JSON_REJECT_DUPLICATES, NULL);

    if (!json_is_object(args))
        reply_error(out, 400, "the request is not a JSON object", "");
    else if (writes && visitor->read_only)
        reply_error(out, 403, "you have read-only access", "");
    else if (call != NULL)
        answer_call(reply, call, args, out);
    else if (endpoint != NULL)
        endpoint->handle(visitor, reply, args, out);
    else
        reply_error(out, 404, "the web UI does not allow this request", "");
    out->never_compress = writes; /* the answer may hold a new link or an invitation */
    json_decref(args);
}

/* --- all ---------------------------------------------------------------------------------- */

/* Answer a request that needs a signed-in user. */
static void answer_visitor(const struct web *web, const struct http_request *request,
                           struct http_answer *out)
{
    const char *name = api_name(request);
    struct visitor visitor;
    struct reply reply;

    if (!is_known(web, request, &visitor, out) || !reply_begin(&reply, &web->options))
        return;
    if (visitor.name[0] != '\0')
        session_act_for(reply.session, visitor.name);
    if (name == NULL)
        answer_spreadsheet(&reply, out);
    else if (strcmp(name, "import") == 0)
        upload_answer(&reply, request, visitor.read_only, out);
    else
        answer_json(&visitor, &reply, request, out);
    reply_done(&reply);
}

static void answer_slowly(void *context, const struct http_request *request,
                          struct http_answer *out)
{
    const bool uploads = strcmp(api_name(request), "import") == 0;

    language_use(http_header(request, "Accept-Language"));
    if (uploads)
        upload_lock();
    answer_visitor(context, request, out);
    if (uploads)
        upload_unlock();
    out->headers = page_headers;
}

void web_answer(void *context, const struct http_request *request, struct http_answer *out)
{
    struct web *web = context;
    const char *name = api_name(request);
    const char *token = http_argument(request, "token");
    struct visitor visitor;

    language_use(http_header(request, "Accept-Language"));
    if (api_owns(request)) {
        api_answer(&web->api, request, out);
    } else if (name == NULL && strcmp(request->path, SPREADSHEET) != 0) {
        if (token != NULL && strcmp(request->path, "/") == 0)
            answer_token(web, request, token, out);
        else
            answer_file(web, request, out);
    } else if (name != NULL && strcmp(name, "sign-in") == 0) {
        answer_sign_in(web, request, out);
    } else if (name != NULL && words_contain(SLOW_CALLS, name)) {
        if (is_known(web, request, &visitor, out) && !http_defer(request, answer_slowly, web))
            http_say(out, 503, "the server is busy, so try again later");
    } else {
        answer_visitor(web, request, out);
    }
    if (out->headers == NULL)
        out->headers = page_headers;
}

void web_refuse(const struct http_request *request, unsigned code, const char *text,
                struct http_answer *out)
{
    if (api_owns(request))
        (void)problem_say(out, code, NULL, "%s", text);
    else
        http_say(out, code, text);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* problem.c - Choose the HTTP status for a failure, and build the problem details. */
#include "client/web/api/problem.h"

#include <microhttpd.h>
#include <stdarg.h>
#include <string.h>

#include "client/base/interrupt.h"
#include "client/output/json.h"

/* The first row that matches the daemon's error decides. */
static const struct {
    const char *key;
    const char *value;
    unsigned code;
} statuses[] = {
    { "cause", "conflict", 412 },      { "cause", "other-chapter", 403 },
    { "cause", "number-reused", 409 }, { "cause", "busy", 503 },
    { "cause", "recovering", 503 },    { "cause", "not-joined-yet", 503 },
    { "code", "USAGE", 400 },          { "code", "NOT_FOUND", 404 },
    { "code", "EXISTS", 409 },         { "code", "REFUSED", 409 },
    { "code", "EXPIRED", 409 },        { "code", "USED", 409 },
    { "code", "INVALID", 422 },        { "code", "TOO_LARGE", 422 },
    { "code", "AGAIN", 503 },          { "code", "NO_SPACE", 507 },
};

static unsigned status_of(const json_t *error, enum exit_code exit_code)
{
    if (json_object_get(error, "code") == NULL) /* the importer's own error */
        return exit_code == EXIT_USAGE ? 400 : 422;
    for (size_t i = 0; i < COUNT_OF(statuses); i++)
        if (strcmp(json_text(error, statuses[i].key), statuses[i].value) == 0)
            return statuses[i].code;
    return 500;
}

bool problem_answer(struct http_answer *out, unsigned code, json_t *details)
{
    json_t *problem = json_pack("{s:s, s:s, s:i}", "type", "about:blank", "title",
                                MHD_get_reason_phrase_for(code), "status", (int)code);

    (void)json_object_update_new(problem, details);
    reply_json(out, code, problem);
    out->type = "application/problem+json";
    if (code == 429 || code == 503)
        http_add_header(out, "Retry-After", "%d", code == 429 ? 1 : 5);
    return false;
}

bool problem_say(struct http_answer *out, unsigned code, const char *cause, const char *format,
                 ...)
{
    va_list arguments;
    json_t *detail;

    va_start(arguments, format);
    detail = json_vsprintf(format, arguments);
    va_end(arguments);
    if (detail == NULL) /* it quotes the request */
        detail = json_string("the request contains text that is not valid UTF-8");
    return problem_answer(out, code,
                          json_pack("{s:o, s:s*}", "detail", detail, "cause", cause));
}

bool problem_from_reply(struct http_answer *out, const struct reply *reply,
                        enum exit_code exit_code, json_t *extra)
{
    const json_t *error = reply->error;
    const char *remedy = json_text(error, "remedy");
    json_t *details;

    /* The captured text would reveal the socket's path. */
    if (exit_code == EXIT_UNREACHABLE || error == NULL || interrupted()) {
        json_decref(extra);
        return problem_say(
            out, 503, "no-answer",
            "the chapterd service did not answer. If this request changes members, "
            "it may have been saved in whole or in part");
    }
    details = json_pack(
        "{s:s, s:s*, s:O*, s:O*, s:O*}", "detail", json_text(error, "error"), "remedy",
        remedy[0] == '\0' ? NULL : remedy, "cause", json_object_get(error, "cause"), "field",
        json_object_get(error, "field"), "values", json_object_get(error, "values"));
    (void)json_object_update_new(details, extra);
    return problem_answer(out, status_of(error, exit_code), details);
}

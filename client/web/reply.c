/* SPDX-License-Identifier: MPL-2.0 */
/* reply.c - Open a new daemon session for each request, so that a broken session cannot delay
 * other requests. */
#include "client/web/reply.h"

#include <string.h>

#include "client/base/language.h"
#include "client/session/json_mp.h"

static void on_error(void *context, const char *error, const char *remedy)
{
    struct reply *reply = context;

    json_decref(reply->error);
    reply->error = json_pack("{s:s, s:s}", "error", error, "remedy", remedy);
}

/* Add the codes from which the page makes its own message. */
static void on_failure(void *context, const char *code, const void *refusal, size_t size)
{
    struct reply *reply = context;
    json_auto_t *keys = refusal == NULL ? NULL : json_mp_read(slice_of(refusal, size));

    (void)json_object_set_new(reply->error, "code", json_string(code));
    (void)json_object_update_missing(reply->error, keys);
}

bool reply_begin(struct reply *reply, const struct options *options)
{
    memset(reply, 0, sizeof *reply);
    reply->listener =
        (struct listener){ .context = reply, .error = on_error, .failure = on_failure };
    reply->options = *options;
    reply->options.listener = &reply->listener;
    return session_open(&reply->options, &reply->session) == OK;
}

void reply_done(struct reply *reply)
{
    session_close(&reply->session);
    json_decref(reply->error);
    reply->error = NULL;
}

void reply_json(struct http_answer *out, unsigned code, json_t *value)
{
    out->code = code;
    out->type = "application/json";
    out->body = value == NULL ? NULL : json_dumps(value, JSON_COMPACT);
    out->size = out->body == NULL ? 0 : strlen(out->body);
    json_decref(value);
}

void reply_error(struct http_answer *out, unsigned code, const char *error, const char *remedy)
{
    reply_json(out, code,
               json_pack("{s:s, s:s}", "error", language_text(error), "remedy",
                         language_text(remedy)));
}

void reply_failed(const struct reply *reply, enum exit_code exit_code, json_t *object,
                  struct http_answer *out)
{
    json_t *all = object == NULL ? json_object() : object;

    if (reply->error != NULL)
        (void)json_object_update(all, reply->error);
    else
        (void)json_object_set_new(all, "error", json_string(_("the request was interrupted")));
    reply_json(out, exit_code == EXIT_UNREACHABLE ? 502 : 422, all);
}

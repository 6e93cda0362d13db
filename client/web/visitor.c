/* SPDX-License-Identifier: MPL-2.0 */
/* visitor.c - Ask the daemon on every request, so that revoking a link takes effect
 * immediately. */
#include "client/web/visitor.h"

#include <stdio.h>

#include "client/output/json.h"

static void refuse_stranger(struct http_answer *out)
{
    reply_error(out, 401, "this browser is not signed in",
                "open your personal link again, or the address that was printed when the web "
                "UI started. If your link was revoked, ask for a new one");
}

static bool ask_daemon(struct reply *reply, const char *secret, struct visitor *out_visitor,
                       struct http_answer *out)
{
    json_auto_t *args = json_pack("{s:s}", "secret", secret);
    json_auto_t *result = NULL;
    const enum exit_code exit_code =
        args == NULL ? EXIT_FAILED : session_request(reply->session, "web.list", args, &result);
    const json_t *link = json_array_get(json_object_get(result, "links"), 0);

    if (exit_code == EXIT_FAILED) {
        reply_error(out, 503, "links do not work until this computer has caught up",
                    "try again later, or contact the administrator of this computer");
        return false;
    }
    /* do not reveal the socket's path before the user is signed in */
    if (exit_code != EXIT_OK) {
        reply_error(out, 502, "the chapterd service is not responding",
                    "contact the administrator of this computer");
        return false;
    }
    if (link == NULL) {
        refuse_stranger(out);
        return false;
    }
    (void)snprintf(out_visitor->name, sizeof out_visitor->name, "%s", json_text(link, "name"));
    out_visitor->read_only = !json_is_false(json_object_get(link, "read_only"));
    return true;
}

bool visitor_find(const struct guard *guard, const struct options *options, const char *secret,
                  struct visitor *out_visitor, struct http_answer *out)
{
    struct reply reply;
    bool found;

    *out_visitor = (struct visitor){ .name = "" };
    if (guard_is_own(guard, secret))
        return true;
    if (!guard_is_secret(secret)) {
        refuse_stranger(out);
        return false;
    }
    found = reply_begin(&reply, options) && ask_daemon(&reply, secret, out_visitor, out);
    reply_done(&reply);
    return found;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* access.c - Create a personal link from the web UI, as `chapterctl web invite` does. */
#include "client/web/endpoints.h"

#include "client/output/json.h"

/* {name, read_only} -> {link, local_only} */
void endpoint_web_invite(const struct visitor *visitor, struct reply *reply, json_t *args,
                         struct http_answer *out)
{
    const json_t *read_only = json_object_get(args, "read_only");
    char token[GUARD_SECRET_SIZE];
    char secret[GUARD_SECRET_SIZE];
    char link[GUARD_LINK_SIZE];
    json_auto_t *request = NULL;
    json_auto_t *result = NULL;
    enum exit_code exit_code;

    if (json_object_size(args) != 2 || !json_is_boolean(read_only)) {
        reply_error(out, 400, "the web UI does not allow this request", "");
        return;
    }
    guard_new_token(token, secret);
    request = json_pack("{s:s, s:b, s:s}", "name", json_text(args, "name"), "read_only",
                        json_is_true(read_only), "secret", secret);
    exit_code = request == NULL
                    ? EXIT_FAILED
                    : session_request(reply->session, "web.invite", request, &result);
    if (exit_code != EXIT_OK) {
        reply_failed(reply, exit_code, NULL, out);
        return;
    }
    guard_link(visitor->address, token, link);
    reply_json(out, 200,
               json_pack("{s:s, s:b}", "link", link, "local_only", visitor->local_only));
}

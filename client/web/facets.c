/* SPDX-License-Identifier: MPL-2.0 */
/* facets.c - Pass on "members.facets", and add which fields hold last names or a consent.
 *
 * The daemon cannot tell, because only the importer knows such names in each language. */
#include "client/web/endpoints.h"

#include "client/import/languages/headers.h"
#include "client/output/json.h"

/* {chapter?, name?} -> the daemon's answer, with last_names? and each field's consent? */
void endpoint_facets(const struct visitor *visitor, struct reply *reply, json_t *args,
                     struct http_answer *out)
{
    json_t *result = NULL;
    enum exit_code exit_code;

    (void)visitor;
    (void)json_object_set_new(args, "wait_ms", json_integer(ENDPOINT_INDEX_WAIT_MS));
    if ((exit_code = session_request(reply->session, "members.facets", args, &result)) !=
        EXIT_OK) {
        reply_failed(reply, exit_code, NULL, out);
        return;
    }
    JSON_FOR_EACH (row, json_object_get(result, "fields")) {
        if (header_usually_holds(json_text(row, "field"), HEADER_CONSENTS))
            (void)json_object_set_new(row, "consent", json_true());
        if (header_usually_holds(json_text(row, "field"), "last_name") &&
            json_object_get(result, "last_names") == NULL)
            (void)json_object_set(result, "last_names", json_object_get(row, "field"));
    }
    reply_json(out, 200, result);
}

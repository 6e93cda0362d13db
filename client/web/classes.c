/* SPDX-License-Identifier: MPL-2.0 */
/* classes.c - Pass on "classes", and add which of them are for life.
 *
 * The daemon cannot tell, because only the importer knows such names in each language. */
#include "client/web/endpoints.h"

#include "client/import/languages/choices.h"
#include "client/output/json.h"

/* {} -> the daemon's answer, with each class's for_life? */
void endpoint_classes(const struct visitor *visitor, struct reply *reply, json_t *args,
                      struct http_answer *out)
{
    json_t *result = NULL;
    const enum exit_code exit_code = session_request(reply->session, "classes", args, &result);

    (void)visitor;
    if (exit_code != EXIT_OK) {
        reply_failed(reply, exit_code, NULL, out);
        return;
    }
    JSON_FOR_EACH (row, json_object_get(result, "rows"))
        if (choice_is_for_life(slice_of_text(json_text(row, "label"))) ||
            choice_is_for_life(slice_of_text(json_text(row, "name"))))
            (void)json_object_set_new(row, "for_life", json_true());
    reply_json(out, 200, result);
}

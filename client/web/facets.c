/* SPDX-License-Identifier: MPL-2.0 */
/* facets.c - Pass on "members.facets", and add which custom field holds last names.
 *
 * The daemon cannot tell, because only the importer knows such names in each language. */
#include "client/web/endpoints.h"

#include <string.h>

#include "client/import/languages/vocabulary.h"
#include "client/output/json.h"

/* An import may be running in another thread, which rules out header_meaning(). */
static bool holds_last_names(const char *field)
{
    struct vocabulary_meaning meanings[VOCABULARY_MEANINGS_MAX];

    return vocabulary_meanings("column", slice_of_text(field), meanings) > 0 &&
           strcmp(meanings[0].list, "last_name") == 0;
}

/* {chapter?, name?} -> the daemon's answer, with last_names? */
void endpoint_facets(const struct visitor *visitor, struct reply *reply, json_t *args,
                     struct http_answer *out)
{
    json_t *result = NULL;
    enum exit_code exit_code;
    const json_t *row;
    size_t at;

    (void)visitor;
    (void)json_object_set_new(args, "wait_ms", json_integer(ENDPOINT_INDEX_WAIT_MS));
    if ((exit_code = session_request(reply->session, "members.facets", args, &result)) !=
        EXIT_OK) {
        reply_failed(reply, exit_code, NULL, out);
        return;
    }
    json_array_foreach(json_object_get(result, "fields"), at, row)
    {
        if (holds_last_names(json_text(row, "field"))) {
            (void)json_object_set(result, "last_names", json_object_get(row, "field"));
            break;
        }
    }
    reply_json(out, 200, result);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* review_answers.c - Answer several waiting rows in one request of the browser.
 *
 * A group can have thousands of rows, and a slow line would take a round trip for each. */
#include "client/output/json.h"
#include "client/web/calls.h"
#include "client/web/endpoints.h"

#define ANSWERS_MAX 200 /* so that other requests do not wait long */

static bool are_allowed(const json_t *answers)
{
    JSON_FOR_EACH (answer, answers)
        if (!json_is_object(answer) || !call_takes(call_find("review.answer"), answer))
            return false;
    return json_array_size(answers) <= ANSWERS_MAX;
}

/* {answers: [arguments of review.answer], import?} -> {answered: [id], import?, refusal?}.  A
 * refused row keeps waiting, and `refusal` is the last such error.  The caller passes `import`
 * on to its next request, so that one undo takes back the rows that had no import. */
void endpoint_review_answers(const struct visitor *visitor, struct reply *reply, json_t *args,
                             struct http_answer *out)
{
    const json_t *answers = json_object_get(args, "answers");
    json_auto_t *summary =
        json_pack("{s:[], s:O*}", "answered", "import", json_object_get(args, "import"));

    (void)visitor;
    if (!are_allowed(answers)) {
        reply_error(out, 400, "the web UI does not allow this request", "");
        return;
    }
    JSON_FOR_EACH (answer, answers) {
        json_auto_t *result = NULL;

        if (json_count(summary, "import") != 0)
            json_set_count(answer, "import", (uint64_t)json_count(summary, "import"));
        const enum exit_code exit_code =
            session_request(reply->session, "review.answer", answer, &result);

        if (exit_code == EXIT_UNREACHABLE) {
            reply_failed(reply, exit_code, NULL, out);
            return;
        }
        if (exit_code != EXIT_OK)
            (void)json_object_set(summary, "refusal", reply->error);
        else
            (void)json_array_append(json_object_get(summary, "answered"),
                                    json_object_get(answer, "id"));
        if (json_count(result, "import") != 0)
            json_set_count(summary, "import", (uint64_t)json_count(result, "import"));
    }
    reply_json(out, 200, json_incref(summary));
}

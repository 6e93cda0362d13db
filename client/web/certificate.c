/* SPDX-License-Identifier: MPL-2.0 */
/* certificate.c - Give the web UI a certificate together with what its signatures prove. */
#include "client/web/endpoints.h"

#include "client/days/checked.h"
#include "client/output/json.h"

/* {date, detailed} -> the keys of `certificate --json`, and {file: the verified bytes in
 * base64, singles_out} */
void endpoint_certificate(const struct visitor *visitor, struct reply *reply, json_t *args,
                          struct http_answer *out)
{
    CLEANUP(issued_done) struct issued issued = { .bytes = NULL };
    const enum exit_code code = issued_get(reply->session, json_text(args, "date"),
                                           json_flag(args, "detailed"), &issued);
    json_t *summary;

    (void)visitor;
    if (code != EXIT_OK) {
        reply_failed(reply, code, NULL, out);
        return;
    }
    checked_compare(reply->session, &issued.checked);
    summary = checked_summary(&issued.checked);
    (void)json_object_set(summary, "file", json_object_get(issued.reply, "certificate"));
    (void)json_object_set_new(summary, "singles_out",
                              json_boolean(checked_singles_out(&issued.checked)));
    reply_json(out, 200, summary);
}

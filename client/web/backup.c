/* SPDX-License-Identifier: MPL-2.0 */
/* backup.c - Start a backup from the web UI.
 *
 * The daemon chooses the file and writes it.  The file holds the node's secret keys, so this
 * process takes no path from the browser and never reads the file. */
#include "client/web/endpoints.h"

#define BACKUP_SECONDS 600

/* {} -> {file, bytes} */
void endpoint_backup(const struct visitor *visitor, struct reply *reply, json_t *args,
                     struct http_answer *out)
{
    json_t *result = NULL;
    enum exit_code exit_code;

    (void)visitor;
    if (json_object_size(args) != 0) {
        reply_error(out, 400, "the web UI does not allow this request", "");
        return;
    }
    session_extend_timeout(reply->session, BACKUP_SECONDS);
    if ((exit_code = session_request(reply->session, "backup", args, &result)) == EXIT_OK)
        reply_json(out, 200, result);
    else
        reply_failed(reply, exit_code, NULL, out);
}

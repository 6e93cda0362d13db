/* SPDX-License-Identifier: MPL-2.0 */
/* sync_summary.c - Shorten the daemon's status to what every page polls for.
 *
 * Users may pay for their data, so the reply has no texts, and does not grow with the number of
 * chapters. */

#include "client/output/json.h"
#include "client/web/endpoints.h"

/* Add the first alarm of each code. */
static void add_alarms(json_t *all, const json_t *alarms)
{
    JSON_FOR_EACH (alarm, alarms) {
        const char *code = json_text(alarm, "code");

        if (json_find(all, "code", code) == NULL)
            (void)json_array_append_new(all, json_pack("{s:s, s:O*}", "code", code, "values",
                                                       json_object_get(alarm, "values")));
    }
}

/* Count the chapters that should be heard from and are not. */
static json_int_t count_offline(const json_t *feeds)
{
    json_int_t count = 0;

    JSON_FOR_EACH (feed, feeds)
        count += json_has_text(feed, "state", "stale") &&
                 !json_has_text(feed, "hold_reason", "revoked") &&
                 !json_has_text(feed, "hold_reason", "suspended");
    return count;
}

static bool hears_hq(const json_t *status)
{
    return json_has_text(json_find(json_object_get(status, "peers"), "chapter", "hq"), "state",
                         "up") &&
           !json_has_text(json_find(json_object_get(status, "feeds"), "chapter", "hq"), "state",
                          "stale");
}

/* {} -> {state, hears_hq, unsent, offline, alarms: [{code, values}]}.  `alarms` includes the
 * notices.  `unsent` is null if changes are waiting but cannot be counted. */
void endpoint_sync(const struct visitor *visitor, struct reply *reply, json_t *args,
                   struct http_answer *out)
{
    json_auto_t *none = json_object();
    json_auto_t *status = NULL;
    const enum exit_code exit_code = session_request(reply->session, "status", none, &status);
    const json_t *node = json_object_get(status, "node");
    json_t *unsent = json_object_get(json_object_get(node, "at_hq"), "behind_changes");
    json_t *alarms;

    (void)visitor;
    (void)args;
    if (exit_code != EXIT_OK) {
        reply_failed(reply, exit_code, NULL, out);
        return;
    }
    alarms = json_array();
    add_alarms(alarms, json_object_get(status, "alarms"));
    add_alarms(alarms, json_object_get(status, "notices"));
    reply_json(out, 200,
               json_pack("{s:s, s:b, s:o, s:I, s:o}", "state", json_text(node, "state"),
                         "hears_hq", hears_hq(status), "unsent",
                         unsent == NULL ? json_integer(0) : json_incref(unsent), "offline",
                         count_offline(json_object_get(status, "feeds")), "alarms", alarms));
}

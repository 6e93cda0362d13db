/* SPDX-License-Identifier: MPL-2.0 */
/* node.c - Send requests to the daemon, and translate the client library's errors. */
#include "client/pg/node.h"

#include "client/output/json.h"
#include "client/session/json_mp.h"

static bool fail(struct pg *pg, enum chapterd_code code)
{
    const struct chapterd_client *client = pg->client;

    if (code == CHAPTERD_DENIED)
        return pg_fail(
            pg, FAILURE_SETUP, "run it as the daemon's user: sudo -u chapterd chapterd-pg ...",
            "this user is not allowed to read from the daemon at %s", chapterd_socket(client));
    if (!chapterd_answered(client))
        return pg_fail(pg, FAILURE_NODE_AWAY, chapterd_remedy(client),
                       "no answer from a daemon at %s: %s", chapterd_socket(client),
                       chapterd_error(client));
    if (code == CHAPTERD_USAGE)
        return pg_fail(pg, FAILURE_SETUP, "upgrade chapterd to the version of this chapterd-pg",
                       "the daemon rejected the request: %s", chapterd_error(client));
    return pg_fail(pg, FAILURE_OTHER, chapterd_remedy(client), "%s", chapterd_error(client));
}

bool node_ask(struct pg *pg, const char *command, json_t *arguments, struct slice *out_result)
{
    CLEANUP(mp_writer_done) struct mp_writer packed = { 0 };
    json_auto_t *taken = arguments;
    const void *result = NULL;
    size_t size = 0;
    enum chapterd_code code;

    mp_writer_init_heap(&packed, CONTROL_SIZE_MAX);
    if (!json_mp_write(&packed, taken))
        return pg_no_memory(pg);
    code = chapterd_request(pg->client, command, packed.data, packed.size, &result, &size);
    if (code != CHAPTERD_OK)
        return fail(pg, code);
    *out_result = slice_of(result, size);
    return true;
}

json_t *node_ask_json(struct pg *pg, const char *command, json_t *arguments)
{
    struct slice result = SLICE_NONE;
    json_t *answer = NULL;

    if (node_ask(pg, command, arguments, &result) && (answer = json_mp_read(result)) == NULL)
        (void)node_malformed(pg);
    return answer;
}

bool node_is_revoked(struct pg *pg, const char *chapter, bool *out_revoked)
{
    json_auto_t *status = node_ask_json(pg, "status", json_object());
    const json_t *feeds = json_object_get(status, "feeds");

    if (status == NULL)
        return false;
    *out_revoked = json_has_text(json_find(feeds, "chapter", chapter), "state", "revoked");
    return true;
}

bool node_malformed(struct pg *pg)
{
    return pg_fail(pg, FAILURE_OTHER,
                   "use the chapterd-pg that came with this version of chapterd",
                   "the daemon's answer is malformed");
}

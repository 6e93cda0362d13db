/* SPDX-License-Identifier: MPL-2.0 */
/* lists.c - Answer GET /members and GET /changes, one page at a time. */
#include "client/web/api/routes.h"

#include <sodium.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/time.h"
#include "client/output/json.h"
#include "client/session/json_mp.h"

#define LIMIT_DEFAULT 100
#define WAIT_SECONDS_MAX 50 /* proxies often give up after 60 */
#define WAIT_STEP_MS 1000   /* how often a waiting request checks its token and its client */
#define WAITING_MAX (HTTP_DEFERRED_MAX / 2)
#define CURSOR_BASE64 sodium_base64_VARIANT_URLSAFE_NO_PADDING

static bool read_limit(struct api_call *call)
{
    const json_int_t limit = json_count(call->args, "limit");

    if (json_object_get(call->args, "limit") == NULL)
        return json_object_set_new(call->args, "limit", json_integer(LIMIT_DEFAULT)) == 0;
    return (limit >= 1 && limit <= CONTROL_PAGE_ROWS_MAX) ||
           problem_say(call->out, 400, "invalid-parameter",
                       "the parameter \"limit\" must be from 1 to %d", CONTROL_PAGE_ROWS_MAX);
}

/* A script that has no cursor yet often sends an empty one. */
static void drop_if_empty(json_t *args, const char *key)
{
    if (json_text(args, key)[0] == '\0')
        (void)json_object_del(args, key);
}

/* --- members ------------------------------------------------------------------------------ */

/* The daemon's pages may be empty, which a client could mistake for the end.  Fill the page. */
void api_list_members(struct api_call *call)
{
    json_auto_t *all = json_object();
    json_int_t left;

    if (!read_limit(call))
        return;
    drop_if_empty(call->args, "cursor");
    left = json_count(call->args, "limit");
    do {
        json_auto_t *page = api_call_ask(call, "members.list");

        if (page == NULL)
            return;
        left -= (json_int_t)json_array_size(json_object_get(page, "members"));
        if (!api_call_append(call, all, page) ||
            json_object_set_new(call->args, "limit", json_integer(left)) != 0)
            return;
    } while (left > 0 && json_is_string(json_object_get(all, "cursor")));
    reply_json(call->out, 200, json_incref(all));
}

/* --- changes ------------------------------------------------------------------------------ */

/* A cursor is the daemon's position, as MessagePack in base64. */
static json_t *cursor_of(const json_t *position)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };
    json_t *cursor;
    size_t size;
    char *text;

    mp_writer_init_heap(&writer, CONTROL_SIZE_MAX);
    if (!json_mp_write(&writer, position))
        return NULL;
    size = sodium_base64_encoded_len(writer.size, CURSOR_BASE64);
    if ((text = malloc(size)) == NULL)
        return NULL;
    cursor =
        json_string(sodium_bin2base64(text, size, writer.data, writer.size, CURSOR_BASE64));
    free(text);
    return cursor;
}

static bool read_cursor(struct api_call *call)
{
    json_auto_t *position = NULL;
    const char *text;
    uint8_t *bytes;
    size_t size;

    drop_if_empty(call->args, "after");
    if ((text = json_string_value(json_object_get(call->args, "after"))) == NULL)
        return true;
    if ((bytes = malloc(strlen(text) + 1)) == NULL)
        return false;
    if (sodium_base642bin(bytes, strlen(text), text, strlen(text), NULL, &size, NULL,
                          CURSOR_BASE64) == 0)
        position = json_mp_read(slice_of(bytes, size));
    free(bytes);
    if (!json_is_object(position))
        return problem_say(
            call->out, 400, "invalid-parameter",
            "\"after\" must be the cursor of an earlier answer. Leave it out to start again");
    return json_object_set(call->args, "after", position) == 0;
}

/* Ask until there is a change or the time is up. */
static void answer_changes(struct api_call *call, int64_t wait_ms)
{
    const int64_t until_ms = time_monotonic_ms() + wait_ms;

    session_extend_timeout(call->reply.session, WAIT_STEP_MS / 1000.0);
    if (wait_ms != 0 &&
        json_object_set_new(call->args, "wait_ms", json_integer(WAIT_STEP_MS)) != 0)
        return;
    for (;;) {
        json_auto_t *page = api_call_ask(call, "members.changes");
        json_t *after = json_object_get(page, "after");
        const bool waits = time_monotonic_ms() < until_ms && !http_client_left(call->request);

        if (page == NULL || !api_call_authenticate(call) ||
            json_object_set(call->args, "after", after) != 0)
            return;
        if (json_array_size(json_object_get(page, "changes")) == 0 &&
            (waits || json_flag(page, "more")))
            continue;
        if (json_object_set_new(page, "cursor", cursor_of(after)) == 0 &&
            json_object_del(page, "after") == 0)
            reply_json(call->out, 200, json_incref(page));
        return;
    }
}

void api_list_changes(struct api_call *call)
{
    static atomic_int waiting;
    const json_int_t seconds = json_count(call->args, "wait");

    (void)json_object_del(call->args, "wait");
    if (!read_limit(call) || !read_cursor(call))
        return;
    if (seconds == 0) {
        answer_changes(call, 0);
        return;
    }
    if (++waiting <= WAITING_MAX)
        answer_changes(call, 1000 * (seconds < WAIT_SECONDS_MAX ? seconds : WAIT_SECONDS_MAX));
    else
        (void)problem_say(call->out, 429, "too-many-at-once",
                          "%d requests are already waiting for changes", WAITING_MAX);
    waiting--;
}

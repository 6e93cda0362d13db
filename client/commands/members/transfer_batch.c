/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_batch.c - Request the pages of a batch of transfers, and add them up. */
#include "client/commands/members/transfer_batch.h"

#include <string.h>

#include "client/output/json.h"
#include "client/output/progress.h"
#include "client/output/report.h"
#include "proto/base/words.h"

#define IDS_PER_REQUEST 256
#define SKIPPED_SHOWN_MAX 20

static bool same_text(const json_t *one, const json_t *other, const char *key)
{
    return strcmp(json_text(one, key), json_text(other, key)) == 0;
}

static void add_number(json_t *total, const char *key, const json_t *page)
{
    (void)json_object_set_new(total, key,
                              json_integer(json_count(total, key) + json_count(page, key)));
}

/* Add a row of "fields" or "warnings" to the row about the same thing, if there is one. */
static void add_row(json_t *rows, json_t *row, const char *counter)
{
    JSON_FOR_EACH (earlier, rows) {
        if (same_text(earlier, row, "field") && same_text(earlier, row, "tier") &&
            same_text(earlier, row, "code")) {
            add_number(earlier, counter, row);
            return;
        }
    }
    (void)json_array_append(rows, row);
}

static void add_list(json_t *list, const char *key, const json_t *items)
{
    json_t *item;
    size_t i;

    json_array_foreach(items, i, item)
    {
        if (json_is_true(item))
            (void)json_array_set(list, i, item);
        else if (strcmp(key, "skipped") == 0)
            (void)json_array_append(list, item);
        else if (json_is_object(item))
            add_row(list, item, strcmp(key, "fields") == 0 ? "members" : "count");
    }
}

static void add_page(json_t *total, json_t *page)
{
    const char *key;
    json_t *value;

    json_object_foreach(page, key, value)
    {
        if (strcmp(key, "cursor") == 0)
            continue;
        if (json_object_get(total, key) == NULL || json_is_true(value))
            (void)json_object_set(total, key, value);
        else if (json_is_integer(value))
            add_number(total, key, page);
        else if (json_is_array(value))
            add_list(json_object_get(total, key), key, value);
    }
}

/* Put the next part of `ids` into the request, and return where the part after it begins. */
static size_t take_ids(json_t *request, const json_t *ids, size_t at)
{
    json_auto_t *part = json_array();

    for (; at < json_array_size(ids) && json_array_size(part) < IDS_PER_REQUEST; at++)
        (void)json_array_append(part, json_array_get(ids, at));
    if (ids != NULL)
        (void)json_object_set(request, "ids", part);
    return at;
}

enum exit_code transfer_batch_run(struct session *session, const char *command,
                                  const json_t *args, json_t *total)
{
    const json_t *ids = json_object_get(args, "ids");
    json_auto_t *request = json_deep_copy(args);
    CLEANUP(progress_end) struct progress progress = { 0 };
    size_t at = 0;

    progress_begin(&progress, session_options(session), "transfers", json_array_size(ids));
    do {
        CLEANUP(pages_done) struct pages pages = pages_of(session, command, request);

        at = take_ids(request, ids, at);
        while (pages_next(&pages)) {
            add_page(total, pages.reply);
            progress_update(&progress, (uint64_t)(json_count(total, "offered") +
                                                  json_count(total, "answered")));
        }
        if (pages.code != EXIT_OK)
            return pages.code;
    } while (at < json_array_size(ids));
    return EXIT_OK;
}

enum exit_code transfer_batch_report_skipped(const struct options *options,
                                             const json_t *skipped)
{
    const size_t count = json_array_size(skipped);
    const size_t shown =
        options->verbose || count < SKIPPED_SHOWN_MAX ? count : SKIPPED_SHOWN_MAX;

    if (count == 0)
        return EXIT_OK;
    if (options->form == OUTPUT_JSON) {
        report_error(options, "see \"skipped\" in the result", "%zu %s skipped", count,
                     words_plural(count, "member was", "members were"));
        return EXIT_FAILED;
    }
    for (size_t i = 0; i < shown; i++) {
        const json_t *one = json_array_get(skipped, i);
        const char *name = json_text(one, "name");

        report_error(options, json_text(one, "remedy"), "skipped %s%s%s: %s", name,
                     name[0] != '\0' ? ", ID " : "", json_text(one, "id"),
                     json_text(one, "error"));
    }
    if (shown < count)
        report_error(options, "run the command again with -v to list them all",
                     "%zu more %s skipped", count - shown,
                     words_plural(count - shown, "member was", "members were"));
    return EXIT_FAILED;
}

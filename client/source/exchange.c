/* SPDX-License-Identifier: MPL-2.0 */
/* exchange.c - Build a report that fits its limit and does not reveal the link. */
#include "client/source/exchange.h"

#include <sodium.h>
#include <stdlib.h>

#include "client/output/json.h"

#define TOKEN_SIZE (SHEET_KIND_SIZE + 2 * PASS_HASH_SIZE)
#define MISSING_MAX 20
#define PART_SIZE_MAX (SOURCE_REPORT_SIZE_MAX / 4) /* as JSON, which is the larger form */

/* To accept a header is to accept only the columns.  The other checks still see the rows. */
static const char *token_of(const struct pass *pass, enum source_stop stop,
                            char out[TOKEN_SIZE])
{
    char hash[2 * PASS_HASH_SIZE + 1] = "";

    if (stop != STOP_HEADER)
        (void)sodium_bin2hex(hash, sizeof hash, pass->content, PASS_HASH_SIZE);
    (void)snprintf(out, TOKEN_SIZE, "%s%s", pass->header, hash);
    return out;
}

enum source_stop exchange_accepted(const json_t *reply, const struct pass *pass,
                                   enum source_stop stop)
{
    const char *given =
        json_text(json_object_get(reply, "accept"), source_stop_words(stop)->name);
    char token[TOKEN_SIZE];

    return source_stop_is_acceptable(stop) && strcmp(given, token_of(pass, stop, token)) == 0
               ? stop
               : STOP_NONE;
}

/* Copy the first entries of a list, as far as they fit. */
static json_t *first_of(const json_t *list, size_t size_max)
{
    json_t *first = json_array();
    size_t size = 0;

    for (size_t i = 0; i < json_array_size(list); i++)
        if ((size += json_dumpb(json_array_get(list, i), NULL, 0, JSON_ENCODE_ANY)) <= size_max)
            (void)json_array_append(first, json_array_get(list, i));
    return first;
}

/* Give each rejected row's number and reason.  Its name may be that of an erased person. */
static json_t *rejects_of(const struct pass *pass)
{
    const json_t *rejects = json_object_get(pass->details, "rejects");
    json_auto_t *rows = json_array();

    JSON_FOR_EACH (reject, rejects)
        (void)json_array_append_new(rows,
                                    json_pack("{s:I, s:s}", "row", json_count(reject, "row"),
                                              "reason", json_text(reject, "reason")));
    return first_of(rows, PART_SIZE_MAX / 6);
}

/* Add the questions and the rejected rows in each language. */
static void add_texts(json_t *report, struct session *session, struct import_settings settings)
{
    const struct catalog *own = language_get();
    CLEANUP(pass_done) struct pass pass = { 0 };
    json_t *questions = json_object();
    json_t *rows = json_object();
    const char *code = "en";

    for (size_t i = 0; code != NULL; code = language_code(i++)) {
        language_use(code);
        pass_run(&pass, session, settings);
        (void)json_object_set_new(questions, code, first_of(pass.questions, PART_SIZE_MAX));
        (void)json_object_set_new(rows, code, rejects_of(&pass));
    }
    language_set(own);
    (void)json_object_set_new(report, "questions", questions);
    (void)json_object_set_new(report, "rejects", rows);
}

/* A server's error message can repeat the path that it was asked for, and pass for a list. */
static bool may_show(const json_t *report, const char *location)
{
    const char *host = strstr(location, "://");
    const char *path = host == NULL ? location : strpbrk(host + strlen("://"), "/?");
    char *text = json_dumps(report, 0);
    const bool safe = text != NULL && strlen(text) <= SOURCE_REPORT_SIZE_MAX &&
                      (path == NULL || path[1] == '\0' || strstr(text, path) == NULL);

    free(text);
    return safe;
}

json_t *exchange_report(const struct pass *pass, enum source_stop stop, const char *location,
                        struct session *session, struct import_settings settings)
{
    const json_t *members = json_object_get(pass->details, "missing_members");
    json_auto_t *missing = json_array();
    json_auto_t *report = NULL;
    char token[TOKEN_SIZE];

    for (size_t i = 0; i < json_array_size(members) && i < MISSING_MAX; i++)
        (void)json_array_append(missing, json_object_get(json_array_get(members, i), "id"));
    report = json_pack(
        "{s:s, s:o, s:I, s:I, s:I, s:I, s:O, s:I}", "cause", source_stop_words(stop)->name,
        "columns", first_of(stop == STOP_HEADER ? pass->columns : NULL, PART_SIZE_MAX / 4),
        "added", (json_int_t)pass->counts.added, "changed", (json_int_t)pass->counts.changed,
        "absent", (json_int_t)pass->counts.absent, "removed", (json_int_t)pass->counts.removed,
        "missing", missing, "rejected", (json_int_t)pass->counts.rejected);
    if (stop == STOP_QUESTION || questions_count(pass->questions, "waits") > 0 ||
        pass->counts.rejected > 0)
        add_texts(report, session, settings);
    if (source_stop_is_acceptable(stop))
        (void)json_object_set_new(
            report, "accept",
            json_pack("{s:s}", source_stop_words(stop)->name, token_of(pass, stop, token)));
    return may_show(report, location) ? json_incref(report) : NULL;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* members.c - Implement `members list`, `show`, `add`, `edit`, `remove` and `lapse`. */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/commands/removed.h"
#include "client/commands/withheld.h"
#include "client/commands/written.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/list.h"
#include "client/session/warnings.h"
#include "proto/record.h"

#define LIST_ROWS_DEFAULT 100
#define SHORT_LIST_MAX 10000
#define LAPSE_SECONDS_EXTRA 60

/* A name may be written from right to left.  The column after it begins with a letter, so that
 * a terminal that turns text around leaves the columns in place. */
static const struct table_column member_columns[] = {
    { "ID", "id", NULL, 0, 0 },           { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
    { "CHAPTER", "chapter", NULL, 0, 5 }, { "STATUS", "status", NULL, 0, 4 },
    { "CC", "country", NULL, 0, 6 },      { "KIND", "kind", NULL, 0, 8 },
    { "JOINED", "joined", NULL, 0, 10 },  { "EXPIRES", "expires", NULL, 0, 9 },
    { "EMAIL", "email", NULL, 0, 7 }
};

static const char *const member_order[] = { "id",      "chapter",  "kind",    "status",
                                            "name",    "email",    "country", "city",
                                            "phone",   "language", "joined",  "expires",
                                            "updated", "seq",      NULL };

/* --- list ------------------------------------------------------------------------------ */

/* Keep in `undated`, for each other chapter, the number of members examined if none of them
 * showed an expiry date.  The value is null once one did. */
static void note_dates_seen(const json_t *page, json_t *undated)
{
    const json_t *seen;
    size_t at;

    json_array_foreach(json_object_get(page, "dates_seen"), at, seen)
    {
        const char *chapter = json_text(seen, "chapter");
        const bool shows =
            json_count(seen, "dated") != 0 || json_is_null(json_object_get(undated, chapter));

        (void)json_object_set_new(
            undated, chapter,
            shows ? json_null()
                  : json_integer(json_count(undated, chapter) + json_count(seen, "undated")));
    }
}

static void warn_of_undated(const struct options *options, json_t *undated)
{
    const char *chapter;
    json_t *count;

    json_object_foreach(undated, chapter, count)
    {
        if (json_is_integer(count))
            report_warning(options,
                           "this node sees no expiry date for %" JSON_INTEGER_FORMAT
                           " %s of %s, so the list may be incomplete. That chapter may not "
                           "share the field \"expires\" with this node.",
                           json_integer_value(count),
                           json_plural(undated, chapter, "member", "members"), chapter);
    }
}

/* Name each revoked chapter once.  `named` is the set of those that earlier pages had. */
static void warn_of_revoked(const struct options *options, const json_t *page, json_t *named)
{
    const json_t *revoked;
    size_t at;

    json_array_foreach(json_object_get(page, "revoked"), at, revoked)
    {
        const char *chapter = json_text(revoked, "chapter");

        if (json_object_get(named, chapter) != NULL)
            continue;
        (void)json_object_set_new(named, chapter, json_null());
        if (json_is_true(json_object_get(revoked, "shown")))
            report_warning(options,
                           "HQ has revoked %s, so its members are not counted and get no mail.",
                           chapter);
        else
            report_warning(options,
                           "members of the revoked chapter %s are left out. To list them, add "
                           "--chapter %s",
                           chapter, chapter);
    }
}

/* Request one page.  If there are more, put the next page's cursor in args. */
static enum exit_code ask_page(struct session *session, json_t *args, json_int_t left,
                               json_t *undated, json_t *revoked, json_t **out_members,
                               bool *out_more)
{
    const json_int_t limit = left < CONTROL_PAGE_ROWS_MAX ? left : CONTROL_PAGE_ROWS_MAX;
    json_t *result = NULL;
    json_t *cursor;
    enum exit_code code;

    (void)json_object_set_new(args, "limit", json_integer(limit));
    if ((code = session_request_newer(session, "members.list", args, "by", &result)) != EXIT_OK)
        return code;
    *out_members = json_incref(json_object_get(result, "members"));
    note_dates_seen(result, undated);
    warn_of_revoked(session_options(session), result, revoked);
    withheld_warn(session_options(session), result,
                  "This list cannot select those members by country.");
    if (json_is_true(json_object_get(result, "incomplete")))
        report_warning(
            session_options(session),
            "this list may be incomplete, because some changes have not reached this "
            "node yet. To see the progress: %s status",
            session_options(session)->program);
    cursor = json_object_get(result, "cursor");
    *out_more = cursor != NULL && !json_is_null(cursor);
    if (*out_more)
        (void)json_object_set(args, "cursor", cursor);
    json_decref(result);
    return EXIT_OK;
}

/* Members are shown in the order of their last change.  In that order, the daemon repeats a
 * member who is edited between two pages.  A short list skips those by remembering the ids.  A
 * long list is read in order of id instead, and is then sorted. */
struct member_list {
    struct table *table; /* NULL: print JSON */
    json_int_t limit;
    json_int_t count; /* members received, including any beyond the limit */
    json_t *seen;     /* the ids of a short list, or the chapters of a long one */
};

static void show_member(struct member_list *list, const json_t *member)
{
    if (list->count++ >= list->limit)
        return;
    if (list->table != NULL) {
        table_row_of(list->table, member);
        return;
    }
    if (list->count > 1)
        fputc(',', stdout);
    print_json(stdout, member);
}

static void show_once(struct member_list *list, const json_t *member)
{
    char key[CODE_SIZE + UUID_TEXT_SIZE];

    (void)snprintf(key, sizeof key, "%s %s", json_text(member, "chapter"),
                   json_text(member, "id"));
    if (json_object_get(list->seen, key) == NULL)
        show_member(list, member);
    (void)json_object_set_new(list->seen, key, json_null());
}

/* The chapters keep the order in which they arrive. */
static void add_for_sorting(struct member_list *list, struct list *rows, json_t *member)
{
    json_auto_t *row = NULL;
    char place[40];

    (void)json_object_set_new(list->seen, json_text(member, "chapter"), json_null());
    (void)snprintf(place, sizeof place, "%04zx%016llx", json_object_size(list->seen),
                   (unsigned long long)json_count(member, "seq"));
    row = json_pack("{s:O,s:s}", "member", member, "place", place);
    if (row != NULL)
        list_add(rows, row);
    else
        rows->code = report_temporary(session_options(rows->session), NO_MEMORY);
}

/* Add up to limit members to the table, or print them as JSON if there is no table. */
static enum exit_code list_pages(struct session *session, json_t *args, json_int_t limit,
                                 struct table *table, bool *out_more)
{
    CLEANUP(list_done) struct list rows = { .session = session, .sort = { "place", "" } };
    const bool is_long = limit > SHORT_LIST_MAX;
    json_auto_t *undated = json_object();
    json_auto_t *revoked = json_object();
    json_auto_t *seen = json_object();
    struct member_list list = { .table = table, .limit = limit, .seen = seen };
    const json_t *row;

    if (is_long)
        (void)json_object_set_new(args, "by", json_string("id"));
    for (bool more = true; more && list.count <= limit && rows.code == EXIT_OK;) {
        json_auto_t *members = NULL;
        /* Request one extra member to find out whether there are more. */
        const enum exit_code code =
            ask_page(session, args, is_long ? limit : limit - list.count + 1, undated, revoked,
                     &members, &more);

        if (code != EXIT_OK)
            return code;
        for (size_t i = 0; i < json_array_size(members); i++)
            if (is_long)
                add_for_sorting(&list, &rows, json_array_get(members, i));
            else
                show_once(&list, json_array_get(members, i));
    }
    while (list.count <= limit && (row = list_next(&rows)) != NULL)
        show_member(&list, json_object_get(row, "member"));
    *out_more = list.count > limit;
    warn_of_undated(session_options(session), undated);
    return rows.code;
}

enum exit_code command_members_list(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--chapter", "chapter", ARGUMENT_CODE },
                                                  { "--country", "country", ARGUMENT_TEXT },
                                                  { "--kind", "kind", ARGUMENT_TEXT },
                                                  { "--status", "status", ARGUMENT_TEXT },
                                                  { "--search", "search", ARGUMENT_TEXT },
                                                  { "--limit", "limit", ARGUMENT_COUNT },
                                                  { "--removed", "removed", ARGUMENT_FLAG },
                                                  { "--expires-before", "expires_before",
                                                    ARGUMENT_DATE } };
    const struct options *options = session_options(session);
    const bool json = options->form == OUTPUT_JSON;
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    CLEANUP(table_free) struct table *table = NULL;
    json_int_t limit = json ? LLONG_MAX : LIST_ROWS_DEFAULT;
    bool limited;
    bool more = false;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, rules, sizeof rules / sizeof rules[0], 0, 0,
                         &arguments))
        return EXIT_USAGE;
    if (json_object_get(arguments.args, "removed") != NULL)
        return removed_list(session, arguments.args, LIST_ROWS_DEFAULT);
    limited = json_object_get(arguments.args, "limit") != NULL;
    if (limited)
        limit = json_count(arguments.args, "limit");
    if (json)
        fputc('[', stdout);
    else
        table = table_new(options, member_columns,
                          sizeof member_columns / sizeof member_columns[0]);
    if (!json && table == NULL)
        return report_temporary(options, NO_MEMORY);
    code = list_pages(session, arguments.args, limit, table, &more);
    if (code != EXIT_OK)
        return code;
    if (json)
        fputs("]\n", stdout);
    else
        code = table_print(table);
    if (!more && table_is_empty(table))
        removed_hint(options, arguments.args);
    if (more && !limited)
        report_notice(options,
                      "Only the first %d members are shown. Use --limit N to see more, or "
                      "--json for all.",
                      LIST_ROWS_DEFAULT);
    return code;
}

/* --- one member ------------------------------------------------------------------------ */

static enum exit_code get_member(struct session *session, const char *id, json_t **out_member)
{
    json_t *args = json_pack("{s:s}", "id", id);
    json_t *result = NULL;
    const enum exit_code code = session_request(session, "members.get", args, &result);

    if (code == EXIT_OK)
        *out_member = json_incref(json_object_get(result, "member"));
    if (json_is_true(json_object_get(result, "revoked")))
        report_warning(session_options(session),
                       "HQ has revoked %s, so this member is not counted and gets no mail.",
                       json_text(json_object_get(result, "member"), "chapter"));
    json_decref(result);
    json_decref(args);
    return code;
}

enum exit_code command_members_show(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_t *member = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, NULL, 0, 1, 1, &arguments) ||
        !arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    if ((code = get_member(session, arguments.words[0], &member)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, member);
    else
        code = table_print_object(options, member_order, member);
    json_decref(member);
    return code;
}

static const struct argument_rule confirm_rule[] = { { "--confirm", "confirm",
                                                       ARGUMENT_FLAG } };

static enum exit_code report_refusal(const struct options *options, const json_t *line)
{
    const char *error = json_text(line, "error");
    char remedy[64 + UUID_TEXT_SIZE] = "chapterctl help members";

    if (json_object_get(line, "conflict") != NULL)
        (void)snprintf(remedy, sizeof remedy, "chapterctl members show %s",
                       json_text(line, "id"));
    report_error(options, remedy, "nothing was changed: %s",
                 error[0] == '\0' ? "the daemon refused it" : error);
    return EXIT_FAILED;
}

static void print_applied(struct session *session, json_t *line, const char *done)
{
    const struct options *options = session_options(session);

    if (strcmp(done, "added") == 0 && (options->form == OUTPUT_JSON || !options->quiet))
        warnings_add_duplicates(session, line);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, line);
    else if (options->quiet)
        print_line("%s", json_text(line, "id"));
    else
        print_line("%s %s", done, json_text(line, "id"));
    written_report(options, line, NULL);
}

/* Send one operation and print its result.  Take ownership of operation.  args holds the
 * request's other arguments, and done is the word to print on success. */
static enum exit_code apply_one(struct session *session, json_t *args, json_t *operation,
                                const char *done)
{
    json_t *reply = NULL;
    json_t *result;
    enum exit_code code;

    (void)json_object_set_new(args, "ops", json_pack("[o]", operation));
    code = session_request(session, "members.apply", args, &reply);
    if (code != EXIT_OK)
        return code;
    result = json_array_get(json_object_get(reply, "results"), 0);
    written_explain_older(reply, operation, result);
    if (json_is_true(json_object_get(result, "ok")))
        print_applied(session, result, done);
    else
        code = report_refusal(session_options(session), result);
    json_decref(reply);
    return code;
}

static void drop_nulls(json_t *fields)
{
    const char *key;
    json_t *value;
    void *next;

    json_object_foreach_safe(fields, next, key, value) if (json_is_null(value))(void)
        json_object_del(fields, key);
}

enum exit_code command_members_add(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--again", "again", ARGUMENT_FLAG } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_t *fields;
    json_t *operation;
    const char *id;

    if (!arguments_parse(options, argc, argv, rules, 1, 1, INT_MAX, &arguments))
        return EXIT_USAGE;
    operation = json_pack("{s:s, s:{}}", "op", "put", "fields");
    fields = json_object_get(operation, "fields");
    if (json_is_true(json_object_get(arguments.args, "again"))) {
        /* it belongs to the operation */
        (void)json_object_set_new(operation, "again", json_true());
        (void)json_object_del(arguments.args, "again");
    }
    if (!arguments_fields(options, arguments.word_count, arguments.words, fields)) {
        json_decref(operation);
        return EXIT_USAGE;
    }
    drop_nulls(fields);
    if ((id = json_string_value(json_object_get(fields, "id"))) != NULL) {
        if (!arguments_id(options, id)) {
            json_decref(operation);
            return EXIT_USAGE;
        }
        (void)json_object_set(operation, "id", json_object_get(fields, "id"));
        (void)json_object_del(fields, "id");
    }
    warnings_report_fields(options, fields);
    return apply_one(session, arguments.args, operation, "added");
}

/* Move the values of --expect from the request's arguments into the operation. */
static bool take_expected(const struct options *options, json_t *args, json_t *operation)
{
    const json_t *word;
    size_t at;

    json_array_foreach(json_object_get(args, "expect"), at, word)
    {
        char *text = strdup(json_string_value(word));
        bool valid;

        if (at == 0)
            (void)json_object_set_new(operation, "expect", json_object());
        valid = text != NULL &&
                arguments_fields(options, 1, &text, json_object_get(operation, "expect"));
        free(text);
        if (!valid)
            return false;
    }
    (void)json_object_del(args, "expect");
    return true;
}

enum exit_code command_members_edit(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--expect", "expect", ARGUMENT_LIST } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_t *operation;
    json_t *member = NULL;
    const char *id;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, rules, 1, 2, INT_MAX, &arguments) ||
        !arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    id = arguments.words[0];
    operation = json_pack("{s:s, s:s, s:{}}", "op", "put", "id", id, "fields");
    if (!arguments_fields(options, arguments.word_count - 1, arguments.words + 1,
                          json_object_get(operation, "fields")) ||
        !take_expected(options, arguments.args, operation)) {
        json_decref(operation);
        return EXIT_USAGE;
    }
    /* A put of an unknown id makes a new member.  An edit with a mistyped id must not. */
    if ((code = get_member(session, id, &member)) != EXIT_OK) {
        json_decref(operation);
        return code;
    }
    json_decref(member);
    warnings_report_fields(options, json_object_get(operation, "fields"));
    return apply_one(session, arguments.args, operation, "changed");
}

enum exit_code command_members_remove(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };

    if (!arguments_parse(options, argc, argv, confirm_rule, 1, 1, 1, &arguments) ||
        !arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    return apply_one(session, arguments.args,
                     json_pack("{s:s, s:s}", "op", "remove", "id", arguments.words[0]),
                     "removed");
}

enum exit_code command_members_lapse(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_t *result = NULL;
    json_int_t due;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, confirm_rule, 1, 0, 0, &arguments))
        return EXIT_USAGE;
    session_extend_timeout(session, LAPSE_SECONDS_EXTRA);
    code = session_request(session, "members.lapse", arguments.args, &result);
    if (code != EXIT_OK)
        return code;
    due = json_count(result, "due");
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else {
        print_line("%" JSON_INTEGER_FORMAT " %s expired, %" JSON_INTEGER_FORMAT
                   " %s marked as lapsed",
                   json_count(result, "due"),
                   json_plural(result, "due", "membership has", "memberships have"),
                   json_count(result, "lapsed"), json_plural(result, "lapsed", "was", "were"));
        if (json_count(result, "in_grace") != 0)
            print_line("%" JSON_INTEGER_FORMAT " more %s still in the grace period "
                       "(lapse_after_days)",
                       json_count(result, "in_grace"),
                       json_plural(result, "in_grace", "is", "are"));
        if (due > json_count(result, "lapsed"))
            report_notice(
                options,
                "to mark all of them as lapsed, run: %s members lapse --confirm   (if your "
                "memberships normally end together, set lapse_after_days in "
                "chapterd.conf)",
                options->program);
    }
    if (json_object_get(result, "clock_doubt") != NULL)
        report_notice(options,
                      "only memberships that expired before the last confirmed date were "
                      "checked, because %s. See: %s status",
                      json_text(result, "clock_doubt"), options->program);
    json_decref(result);
    return EXIT_OK;
}

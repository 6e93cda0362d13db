/* SPDX-License-Identifier: MPL-2.0 */
/* applications.c - Implement `members applications`: list pending members, and answer them.
 *
 * An answer is an edit that expects the status pending, so the daemon decides whom it changes.
 * The edits form a bulk change whose name is the answer. */
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "client/commands/command.h"
#include "client/commands/written.h"
#include "client/import/match/own.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/session/list.h"
#include "proto/members/application.h"
#include "proto/members/joining.h"

/* --- the list ----------------------------------------------------------------------------- */

static const struct table_column columns[] = { { "ID", "id", NULL, 0, 0 },
                                               { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
                                               { "CHAPTER", "chapter", NULL, 0, 1 },
                                               { "STATE", "state", NULL, 0, 2 },
                                               { "EMAIL", "email", NULL, 0, 3 } };

struct waiting {
    struct list rows;
    const char *own;
    json_t *ids; /* the members to answer; NULL if `rows` are listed instead */
    bool approves;
    json_t *chapters;     /* the reply to "chapters.list" */
    json_t *in_review;    /* the set of the ids with an open question */
    json_t *not_received; /* the set of the chapters that lack an applicant */
};

static json_t *text_or_null(struct slice member, const char *name)
{
    struct slice text;

    return mp_map_get_text(member, name, &text)
               ? json_stringn((const char *)text.data, text.size)
               : json_null();
}

static void add_row(struct waiting *waiting, struct slice member, const char *chapter,
                    const char *state)
{
    json_auto_t *row =
        json_pack("{s:o, s:o, s:o, s:s, s:s}", "id", text_or_null(member, "id"), "name",
                  text_or_null(member, "name"), "email", text_or_null(member, "email"),
                  "chapter", chapter, "state", state);

    list_add(&waiting->rows, row);
}

/* Return the chapter that has the applicants of `code`, which differs after a dissolution.
 * Return NULL if there is none. */
static const char *receiver_of(const json_t *chapters, const char *code)
{
    const size_t count = json_array_size(chapters);

    for (size_t i = 0, hops = 0; i < count && hops < count && strcmp(code, "hq") != 0;) {
        const json_t *chapter = json_array_get(chapters, i++);

        if (strcmp(json_text(chapter, "chapter"), code) != 0)
            continue;
        if (strcmp(json_text(chapter, "state"), "revoked") != 0)
            return code;
        code = json_text(chapter, "into");
        i = 0;
        hops++;
    }
    return NULL;
}

/* Add a row for each chapter that has not answered an active member of HQ. */
static void add_unanswered(struct waiting *waiting, struct slice member)
{
    const struct slice answers = mp_map_text(member, ANSWERS_FIELD);
    struct applies_to named = { .count = 0 };
    struct applies_to stored;

    if (mp_map_get(member, HQ_VERSION_FIELD).size == 0 ||
        applies_to_parse(mp_map_text(member, APPLIES_TO_FIELD), &stored) != OK)
        return;
    for (size_t i = 0; i < stored.count; i++) {
        const char *code =
            receiver_of(json_object_get(waiting->chapters, "chapters"), stored.codes[i]);

        if (code == NULL || applies_to_has(&named, code) || !applies_to_add(&named, code))
            continue;
        const struct slice answer = application_answer(answers, code);

        if (answer.size == 0)
            (void)json_object_set_new(waiting->not_received, code, json_null());
        if (answer.size == 0 || slice_is_text(answer, "pending"))
            add_row(waiting, member, code, answer.size == 0 ? "not-received" : "pending");
    }
}

/* Approving a second record of a member would count and bill the person twice. */
static void add_pending(struct waiting *waiting, struct slice member)
{
    const struct options *options = session_options(waiting->rows.session);
    const struct slice tags = mp_map_text(member, "tags");
    const struct slice name = mp_map_text(member, "name");
    char id[UUID_TEXT_SIZE];

    if (joining_waits(member))
        return;
    (void)slice_copy_text(mp_map_text(member, "id"), id, sizeof id);

    const bool is_known = tags.size != 0 && memmem(tags.data, tags.size, KNOWN_ADDRESS_TAG,
                                                   strlen(KNOWN_ADDRESS_TAG)) != NULL;
    const bool is_asked = json_object_get(waiting->in_review, id) != NULL;

    if (is_known)
        report_warning(options,
                       "%s has the e-mail address of another member. Merge the two, or approve "
                       "this applicant by id",
                       id);
    if (is_asked)
        report_warning(options,
                       "%.*s (%s) may already be a member, and was left out. See: chapterctl "
                       "import review",
                       (int)name.size, name.size != 0 ? (const char *)name.data : "", id);
    if (waiting->ids == NULL)
        add_row(waiting, member, waiting->own, "pending");
    else if (!(is_known || is_asked) || !waiting->approves)
        (void)json_array_append_new(waiting->ids, json_string(id));
}

static enum exit_code find_questions(struct waiting *waiting)
{
    json_auto_t *args = json_object();
    CLEANUP(pages_done)
    struct pages pages = pages_of(waiting->rows.session, "review.list", args);

    waiting->in_review = json_object();
    while (pages_next(&pages))
        JSON_FOR_EACH (review, json_object_get(pages.reply, "reviews"))
            (void)json_object_set_new(waiting->in_review, json_text(review, "id"), json_null());
    return pages.code;
}

/* Add the rows for this node's members who have the status. */
static enum exit_code find_waiting(struct waiting *waiting, const char *status)
{
    json_auto_t *args =
        json_pack("{s:s, s:s, s:s}", "by", "id", "chapter", waiting->own, "status", status);
    CLEANUP(pages_done)
    struct pages pages = pages_of(waiting->rows.session, "members.list", args);
    struct mp_reader members;

    pages.rows_key = "members";
    while (waiting->rows.code == EXIT_OK && pages_next(&pages)) {
        mp_reader_init_validated(&members, pages.rows);
        for (size_t left = mp_read_array(&members, SIZE_MAX); left > 0; left--)
            if (strcmp(status, "pending") == 0)
                add_pending(waiting, mp_read_raw(&members, SIZE_MAX));
            else
                add_unanswered(waiting, mp_read_raw(&members, SIZE_MAX));
    }
    return pages.code != EXIT_OK ? pages.code : waiting->rows.code;
}

/* Say why some applicants are not in a chapter's list of pending members. */
static void warn_of_obstacles(struct session *session, const json_t *not_received)
{
    const struct options *options = session_options(session);
    json_auto_t *status = session_look_up(session, "status", NULL, NULL);

    JSON_FOR_EACH (item, json_object_get(status, "notices"))
        if (strncmp(json_text(item, "code"), "applicants-", strlen("applicants-")) == 0)
            report_warning(options, "%s (%s)", json_text(item, "text"),
                           json_text(item, "remedy"));
    JSON_FOR_EACH (item, json_object_get(status, "peers"))
        if (strcmp(json_text(item, "state"), "up") != 0 &&
            json_object_get(not_received, json_text(item, "chapter")) != NULL)
            report_warning(options, "%s is offline, and gets its applicants when it is back",
                           json_text(item, "chapter"));
}

static enum exit_code list_waiting(struct waiting *waiting)
{
    struct session *session = waiting->rows.session;
    const struct options *options = session_options(session);
    json_auto_t *none = json_object();
    enum exit_code code = find_waiting(waiting, "pending");

    if (code == EXIT_OK && strcmp(waiting->own, "hq") == 0 &&
        (code = session_request(session, "chapters.list", none, &waiting->chapters)) == EXIT_OK)
        code = find_waiting(waiting, "active");
    if (code == EXIT_OK)
        code = list_print(&waiting->rows, options, columns, COUNT_OF(columns));
    if (code != EXIT_OK)
        return code;
    if (waiting->rows.count == 0)
        report_notice(options, "nobody is waiting for an answer");
    warn_of_obstacles(session, waiting->not_received);
    return EXIT_OK;
}

/* --- answers ------------------------------------------------------------------------------ */

static void write_answer(struct mp_writer *writer, const char *id, const char *status)
{
    mp_write_map(writer, 4);
    mp_write_text(writer, "expect");
    mp_write_map(writer, 1);
    mp_write_key_text(writer, "status", "pending");
    mp_write_text(writer, "fields");
    mp_write_map(writer, 1);
    mp_write_key_text(writer, "status", status);
    mp_write_key_text(writer, "id", id);
    mp_write_key_text(writer, "op", "put");
}

/* Answer some members from `first` on in one request, and add them to `outcome`. */
static enum exit_code answer_some(struct session *session, const json_t *ids, size_t first,
                                  const char *status, json_t *outcome)
{
    const struct options *options = session_options(session);
    const size_t count = MIN(json_array_size(ids) - first, CONTROL_RENEWALS_MAX);
    CLEANUP(mp_writer_done) struct mp_writer args = { 0 };
    json_auto_t *reply = NULL;
    enum exit_code code;
    json_t *result;
    size_t at;

    mp_writer_init_heap(&args, CONTROL_SIZE_MAX);
    mp_write_map(&args, 2);
    mp_write_key_uint(&args, "bulk", (uint64_t)json_count(outcome, "bulk"));
    mp_write_text(&args, "ops");
    mp_write_array(&args, count);
    for (at = first; at < first + count; at++)
        write_answer(&args, json_string_value(json_array_get(ids, at)), status);
    if ((code = report_temporary(options, args.status)) != EXIT_OK ||
        (code = session_send_raw(session, "members.apply", mp_writer_bytes(&args))) !=
            EXIT_OK ||
        (code = session_receive(session, &reply)) != EXIT_OK)
        return code;
    json_array_foreach(json_object_get(reply, "results"), at, result)
    {
        const bool ok = json_flag(result, "ok");
        const json_t *conflict = json_object_get(result, "conflict");
        const char *id = json_text(result, "id");

        (void)json_array_append(json_object_get(outcome, ok ? "answered" : "failed"),
                                ok ? json_object_get(result, "id") : result);
        if (conflict != NULL)
            report_warning(options, "%s was not changed: the status is %s, not pending", id,
                           json_text(conflict, "value"));
        else if (!ok)
            report_warning(options, "%s was not changed: %s", id, json_text(result, "error"));
        written_report(options, result, id);
    }
    return EXIT_OK;
}

static enum exit_code answer(struct session *session, const json_t *ids, const char *word)
{
    const struct options *options = session_options(session);
    const bool approves = strcmp(word, "approve") == 0;
    json_auto_t *args = json_pack("{s:s, s:s}", "kind", "edit", "name", word);
    json_auto_t *outcome = NULL;
    enum exit_code code = session_request(session, "bulk.begin", args, &outcome);

    if (code != EXIT_OK)
        return code;
    (void)json_object_update_new(outcome, json_pack("{s:[], s:[]}", "answered", "failed"));
    for (size_t at = 0; at < json_array_size(ids) && code == EXIT_OK;
         at += CONTROL_RENEWALS_MAX)
        code = answer_some(session, ids, at, approves ? "active" : "left", outcome);
    const size_t answered = json_array_size(json_object_get(outcome, "answered"));

    if (options->form == OUTPUT_JSON)
        print_json(stdout, outcome);
    else
        print_line("%s: %zu", approves ? "approved" : "declined", answered);
    if (answered != 0)
        report_notice(options, "to undo this, run: %s members applications --undo",
                      options->program);
    if (code != EXIT_OK || answered == json_array_size(ids))
        return code;
    return answered == 0 ? EXIT_FAILED : EXIT_DIFFERENCES;
}

static bool is_answer(const char *word)
{
    return strcmp(word, "approve") == 0 || strcmp(word, "decline") == 0;
}

/* --- undo --------------------------------------------------------------------------------- */

static enum exit_code undo_change(struct session *session, const json_t *change)
{
    const struct options *options = session_options(session);
    json_auto_t *args = json_pack("{s:I, s:s}", "bulk", json_count(change, "bulk"), "time",
                                  json_text(change, "time"));
    json_auto_t *left = json_array();
    json_int_t done = 0;

    for (bool more = true; more;) {
        json_auto_t *reply = NULL;
        const enum exit_code code = session_request(session, "bulk.undo", args, &reply);

        if (code != EXIT_OK)
            return code;
        done += json_count(reply, "done");
        (void)json_array_extend(left, json_object_get(reply, "left"));
        more = json_flag(reply, "more");
    }
    json_auto_t *outcome = json_pack("{s:I, s:O}", "done", done, "left", left);

    if (options->form == OUTPUT_JSON)
        print_json(stdout, outcome);
    else
        print_line("pending again: %lld", done);
    JSON_FOR_EACH (member, left)
        report_warning(options, "not undone for %s: %s", json_text(member, "id"),
                       json_text(member, "reason"));
    return json_array_size(left) == 0 ? EXIT_OK : EXIT_DIFFERENCES;
}

static enum exit_code undo_latest(struct session *session)
{
    json_auto_t *args = json_object();
    CLEANUP(pages_done) struct pages pages = pages_of(session, "bulk.list", args);

    while (pages_next(&pages))
        JSON_FOR_EACH (change, json_object_get(pages.reply, "changes"))
            if (strcmp(json_text(change, "kind"), "edit") == 0 &&
                is_answer(json_text(change, "name")) && json_flag(change, "undoable"))
                return undo_change(session, change);
    if (pages.code != EXIT_OK)
        return pages.code;
    report_error(session_options(session), "chapterctl members edit ID status=pending",
                 "there is no answer that can still be undone");
    return EXIT_FAILED;
}

COMMAND(members_applications, "members", "applications", "[approve|decline ID...|all] [--undo]",
        "list, approve or decline applicants", WORDS(0, INT_MAX),
        "Without an answer, lists the pending members. At HQ, it also lists the people\n"
        "whom a chapter has not answered, and names chapters that are offline or too old.\n"
        "\n"
        "approve sets the status of pending members to active, and decline sets it to\n"
        "left. Other members stay as they are. An approved applicant from HQ joins\n"
        "today. approve all leaves out those who may already be members.\n"
        "\n"
        "  --undo  take back the latest answer, so that its members are pending again\n"
        "\n"
        "Examples:\n"
        "  chapterctl members applications decline ID\n"
        "  chapterctl members applications approve all\n",
        RULES({ "--undo", "undo", ARGUMENT_FLAG }));

static void waiting_done(struct waiting *waiting)
{
    list_done(&waiting->rows);
    json_decref(waiting->ids);
    json_decref(waiting->chapters);
    json_decref(waiting->in_review);
    json_decref(waiting->not_received);
}

static enum exit_code run_members_applications(struct session *session,
                                               struct arguments arguments)
{
    const struct options *options = session_options(session);
    const bool undoes = json_object_get(arguments.args, "undo") != NULL;
    const bool all = arguments.word_count == 2 && strcmp(arguments.words[1], "all") == 0;
    struct own_chapter own;
    CLEANUP(waiting_done)
    struct waiting waiting = { .rows = { .session = session, .sort = { "chapter", "name" } },
                               .own = own.code,
                               .ids = arguments.word_count != 0 ? json_array() : NULL,
                               .not_received = json_object() };
    enum exit_code code;

    if (arguments.word_count != 0 &&
        (undoes || arguments.word_count == 1 || !is_answer(arguments.words[0]))) {
        report_error(options, "chapterctl help members applications",
                     "give approve or decline with ids or all, or give only --undo");
        return EXIT_USAGE;
    }
    for (int i = 1; i < arguments.word_count && !all; i++) {
        if (!arguments_id(options, arguments.words[i]))
            return EXIT_USAGE;
        (void)json_array_append_new(waiting.ids, json_string(arguments.words[i]));
    }
    if (undoes)
        return undo_latest(session);
    if ((code = own_chapter(session, NULL, &own)) != EXIT_OK)
        return code;
    if (arguments.word_count == 0)
        return list_waiting(&waiting);
    waiting.approves = strcmp(arguments.words[0], "approve") == 0;
    if (all && waiting.approves && (code = find_questions(&waiting)) != EXIT_OK)
        return code;
    code = all ? find_waiting(&waiting, "pending") : EXIT_OK;
    return code == EXIT_OK ? answer(session, waiting.ids, arguments.words[0]) : code;
}

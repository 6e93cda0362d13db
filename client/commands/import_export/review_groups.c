/* SPDX-License-Identifier: MPL-2.0 */
/* review_groups.c - Page through "review.list", and send "review.answer" for each row. */
#include "client/commands/import_export/review_groups.h"

#include <string.h>

#include "client/base/language.h"
#include "client/commands/written.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "proto/members/wait_reason.h"

enum exit_code review_each(struct session *session, review_visit *visit, void *context)
{
    json_auto_t *args = json_object();
    CLEANUP(pages_done) struct pages pages = pages_of(session, "review.list", args);

    while (pages_next(&pages)) {
        const json_t *reviews = json_object_get(pages.reply, "reviews");

        for (size_t i = 0; i < json_array_size(reviews) && pages.code == EXIT_OK; i++)
            pages.code = visit(session, json_array_get(reviews, i), context);
    }
    return pages.code;
}

/* --- groups ------------------------------------------------------------------------------- */

const char *review_group_code(size_t index)
{
    static const char *const doubts[] = { "similar", "unmatched", "applicant" };

    if (index < WAIT_RANKS)
        return wait_reason_code(wait_reason_of_rank(index));
    return index - WAIT_RANKS < COUNT_OF(doubts) ? doubts[index - WAIT_RANKS] : NULL;
}

struct loading {
    json_t *groups; /* by code */
    size_t max;
};

static json_t *new_group(const char *code)
{
    return json_pack("{s:s, s:[]}", "group", code, "reviews");
}

static enum exit_code load(struct session *, json_t *review, void *context)
{
    const struct loading *loading = context;
    const char *code = json_text(review, "group");

    if (json_object_get(loading->groups, code) == NULL)
        (void)json_object_set_new(loading->groups, code, new_group(code));
    json_t *group = json_object_get(loading->groups, code);
    const size_t count = (size_t)json_count(group, "count");

    if (count < loading->max)
        (void)json_array_append(json_object_get(group, "reviews"), review);
    json_set_count(group, "count", count + 1);
    if (strcmp(json_text(review, "time"), json_text(group, "newest")) > 0)
        json_set_text(group, "newest", json_text(review, "time"));
    return EXIT_OK;
}

enum exit_code review_groups_load(struct session *session, size_t max, json_t **out_groups)
{
    json_auto_t *by_code = json_object();
    struct loading loading = { by_code, max };
    const char *code;
    json_t *group;

    /* An object keeps the order in which its keys were added. */
    for (size_t i = 0; (code = review_group_code(i)) != NULL; i++)
        (void)json_object_set_new(by_code, code, new_group(code));
    const enum exit_code exit_code = review_each(session, load, &loading);

    if (exit_code != EXIT_OK)
        return exit_code;
    *out_groups = json_array();
    json_object_foreach(by_code, code, group)
    {
        if (json_count(group, "count") != 0)
            (void)json_array_append(*out_groups, group);
    }
    return EXIT_OK;
}

/* --- answers ------------------------------------------------------------------------------ */

static enum exit_code send_answer(struct session *session, const struct review_answers *answers,
                                  const json_t *review, const char *field)
{
    json_auto_t *args =
        json_pack("{s:s, s:s, s:O*}", "answer", answers->word, "id", json_text(review, "id"),
                  "cells", json_object_get(review, "cells"));

    if (field != NULL) /* an empty name is refused, while none would stand for all cells */
        json_set_text(args, "field", "");
    json_set_text(args, "field", field);
    if (answers->import != 0)
        json_set_count(args, "import", (uint64_t)answers->import);
    return session_send(session, "review.answer", args);
}

static enum exit_code receive_answer(struct session *session, struct review_answers *answers,
                                     json_t **out_result)
{
    const enum exit_code code = session_receive(session, out_result);

    answers->given += code == EXIT_OK;
    answers->refused += code == EXIT_FAILED;
    return code;
}

enum exit_code review_answer(struct session *session, struct review_answers *answers,
                             const json_t *review, const char *field, json_t **out_result)
{
    enum exit_code code = send_answer(session, answers, review, field);

    if (code != EXIT_OK || (code = receive_answer(session, answers, out_result)) != EXIT_OK)
        return code;
    const json_int_t import = json_count(*out_result, "import");

    if (import != 0 && import != json_count(review, "import"))
        answers->import = import;
    return EXIT_OK;
}

struct series {
    struct session *session;
    struct review_answers *answers;
    json_t *taken;    /* members already matched; a second row for one stays in review */
    json_int_t alive; /* the import that has taken the last answer about one of its rows */
    size_t pending;
};

static bool is_selected(const struct review_answers *answers, const json_t *review)
{
    if (answers->newest != NULL && strcmp(json_text(review, "time"), answers->newest) > 0)
        return false;
    return strcmp(answers->selection, "all") == 0 ||
           json_has_text(review, "group", answers->selection) ||
           json_has_text(review, "file", answers->selection);
}

/* An answer about who people are changes no waiting cell.  Nor does an answer about cells say
 * whether a row is a member's, except that a rejected file loses all its rows. */
static bool fits(const struct review_answers *answers, const json_t *review)
{
    const bool rejects = strcmp(answers->word, "reject") == 0;
    const bool is_about_cells = rejects || strcmp(answers->word, "accept") == 0;

    if (json_has_text(review, "group", answers->selection))
        return true;
    if (json_flag(review, "change"))
        return is_about_cells;
    if (!is_about_cells || !json_is_object(json_object_get(review, "member")))
        return true;
    return rejects && json_has_text(review, "file", answers->selection);
}

static bool overwrites_edit(const struct review_answers *answers, const json_t *review)
{
    if (strcmp(answers->word, "accept") != 0 && strcmp(answers->word, "same") != 0)
        return false;
    JSON_FOR_EACH (cell, json_object_get(review, "cells"))
        if (json_flag(cell, "edited"))
            return true;
    return false;
}

static bool takes_member_twice(const struct series *series, const json_t *review)
{
    const char *member = json_text(json_object_get(review, "member"), "id");

    if (strcmp(series->answers->word, "same") != 0 || member[0] == '\0' ||
        json_flag(review, "change"))
        return false;
    if (json_object_get(series->taken, member) != NULL)
        return true;
    (void)json_object_set_new(series->taken, member, json_true());
    return false;
}

static enum exit_code report(const struct series *series, enum exit_code code,
                             const json_t *result)
{
    const struct options *options = session_options(series->session);

    if (json_object_get(result, "status_change") != NULL && options->form != OUTPUT_JSON &&
        !options->quiet)
        print_line("%s %s",
                   strcmp(series->answers->word, "new") == 0 ? _("added") : _("changed"),
                   json_text(result, "member"));
    written_report(options, result, json_text(result, "member"));
    return code == EXIT_FAILED ? EXIT_OK : code;
}

/* Receive replies until at most `left` are pending. */
static enum exit_code receive_until(struct series *series, size_t left)
{
    enum exit_code code = EXIT_OK;

    for (; series->pending > left && code == EXIT_OK; series->pending--) {
        json_auto_t *result = NULL;

        code = receive_answer(series->session, series->answers, &result);
        code = report(series, code, result);
    }
    return code;
}

/* The later answers need the number of an import that the daemon begins. */
static bool may_begin_import(const struct series *series, const json_t *review)
{
    const struct review_answers *answers = series->answers;

    if (strcmp(answers->word, "reject") == 0 || strcmp(answers->word, "skip") == 0)
        return false;
    return answers->import == 0 &&
           (series->alive == 0 || series->alive != json_count(review, "import"));
}

static enum exit_code answer_one(struct series *series, const json_t *review)
{
    struct review_answers *answers = series->answers;
    json_auto_t *result = NULL;

    answers->selected++;
    if (!fits(answers, review))
        return EXIT_OK;
    if (overwrites_edit(answers, review) || takes_member_twice(series, review)) {
        answers->edited += json_flag(review, "change");
        answers->refused++;
        return EXIT_OK;
    }
    const bool waits = may_begin_import(series, review);
    enum exit_code code = receive_until(series, waits ? 0 : SESSION_WINDOW - 1);

    if (code != EXIT_OK)
        return code;
    if (!waits) {
        series->pending++;
        return send_answer(series->session, answers, review, NULL);
    }
    code = review_answer(series->session, answers, review, NULL, &result);
    series->alive = json_count(result, "import");
    return report(series, code, result);
}

enum exit_code review_answer_selection(struct session *session, struct review_answers *answers)
{
    json_auto_t *args = json_object();
    json_auto_t *taken = json_object();
    CLEANUP(pages_done) struct pages pages = pages_of(session, "review.list", args);
    struct series series = { .session = session, .answers = answers, .taken = taken };

    while (pages_next(&pages)) {
        JSON_FOR_EACH (review, json_object_get(pages.reply, "reviews"))
            if (pages.code == EXIT_OK && is_selected(answers, review))
                pages.code = answer_one(&series, review);
        if (pages.code == EXIT_OK)
            pages.code = receive_until(&series, 0);
    }
    return pages.code;
}

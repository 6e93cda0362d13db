/* SPDX-License-Identifier: MPL-2.0 */
/* review_ask.c - Print numbered choices on standard error, and read the replies. */
#include "client/commands/import_export/review_ask.h"

#include <stdio.h>
#include <string.h>

#include "client/base/language.h"
#include "client/commands/import_export/review_print.h"
#include "client/commands/written.h"
#include "client/output/json.h"
#include "client/output/print.h"

#define EACH "each" /* in place of an answer's word */

struct choice {
    const char *word, *label;
};

struct dialog {
    const char *group;
    struct review_answers answers;
    bool stopped;
};

/* Return the chosen word, or NULL if the user decides later or stops. */
static const char *prompt(struct dialog *dialog, const struct choice *choices, size_t count)
{
    char text[256];

    (void)fflush(stdout);
    for (size_t i = 0; i <= count; i++) {
        (void)snprintf(text, sizeof text, "%3zu) ", i + 1);
        print_wrapped_error(text, i < count ? _(choices[i].label) : _("Decide later"));
    }
    for (;;) {
        fprintf(stderr, _("Type a number from 1 to %zu, or q to stop: "), count + 1);
        dialog->stopped = fgets(text, sizeof text, stdin) == NULL;
        if (dialog->stopped) {
            fputc('\n', stderr);
            return NULL;
        }
        const char *typed = text + strspn(text, " ");
        const size_t index = (size_t)(typed[0] - '1');

        if (strcspn(typed, " \r\n") != 1)
            continue;
        dialog->stopped = typed[0] == 'q' || typed[0] == 'Q';
        if (dialog->stopped || index == count)
            return NULL;
        if (index < count)
            return choices[index].word;
    }
}

/* A refusal is reported, and the dialog goes on. */
static enum exit_code give(struct session *session, struct dialog *dialog, const json_t *review,
                           const char *field, const char *word)
{
    json_auto_t *result = NULL;

    if (word == NULL)
        return EXIT_OK;
    dialog->answers.word = word;
    const enum exit_code code =
        review_answer(session, &dialog->answers, review, field, &result);

    written_report(session_options(session), result, NULL);
    return code == EXIT_FAILED ? EXIT_OK : code;
}

/* Read a row again, since an answer can change or settle the other cells of its member. */
static enum exit_code reload(struct session *session, const json_t *review, json_t **out_row)
{
    json_auto_t *args =
        json_pack("{s:s}", "member", json_text(json_object_get(review, "member"), "id"));
    json_auto_t *reply = NULL;
    const enum exit_code code = session_request(session, "review.list", args, &reply);

    *out_row = json_deep_copy(
        json_find(json_object_get(reply, "reviews"), "id", json_text(review, "id")));
    return code;
}

static enum exit_code ask_cells(struct session *session, struct dialog *dialog,
                                const json_t *review)
{
    static const struct choice choices[] = { { "accept", N_("Use the list's value") },
                                             { "reject", N_("Keep the stored value") } };
    const json_t *cells = json_object_get(review, "cells");
    enum exit_code code = EXIT_OK;

    review_print_head(review);
    for (size_t i = 0; i < json_array_size(cells) && code == EXIT_OK && !dialog->stopped; i++) {
        const char *field = json_text(json_array_get(cells, i), "field");
        json_auto_t *fresh = NULL;

        if (json_is_object(json_object_get(review, "member")))
            code = reload(session, review, &fresh);
        else
            fresh = json_deep_copy(review);
        const json_t *cell = json_find(json_object_get(fresh, "cells"), "field", field);

        if (cell == NULL)
            continue;
        review_print_cell(review, cell);
        code = give(session, dialog, fresh, field, prompt(dialog, choices, COUNT_OF(choices)));
    }
    return code;
}

static enum exit_code ask_person(struct session *session, struct dialog *dialog,
                                 const json_t *review)
{
    static const struct choice choices[] = { { "same", N_("This is the same person") },
                                             { "new", N_("Add as a new member") },
                                             { "skip", N_("Skip this row") } };
    const size_t first = json_is_object(json_object_get(review, "member")) ? 0 : 1;

    return give(session, dialog, review, NULL,
                prompt(dialog, choices + first, COUNT_OF(choices) - first));
}

static enum exit_code ask_row(struct session *session, json_t *review, void *context)
{
    struct dialog *dialog = context;

    if (dialog->stopped || !json_has_text(review, "group", dialog->group))
        return EXIT_OK;
    if (json_flag(review, "change"))
        return ask_cells(session, dialog, review);
    const enum exit_code code = review_print(session_options(session), review);

    return code == EXIT_OK ? ask_person(session, dialog, review) : code;
}

static const char *prompt_group(struct dialog *dialog, const json_t *first)
{
    static const struct choice cells[] = { { "accept", N_("Use all values of the list") },
                                           { "reject", N_("Keep all stored values") },
                                           { EACH, N_("Decide cell by cell") } };
    static const struct choice people[] = { { EACH, N_("Decide row by row") },
                                            { "skip", N_("Skip all these rows") } };

    return json_flag(first, "change") ? prompt(dialog, cells, COUNT_OF(cells))
                                      : prompt(dialog, people, COUNT_OF(people));
}

static enum exit_code ask_group(struct session *session, struct dialog *dialog,
                                const json_t *group)
{
    const struct options *options = session_options(session);
    const json_t *first = json_array_get(json_object_get(group, "reviews"), 0);
    const bool is_single = json_count(group, "count") == 1;
    enum exit_code code = review_print_group(options, group);

    dialog->group = json_text(group, "group");
    if (code != EXIT_OK)
        return code;
    if (is_single && !json_flag(first, "change"))
        return ask_person(session, dialog, first);
    const char *word = prompt_group(dialog, first);

    if (word == NULL)
        return EXIT_OK;
    if (strcmp(word, EACH) == 0)
        return review_each(session, ask_row, dialog);
    if (is_single)
        return give(session, dialog, first, NULL, word);
    struct review_answers all = { .selection = dialog->group,
                                  .word = word,
                                  .newest = json_text(group, "newest"),
                                  .import = dialog->answers.import };

    code = review_answer_selection(session, &all);
    dialog->answers.import = all.import;
    /* Only the rows that need an answer of their own are left. */
    return code == EXIT_OK && all.edited != 0 ? review_each(session, ask_row, dialog) : code;
}

enum exit_code review_ask(struct session *session, const json_t *groups)
{
    struct dialog dialog = {};
    enum exit_code code = EXIT_OK;

    for (size_t i = 0; i < json_array_size(groups) && code == EXIT_OK && !dialog.stopped; i++) {
        code = ask_group(session, &dialog, json_array_get(groups, i));
        print_line("%s", "");
    }
    return code;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* review_print.c - Word the groups, the rows and the cells of a review. */
#include "client/commands/import_export/review_print.h"

#include <stdlib.h>
#include <string.h>

#include "client/base/language.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/table.h"
#include "proto/members/death.h"
#include "proto/members/wait_reason.h"

/* --- cells -------------------------------------------------------------------------------- */

static const char *reason_of(const char *code)
{
    for (size_t rank = 0; rank < WAIT_RANKS; rank++)
        if (strcmp(code, wait_reason_code(wait_reason_of_rank(rank))) == 0)
            return _(wait_reason_text(wait_reason_of_rank(rank)));
    return code;
}

static json_t *quoted(const char *value)
{
    return value[0] == '\0' ? json_string(_("(empty)")) : json_sprintf("\"%s\"", value);
}

static json_t *origin_of(const json_t *by)
{
    const char *time = json_text(by, "time");

    if (!json_is_object(by))
        return json_string("");
    if (json_text(by, "file")[0] != '\0')
        return json_sprintf(_(", imported from %s on %.10s"), json_text(by, "file"), time);
    if (json_count(by, "import") != 0)
        return json_sprintf(_(", imported on %.10s"), time);
    return json_sprintf(_(", set by %s on %.10s"), json_text(by, "who"), time);
}

void review_print_cell(const json_t *review, const json_t *cell)
{
    /* Any consent is stored as no value. */
    const bool subscribes = json_has_text(cell, "reason", wait_reason_code(WAIT_SUBSCRIBES));
    json_auto_t *listed = quoted(subscribes ? "yes" : json_text(cell, "listed"));
    json_auto_t *stored = quoted(json_text(cell, "stored"));
    json_auto_t *origin = origin_of(json_object_get(cell, "stored_by"));

    if (listed == NULL || stored == NULL || origin == NULL)
        return;
    if (json_has_text(review, "group", json_text(cell, "reason")))
        print_line("  %s", json_text(cell, "field"));
    else
        print_line("  %s (%s)", json_text(cell, "field"), reason_of(json_text(cell, "reason")));
    print_line("    in the list: %s", json_string_value(listed));
    print_line("    stored:      %s%s", json_string_value(stored), json_string_value(origin));
    if (json_flag(cell, "edited"))
        print_line("    The stored value has changed since the row began to wait.");
}

/* --- a doubtful person -------------------------------------------------------------------- */

static void add_field(struct table *table, const char *field, const json_t *row,
                      const json_t *member)
{
    char *left = json_format(json_object_get(row, field));
    char *right = json_format(json_object_get(member, field));

    table_row(table);
    table_cell(table, "field", field);
    table_cell(table, "file", left == NULL ? "" : left);
    table_cell(table, "member", right == NULL ? "" : right);
    if (left != NULL && right != NULL && left[0] != '\0' && right[0] != '\0')
        table_color(table, "file", strcmp(left, right) == 0 ? CELL_PLAIN : CELL_WARNING);
    free(left);
    free(right);
}

static enum exit_code print_person(const struct options *options, const json_t *review)
{
    static const struct table_column columns[] = {
        { N_("FIELD"), "field", NULL, 0, 0 },
        { N_("IN THE FILE"), "file", NULL, COLUMN_SHRINKS, 0 },
        { N_("MEMBER"), "member", NULL, COLUMN_SHRINKS, 0 }
    };
    static const char *const always[] = { "name", "email",  "phone",
                                          "city", "joined", DEATH_FIELD };
    CLEANUP(table_free)
    struct table *table = table_new(options, columns, COUNT_OF(columns));
    const json_t *member = json_object_get(review, "member");
    json_auto_t *row = json_copy(json_object_get(review, "fields"));
    const char *field;
    json_t *value;

    print_line("%s", json_text(review, "reason"));
    for (size_t i = 0; i < COUNT_OF(always); i++) {
        if (json_object_get(row, always[i]) != NULL ||
            json_object_get(member, always[i]) != NULL)
            add_field(table, always[i], row, member);
        (void)json_object_del(row, always[i]);
    }
    json_object_foreach(row, field, value) add_field(table, field, row, member);
    if (json_is_object(member))
        add_field(table, "id", NULL, member);
    return table_print(table);
}

/* --- rows and groups ---------------------------------------------------------------------- */

void review_print_head(const json_t *review)
{
    const char *name = json_text(
        json_object_get(review, json_flag(review, "change") ? "member" : "fields"), "name");
    const char *file = json_text(review, "file");
    const char *time = json_text(review, "time");

    print_line("%s", "");
    print_line("%s  %s", json_text(review, "id"), name);
    if (file[0] != '\0' && json_count(review, "row") != 0)
        print_line("  from %s, row %lld, on %.10s", file, json_count(review, "row"), time);
    else if (file[0] != '\0')
        print_line("  from %s, on %.10s", file, time);
}

enum exit_code review_print(const struct options *options, const json_t *review)
{
    review_print_head(review);
    if (!json_flag(review, "change"))
        return print_person(options, review);
    JSON_FOR_EACH (cell, json_object_get(review, "cells"))
        review_print_cell(review, cell);
    return EXIT_OK;
}

static bool is_change(const json_t *group)
{
    return json_flag(json_array_get(json_object_get(group, "reviews"), 0), "change");
}

static void print_title(const json_t *group)
{
    const char *code = json_text(group, "group");
    const long long count = json_count(group, "count");

    if (is_change(group))
        print_line(ngettext("== %s: %lld row waits because %s",
                            "== %s: %lld rows wait because %s", (uint64_t)count),
                   code, count, reason_of(code));
    else if (strcmp(code, "unmatched") == 0)
        print_line(ngettext("== %s: %lld row may not be a new member",
                            "== %s: %lld rows may not be new members", (uint64_t)count),
                   code, count);
    else
        print_line(ngettext("== %s: %lld person may be an existing member",
                            "== %s: %lld people may be existing members", (uint64_t)count),
                   code, count);
}

enum exit_code review_print_group(const struct options *options, const json_t *group)
{
    const json_t *reviews = json_object_get(group, "reviews");
    const long long hidden = json_count(group, "count") - (long long)json_array_size(reviews);
    enum exit_code code = EXIT_OK;

    print_title(group);
    for (size_t i = 0; i < json_array_size(reviews) && code == EXIT_OK; i++)
        code = review_print(options, json_array_get(reviews, i));
    print_line("%s", "");
    if (hidden > 0)
        print_line(ngettext("... and %lld more row. Add -v to show all",
                            "... and %lld more rows. Add -v to show all", (uint64_t)hidden),
                   hidden);
    return code;
}

void review_print_commands(const struct options *options, const json_t *group)
{
    const char *code = json_text(group, "group");

    if (!is_change(group)) {
        print_advice("", "To give them all one answer, run: %s import review %s %s",
                     options->program, code,
                     strcmp(code, "unmatched") == 0 ? "new|skip" : "same|new|skip");
        return;
    }
    print_advice("", "To use the list's values, run: %s import review %s accept",
                 options->program, code);
    print_advice("", "To keep the stored values, run: %s import review %s reject",
                 options->program, code);
}

void review_print_answers(const struct options *options, const struct review_answers *answers)
{
    print_line("answered: %lld, still waiting: %lld", (long long)answers->given,
               (long long)(answers->selected - answers->given));
    if (answers->edited != 0)
        print_advice(
            "",
            ngettext("%lld member was changed while the row waited, so that row needs "
                     "an answer of its own. See: %s import review",
                     "%lld members were changed while their rows waited, so each needs "
                     "an answer of its own. See: %s import review",
                     (uint64_t)answers->edited),
            (long long)answers->edited, options->program);
}

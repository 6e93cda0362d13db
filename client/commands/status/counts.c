/* SPDX-License-Identifier: MPL-2.0 */
/* counts.c - Implement `counts`, which prints the number of members and how current it is. */
#include <stdio.h>

#include "client/commands/command.h"
#include "client/commands/members/withheld.h"
#include "client/commands/status/trend.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/base/words.h"

/* The name comes last, because right-to-left text could disturb the columns after it. */
static const struct table_column count_columns[] = {
    { "KEY", "key", NULL, 0, 0 },
    { "MEMBERSHIPS", "memberships", NULL, COLUMN_RIGHT, 0 },
    { "INDIVIDUALS", "individuals", NULL, COLUMN_RIGHT, 5 },
    { "ORGANIZATIONS", "organizations", NULL, COLUMN_RIGHT, 6 },
    { "AFFILIATES", "affiliates", NULL, COLUMN_RIGHT, 7 },
    { "NAME", "name", NULL, COLUMN_SHRINKS, 8 }
};

static const struct table_column region_column = { "REGION", "name", NULL, COLUMN_SHRINKS, 0 };
static const struct table_column linked_column = { "LINKED", "linked", NULL, COLUMN_RIGHT, 0 };

/* Copy the totals or a row, and take the linked members out of its figures. */
static json_t *without_linked(const json_t *figures)
{
    static const char *const keys[][2] = { { "memberships", "linked" },
                                           { "individuals", "linked_individuals" },
                                           { "organizations", "linked_organizations" },
                                           { "affiliates", "linked_affiliates" } };
    json_t *copy = json_deep_copy(figures);

    for (size_t i = 0; i < COUNT_OF(keys); i++)
        (void)json_object_set_new(
            copy, keys[i][0],
            json_integer(json_count(figures, keys[i][0]) - json_count(figures, keys[i][1])));
    return copy;
}

#define SENTENCE_SIZE 160

/* Describe the memberships of interest groups or of revoked chapters. */
static const char *say_apart(const json_t *counts, bool groups, char out[SENTENCE_SIZE])
{
    const char *key = groups ? "groups" : "revoked";
    const size_t rows =
        json_array_size(json_object_get(counts, groups ? "group_rows" : "revoked_rows"));

    (void)snprintf(out, SENTENCE_SIZE, "not included: %lld %s in %zu %s",
                   json_count(counts, key),
                   json_plural(counts, key, "membership", "memberships"), rows,
                   groups ? words_plural(rows, "interest group", "interest groups")
                          : words_plural(rows, "revoked chapter", "revoked chapters"));
    return out;
}

static void print_apart(const json_t *counts)
{
    const json_int_t late =
        json_count(counts, "groups_total") - json_count(counts, "groups_current");
    char text[SENTENCE_SIZE];

    if (json_count(counts, "groups") != 0)
        print_line("%s", say_apart(counts, true, text));
    if (json_is_integer(json_object_get(counts, "own_group")))
        print_line("your interest group has %lld %s", json_count(counts, "own_group"),
                   json_plural(counts, "own_group", "membership", "memberships"));
    if (late != 0)
        print_line("%lld %s %s", late,
                   words_plural((uint64_t)late, "interest group has", "interest groups have"),
                   strcmp(json_text(counts, "source"), "tallies") == 0
                       ? "no tally for that date on this node"
                       : "figures that may be out of date on this node");
    if (json_count(counts, "revoked") == 0)
        return;
    if (json_object_get(counts, "revoked_rows") != NULL)
        print_line("%s", say_apart(counts, false, text));
    else
        print_line("included by this older daemon: %lld %s in revoked chapters",
                   json_count(counts, "revoked"),
                   json_plural(counts, "revoked", "membership", "memberships"));
}

static void print_totals(const json_t *all)
{
    json_auto_t *counts = without_linked(all);
    const json_t *persons = json_object_get(counts, "persons");
    const json_int_t linked = json_count(counts, "linked");

    print_line("%lld %s in %lld %s: %lld %s, %lld %s, %lld %s",
               json_count(counts, "memberships"),
               linked != 0 ? json_plural(counts, "memberships", "member", "members")
                           : json_plural(counts, "memberships", "membership", "memberships"),
               json_count(counts, "countries"),
               json_plural(counts, "countries", "country", "countries"),
               json_count(counts, "individuals"),
               json_plural(counts, "individuals", "individual", "individuals"),
               json_count(counts, "organizations"),
               json_plural(counts, "organizations", "organization", "organizations"),
               json_count(counts, "affiliates"),
               json_plural(counts, "affiliates", "affiliate", "affiliates"));
    if (linked != 0)
        print_line("counted once: people who joined at HQ also have %lld linked %s in chapters",
                   linked, json_plural(counts, "linked", "membership", "memberships"));
    if (json_is_integer(persons))
        print_line("%lld distinct %s", json_count(counts, "persons"),
                   json_plural(counts, "persons", "person", "people"));
    print_apart(counts);
    if (strcmp(json_text(counts, "source"), "joined") == 0) {
        print_line(
            "This is an estimate, because no count was taken on %.10s. It counts today's "
            "members who joined before that date, so people who have left since are missing.",
            json_text(counts, "as_of"));
        trend_print_estimate_gaps(counts);
        return;
    }
    if (json_count(counts, "missing") != 0)
        print_line("These figures leave out %lld %s. To see why: chapterctl days show %.10s",
                   json_count(counts, "missing"),
                   json_plural(counts, "missing", "chapter whose tally this node lacks",
                               "chapters whose tallies this node lacks"),
                   json_text(counts, "as_of"));
    print_line("as of %s, %lld of %lld %s %s", json_text(counts, "as_of"),
               json_count(counts, "chapters_current"), json_count(counts, "chapters_total"),
               json_plural(counts, "chapters_total", "chapter", "chapters"),
               strcmp(json_text(counts, "source"), "tallies") == 0
                   ? json_plural(counts, "chapters_current", "signed its figures",
                                 "signed their figures")
                   : json_plural(counts, "chapters_current", "is current", "are current"));
    const json_t *stale = json_object_get(counts, "stale_lists");

    for (size_t i = 0; json_is_string(json_array_get(stale, i)); i++)
        print_line(
            "The scheduled import of %s is not up to date. To see why: chapterctl status",
            json_string_value(json_array_get(stale, i)));
}

/* Print rows of memberships, with a column for the linked ones if there are any.  If `once`,
 * take those out instead.  Scripts rely on the order of CSV columns, so a new one is last. */
static enum exit_code print_rows(const struct options *options, const json_t *rows,
                                 bool regions, bool once)
{
    struct table_column columns[COUNT_OF(count_columns) + 1];
    CLEANUP(table_free) struct table *table = NULL;
    size_t count = COUNT_OF(count_columns);
    bool linked = false;

    memcpy(columns, count_columns, sizeof count_columns);
    for (size_t i = 0; i < json_array_size(rows); i++)
        linked |= json_count(json_array_get(rows, i), "linked") != 0;
    if (regions)
        columns[count - 1] = region_column;
    if (once) {
        columns[1].title = "MEMBERS";
    } else if (linked) {
        columns[count] = columns[count - 1];
        columns[options->form == OUTPUT_CSV ? count : count - 1] = linked_column;
        count++;
    }
    table = table_new(options, columns + regions, count - regions);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_t *given = json_array_get(rows, i);
        json_auto_t *row = once ? without_linked(given) : json_incref(given);

        if (json_count(row, "memberships") == 0)
            continue;
        table_row_of(table, row);
        if (regions && json_is_null(json_object_get(row, "key")))
            table_cell(table, "name", NO_REGION);
    }
    return table_print(table);
}

/* A chapter's or region's row has all its members.  Other rows add up to the total. */
static enum exit_code print_grouped(const struct options *options, const json_t *counts)
{
    const char *by = json_text(counts, "by");
    const bool regions = strcmp(by, "region") == 0;
    bool once = json_count(counts, "linked") != 0 && !regions && strcmp(by, "chapter") != 0;

    if (once && strcmp(json_text(counts, "source"), "tallies") == 0 &&
        strcmp(by, "kind") != 0) {
        print_line("The rows count memberships, because a tally does not divide its linked "
                   "members by %s.",
                   by);
        once = false;
    }
    fputc('\n', stdout);
    return print_rows(options, json_object_get(counts, "rows"), regions, once);
}

static enum exit_code print_rows_apart(const struct options *options, const char *title,
                                       const json_t *rows)
{
    if (json_array_size(rows) == 0)
        return EXIT_OK;
    printf("\n%s (not in the total):\n", title);
    return print_rows(options, rows, false, false);
}

/* Scripts rely on the order of the totals, so `groups` and `linked` come last, if at all. */
static enum exit_code print_csv(const struct options *options, const json_t *counts)
{
    static const char *const order[] = {
        "as_of",     "chapters_current", "chapters_total", "memberships", "persons",
        "countries", "individuals",      "organizations",  "affiliates",  "revoked",
        "source",    "groups",           "linked",         NULL
    };
    const json_t *rows = json_object_get(counts, "rows");
    json_auto_t *totals = json_object();
    char text[SENTENCE_SIZE];

    if (json_array_size(rows) > 0) {
        if (json_count(counts, "groups") != 0)
            report_notice(options, "%s", say_apart(counts, true, text));
        if (json_array_size(json_object_get(counts, "revoked_rows")) != 0)
            report_notice(options, "%s", say_apart(counts, false, text));
        return print_rows(options, rows, false, false);
    }
    for (size_t i = 0; order[i] != NULL; i++)
        (void)json_object_set(totals, order[i], json_object_get(counts, order[i]));
    if (json_count(counts, "groups_total") == 0)
        (void)json_object_del(totals, "groups");
    if (json_count(counts, "linked") == 0)
        (void)json_object_del(totals, "linked");
    return table_print_object(options, order, totals);
}

static void note_withheld(const struct options *options, const json_t *counts)
{
    const char *by = json_text(counts, "by");
    const char *source = json_text(counts, "source");

    if (strcmp(source, "joined") == 0)
        withheld_note(options, counts, WITHHELD_IN_ESTIMATES);
    else if (strcmp(source, "tallies") == 0)
        withheld_note(options, counts, WITHHELD_IN_TALLIES);
    else if (strcmp(by, "country") == 0 || strcmp(by, "month") == 0)
        withheld_note(options, counts,
                      "Those members are in the row without a key. HQ and the chapter itself "
                      "can count them with chapterctl members count.");
    else
        withheld_note(options, counts, "The number of countries may therefore be too low.");
}

static enum exit_code print_counts(const struct options *options, const json_t *counts)
{
    const json_t *rows = json_object_get(counts, "rows");
    const char *by = json_text(counts, "by");
    enum exit_code code = EXIT_OK;

    if (json_flag(counts, "incomplete"))
        report_warning(options,
                       "these figures are incomplete, because some changes have not reached "
                       "this node yet. To see the progress: %s status",
                       options->program);
    if (options->form == OUTPUT_CSV) {
        note_withheld(options, counts);
        return print_csv(options, counts);
    }
    print_totals(counts);
    note_withheld(options, counts);
    if (json_array_size(rows) > 0)
        code = print_grouped(options, counts);
    if (code == EXIT_OK && strcmp(by, "chapter") == 0)
        code =
            print_rows_apart(options, "Interest groups", json_object_get(counts, "group_rows"));
    if (code == EXIT_OK && strcmp(by, "chapter") == 0)
        code = print_rows_apart(options, "Revoked chapters",
                                json_object_get(counts, "revoked_rows"));
    return code;
}

COMMAND(counts, "counts", "",
        "[--by chapter|region|country|kind|status|month] [--at DATE] [--trend]",
        "count members, in total or broken down", COMMAND_READS, WORDS(0, 0),
        "Counts active members only, except with --by status. Interest groups and\n"
        "revoked chapters are shown separately, and are in no total.\n"
        "\n"
        "  --by KEY    show one row for each chapter, region, country, kind, status or\n"
        "              month of joining\n"
        "  --at DATE   show the figures that the chapters signed for that count date\n"
        "              (see chapterctl days list)\n"
        "  --trend     show growth by month and year. This also works with --by\n"
        "              chapter, region, country or kind.\n"
        "\n"
        "Example:\n"
        "  chapterctl counts --by country\n",
        RULES({ "--by", "by", ARGUMENT_TEXT }, { "--trend", "trend", ARGUMENT_FLAG },
              { "--at", "date", ARGUMENT_TEXT }));

static enum exit_code run_counts(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *counts = NULL;
    enum exit_code code;

    if (json_object_del(arguments.args, "trend") == 0) {
        if (json_object_get(arguments.args, "date") == NULL)
            return trend_show(session, arguments.args);
        report_error(options, "use either --trend or --at",
                     "--trend and --at cannot be combined");
        return EXIT_USAGE;
    }
    if ((code = session_request(session, "counts", arguments.args, &counts)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, counts);
    else
        code = print_counts(options, counts);
    if (code == EXIT_OK && options->form == OUTPUT_TEXT)
        code = withheld_print_counts(session, counts);
    return code;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* counts.c - Implement `counts`, which prints the number of members and how current it is. */
#include <stdio.h>

#include "client/commands/command.h"
#include "client/commands/days/day_notes.h"
#include "client/commands/members/withheld.h"
#include "client/commands/status/trend.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"

/* Scripts rely on this order. */
static const struct table_column csv_columns[] = {
    { "", "key", NULL, 0, 0 },         { "", "memberships", NULL, 0, 0 },
    { "", "individuals", NULL, 0, 0 }, { "", "organizations", NULL, 0, 0 },
    { "", "affiliates", NULL, 0, 0 },  { "", "name", NULL, 0, 0 },
    { "", "linked", NULL, 0, 0 },      { "", "members", NULL, 0, 0 }
};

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
    if (json_count(counts, "revoked") != 0)
        print_line("%s", say_apart(counts, false, text));
}

static void print_estimate_gaps(const json_t *answer)
{
    const char *by = json_text(answer, "by");

    if (json_count(answer, "chapters_revoked") != 0)
        print_line("Estimates leave out %lld revoked or dissolved %s, except for members whom "
                   "another chapter took in. "
                   "They may therefore be lower than they were before.",
                   json_count(answer, "chapters_revoked"),
                   json_plural(answer, "chapters_revoked", "chapter", "chapters"));
    if (strcmp(by, "chapter") == 0 || strcmp(by, "region") == 0)
        print_line("Estimates count transferred members in their present %s.", by);
}

static void print_stale(const json_t *codes, const char *why)
{
    char text[ORIGINS_MAX * (CODE_SIZE + 2)] = "";

    for (size_t i = 0; json_is_string(json_array_get(codes, i)); i++)
        (void)text_add_item(text, sizeof text, ", ",
                            json_string_value(json_array_get(codes, i)));
    if (text[0] != '\0')
        print_line("stale, because %s: %s", why, text);
}

static void print_totals(const json_t *counts)
{
    char where[SENTENCE_SIZE];

    (void)snprintf(where, sizeof where, " in %lld %s", json_count(counts, "countries"),
                   json_plural(counts, "countries", "country", "countries"));
    day_print_members(counts, where);
    if (json_count(counts, "expired") != 0)
        print_line("%lld of them %s expired, but still counted", json_count(counts, "expired"),
                   json_plural(counts, "expired", "is", "are"));
    if (json_is_integer(json_object_get(counts, "persons")))
        print_line("%lld distinct %s", json_count(counts, "persons"),
                   json_plural(counts, "persons", "person", "people"));
    print_apart(counts);
    if (strcmp(json_text(counts, "source"), "joined") == 0) {
        print_line(
            "This is an estimate, because no count was taken on %.10s. It counts today's "
            "members who joined before that date, so people who have left since are missing.",
            json_text(counts, "as_of"));
        print_estimate_gaps(counts);
        return;
    }
    if (json_count(counts, "missing") != 0)
        print_advice("",
                     "These figures leave out %lld %s. To see why: chapterctl days show %.10s",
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
    print_stale(json_object_get(counts, "stale_chapters"), "changes may not have arrived");
    print_stale(json_object_get(counts, "stale_lists"),
                "the scheduled import is late or incomplete");
}

static bool has_code(const json_t *codes, const json_t *row)
{
    JSON_FOR_EACH (code, codes)
        if (json_equal(code, json_object_get(row, "key")))
            return true;
    return false;
}

/* The members add up to the total.  A chapter's own size is its memberships. */
static enum exit_code print_rows(const struct options *options, const json_t *counts,
                                 const json_t *rows)
{
    const char *by = counts != NULL ? json_text(counts, "by") : "chapter";
    const bool regions = strcmp(by, "region") == 0;
    const bool chapters = strcmp(by, "chapter") == 0;
    const struct table_column columns[] = {
        { table_title_by(by), "key", NULL, regions ? COLUMN_SHRINKS : 0, 0 },
        { "MEMBERS", "members", NULL, COLUMN_RIGHT | COLUMN_IF_USED, 0 },
        { "INDIVIDUALS", "individuals", NULL, COLUMN_RIGHT, 5 },
        { "ORGANIZATIONS", "organizations", NULL, COLUMN_RIGHT, 6 },
        { "AFFILIATES", "affiliates", NULL, COLUMN_RIGHT, 7 },
        { "MEMBERSHIPS", "memberships", NULL, COLUMN_RIGHT | COLUMN_IF_USED, 0 },
        { "EXPIRED", "expired", NULL, COLUMN_RIGHT | COLUMN_IF_USED, 0 },
        { "STALE", "stale", NULL, COLUMN_IF_USED, 0 },
        { "NAME", "name", NULL, COLUMN_SHRINKS | COLUMN_SECOND | COLUMN_IF_USED, 4 }
    };
    json_auto_t *shown = json_array();

    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_auto_t *row = day_members(json_array_get(rows, i));

        if (json_object_get(row, "members") != NULL &&
            (!chapters || json_count(counts, "linked") == 0))
            (void)json_object_del(row, "memberships");
        if (json_count(row, "expired") == 0)
            (void)json_object_del(row, "expired");
        if (chapters && (has_code(json_object_get(counts, "stale_chapters"), row) ||
                         has_code(json_object_get(counts, "stale_lists"), row)))
            (void)json_object_set_new(row, "stale", json_true());
        if (json_text(row, "key")[0] == '\0')
            json_set_text(row, "key", regions ? NO_REGION : "(unknown)");
        if (chapters || regions ||
            json_count(row, "members") + json_count(row, "memberships") != 0)
            (void)json_array_append(shown, row);
    }
    return table_print_objects(options, columns, COUNT_OF(columns) - regions, shown);
}

/* Scripts rely on the order of the totals, so new ones come last. */
static enum exit_code print_csv(const struct options *options, const json_t *counts)
{
    static const char *const order[] = { "as_of",       "chapters_current", "chapters_total",
                                         "memberships", "persons",          "countries",
                                         "individuals", "organizations",    "affiliates",
                                         "revoked",     "source",           "groups",
                                         "linked",      "members",          NULL };
    const json_t *rows = json_object_get(counts, "rows");
    json_auto_t *totals = json_object();
    char text[SENTENCE_SIZE];

    if (json_array_size(rows) > 0) {
        if (json_count(counts, "groups") != 0)
            report_notice(options, "%s", say_apart(counts, true, text));
        if (json_array_size(json_object_get(counts, "revoked_rows")) != 0)
            report_notice(options, "%s", say_apart(counts, false, text));
        return table_print_objects(options, csv_columns, COUNT_OF(csv_columns), rows);
    }
    for (size_t i = 0; order[i] != NULL; i++)
        (void)json_object_set(totals, order[i], json_object_get(counts, order[i]));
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
        withheld_note(
            options, counts,
            "Those members are counted as unknown. To count them, ask HQ or the chapter itself "
            "to run chapterctl members count.");
    else
        withheld_note(options, counts, "The number of countries may therefore be too low.");
}

/* A chapter cannot tell which members of an offline chapter have lapsed at HQ. */
static void note_excess(const json_t *counts)
{
    const json_t *rows = json_object_get(counts, "rows");
    const char *by = json_text(counts, "by");
    json_int_t sum = 0;

    JSON_FOR_EACH (row, rows)
        sum += json_count(row, "members");
    if (words_contain("chapter region", by) && sum > json_count(counts, "members"))
        print_line("The rows exceed the total, because offline chapters still list members who "
                   "have lapsed at HQ. HQ has the exact rows.");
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
    if (json_array_size(rows) > 0) {
        fputc('\n', stdout);
        code = print_rows(options, counts, rows);
        note_excess(counts);
    }
    for (int i = 0; i < 2 && code == EXIT_OK && strcmp(by, "chapter") == 0; i++) {
        rows = json_object_get(counts, i == 0 ? "group_rows" : "revoked_rows");
        if (json_array_size(rows) != 0)
            printf("\n%s (not in the total):\n",
                   i == 0 ? "Interest groups" : "Revoked chapters");
        code = print_rows(options, NULL, rows);
    }
    return code;
}

COMMAND(counts, "counts", "",
        "[--by chapter|region|country|kind|status|month|class] [--at DATE] [--trend] "
        "[--chapter C]",
        "count members, in total or broken down", COMMAND_READS, WORDS(0, 0),
        "Counts active members only, except with --by status. Interest groups and\n"
        "revoked chapters are shown separately, and are in no total.\n"
        "\n"
        "  --by KEY    show one row for each chapter, region, country, kind, status,\n"
        "              month of joining or class\n"
        "  --at DATE   show the figures that the chapters signed for that count date\n"
        "              (see chapterctl days list)\n"
        "  --trend     show growth by month and year. This also works with --by\n"
        "              chapter, region, country or kind.\n"
        "  --chapter C\n"
        "              count only the members of chapter C, as members count does\n"
        "\n"
        "Example:\n"
        "  chapterctl counts --by country\n",
        RULES({ "--by", "by", ARGUMENT_TEXT }, { "--trend", "trend", ARGUMENT_FLAG },
              { "--chapter", "chapter", ARGUMENT_CODE }, { "--at", "date", ARGUMENT_TEXT }));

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

/* SPDX-License-Identifier: MPL-2.0 */
/* days.c - Implement the `days` commands, which list, show, withdraw, open and close count
 * dates. */
#include "client/commands/days/days.h"
#include "client/base/time.h"
#include "client/commands/answer.h"
#include "client/commands/command.h"
#include "client/commands/confirm.h"
#include "client/commands/days/day_classes.h"
#include "client/commands/days/day_notes.h"
#include "client/commands/members/withheld.h"
#include "client/commands/regions.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/output/terminal.h"
#include "client/session/session.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "client/commands/days/day_review.h"
#include "proto/base/text_add.h"
#include "proto/record.h"

#define OPEN_SECONDS 120

static const char *state_of(const json_t *day)
{
    if (json_flag(day, "closed"))
        return "closed";
    return json_text(day, "opened")[0] != '\0' ? "open" : "to come";
}

/* --- one count date ----------------------------------------------------------------------- */

static const struct table_column chapter_columns[] = {
    { "CHAPTER", "chapter", NULL, 0, 0 },
    { "INDIVIDUALS", "individuals", NULL, COLUMN_RIGHT, 0 },
    { "ORGS", "organizations", "organizations", COLUMN_RIGHT, 2 },
    { "AFFILIATES", "affiliates", NULL, COLUMN_RIGHT, 3 },
    { "COUNTRIES", "countries", NULL, COLUMN_RIGHT, 4 },
    { "COMPARED", "comparison",
      "the chapter's signed count compared with this node's copy of its members, when the "
      "count arrived (not held: this node did not have the copy from that moment)",
      0, 0 },
    { "SEQ", "seq", "sequence number of the last change included in the count",
      COLUMN_RIGHT | COLUMN_VERBOSE, 6 },
    { "GONE", "removed_since",
      "members removed since the count (removals are remembered for 30 days)",
      COLUMN_RIGHT | COLUMN_VERBOSE, 5 },
    { "CAME", "came", "when the chapter's signed count reached this node", COLUMN_VERBOSE, 1 },
    REGION_COLUMN
};

/* Scripts rely on the columns of the CSV form, so only people get these.  Members go by their
 * home. */
static const struct table_column home_columns[] = {
    { "REGION", "region", NULL, COLUMN_SHRINKS, 0 },
    { "CHAPTERS", "chapters", NULL, COLUMN_RIGHT, 1 },
    { "MEMBERS", "members", NULL, COLUMN_RIGHT, 0 },
    { "NOT COUNTED", "not_counted", NULL, COLUMN_RIGHT, 0 }
};

static const struct table_column region_columns[] = {
    { "REGION", "region", NULL, COLUMN_SHRINKS, 0 },
    { "CHAPTERS", "chapters", NULL, COLUMN_RIGHT, 1 },
    { "MEMBERSHIPS", "memberships", NULL, COLUMN_RIGHT, 0 },
    { "INDIVIDUALS", "individuals", NULL, COLUMN_RIGHT, 2 },
    { "ORGS", "organizations", NULL, COLUMN_RIGHT, 3 },
    { "AFFILIATES", "affiliates", NULL, COLUMN_RIGHT, 4 },
    { "NOT COUNTED", "not_counted", NULL, COLUMN_RIGHT, 0 }
};

static const struct table_column group_columns[] = {
    { "GROUP", "chapter", NULL, 0, 0 },
    { "INDIVIDUALS", "individuals", NULL, COLUMN_RIGHT, 0 },
    { "ORGS", "organizations", NULL, COLUMN_RIGHT, 2 },
    { "AFFILIATES", "affiliates", NULL, COLUMN_RIGHT, 3 },
    REGION_COLUMN
};

/* How much of a count date to print. */
enum detail { SUMMARY, BY_CHAPTER, BY_REGION };

static void add_chapter(struct table *table, const json_t *chapter)
{
    const json_t *compared = json_object_get(chapter, "compared");
    char changed[48];

    table_row_of(table, chapter);
    (void)snprintf(changed, sizeof changed, "%lld changed since",
                   json_count(chapter, "changed_since"));
    if (json_object_get(chapter, "into") != NULL) {
        (void)snprintf(changed, sizeof changed, "merging into %s", json_text(chapter, "into"));
        table_cell(table, "comparison", changed);
    } else if (json_is_boolean(compared)) {
        table_cell(table, "comparison", json_is_true(compared) ? "the same" : "DIFFERENT");
        table_color(table, "comparison", json_is_true(compared) ? CELL_GOOD : CELL_BAD);
    } else if (strcmp(json_text(chapter, "counted_by"), "hq") == 0) {
        table_cell(table, "comparison", "counted by HQ");
        table_color(table, "comparison", CELL_WARNING);
    } else {
        table_cell(table, "comparison",
                   json_count(chapter, "changed_since") != 0 ? changed : "not held");
    }
}

static void print_heading(const struct options *options, const json_t *day)
{
    const char *purpose = json_text(day, "for");
    char rates[DAY_RATES_TEXT_SIZE];

    print_line("%s, 00:00 UTC%s%s: %s", json_text(day, "date"),
               purpose[0] != '\0' ? ", for " : "", purpose, state_of(day));
    if (json_text(day, "currency")[0] != '\0')
        print_line("%s", day_rates_text(day, rates));
    day_print_payment(day);
    day_note_former_rates(options, day);
    if (strcmp(purpose, "election") == 0)
        day_note_no_vote(options, day);
    else if (json_flag(day, "paid_up") && json_text(day, "currency")[0] == '\0')
        print_line("if this date gets dues, they will be only for paid-up members");
    if (json_text(day, "opened")[0] != '\0')
        day_print_members(day, "");
    JSON_FOR_EACH (merger, json_object_get(day, "mergers"))
        print_line("%s was merging into %s. HQ counts the members who were on their way, as "
                   "members of %s.",
                   json_text(merger, "chapter"), json_text(merger, "into"),
                   json_text(merger, "into"));
    day_note_closed_twice(options, day);
}

static void print_next_step(const struct options *options, const json_t *day)
{
    const json_t *missing = json_object_get(day, "missing");
    char without[ORIGINS_MAX * CODE_SIZE + 16] = "";

    for (size_t i = 0; i < json_array_size(missing); i++)
        if (json_is_string(json_array_get(missing, i)))
            text_add(without, sizeof without, "%s%s", i == 0 ? " --without " : ",",
                     json_string_value(json_array_get(missing, i)));
    if (strcmp(state_of(day), "open") == 0)
        report_notice(options,
                      "to make these figures final, run this at HQ: chapterctl days close %s%s",
                      json_text(day, "date"), without);
}

static enum exit_code print_figures(const struct options *options, const json_t *day,
                                    enum detail detail)
{
    const json_t *chapters = json_object_get(day, "chapters");
    CLEANUP(table_free)
    struct table *table =
        table_new_for(options, chapter_columns, COUNT_OF(chapter_columns), chapters);

    if (detail != BY_REGION) {
        if (options->form == OUTPUT_TEXT && json_count(day, "linked") != 0)
            print_line("Memberships by chapter, %lld in all:", json_count(day, "memberships"));
        JSON_FOR_EACH (chapter, chapters)
            add_chapter(table, chapter);
        const enum exit_code code = table_print(table);

        if (options->verbose && options->form == OUTPUT_TEXT)
            table_explain(table);
        if (code != EXIT_OK || !regions_are_wanted(options, day))
            return code;
        fputc('\n', stdout);
    }
    if (options->form == OUTPUT_TEXT && json_count(day, "linked") != 0)
        return regions_print(options, home_columns, COUNT_OF(home_columns), day);
    return regions_print(options, region_columns, COUNT_OF(region_columns), day);
}

static bool lacks_figures(const json_t *group)
{
    return json_is_null(json_object_get(group, "memberships"));
}

static enum exit_code print_groups(const struct options *options, const json_t *day)
{
    const json_t *groups = json_object_get(day, "groups");
    bool complete = true;

    if (json_array_size(groups) == 0)
        return EXIT_OK;
    JSON_FOR_EACH (group, groups)
        complete &= !lacks_figures(group);
    fputc('\n', stdout);
    if (complete)
        print_line("interest groups, not included above: %lld %s",
                   json_count(day, "group_memberships"),
                   json_plural(day, "group_memberships", "membership", "memberships"));
    else
        print_line("interest groups, not included above:");
    const enum exit_code code =
        table_print_objects(options, group_columns, COUNT_OF(group_columns), groups);

    for (size_t i = 0; i < json_array_size(groups); i++)
        if (lacks_figures(json_array_get(groups, i)))
            print_line("no valid count has arrived from %s. Closing does not wait for an "
                       "interest group.",
                       json_text(json_array_get(groups, i), "chapter"));
    return code;
}

static enum exit_code print_day(const struct options *options, const json_t *day,
                                enum detail detail)
{
    const json_t *chapters = json_object_get(day, "chapters");
    const bool whole = detail != SUMMARY && json_array_size(chapters) != 0;
    enum exit_code code = EXIT_OK;

    if (options->form == OUTPUT_CSV) {
        withheld_note(options, day, WITHHELD_IN_TALLIES);
        day_note_former_rates(options, day);
        (void)day_print_review(options, day);
        day_note_groups(options, day);
        return print_figures(options, day, detail);
    }
    print_heading(options, day);
    if (whole) {
        fputc('\n', stdout);
        if ((code = print_figures(options, day, detail)) == EXIT_OK)
            code = day_print_classes(options, day);
        if (code == EXIT_OK)
            code = print_groups(options, day);
        withheld_note(options, day, WITHHELD_IN_TALLIES);
    } else {
        day_note_groups(options, day);
    }
    if (code == EXIT_OK)
        code = day_print_review(options, day);
    if (whole)
        print_next_step(options, day);
    return code;
}

static enum exit_code ask(struct session *session, const char *command, json_t *args,
                          enum detail detail)
{
    const struct options *options = session_options(session);
    json_auto_t *day = NULL;
    enum exit_code code = session_request(session, command, args, &day);

    if (code != EXIT_OK)
        return code;
    day_fetch_labels(session, day);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, day);
    else
        code = print_day(options, day, detail);
    if (options->form == OUTPUT_JSON && detail == SUMMARY)
        day_note_without_classes(options, day);
    if (json_flag(args, "dry_run") && options->form == OUTPUT_TEXT) {
        print_line("%sNothing was changed.",
                   json_array_size(json_object_get(day, "review")) == 0
                       ? "No chapter needs a look. "
                       : "");
        print_next_step(options, day);
    }
    return code;
}

enum exit_code days_declare(struct session *session, json_t *args)
{
    return ask(session, "days.declare", args, SUMMARY);
}

/* --- commands ----------------------------------------------------------------------------- */

COMMAND(days_list, "days", "list", "", "list the dates on which members are officially counted",
        COMMAND_READS, WORDS(0, 0),
        "On a count date, every chapter counts its active members at 00:00 UTC and\n"
        "signs the result. Dues, elections and reports use these figures. The first day\n"
        "of each month is a count date, and HQ can declare others. At a terminal, dates\n"
        "over a year old are listed only with -v, unless they are declared and open.\n");

static enum exit_code run_days_list(struct session *session, struct arguments arguments)
{
    struct table_column columns[] = { { "DATE", "date", NULL, 0, 0 },
                                      { "FOR", "for", NULL, 0, 0 },
                                      { "STATE", "state", NULL, 0, 0 },
                                      { "MEMBERSHIPS", "memberships", NULL, COLUMN_RIGHT, 0 },
                                      { "MISSING", "missing", NULL, COLUMN_RIGHT, 0 },
                                      { "RATES CHANGED", "rates_changed", NULL, 0, 0 } };
    const struct options *options = session_options(session);
    json_auto_t *days = NULL;
    json_auto_t *shown = json_array();
    char oldest[TIME_TEXT_SIZE] = "";
    enum exit_code code;

    if ((code = answer_gather(session, "days.list", arguments.args, "days", &days)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, days);
        return EXIT_OK;
    }
    if (options->form == OUTPUT_TEXT && terminal_width() != 0 && !options->verbose)
        time_format(time(NULL) - 366 * 86400L, oldest);
    JSON_FOR_EACH (day, days) {
        const size_t missing = json_array_size(json_object_get(day, "missing"));
        const json_t *former = json_object_get(day, "former_rates");
        const json_t *latest = json_array_get(former, json_array_size(former) - 1);

        (void)json_object_set_new(day, "rates_changed",
                                  json_sprintf("%.10s", json_text(latest, "until")));
        json_set_text(day, "state", state_of(day));
        (void)json_object_set_new(
            day, "missing", missing != 0 ? json_integer((json_int_t)missing) : json_null());
        if (json_text(day, "opened")[0] == '\0')
            (void)json_object_update_new(day, json_pack("{snsn}", "members", "memberships"));
        if (strcmp(json_text(day, "date"), oldest) >= 0 ||
            (json_text(day, "for")[0] != '\0' && !json_flag(day, "closed")))
            (void)json_array_append(shown, day);
    }
    if (json_array_size(shown) < json_array_size(days))
        report_notice(options, "To see older dates too, add -v.");
    /* Scripts rely on the columns of the CSV form, so there the members come last. */
    columns[options->form == OUTPUT_CSV ? 5 : 3] =
        (struct table_column){ "MEMBERS", "members", NULL, COLUMN_RIGHT, 0 };
    return table_print_objects(options, columns, COUNT_OF(columns), shown);
}

COMMAND(days_show, "days", "show", "DATE [--by region] [--names]",
        "show each chapter's figures for a count date", COMMAND_READS, WORDS(1, 1),
        "Also lists the chapters whose figures are missing or need a look.\n"
        "\n"
        "  --by region  show only the subtotal of each region\n"
        "  --names      list only the people in doubt (HQ)\n"
        "  -v           explain the columns and show more of them\n"
        "\n"
        "Example:\n"
        "  chapterctl days show 2027-07-01\n",
        RULES({ "--by", "by", ARGUMENT_TEXT }, { "--names", "names", ARGUMENT_FLAG }));

static enum exit_code run_days_show(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    bool by_region;

    if (!regions_take_by(options, arguments.args, false, &by_region) ||
        !arguments_date(options, arguments.words[0], arguments.args))
        return EXIT_USAGE;
    if (json_flag(arguments.args, "names"))
        return day_print_doubted(session, arguments.words[0]);
    (void)json_object_set_new(arguments.args, "deep", json_boolean(options->verbose));
    return ask(session, "days.show", arguments.args, by_region ? BY_REGION : BY_CHAPTER);
}

COMMAND(days_open, "days", "open", "DATE",
        "start a count delayed because HQ's clock looked wrong (HQ)", WORDS(1, 1),
        "Count dates normally open automatically. If HQ's clock looks wrong, HQ waits\n"
        "for you to confirm that the date has begun, and chapterctl status tells you\n"
        "so. This command opens every count date up to DATE.\n");

static enum exit_code run_days_open(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);

    if (!arguments_date(options, arguments.words[0], arguments.args))
        return EXIT_USAGE;
    session_extend_timeout(session, OPEN_SECONDS);
    return ask(session, "days.open", arguments.args, SUMMARY);
}

COMMAND(days_withdraw, "days", "withdraw", "DATE",
        "cancel a count date that has not begun (HQ)", WORDS(1, 1),
        "The first of a month remains a count date and loses only its purpose and its\n"
        "rates. You can declare DATE again until 7 days before it.\n"
        "\n"
        "Example:\n"
        "  chapterctl days withdraw 2027-09-15\n");

static enum exit_code run_days_withdraw(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    if (!arguments_date(options, arguments.words[0], arguments.args))
        return EXIT_USAGE;
    if (!confirm_withdraw(session, arguments.words[0]))
        return EXIT_FAILED;
    if ((code = session_request(session, "days.withdraw", arguments.args, &result)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else if (json_flag(result, "still_counted"))
        print_line(
            "withdrew the purpose and the rates of %s. The first of each month remains a "
            "count date.",
            json_text(result, "date"));
    else
        print_line("withdrew the count date %s", json_text(result, "date"));
    return EXIT_OK;
}

COMMAND(days_close, "days", "close", "DATE [--dry-run] [--without CODES]",
        "make the figures of a count date final (HQ)", WORDS(1, 1),
        "Signs the federation's totals for that date. This cannot be undone.\n"
        "\n"
        "  --dry-run        only show the totals and the chapters that need a look\n"
        "  --without CODES  close the date without the figures of these chapters, such\n"
        "                   as fr,lu. HQ's own count of their members is used instead.\n"
        "\n"
        "Example:\n"
        "  chapterctl days close 2027-07-01 --dry-run\n",
        RULES({ "--dry-run", "dry_run", ARGUMENT_FLAG },
              { "--without", "without", ARGUMENT_LIST }));

static enum exit_code run_days_close(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *codes = json_array();
    const json_t *given;

    if (!arguments_date(options, arguments.words[0], arguments.args))
        return EXIT_USAGE;
    given = json_object_get(arguments.args, "without");
    for (size_t i = 0; i < json_array_size(given); i++)
        for (const char *at = json_string_value(json_array_get(given, i)); *at != '\0';
             at += strspn(at, ", ")) {
            (void)json_array_append_new(codes, json_stringn(at, strcspn(at, ", ")));
            at += strcspn(at, ", ");
        }
    (void)json_object_set(arguments.args, "without", codes);
    return json_flag(arguments.args, "dry_run") || confirm_close(session, arguments.args)
               ? ask(session, "days.close", arguments.args, SUMMARY)
               : EXIT_FAILED;
}

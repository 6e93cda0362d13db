/* SPDX-License-Identifier: MPL-2.0 */
/* days.c - the days that count: listed, shown, declared, opened and closed. */
#include "client/base/money.h"
#include "client/commands/answer.h"
#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/commands/confirm.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/session.h"

#include <stdio.h>
#include <string.h>

#include "proto/record.h"

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))
#define OPEN_SECONDS 120

static const char *state_of(const json_t *day)
{
    if (json_is_true(json_object_get(day, "closed")))
        return "closed";
    return json_text(day, "opened")[0] != '\0' ? "open" : "to come";
}

/* --- one day ------------------------------------------------------------------------------ */

static const struct table_column chapter_columns[] = {
    { "CHAPTER", "chapter", NULL, 0, 0 },
    { "INDIVIDUALS", "individuals", NULL, COLUMN_RIGHT, 0 },
    { "ORGS", "organizations", "organizations", COLUMN_RIGHT, 2 },
    { "AFFILIATES", "affiliates", NULL, COLUMN_RIGHT, 3 },
    { "COUNTRIES", "countries", NULL, COLUMN_RIGHT, 4 },
    { "COMPARED", "comparison", "the tally beside this node's own rows, when it came", 0, 0 },
    { "SEQ", "seq", "of the head that was counted", COLUMN_RIGHT | COLUMN_VERBOSE, 6 },
    { "GONE", "removed_since", "members removed since, while removals are remembered (30 days)",
      COLUMN_RIGHT | COLUMN_VERBOSE, 5 },
    { "CAME", "came", "when the chapter's tally reached this node", COLUMN_VERBOSE, 1 }
};

static void add_chapter(struct table *table, const json_t *chapter)
{
    const json_t *compared = json_object_get(chapter, "compared");
    char changed[48];

    table_row_of(table, chapter);
    (void)snprintf(changed, sizeof changed, "%" JSON_INTEGER_FORMAT " changed since",
                   json_count(chapter, "changed_since"));
    if (json_is_boolean(compared)) {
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

/* More than an hour into the day? */
static bool is_late(const char *at, const char *date)
{
    return strlen(at) > 13 && (strncmp(at, date, 10) != 0 || strncmp(at + 10, "T00", 3) != 0);
}

static void print_remarks(const json_t *chapter, const char *date)
{
    const char *code = json_text(chapter, "chapter");
    const char *at = json_text(chapter, "at");

    if (json_is_true(json_object_get(chapter, "signed_two")))
        print_line("%s signed two tallies; the first that HQ held counts", code);
    if (strcmp(json_text(chapter, "counted_by"), "chapter") != 0)
        return;
    if (json_count(chapter, "lapses_waiting") != 0)
        print_line("%s: %" JSON_INTEGER_FORMAT
                   " of them had expired, and waited for its operator's word to lapse",
                   code, json_count(chapter, "lapses_waiting"));
    if (at[0] == '\0')
        print_line("%s: by its clock the day had not begun; that one or HQ's is wrong", code);
    else if (is_late(at, date) && strcmp(code, "hq") != 0)
        print_line("%s counted late: its figures have changes up to %s", code, at);
}

static void print_missing(const json_t *missing, const json_t *day)
{
    static const char *const reasons[][2] = {
        { "silent", "no tally has come" },
        { "older", "its node does not know days: it needs an update" },
        { "forked", "its feed is forked" },
        { "shut-out", "HQ has suspended or revoked it" },
        { "late", "it signed a tally, but HQ closed the day without it" },
        { "different", "its tally contradicts its own members" },
        { "malformed", "its tally is malformed" },
        { "wrong-key", "its tally is not signed by its key" },
        { "too-large", "its tally has more members than its feed may hold" },
        { "replaced", "HQ took another tally than the one that is here" },
        { "not-here", "the tally that HQ took has not reached this node" }
    };
    const char *reason = json_text(missing, "problem");
    const char *heard = json_text(missing, "heard");

    for (size_t i = 0; i < COUNT_OF(reasons); i++)
        if (strcmp(reason, reasons[i][0]) == 0)
            reason = reasons[i][1];
    if (strcmp(state_of(day), "closed") == 0)
        print_line("without %s: %s", json_text(missing, "chapter"), reason);
    else
        print_line("%s is missing since %s: %s%s%s", json_text(missing, "chapter"),
                   json_text(day, "opened"), reason, heard[0] != '\0' ? "; last heard " : "",
                   heard);
}

static void print_heading(const json_t *day)
{
    const char *currency = json_text(day, "currency");
    const char *purpose = json_text(day, "for");
    const json_t *rates = json_object_get(day, "rates");
    char rate[3][MONEY_TEXT_SIZE];

    print_line("%s, 00:00 UTC%s%s: %s", json_text(day, "date"),
               purpose[0] != '\0' ? ", for " : "", purpose, state_of(day));
    if (currency[0] != '\0')
        print_line("dues in %s: %s an individual, %s an organization, %s an affiliate",
                   currency, money_format(json_count(rates, "individual"), currency, rate[0]),
                   money_format(json_count(rates, "organization"), currency, rate[1]),
                   money_format(json_count(rates, "affiliate"), currency, rate[2]));
    if (json_text(day, "opened")[0] != '\0')
        print_line("%" JSON_INTEGER_FORMAT " memberships: %" JSON_INTEGER_FORMAT
                   " individuals, %" JSON_INTEGER_FORMAT " organizations, %" JSON_INTEGER_FORMAT
                   " affiliates",
                   json_count(day, "memberships"), json_count(day, "individuals"),
                   json_count(day, "organizations"), json_count(day, "affiliates"));
    if (json_is_true(json_object_get(day, "closed_twice")))
        print_line("HQ signed a second result for this day; this is the first");
}

static void print_next_step(const struct options *options, const json_t *day)
{
    const json_t *missing = json_object_get(day, "missing");
    char without[ORIGINS_MAX * CODE_SIZE + 16] = "";
    size_t used = 0;

    for (size_t i = 0; i < json_array_size(missing) && used < sizeof without; i++)
        if (json_is_string(json_array_get(missing, i)))
            used += (size_t)snprintf(without + used, sizeof without - used, "%s%s",
                                     i == 0 ? " --without " : ",",
                                     json_string_value(json_array_get(missing, i)));
    if (strcmp(state_of(day), "open") == 0)
        report_notice(options, "HQ makes it final with: chapterctl days close %s%s",
                      json_text(day, "date"), without);
}

/* whole: with each chapter's figures. */
static enum exit_code print_day(const struct options *options, const json_t *day, bool whole)
{
    CLEANUP(table_free)
    struct table *table = table_new(options, chapter_columns, COUNT_OF(chapter_columns));
    const json_t *chapters = json_object_get(day, "chapters");
    const json_t *missing = json_object_get(day, "why_missing");
    enum exit_code code = EXIT_OK;

    for (size_t i = 0; i < json_array_size(chapters); i++)
        add_chapter(table, json_array_get(chapters, i));
    if (options->form == OUTPUT_CSV)
        return table_print(table);
    print_heading(day);
    whole &= json_array_size(chapters) != 0;
    if (whole) {
        fputc('\n', stdout);
        code = table_print(table);
        if (options->verbose)
            table_explain(table);
        for (size_t i = 0; i < json_array_size(chapters); i++)
            print_remarks(json_array_get(chapters, i), json_text(day, "date"));
    }
    for (size_t i = 0; i < json_array_size(missing); i++)
        if (whole || strcmp(state_of(day), "closed") == 0)
            print_missing(json_array_get(missing, i), day);
    if (whole)
        print_next_step(options, day);
    return code;
}

static enum exit_code ask(struct session *session, const char *command, json_t *args)
{
    const struct options *options = session_options(session);
    json_auto_t *day = NULL;
    const enum exit_code code = session_request(session, command, args, &day);

    if (code != EXIT_OK)
        return code;
    if (options->form != OUTPUT_JSON)
        return print_day(options, day, strcmp(command, "days.show") == 0);
    print_json(stdout, day);
    return EXIT_OK;
}

/* --- commands ----------------------------------------------------------------------------- */

enum exit_code command_days_list(struct session *session, int argc, char **argv)
{
    static const struct table_column columns[] = {
        { "DATE", "date", NULL, 0, 0 },
        { "FOR", "for", NULL, 0, 0 },
        { "STATE", "state", NULL, 0, 0 },
        { "MEMBERSHIPS", "memberships", NULL, COLUMN_RIGHT, 0 },
        { "MISSING", "missing", NULL, COLUMN_RIGHT, 0 }
    };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *days = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, NULL, 0, 0, 0, &arguments))
        return EXIT_USAGE;
    if ((code = answer_gather(session, "days.list", arguments.args, "days", &days)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, days);
        return EXIT_OK;
    }
    for (size_t i = 0; i < json_array_size(days); i++) {
        json_t *day = json_array_get(days, i);
        const size_t missing = json_array_size(json_object_get(day, "missing"));

        (void)json_object_set_new(day, "state", json_string(state_of(day)));
        (void)json_object_set_new(
            day, "missing", missing != 0 ? json_integer((json_int_t)missing) : json_null());
        if (json_text(day, "opened")[0] == '\0')
            (void)json_object_del(day, "memberships");
    }
    return table_print_objects(options, columns, COUNT_OF(columns), days);
}

enum exit_code command_days_show(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };

    if (!arguments_parse(options, argc, argv, NULL, 0, 1, 1, &arguments) ||
        !arguments_date(options, arguments.words[0], arguments.args))
        return EXIT_USAGE;
    (void)json_object_set_new(arguments.args, "deep", json_boolean(options->verbose));
    return ask(session, "days.show", arguments.args);
}

enum exit_code command_days_open(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };

    if (!arguments_parse(options, argc, argv, NULL, 0, 1, 1, &arguments) ||
        !arguments_date(options, arguments.words[0], arguments.args))
        return EXIT_USAGE;
    session_extend_timeout(session, OPEN_SECONDS);
    return ask(session, "days.open", arguments.args);
}

static bool take_rate(const struct options *options, const char *word, const char *currency,
                      json_t *rates)
{
    const size_t size = strcspn(word, "=");
    const char *kind = member_kind_name(member_kind_of(slice_of(word, size)));
    int64_t amount;

    if (kind == NULL || word[size] != '=' || json_object_get(rates, kind) != NULL) {
        report_error(options, "--rate individual=12 --rate organization=300 --rate affiliate=0",
                     "\"%s\" is not a rate: there is one for each of these three kinds", word);
        return false;
    }
    return arguments_amount(options, word + size + 1, currency, &amount) &&
           json_object_set_new(rates, kind, json_integer(amount)) == 0;
}

enum exit_code command_days_declare(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--for", "purpose", ARGUMENT_TEXT },
                                                  { "--currency", "currency", ARGUMENT_TEXT },
                                                  { "--rate", "rates", ARGUMENT_LIST } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *rates = json_object();
    const json_t *given;
    const char *currency;

    if (!arguments_parse(options, argc, argv, rules, COUNT_OF(rules), 1, 3, &arguments) ||
        !arguments_date(options, arguments.words[0], arguments.args) ||
        !arguments_currency(options, arguments.args))
        return EXIT_USAGE;
    given = json_object_get(arguments.args, "rates");
    currency = json_text(arguments.args, "currency");
    for (size_t i = 0; i < json_array_size(given); i++)
        if (!take_rate(options, json_string_value(json_array_get(given, i)), currency, rates))
            return EXIT_USAGE;
    for (int i = 1; i < arguments.word_count; i++) /* several after one --rate */
        if (!take_rate(options, arguments.words[i], currency, rates))
            return EXIT_USAGE;
    if (json_object_size(rates) != 0)
        (void)json_object_set(arguments.args, "rates", rates);
    return ask(session, "days.declare", arguments.args);
}

enum exit_code command_days_close(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--without", "without", ARGUMENT_LIST } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *codes = json_array();
    const json_t *given;

    if (!arguments_parse(options, argc, argv, rules, COUNT_OF(rules), 1, 1, &arguments) ||
        !arguments_date(options, arguments.words[0], arguments.args))
        return EXIT_USAGE;
    given = json_object_get(arguments.args, "without");
    for (size_t i = 0; i < json_array_size(given); i++)
        for (const char *at = json_string_value(json_array_get(given, i)); *at != '\0';
             at += strspn(at, ", ")) {
            (void)json_array_append_new(codes, json_stringn(at, strcspn(at, ", ")));
            at += strcspn(at, ", ");
        }
    (void)json_object_set(arguments.args, "without", codes);
    return confirm_close(session, arguments.words[0])
               ? ask(session, "days.close", arguments.args)
               : EXIT_FAILED;
}

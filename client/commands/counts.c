/* SPDX-License-Identifier: MPL-2.0 */
/* counts.c - Implement `counts`, which prints the number of members and how current it is. */
#include <stdio.h>

#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/commands/trend.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

/* The name comes last, because right-to-left text could disturb the columns after it. */
static const struct table_column count_columns[] = {
    { "KEY", "key", NULL, 0, 0 },
    { "MEMBERSHIPS", "memberships", NULL, COLUMN_RIGHT, 0 },
    { "INDIVIDUALS", "individuals", NULL, COLUMN_RIGHT, 5 },
    { "ORGANIZATIONS", "organizations", NULL, COLUMN_RIGHT, 6 },
    { "AFFILIATES", "affiliates", NULL, COLUMN_RIGHT, 7 },
    { "NAME", "name", NULL, COLUMN_SHRINKS, 8 }
};

static void print_totals(const json_t *counts)
{
    const json_t *persons = json_object_get(counts, "persons");

    print_line("%" JSON_INTEGER_FORMAT " %s in %" JSON_INTEGER_FORMAT
               " %s: %" JSON_INTEGER_FORMAT " %s, %" JSON_INTEGER_FORMAT
               " %s, %" JSON_INTEGER_FORMAT " %s",
               json_count(counts, "memberships"),
               json_plural(counts, "memberships", "membership", "memberships"),
               json_count(counts, "countries"),
               json_plural(counts, "countries", "country", "countries"),
               json_count(counts, "individuals"),
               json_plural(counts, "individuals", "individual", "individuals"),
               json_count(counts, "organizations"),
               json_plural(counts, "organizations", "organization", "organizations"),
               json_count(counts, "affiliates"),
               json_plural(counts, "affiliates", "affiliate", "affiliates"));
    if (json_is_integer(persons))
        print_line("%" JSON_INTEGER_FORMAT " distinct %s", json_count(counts, "persons"),
                   json_plural(counts, "persons", "person", "people"));
    if (json_count(counts, "revoked") != 0)
        print_line("%" JSON_INTEGER_FORMAT
                   " of the memberships %s, which count dates and --trend leave out",
                   json_count(counts, "revoked"),
                   json_plural(counts, "revoked", "is in a revoked chapter",
                               "are in revoked chapters"));
    if (strcmp(json_text(counts, "source"), "joined") == 0) {
        print_line(
            "This is an estimate, because no count was taken on %.10s. It counts today's "
            "members who joined before that date, so people who have left since are missing.",
            json_text(counts, "as_of"));
        return;
    }
    if (json_count(counts, "missing") != 0)
        print_line("These figures leave out %" JSON_INTEGER_FORMAT
                   " %s. To see why: chapterctl days show %.10s",
                   json_count(counts, "missing"),
                   json_plural(counts, "missing", "chapter whose tally this node lacks",
                               "chapters whose tallies this node lacks"),
                   json_text(counts, "as_of"));
    print_line("as of %s, %" JSON_INTEGER_FORMAT " of %" JSON_INTEGER_FORMAT " %s %s",
               json_text(counts, "as_of"), json_count(counts, "chapters_current"),
               json_count(counts, "chapters_total"),
               json_plural(counts, "chapters_total", "chapter", "chapters"),
               strcmp(json_text(counts, "source"), "tallies") == 0
                   ? json_plural(counts, "chapters_current", "signed its figures",
                                 "signed their figures")
                   : json_plural(counts, "chapters_current", "is current", "are current"));
}

static enum exit_code print_counts(const struct options *options, const json_t *counts)
{
    static const char *const order[] = { "as_of",       "chapters_current", "chapters_total",
                                         "memberships", "persons",          "countries",
                                         "individuals", "organizations",    "affiliates",
                                         NULL };
    const json_t *rows = json_object_get(counts, "rows");
    const bool grouped = json_array_size(rows) > 0;

    if (json_is_true(json_object_get(counts, "incomplete")))
        report_warning(options,
                       "these figures are incomplete, because some changes have not reached "
                       "this node yet. To see the progress: %s status",
                       options->program);
    if (options->form == OUTPUT_CSV && grouped)
        return table_print_objects(options, count_columns, COUNT_OF(count_columns), rows);
    if (options->form == OUTPUT_CSV) {
        json_t *totals = json_copy((json_t *)counts);
        enum exit_code code;

        (void)json_object_del(totals, "rows");
        (void)json_object_del(totals, "by");
        (void)json_object_del(totals, "incomplete");
        (void)json_object_del(totals, "missing"); /* scripts rely on the order of columns */
        code = table_print_object(options, order, totals);
        json_decref(totals);
        return code;
    }
    print_totals(counts);
    if (!grouped)
        return EXIT_OK;
    fputc('\n', stdout);
    return table_print_objects(options, count_columns, COUNT_OF(count_columns), rows);
}

enum exit_code command_counts(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--by", "by", ARGUMENT_TEXT },
                                                  { "--trend", "trend", ARGUMENT_FLAG },
                                                  { "--at", "date", ARGUMENT_TEXT } };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_t *counts = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, rules, COUNT_OF(rules), 0, 0, &arguments))
        return EXIT_USAGE;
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
    json_decref(counts);
    return code;
}

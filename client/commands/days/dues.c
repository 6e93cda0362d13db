/* SPDX-License-Identifier: MPL-2.0 */
/* dues.c - Implement `dues`, which prints what the chapters owe for a closed count date. */
#include "client/base/money.h"
#include "client/commands/command.h"
#include "client/commands/days/day_classes.h"
#include "client/commands/days/day_notes.h"
#include "client/commands/regions.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/table.h"
#include "client/session/session.h"

#include <stdio.h>
#include <string.h>

/* Format an amount without its sign.  The column says who owes it. */
static const char *size_of(json_int_t amount, const char *currency, char out[MONEY_TEXT_SIZE])
{
    return money_format(amount, currency, out) + (amount < 0);
}

static void add_amount(struct table *table, const json_t *object, const char *currency)
{
    const json_int_t amount = json_count(object, "amount");
    char text[MONEY_TEXT_SIZE];

    table_cell(table, amount < 0 ? "is_owed" : "owes", size_of(amount, currency, text));
    table_cell(table, "currency", currency);
}

static enum exit_code print_rows(const struct options *options, const json_t *dues)
{
    static const struct table_column columns[] = {
        { "CHAPTER", "chapter", NULL, 0, 0 },
        { "INDIVIDUALS", "individuals", NULL, COLUMN_RIGHT, 1 },
        { "ORGS", "organizations", NULL, COLUMN_RIGHT, 2 },
        { "AFFILIATES", "affiliates", NULL, COLUMN_RIGHT, 3 },
        { "OWES", "owes", NULL, COLUMN_RIGHT, 0 },
        { "IS OWED", "is_owed", NULL, COLUMN_RIGHT, 0 },
        { "IN", "currency", NULL, 0, 5 },
        { "COUNTED BY", "counted_by", NULL, 0, 4 },
        { "NAME", "name", NULL, COLUMN_SHRINKS | COLUMN_SECOND, 6 },
        REGION_COLUMN
    };
    const json_t *rows = json_object_get(dues, "rows");
    CLEANUP(table_free)
    struct table *table = table_new_for(options, columns, COUNT_OF(columns), rows);

    JSON_FOR_EACH (row, rows) {
        table_row_of(table, row);
        add_amount(table, row, json_text(dues, "currency"));
    }
    return table_print(table);
}

static enum exit_code print_regions(const struct options *options, const json_t *dues)
{
    static const struct table_column columns[] = {
        { "REGION", "region", NULL, COLUMN_SHRINKS, 0 },
        { "CHAPTERS", "chapters", NULL, COLUMN_RIGHT, 4 },
        { "INDIVIDUALS", "individuals", NULL, COLUMN_RIGHT, 1 },
        { "ORGS", "organizations", NULL, COLUMN_RIGHT, 2 },
        { "AFFILIATES", "affiliates", NULL, COLUMN_RIGHT, 3 },
        { "OWES", "owes", NULL, COLUMN_RIGHT, 0 },
        { "IS OWED", "is_owed", NULL, COLUMN_RIGHT, 0 },
        { "IN", "currency", NULL, 0, 5 }
    };
    CLEANUP(table_free) struct table *table = table_new(options, columns, COUNT_OF(columns));
    const json_t *regions = json_object_get(dues, "regions");

    JSON_FOR_EACH (region, regions) {
        regions_add_row(options, table, region);
        add_amount(table, region, json_text(dues, "currency"));
    }
    return table_print(table);
}

static enum exit_code print_all(const struct options *options, const json_t *dues,
                                bool by_region)
{
    if (!by_region) {
        const enum exit_code code = print_rows(options, dues);

        if (code != EXIT_OK || !regions_are_wanted(options, dues))
            return code;
        fputc('\n', stdout);
    }
    return print_regions(options, dues);
}

static enum exit_code print_items(const struct options *options, const json_t *items,
                                  const json_t *dues)
{
    static const struct table_column columns[] = {
        { "KIND", "kind", NULL, 0, 0 },
        { "MEMBERS", "count", NULL, COLUMN_RIGHT, 0 },
        { "EACH", "each", NULL, COLUMN_RIGHT, 0 },
        { "OWES", "owes", NULL, COLUMN_RIGHT, 0 },
        { "IS OWED", "is_owed", NULL, COLUMN_RIGHT, 0 },
        { "IN", "currency", NULL, 0, 0 }
    };
    CLEANUP(table_free) struct table *table = table_new(options, columns, COUNT_OF(columns));
    const char *currency = json_text(dues, "currency");
    char text[MONEY_TEXT_SIZE];

    JSON_FOR_EACH (item, items) {
        table_row_of(table, item);
        if (json_is_null(json_object_get(item, "kind")))
            table_cell(table, "kind", day_class_label(dues, json_text(item, "name")));
        table_cell(table, "each", size_of(json_count(item, "rate"), currency, text));
        add_amount(table, item, currency);
    }
    return table_print(table);
}

static enum exit_code print_statement(const struct options *options, const json_t *dues)
{
    const json_t *row = json_array_get(json_object_get(dues, "rows"), 0);

    if (options->form == OUTPUT_TEXT) {
        print_line("Dues of %s (%s)", json_text(row, "name"), json_text(row, "chapter"));
        if (json_text(row, "reference")[0] != '\0')
            print_line("reference %s", json_text(row, "reference"));
        print_line("for its %s members at the start of %s, as %s",
                   json_count(row, "not_billed") != 0 ? "paid-up" : "active",
                   json_text(dues, "date"),
                   strcmp(json_text(row, "counted_by"), "hq") == 0 ? "counted by HQ"
                                                                   : "signed by the chapter");
        if (json_count(row, "incoming") != 0)
            print_line("and for the members of a dissolved chapter who were on their way to it "
                       "(%lld), as counted by HQ",
                       json_count(row, "incoming"));
        fputc('\n', stdout);
    }
    return print_items(options, json_object_get(row, "items"), dues);
}

/* With more rates than the three kinds, the chapters' rows do not explain the total. */
static enum exit_code print_by_rate(const struct options *options, const json_t *dues)
{
    const json_t *items = json_object_get(dues, "items");

    if (json_array_size(items) <= KINDS)
        return EXIT_OK;
    fputc('\n', stdout);
    return print_items(options, items, dues);
}

COMMAND(dues, "dues", "", "DATE [CHAPTER] [--by region]",
        "show what each chapter owes for a count date", COMMAND_READS, WORDS(1, 2),
        "Shows what each chapter owes or is owed. HQ must have closed the date. Give a\n"
        "CHAPTER to print its statement, which is the same on every node.\n"
        "\n"
        "  --by region  show only the subtotal of each region\n"
        "\n"
        "Example:\n"
        "  chapterctl dues 2027-07-01 fr\n",
        RULES({ "--by", "by", ARGUMENT_TEXT }));

static enum exit_code run_dues(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *dues = NULL;
    char text[MONEY_TEXT_SIZE];
    bool by_region;
    enum exit_code code;

    if (!regions_take_by(options, arguments.args, arguments.word_count == 2, &by_region) ||
        !arguments_date(options, arguments.words[0], arguments.args) ||
        (arguments.word_count == 2 && !arguments_code(options, arguments.words[1])))
        return EXIT_USAGE;
    if (arguments.word_count == 2)
        json_set_text(arguments.args, "chapter", arguments.words[1]);
    if ((code = session_request(session, "dues", arguments.args, &dues)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, dues);
        return EXIT_OK;
    }
    day_fetch_labels(session, dues);
    code = arguments.word_count == 2 ? print_statement(options, dues)
                                     : print_all(options, dues, by_region);
    if (code == EXIT_OK && arguments.word_count == 1 && options->form == OUTPUT_TEXT)
        code = print_by_rate(options, dues);
    if (options->form == OUTPUT_TEXT)
        print_line("in total, HQ %s %s %s", json_count(dues, "total") < 0 ? "owes" : "is owed",
                   size_of(json_count(dues, "total"), json_text(dues, "currency"), text),
                   json_text(dues, "currency"));
    if (arguments.word_count == 1)
        day_note_groups(options, dues);
    else if (options->form == OUTPUT_TEXT && json_count(dues, "total") > 0)
        day_print_payment(dues);
    day_note_without_classes(options, dues);
    day_note_elsewhere(options, json_object_get(dues, "rows"));
    day_note_expired(options, json_object_get(dues, "rows"));
    day_note_unknown(options, dues);
    day_note_former_rates(options, dues);
    day_note_closed_twice(options, dues);
    return code;
}

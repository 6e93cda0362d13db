/* SPDX-License-Identifier: MPL-2.0 */
/* funding.c - Implement the `funding` commands, which record and summarize the federation's
 * income. */
#include <limits.h>

#include "client/base/money.h"
#include "client/commands/answer.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

/* Add the row's percentage of all income in the same currency. */
static void add_share(json_t *row, const json_t *rows)
{
    double total = 0;

    for (size_t i = 0; i < json_array_size(rows); i++)
        if (strcmp(json_text(json_array_get(rows, i), "currency"),
                   json_text(row, "currency")) == 0)
            total += (double)json_count(json_array_get(rows, i), "amount");
    if (total > 0)
        (void)json_object_set_new(
            row, "percent",
            json_sprintf("%.1f", 100 * (double)json_count(row, "amount") / total));
}

static enum exit_code print_rows(const struct options *options,
                                 const struct table_column *columns, size_t count,
                                 const json_t *rows)
{
    bool hidden = false;
    enum exit_code code;

    JSON_FOR_EACH (row, rows) {
        const char *currency = json_text(row, "currency");
        char text[MONEY_TEXT_SIZE];

        hidden |= currency[0] == '\0';
        if (currency[0] != '\0')
            json_set_text(row, "amount",
                          money_format(json_count(row, "amount"), currency, text));
    }
    code = table_print_objects(options, columns, count, rows);
    if (hidden)
        report_notice(options, "amounts are stored only at HQ and in its backups");
    if (json_array_size(rows) == 0)
        report_notice(options, "No income has been recorded. To record some, run this at HQ: "
                               "chapterctl funding add");
    return code;
}

COMMAND(funding, "funding", "", "[--by source|year]", "summarize the federation's income",
        COMMAND_READS, WORDS(0, 0),
        "Only HQ can see the amounts. Chapters see the sources and years.\n"
        "\n"
        "  --by GROUP  show one row for each source or each year\n",
        RULES({ "--by", "by", ARGUMENT_TEXT }));

static enum exit_code run_funding(struct session *session, struct arguments arguments)
{
    struct table_column columns[] = { { "SOURCE", "key", NULL, COLUMN_SHRINKS, 0 },
                                      { "CURRENCY", "currency", NULL, 0, 0 },
                                      { "AMOUNT", "amount", NULL, COLUMN_RIGHT, 0 },
                                      { "PERCENT", "percent", NULL, COLUMN_RIGHT, 4 },
                                      { "ENTRIES", "entries", NULL, COLUMN_RIGHT, 5 } };
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    const json_t *rows;
    enum exit_code code;

    if ((code = session_request(session, "funding", arguments.args, &result)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, result);
        return EXIT_OK;
    }
    columns[0].title = table_title_by(json_text(result, "by"));
    rows = json_object_get(result, "rows");
    for (size_t i = 0; i < json_array_size(rows); i++)
        add_share(json_array_get(rows, i), rows);
    return print_rows(options, columns, COUNT_OF(columns), rows);
}

COMMAND(funding_list, "funding", "list", "", "list the individual income entries",
        COMMAND_READS, WORDS(0, 0), "Only HQ can see the amounts.\n");

static enum exit_code run_funding_list(struct session *session, struct arguments arguments)
{
    static const struct table_column columns[] = {
        { "ID", "id", NULL, 0, 0 },
        { "YEAR", "year", NULL, 0, 0 },
        { "SOURCE", "source", NULL, COLUMN_SHRINKS, 0 },
        { "CURRENCY", "currency", NULL, 0, 0 },
        { "AMOUNT", "amount", NULL, COLUMN_RIGHT, 0 }
    };
    const struct options *options = session_options(session);
    json_auto_t *income = NULL;
    enum exit_code code;

    if ((code = answer_gather(session, "funding.list", arguments.args, "income", &income)) !=
        EXIT_OK)
        return code;
    if (options->form != OUTPUT_JSON)
        return print_rows(options, columns, COUNT_OF(columns), income);
    print_json(stdout, income);
    return EXIT_OK;
}

COMMAND(funding_add, "funding", "add", "FIELD=VALUE...", "record income (HQ)",
        WORDS(1, INT_MAX),
        "Give the fields source, year, amount and currency.\n"
        "\n"
        "Example:\n"
        "  chapterctl funding add source=gifts year=2026 amount=95.50 currency=EUR\n");

static enum exit_code run_funding_add(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *fields = json_object();
    int64_t amount;

    if (!arguments_fields(options, arguments.word_count, arguments.words, fields) ||
        !arguments_currency(options, fields) ||
        !arguments_amount(options, json_text(fields, "amount"), json_text(fields, "currency"),
                          &amount))
        return EXIT_USAGE;
    (void)json_object_set_new(fields, "amount", json_integer(amount));
    answer_as_number(fields, "year");
    (void)json_object_set(arguments.args, "fields", fields);
    return answer_change(session, "funding.add", arguments.args, "income", "added");
}

COMMAND(funding_remove, "funding", "remove", "ID", "delete an income entry (HQ)", WORDS(1, 1),
        "To find the ID, run chapterctl funding list.\n");

static enum exit_code run_funding_remove(struct session *session, struct arguments arguments)
{
    return answer_removal(session, "funding.remove", "chapterctl funding list", arguments);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* declare.c - Implement `days declare`, which sets the terms of a count date. */
#include "client/commands/command.h"
#include "client/commands/days/days.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "proto/members/terms.h"

#include <string.h>

static bool take_rate(const struct options *options, const char *word, const char *currency,
                      json_t *rates)
{
    const size_t size = strcspn(word, "=");
    char name[CLASS_NAME_SIZE];
    int64_t amount;

    if (!code_valid(slice_of(word, size)) || word[size] != '=' ||
        !slice_copy_text(slice_of(word, size), name, sizeof name) ||
        json_object_get(rates, name) != NULL) {
        report_error(options, "--rate individual=12 --rate organization=300 --rate affiliate=0",
                     "\"%s\" is not a valid rate. Give at most one rate for each kind of "
                     "member, for each class and for the chapter.",
                     word);
        return false;
    }
    if (word[size + 1] == '\0' && member_kind_of(slice_of_text(name)) == KIND_NONE)
        return json_object_set_new(rates, name, json_null()) == 0;
    return arguments_amount(options, word + size + 1, currency, &amount) &&
           json_object_set_new(rates, name, json_integer(amount)) == 0;
}

static bool take_paid_up(const struct options *options, json_t *args)
{
    if (json_object_del(args, "no_paid_up") != 0)
        return true;
    if (json_object_get(args, "paid_up") == NULL)
        return json_object_set_new(args, "paid_up", json_false()) == 0;
    report_error(options, "give only one of them",
                 "--paid-up and --no-paid-up contradict each other");
    return false;
}

COMMAND(days_declare, "days", "declare",
        "DATE [--for dues|election|report] [--currency CODE] [--rate NAME=AMOUNT...] "
        "[--paid-up] [--no-paid-up] [--due DATE] [--payment TEXT]",
        "schedule a count for dues, an election or a report (HQ)", WORDS(1, RATES_MAX),
        "A new date or an election must be at least 7 days from now. If you declare the\n"
        "same date again, the options that you leave out keep their values. You can\n"
        "change the rates until the date is closed. Chapters see the former rates too.\n"
        "\n"
        "  --for PURPOSE       set the purpose: dues, election or report. For an\n"
        "                      election, each chapter saves the list of its voters on\n"
        "                      that date (the voter roll).\n"
        "  --currency CODE     set the currency of the rates, such as EUR\n"
        "  --rate NAME=AMOUNT  set what a chapter owes for each active member of a kind\n"
        "                      (individual, organization or affiliate) or of a class.\n"
        "                      The name chapter sets a fixed amount per chapter. A\n"
        "                      negative amount is owed to the chapter. CLASS= removes\n"
        "                      a class's rate. Repeat the option for each name.\n"
        "  --paid-up           bill only the members whose end date has not passed, and\n"
        "                      let only them vote\n"
        "  --no-paid-up        take back --paid-up\n"
        "  --due DATE          set the due date (default: 30 days after the count date)\n"
        "  --payment TEXT      set the payment instructions on the statements of this\n"
        "                      and later dates. Like --due, this also works after the\n"
        "                      date is closed.\n"
        "\n"
        "Examples:\n"
        "  chapterctl days declare 2027-07-01 --currency EUR --rate individual=12\n"
        "  chapterctl days declare 2027-09-15 --for election\n",
        RULES({ "--for", "purpose", ARGUMENT_TEXT },
              { "--currency", "currency", ARGUMENT_TEXT }, { "--rate", "rates", ARGUMENT_LIST },
              { "--paid-up", "paid_up", ARGUMENT_FLAG },
              { "--no-paid-up", "no_paid_up", ARGUMENT_FLAG },
              { "--due", "due", ARGUMENT_DATE }, { "--payment", "payment", ARGUMENT_TEXT }));

static enum exit_code run_days_declare(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *rates = json_object();
    const json_t *given;
    const char *currency;

    if (!arguments_date(options, arguments.words[0], arguments.args) ||
        !arguments_currency(options, arguments.args) || !take_paid_up(options, arguments.args))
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
    return days_declare(session, arguments.args);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* renew.c - Implement `members renew`.  The daemon computes the dates. */
#include <limits.h>
#include <stdio.h>

#include "client/commands/command.h"
#include "client/commands/written.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/session/warnings.h"

static void print_result(const struct options *options, const json_t *result)
{
    const char *id = json_text(result, "id");
    const char *until = json_text(result, "expires");
    const char *before = json_text(result, "expires_before");

    if (!json_flag(result, "ok"))
        report_error(options, NULL, "%s was not renewed: %s", id, json_text(result, "error"));
    else if (options->quiet)
        print_line("%s", id);
    else if (json_flag(result, "repeated"))
        print_line("unchanged %s: already renewed until %s within the last 24 hours. To renew "
                   "once more, add --again",
                   id, until);
    else if (!json_flag(result, "changed"))
        print_line("unchanged %s: already runs until %s", id, until);
    else if (before[0] == '\0')
        print_line("renewed %s until %s", id, until);
    else
        print_line("renewed %s until %s (was %s)", id, until, before);
}

/* Renew as many of the ids from `first` on as one request takes, and add their results to
 * `all`. */
static enum exit_code renew_some(struct session *session, json_t *args, const json_t *ids,
                                 size_t first, json_t *all)
{
    const struct options *options = session_options(session);
    json_auto_t *reply = NULL;
    json_auto_t *ops = json_array();
    json_t *list = json_array();
    enum exit_code code;

    for (size_t i = first; i < json_array_size(ids) && i < first + CONTROL_RENEWALS_MAX; i++)
        (void)json_array_append(list, json_array_get(ids, i));
    (void)json_object_set_new(args, "ids", list);
    if ((code = session_request(session, "members.renew", args, &reply)) != EXIT_OK)
        return code;
    JSON_FOR_EACH (result, json_object_get(reply, "results")) {
        if (options->form != OUTPUT_JSON)
            print_result(options, result);
        written_report(options, result, json_text(result, "id"));
        (void)json_array_append_new(
            ops, json_pack("{s:s, s:{s:n, s:O*}}", "id", json_text(result, "id"), "fields",
                           "expires", "status", json_object_get(result, "status_change")));
        (void)json_array_append(all, result);
    }
    (void)warnings_report_mirror(session, ops);
    return EXIT_OK;
}

static enum exit_code find_undated(struct session *session, json_t *ids)
{
    json_auto_t *args = json_pack("{s:s, s:b}", "by", "id", "undated", true);
    CLEANUP(pages_done) struct pages pages = pages_of(session, "members.list", args);

    while (pages_next(&pages))
        JSON_FOR_EACH (member, json_object_get(pages.reply, "members"))
            (void)json_array_append(ids, json_object_get(member, "id"));
    if (pages.code == EXIT_OK && json_array_size(ids) == 0)
        report_notice(session_options(session), "No member needs an end date.");
    return pages.code;
}

static enum exit_code exit_code_of(const json_t *results)
{
    size_t refused = 0;

    JSON_FOR_EACH (result, results)
        refused += !json_flag(result, "ok");
    if (refused == 0)
        return EXIT_OK;
    return refused == json_array_size(results) ? EXIT_FAILED : EXIT_DIFFERENCES;
}

COMMAND(members_renew, "members", "renew",
        "[ID...] [--undated] [--until DATE] [--years N] [--amount SUM] [--paid DATE] [--again]",
        "extend memberships and reactivate lapsed members", WORDS(0, INT_MAX),
        "Extends each membership by one year, counted from its expiry date. If the\n"
        "membership has ended or has no expiry date, the year starts today. A lapsed\n"
        "member becomes active. A renewal never shortens a membership, so it refuses an\n"
        "active member who never expires.\n"
        "\n"
        "If the chapter has a membership year (see members year), the new end date is\n"
        "the last day of such a year.\n"
        "\n"
        "  --undated     renew everyone whom members list --undated shows. First mark\n"
        "                the life members among them with members edit ID expires=life.\n"
        "  --until DATE  renew until this date instead\n"
        "  --years N     renew by N years instead\n"
        "  --amount SUM  note the amount paid, in the field renewal_note_amount\n"
        "  --paid DATE   note the date of the payment, in the field renewal_note_date\n"
        "  --again       renew even if the member got the same renewal within the last\n"
        "                24 hours. Without this option, repeating the command is safe.\n"
        "\n"
        "Examples:\n"
        "  chapterctl members renew ID\n"
        "  chapterctl members renew ID ID --until 2027-12-31\n",
        RULES({ "--until", "date", ARGUMENT_DATE }, { "--years", "years", ARGUMENT_COUNT },
              { "--amount", "amount", ARGUMENT_TEXT }, { "--paid", "paid", ARGUMENT_DATE },
              { "--again", "confirm", ARGUMENT_FLAG },
              { "--undated", "undated", ARGUMENT_FLAG }));

static enum exit_code run_members_renew(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const bool undated = json_flag(arguments.args, "undated");
    json_auto_t *results = json_array();
    json_auto_t *ids = json_array();
    enum exit_code code = EXIT_OK;

    if (undated == (arguments.word_count > 0)) {
        report_error(options, "chapterctl help members renew",
                     "give either the ids of members or --undated");
        return EXIT_USAGE;
    }
    for (int i = 0; i < arguments.word_count; i++) {
        if (!arguments_id(options, arguments.words[i]))
            return EXIT_USAGE;
        (void)json_array_append_new(ids, json_string(arguments.words[i]));
    }
    if (undated)
        code = find_undated(session, ids);
    for (size_t at = 0; at < json_array_size(ids) && code == EXIT_OK;
         at += CONTROL_RENEWALS_MAX)
        code = renew_some(session, arguments.args, ids, at, results);
    if (options->form == OUTPUT_JSON && (json_array_size(results) != 0 || code == EXIT_OK))
        print_json(stdout, results);
    return code == EXIT_OK ? exit_code_of(results) : code;
}

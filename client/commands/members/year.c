/* SPDX-License-Identifier: MPL-2.0 */
/* year.c - Implement `members year`, which shows and sets the chapter's membership year. */
#include <stdio.h>
#include <string.h>

#include "client/commands/answer.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"

static const char *origin_of(const json_t *year, const char *key)
{
    const char *from = json_text(year, key);

    return strcmp(from, "hq") == 0 ? " (inherited from HQ)"
           : from[0] != '\0'       ? " (set here)"
                                   : "";
}

static void print_year(const struct options *options, const json_t *year)
{
    const char *ends = json_text(year, "ends");
    const char *suggested = json_text(year, "suggested_ends");

    print_line("Memberships end on: %s%s", ends[0] != '\0' ? ends : "no common day",
               origin_of(year, "ends_from"));
    if (json_is_integer(json_object_get(year, "grace_days")))
        print_line("Grace period:       %lld %s%s", json_count(year, "grace_days"),
                   json_plural(year, "grace_days", "day", "days"),
                   origin_of(year, "grace_from"));
    else if (json_text(year, "grace_from")[0] == '\0')
        print_line("Grace period:       not chosen yet");
    else
        print_line("Grace period:       none%s", origin_of(year, "grace_from"));
    if (json_flag(year, "is_hq"))
        print_line("Also applies to:    chapters that inherit it, as new ones do by default");
    else if (json_text(year, "fee")[0] != '\0')
        print_line("Linked members pay: %s (set here)", json_text(year, "fee"));
    else
        print_line(
            "Linked members pay: HQ if they have an end date there, or else this chapter");
    if (ends[0] != '\0')
        print_line("A new member gets:  %s", json_text(year, "proposed"));
    JSON_FOR_EACH (day, json_object_get(year, "count_dates"))
        print_line(
            "Count date %s: %lld %s will have expired, of which %lld will still be active",
            json_text(day, "date"), json_count(day, "expired"),
            json_plural(day, "expired", "membership", "memberships"),
            json_count(day, "in_grace") + json_count(day, "waiting"));
    if (suggested[0] != '\0')
        report_notice(options,
                      "most memberships end on %s. To keep it so: %s members year ends=%s",
                      suggested, options->program, suggested);
}

COMMAND(members_year, "members", "year", "[FIELD=VALUE...]",
        "show or set the day on which memberships end", WORDS(0, 3),
        "  ends=MM-DD    the last day of the membership year. New and renewed\n"
        "                memberships end on it.\n"
        "  grace_days=N  keep expired members active for N days, from 0 to 365.\n"
        "  fee=WHO       who charges the members who joined at HQ: hq or chapter\n"
        "\n"
        "HQ must choose grace_days before it declares a count date. Each field can be\n"
        "none. A chapter inherits HQ's values with ends=hq and grace_days=hq.\n"
        "A field that you leave out stays as it is, and FIELD= clears it. Only fee\n"
        "changes end dates. Lapses follow a change from the next midnight (UTC).\n"
        "\n"
        "Example:\n"
        "  chapterctl members year ends=12-31 grace_days=30\n");

static enum exit_code run_members_year(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *fields = json_object();
    json_auto_t *change = json_pack("{s:O}", "fields", fields);
    json_auto_t *saved = NULL;
    json_auto_t *year = NULL;
    enum exit_code code = EXIT_OK;

    if (!arguments_fields(options, arguments.word_count, arguments.words, fields))
        return EXIT_USAGE;
    answer_as_number(fields, "grace_days");
    if (arguments.word_count != 0)
        code = session_request(session, "members.year_set", change, &saved);
    if (code != EXIT_OK ||
        (code = session_request(session, "members.year", arguments.args, &year)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, year);
    else
        print_year(options, year);
    if (strcmp(json_text(fields, "fee"), "chapter") == 0)
        report_notice(options, "linked members now lapse if this chapter's own end date for "
                               "them has passed. Renew them, or undo this with fee=none.");
    return EXIT_OK;
}

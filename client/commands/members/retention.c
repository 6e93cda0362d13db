/* SPDX-License-Identifier: MPL-2.0 */
/* retention.c - Implement `retention show`, `retention set` and `retention off`, for the rule
 * that erases former members. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "client/commands/command.h"
#include "client/commands/confirm.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/progress.h"
#include "client/output/report.h"
#include "client/session/list.h"

#define POLL_MS 50
#define YEARS_DIGITS_MAX 9

static const struct table_column columns[] = {
    { "ID", "id", NULL, 0, 0 },
    { "STATUS", "status", NULL, 0, 2 },
    { "ENDED", "ended", "the date from which the years count", 0, 0 },
    { "DUE", "due", "the first day on which the rule erases the member", 0, 1 },
    { "STATE", "state", "due, later, unconfirmed or in_transfer", 0, 3 },
    { "NAME", "name", NULL, COLUMN_SHRINKS, 0 }
};

/* Request the rule and its preview, with the members of all pages. */
static enum exit_code get_preview(struct list *members, json_t *args, json_t **out_preview)
{
    if (session_options(members->session)->form != OUTPUT_JSON) {
        members->sort[0] = "due";
        members->sort[1] = "name";
    }
    return list_fetch(members, "retention.show", args, "members", out_preview);
}

/* Print the first reply, but with the members of all pages. */
static enum exit_code print_preview_json(json_t *preview, struct list *members)
{
    char before = '{';
    const char *key;
    json_t *value;

    (void)json_object_del(preview, "cursor");
    json_object_foreach(preview, key, value)
    {
        printf("%c\"%s\":", before, key);
        before = ',';
        if (strcmp(key, "members") == 0) {
            if (list_print_array(members) != EXIT_OK)
                return members->code;
        } else if (!print_json_part(stdout, value)) {
            return report_temporary(session_options(members->session), NO_MEMORY);
        }
    }
    puts("}");
    return EXIT_OK;
}

static void print_rule(const json_t *rule)
{
    if (json_count(rule, "years") == 0) {
        print_line("The retention rule is off, so former members are kept.");
        return;
    }
    print_line("The retention rule erases former members after %lld %s. It has erased %lld %s "
               "since it was set.",
               json_count(rule, "years"), json_plural(rule, "years", "year", "years"),
               json_count(rule, "erased"), json_plural(rule, "erased", "member", "members"));
    if (json_text(rule, "blocked")[0] != '\0')
        print_advice(
            "", "It erases nobody at the moment, because %s. For details: chapterctl status",
            json_text(rule, "blocked"));
    if (json_flag(rule, "paused"))
        print_advice("",
                     "It is paused, because this node was recovered. To resume it: chapterctl "
                     "retention set %lld",
                     json_count(rule, "years"));
}

static void print_totals(const json_t *totals)
{
    print_line("After %lld %s, %lld former %s due to be erased today (%s).",
               json_count(totals, "years"), json_plural(totals, "years", "year", "years"),
               json_count(totals, "due"),
               json_plural(totals, "due", "member is", "members are"),
               json_text(totals, "date"));
    if (json_count(totals, "unconfirmed") != 0)
        print_advice("",
                     "%lld more %s entered with an old date, or before an upgrade. To confirm "
                     "the list and erase them: chapterctl retention set %lld",
                     json_count(totals, "unconfirmed"),
                     json_plural(totals, "unconfirmed", "was", "were"),
                     json_count(totals, "years"));
    if (json_count(totals, "in_transfer") != 0)
        print_line("%lld more %s kept during a transfer.", json_count(totals, "in_transfer"),
                   json_plural(totals, "in_transfer", "is", "are"));
    if (json_count(totals, "later") == 0)
        return;
    print_line("%lld former %s due later. The next date is %s, for %lld %s.",
               json_count(totals, "later"),
               json_plural(totals, "later", "member is", "members are"),
               json_text(totals, "next_date"), json_count(totals, "next_count"),
               json_plural(totals, "next_count", "member", "members"));
    print_line("To see from which date the years count: chapterctl help retention set");
}

static enum exit_code print_preview(const struct options *options, const json_t *preview,
                                    struct list *members)
{
    const json_t *totals = json_object_get(preview, "totals");
    const enum exit_code code = list_print(members, options, columns, COUNT_OF(columns));

    if (code == EXIT_OK && options->form != OUTPUT_CSV && totals != NULL)
        print_totals(totals);
    return code;
}

COMMAND(retention_show, "retention", "show", "[--years N] [--all]",
        "show which former members are due to be erased", COMMAND_READS, WORDS(0, 0),
        "Shows the rule that erases former members, who is due today, and when the\n"
        "next ones are due. It changes nothing.\n"
        "\n"
        "  --years N  preview a rule of N years\n"
        "  --all      also list the former members who are due later\n"
        "\n"
        "Example:\n"
        "  chapterctl retention show --years 3\n",
        RULES({ "--years", "years", ARGUMENT_COUNT }, { "--all", "all", ARGUMENT_FLAG }));

static enum exit_code run_retention_show(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    CLEANUP(list_done) struct list members = { .session = session };
    json_auto_t *preview = NULL;
    enum exit_code code;

    if ((code = get_preview(&members, arguments.args, &preview)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        return print_preview_json(preview, &members);
    if ((code = print_preview(options, preview, &members)) != EXIT_OK)
        return code;
    if (options->form != OUTPUT_CSV)
        print_rule(preview);
    if (json_object_get(preview, "totals") == NULL)
        report_notice(options, "To preview a rule: %s retention show --years N",
                      options->program);
    return code;
}

/* Wait until the rule has been applied.  The daemon continues even if this program exits. */
static enum exit_code follow(struct session *session, json_int_t due, json_t **rule)
{
    const struct timespec pause = { 0, POLL_MS * 1000000l };
    json_auto_t *args = json_pack("{s:b}", "brief", true);
    struct progress progress;
    enum exit_code code = EXIT_OK;

    progress_begin(&progress, session_options(session), "erasing", (uint64_t)due);
    while (code == EXIT_OK && json_flag(*rule, "running")) {
        progress_update(&progress, (uint64_t)json_count(*rule, "erased"));
        (void)nanosleep(&pause, NULL);
        json_decref(*rule);
        *rule = NULL;
        code = session_request(session, "retention.show", args, rule);
    }
    progress_end(&progress);
    return code;
}

static enum exit_code set_rule(struct session *session, json_t *args, json_int_t due)
{
    const struct options *options = session_options(session);
    json_auto_t *rule = NULL;
    enum exit_code code = session_request(session, "retention.set", args, &rule);

    if (code != EXIT_OK || (code = follow(session, due, &rule)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, rule);
    else
        print_rule(rule);
    if (json_count(rule, "years") != 0 && json_text(rule, "applied")[0] == '\0')
        report_warning(options,
                       "the rule is set, but the daemon could not finish erasing and will "
                       "continue later. To see why: %s status",
                       options->program);
    return EXIT_OK;
}

COMMAND(retention_set, "retention", "set", "YEARS",
        "erase former members after a number of years", WORDS(1, 1),
        "Erases lapsed members and members who have left, YEARS years after the\n"
        "membership ended. That is the expiry date, or the day on which the member left\n"
        "before it. The command shows who is due and asks first. The daemon then applies\n"
        "the rule every day. An erasure cannot be undone.\n"
        "\n"
        "Example:\n"
        "  chapterctl retention set 3\n");

static enum exit_code run_retention_set(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    CLEANUP(list_done) struct list members = { .session = session };
    json_auto_t *preview = NULL;
    json_auto_t *args = NULL;
    const json_t *totals;
    json_int_t years;
    size_t digits;
    enum exit_code code;

    digits = strspn(arguments.words[0], "0123456789");
    if (digits == 0 || digits > YEARS_DIGITS_MAX || arguments.words[0][digits] != '\0') {
        report_error(options, "chapterctl retention set 3",
                     "\"%s\" is not a whole number of years", arguments.words[0]);
        return EXIT_USAGE;
    }
    years = strtol(arguments.words[0], NULL, 10);
    (void)json_object_set_new(arguments.args, "years", json_integer(years));
    if ((code = get_preview(&members, arguments.args, &preview)) != EXIT_OK ||
        (options->form != OUTPUT_JSON &&
         (code = print_preview(options, preview, &members)) != EXIT_OK))
        return code;
    if (!confirm_ask(
            options,
            "The rule erases the members who are due from every node at once, and later "
            "ones on their date without asking. An erasure cannot be undone.",
            "Switch the rule on?"))
        return EXIT_FAILED;
    totals = json_object_get(preview, "totals");
    args = json_pack("{s:s,s:I}", "position", json_text(totals, "position"), "years", years);
    return set_rule(session, args, json_count(totals, "due"));
}

COMMAND(retention_off, "retention", "off", "", "stop erasing former members", WORDS(0, 0), "");

static enum exit_code run_retention_off(struct session *session, struct arguments arguments)
{
    (void)json_object_set_new(arguments.args, "years", json_integer(0));
    return set_rule(session, arguments.args, 0);
}

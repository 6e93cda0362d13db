/* SPDX-License-Identifier: MPL-2.0 */
/* voters.c - Implement `roll export` and `roll quorum`.
 *
 * The export reports every voter who does not get a ballot. */
#include "client/base/mailbox.h"
#include "client/commands/command.h"
#include "client/commands/days/day_classes.h"
#include "client/commands/days/day_notes.h"
#include "client/days/election.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/json_mp.h"
#include "client/session/session.h"
#include "proto/base/words.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* --- export ------------------------------------------------------------------------------- */

static void print_addresses(struct roll *roll)
{
    char address[MAILBOX_SIZE];

    for (struct roll_row row; roll->code == EXIT_OK && roll_next(roll, &row);) {
        if (row.reason != BALLOT)
            continue;
        roll->code = report_temporary(session_options(roll->session),
                                      mailbox_in_ascii(row.email, address));
        if (roll->code == EXIT_OK)
            puts(address);
    }
}

static void print_csv(struct roll *roll)
{
    const bool terminal = isatty(STDOUT_FILENO) == 1;
    char text[RECORD_SIZE_MAX];

    printf("number,id,kind,name,email%s\n", roll->all ? ",chapter,same_mailbox_as,home" : "");
    for (struct roll_row row; roll_next(roll, &row);) {
        const struct slice cells[] = { row.id, row.kind, row.name, row.email, row.chapter };

        printf("%" PRIu64, row.number);
        for (size_t i = 0; i < COUNT_OF(cells) - !roll->all; i++) {
            (void)slice_copy_text(cells[i], text, sizeof text);
            fputc(',', stdout);
            (terminal ? table_print_csv_field : table_print_csv_text)(stdout, text);
        }
        if (roll->all) {
            fputc(',', stdout);
            if (row.same_mailbox_as != 0)
                printf("%" PRIu64, row.same_mailbox_as);
            (void)slice_copy_text(row.home, text, sizeof text);
            printf(",%s", text);
        }
        fputc('\n', stdout);
    }
}

static void print_array(const struct options *options, struct roll *roll)
{
    static const char *const reasons[REASON_COUNT] = { [REMOVED] = "removed",
                                                       [DECEASED] = "deceased",
                                                       [OTHER_KIND] = "kind",
                                                       [NO_ADDRESS] = "no-address",
                                                       [REFUSED_ADDRESS] = "no-address",
                                                       [SHARED_MAILBOX] = "shared-mailbox" };
    const char *separator = "";

    fputc('[', stdout);
    for (struct roll_row row; roll->code == EXIT_OK && roll_next(roll, &row); separator = ",") {
        json_auto_t *member = json_mp_read(row.raw);

        if (roll->for_belenios && row.reason != BALLOT)
            json_set_text(member, "left_out", reasons[row.reason]);
        if (roll->all && row.same_mailbox_as != 0)
            json_set_count(member, "same_mailbox_as", row.same_mailbox_as);
        fputs(separator, stdout);
        roll->code =
            report_temporary(options, print_json_part(stdout, member) ? OK : NO_MEMORY);
    }
    if (roll->code == EXIT_OK)
        fputs("]\n", stdout);
}

/* Compare the federation's list with the signed numbers.  Return true if it is complete. */
static bool report_list(const struct options *options, const json_t *summary)
{
    const json_t *chapters = json_object_get(summary, "chapters");
    json_int_t signed_count = 0;
    json_int_t repeated = 0;
    json_int_t erased = 0;
    json_int_t deceased = 0;
    char deaths[40] = "";
    bool complete = true;

    JSON_FOR_EACH (row, chapters) {
        signed_count += json_count(row, "signed");
        repeated += json_count(row, "repeated");
        erased += json_count(row, "erased");
        deceased += json_count(row, "deceased");
        if (json_count(row, "found") == json_count(row, "signed") &&
            json_count(row, "uncertain") == 0 && !json_flag(row, "withholds"))
            continue;
        complete = false;
        if (json_flag(row, "withholds"))
            report_warning(options,
                           "%s withholds names or end dates, so the list lacks its %lld %s. "
                           "Ask it to run chapterctl roll export, and to send the file.",
                           json_text(row, "chapter"), json_count(row, "signed"),
                           json_plural(row, "signed", "voter", "voters"));
        else
            report_warning(
                options,
                "the count of %s has %lld %s, and HQ found %lld. Members who changed before HQ "
                "could note them: %lld. Check that part of the list with the chapter.",
                json_text(row, "chapter"), json_count(row, "signed"),
                json_plural(row, "signed", "voter", "voters"), json_count(row, "found"),
                json_count(row, "uncertain"));
    }
    if (deceased != 0)
        (void)snprintf(deaths, sizeof deaths, "%lld deceased, ", deceased);
    if (!json_flag(summary, "closed"))
        report_warning(options, "the date is not closed, so the list may still change");
    report_notice(
        options,
        "voters of all kinds: %lld signed, %lld repeated, %lld erased since, %s%lld listed",
        signed_count, repeated, erased, deaths, json_count(summary, "listed"));
    return complete;
}

static void warn_of(const struct options *options, const struct ballots *ballots,
                    enum reason reason, const char *one, const char *many)
{
    const size_t count = ballots->count[reason];

    if (count != 0)
        report_warning(options, "%zu %s (%s %s on the roll)", count,
                       words_plural(count, one, many), words_plural(count, "number", "numbers"),
                       ballots->numbers[reason]);
}

/* Say how the list differs from the voters that the quorum counts. */
static void report_ballots(const struct options *options, const struct roll *roll)
{
    const bool belenios = roll->for_belenios;
    const struct ballots *ballots = &roll->ballots;
    const uint64_t voters = roll->voters;
    const size_t others = ballots->count[OTHER_KIND];

    if (others != 0 && !roll->electorate.chosen)
        report_warning(
            options,
            "the list %s %zu %s. The quorum counts only individuals. If other kinds "
            "of members may vote, give the same --kind options to roll export and "
            "roll quorum.",
            belenios ? "leaves out" : "includes", others,
            words_plural(others, "organization or affiliate", "organizations or affiliates"));
    if (belenios && ballots->count[BALLOT] < voters)
        report_warning(options, "the quorum counts %" PRIu64 " %s%s, but the list has %zu %s",
                       voters, words_plural(voters, "voter", "voters"),
                       roll->all ? "" : " in this chapter", ballots->count[BALLOT],
                       words_plural(ballots->count[BALLOT], "address", "addresses"));
    if (roll->gone != 0)
        report_warning(options, "%" PRIu64 " %s been removed%s since the count", roll->gone,
                       words_plural(roll->gone, "voter has", "voters have"),
                       roll->all ? "" : ", erased or transferred");
    warn_of(options, ballots, DECEASED, "voter has died, and gets no ballot",
            "voters have died, and get no ballot");
    if (roll->all && ballots->count[NO_ADDRESS] != 0)
        report_warning(
            options,
            "without an e-mail address, HQ cannot tell whether a voter is in two chapters");
    if (belenios || roll->all)
        warn_of(options, ballots, NO_ADDRESS, "voter has no usable e-mail address",
                "voters have no usable e-mail address");
    warn_of(options, ballots, REFUSED_ADDRESS,
            "voter has an e-mail address that Belenios refuses",
            "voters have an e-mail address that Belenios refuses");
    if (ballots->count[REFUSED_ADDRESS] != 0)
        report_notice(options,
                      "Before the @, Belenios takes only ASCII letters, digits and the "
                      "characters . _ %% + -. The domain must end in ASCII letters. Enter "
                      "another address for these voters, and export again.");
    warn_of(options, ballots, SHARED_MAILBOX, "voter has the same mailbox as an earlier voter",
            "voters have the same mailbox as an earlier voter");
}

static enum exit_code print_roll(const struct options *options, struct roll *roll)
{
    const bool addresses = roll->for_belenios && options->form != OUTPUT_JSON;

    if (addresses)
        print_addresses(roll);
    else if (options->form == OUTPUT_JSON)
        print_array(options, roll);
    else
        print_csv(roll);
    if (roll->code != EXIT_OK)
        return roll->code;
    report_ballots(options, roll);
    day_note_expired_voters(options, election_expired(&roll->electorate, roll->figures));
    return (roll->all && !report_list(options, roll->summary)) ||
                   (addresses && roll->ballots.count[BALLOT] < roll->voters)
               ? EXIT_DIFFERENCES
               : EXIT_OK;
}

COMMAND(roll_export, "roll", "export", "DATE [--all] [--for plain|belenios] [--kind K...]",
        "list the eligible voters for an election", WORDS(1, 1),
        "Lists the members who were active and had a vote on the election's count date\n"
        "(the voter roll), with their current names and e-mail addresses. Warnings say\n"
        "how the list differs from the members that the quorum counts.\n"
        "\n"
        "  --all         list the voters of all chapters, each person once (HQ)\n"
        "  --for FORMAT  choose the format: plain (CSV, the default) or belenios (one\n"
        "                e-mail address per line, for the Belenios voting system)\n"
        "  --kind K      list the members of this kind. Repeat the option for each\n"
        "                kind. By default, belenios lists individuals and plain lists\n"
        "                all kinds.\n"
        "\n"
        "Example:\n"
        "  chapterctl roll export 2027-09-15 > voters.csv\n",
        RULES({ "--all", "all", ARGUMENT_FLAG }, { "--for", "for", ARGUMENT_TEXT },
              { "--kind", "kinds", ARGUMENT_LIST }));

static enum exit_code run_roll_export(struct session *session, struct arguments arguments)
{
    struct options options = *session_options(session);
    json_auto_t *args = json_object();
    CLEANUP(roll_done) struct roll roll = { .figures = NULL };
    const char *form;
    enum exit_code code;

    if (!arguments_date(&options, arguments.words[0], args))
        return EXIT_USAGE;
    form = json_text(arguments.args, "for");
    if (form[0] != '\0' && strcmp(form, "plain") != 0 && strcmp(form, "belenios") != 0) {
        report_error(&options, "use --for plain or --for belenios",
                     "\"%s\" is not a known format for a voter roll", form);
        return EXIT_USAGE;
    }
    if ((code = roll_read(session, arguments.words[0], arguments.args, &roll)) != EXIT_OK)
        return code;
    if (options.form != OUTPUT_JSON)
        options.form = OUTPUT_CSV;
    return print_roll(&options, &roll);
}

/* --- quorum ------------------------------------------------------------------------------- */

static void print_quorum(const struct options *options, const struct electorate *electorate,
                         const json_t *day, const json_t *result)
{
    const json_t *without = json_object_get(result, "without_roll");
    const json_t *doubted = json_object_get(result, "roll_in_doubt");
    const json_t *list = json_object_get(day, "voter_list");
    const bool at_most = json_flag(result, "at_most");

    print_line("the quorum is %s%lld of %s %lld %s on %s", at_most ? "at most " : "",
               json_count(result, "quorum"), at_most ? "at most" : "the",
               json_count(result, "voters"), json_plural(result, "voters", "voter", "voters"),
               json_text(result, "date"));
    if (list != NULL)
        (void)report_list(options, list);
    else
        print_line("only HQ's list of the voters of an election has each person once");
    day_note_no_vote(options, day);
    day_note_without_classes(options, day);
    day_note_expired_voters(options, election_expired(electorate, day));
    day_note_unknown(options, day);
    day_note_groups(options, day);
    day_note_closed_twice(options, day);
    if (strcmp(json_text(day, "for"), "election") != 0) {
        if (day_has_classes(day))
            print_line("this date is not for an election, so every class is included");
        return;
    }
    for (size_t i = 0; i < json_array_size(without); i++)
        print_line("%s is included in this figure but has no voter roll, so its members cannot "
                   "get proofs",
                   json_string_value(json_array_get(without, i)));
    for (size_t i = 0; i < json_array_size(doubted); i++)
        print_line("%s may have lost its voter roll in a recovery after the count, but is "
                   "included in this figure. To find out, ask it to run chapterctl status.",
                   json_string_value(json_array_get(doubted, i)));
}

COMMAND(roll_quorum, "roll", "quorum", "DATE SHARE [--kind K...]",
        "compute the quorum for an election", COMMAND_READS, WORDS(2, 2),
        "Computes SHARE of the individual members who had a vote on a count date, rounded\n"
        "up. SHARE is a percentage such as 10% or a fraction such as 2/3. HQ must have\n"
        "closed the date. At HQ, each person counts once. A chapter cannot see who is in\n"
        "two chapters, so it gives an upper limit.\n"
        "\n"
        "  --kind K  count the members of this kind instead. Repeat the option for each\n"
        "            kind that may vote.\n"
        "\n"
        "Example:\n"
        "  chapterctl roll quorum 2027-09-15 1/3\n",
        RULES({ "--kind", "kinds", ARGUMENT_LIST }));

static enum exit_code run_roll_quorum(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *args = json_object();
    json_auto_t *result = NULL;
    json_auto_t *day = NULL;
    struct electorate electorate;
    struct share share = { 0, 1 };
    enum exit_code code;

    if (!arguments_date(options, arguments.words[0], args) ||
        !share_read(options, arguments.words[1], &share) ||
        !electorate_read(options, arguments.args, &electorate))
        return EXIT_USAGE;
    if ((code = election_get_day(session, arguments.words[0], &day)) != EXIT_OK)
        return code;
    result = election_quorum(&electorate, day, share);
    day_fetch_labels(session, day);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_quorum(options, &electorate, day, result);
    return EXIT_OK;
}

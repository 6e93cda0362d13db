/* SPDX-License-Identifier: MPL-2.0 */
/* voters.c - Implement `roll export` and `roll quorum`.
 *
 * The export reports every voter who does not get a ballot. */
#include "client/commands/command.h"
#include "client/commands/days/day_classes.h"
#include "client/commands/days/day_notes.h"
#include "client/days/election.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/session.h"
#include "proto/base/text_key.h"
#include "proto/base/words.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* --- export ------------------------------------------------------------------------------- */

static enum exit_code print_addresses(struct list *members)
{
    char address[RECORD_SIZE_MAX];
    const json_t *member;

    while ((member = list_next(members)) != NULL) {
        if (json_object_get(member, "left_out") != NULL)
            continue;
        (void)slice_copy_text(text_trim(slice_of_text(json_text(member, "email"))), address,
                              sizeof address);
        print_escaped(stdout, address);
        fputc('\n', stdout);
    }
    return members->code;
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

/* Say how the list differs from the voters that the quorum counts for this chapter. */
static void report_ballots(const struct options *options, const struct electorate *electorate,
                           const struct roll *roll, bool belenios)
{
    const struct ballots *ballots = &roll->ballots;
    const uint64_t voters = roll->voters;
    const size_t others = ballots->count[OTHER_KIND];

    if (others != 0 && !electorate->chosen)
        report_warning(
            options,
            "the list %s %zu %s. The quorum counts only individuals. If other kinds "
            "of members may vote, give the same --kind options to roll export and "
            "roll quorum.",
            belenios ? "leaves out" : "includes", others,
            words_plural(others, "organization or affiliate", "organizations or affiliates"));
    if (belenios && ballots->count[BALLOT] < voters)
        report_warning(options,
                       "the quorum counts %" PRIu64
                       " %s in this chapter, but the list has %zu %s",
                       voters, words_plural(voters, "voter", "voters"), ballots->count[BALLOT],
                       words_plural(ballots->count[BALLOT], "address", "addresses"));
    if (roll->gone != 0)
        report_warning(options,
                       "%" PRIu64 " %s been removed, erased or transferred since the count",
                       roll->gone, words_plural(roll->gone, "voter has", "voters have"));
    if (belenios)
        warn_of(options, ballots, NO_ADDRESS, "voter has no usable e-mail address",
                "voters have no usable e-mail address");
    warn_of(options, ballots, SHARED_MAILBOX, "voter has the same mailbox as an earlier voter",
            "voters have the same mailbox as an earlier voter");
}

static enum exit_code print_roll(const struct options *options,
                                 const struct electorate *electorate, struct roll *roll,
                                 bool belenios)
{
    static const struct table_column columns[] = { { "NUMBER", "number", NULL, 0, 0 },
                                                   { "ID", "id", NULL, 0, 0 },
                                                   { "KIND", "kind", NULL, 0, 0 },
                                                   { "NAME", "name", NULL, 0, 0 },
                                                   { "EMAIL", "email", NULL, 0, 0 } };
    const bool addresses = belenios && options->form != OUTPUT_JSON;
    const enum exit_code code =
        addresses ? print_addresses(&roll->members)
                  : list_print(&roll->members, options, columns, COUNT_OF(columns));

    if (code != EXIT_OK)
        return code;
    report_ballots(options, electorate, roll, belenios);
    day_note_expired(options, roll->day, roll->figures);
    return addresses && roll->ballots.count[BALLOT] < roll->voters ? EXIT_DIFFERENCES : EXIT_OK;
}

COMMAND(roll_export, "roll", "export", "DATE [--for plain|belenios] [--kind K...]",
        "list this chapter's eligible voters for an election", WORDS(1, 1),
        "Lists the members who were active and had a vote on the election's count date\n"
        "(the voter roll), with their current names and e-mail addresses. Warnings say\n"
        "how the list differs from the members that the quorum counts.\n"
        "\n"
        "  --for FORMAT  choose the format: plain (CSV, the default) or belenios (one\n"
        "                e-mail address per line, for the Belenios voting system)\n"
        "  --kind K      list the members of this kind. Repeat the option for each\n"
        "                kind. By default, belenios lists individuals and plain lists\n"
        "                all kinds.\n"
        "\n"
        "Example:\n"
        "  chapterctl roll export 2027-09-15 > voters.csv\n",
        RULES({ "--for", "for", ARGUMENT_TEXT }, { "--kind", "kinds", ARGUMENT_LIST }));

static enum exit_code run_roll_export(struct session *session, struct arguments arguments)
{
    struct options options = *session_options(session);
    json_auto_t *args = json_object();
    CLEANUP(roll_done) struct roll roll = { .figures = NULL };
    struct electorate electorate;
    const char *form;
    bool belenios;
    enum exit_code code;

    if (!arguments_date(&options, arguments.words[0], args) ||
        !electorate_read(&options, arguments.args, &electorate))
        return EXIT_USAGE;
    form = json_text(arguments.args, "for");
    if (form[0] != '\0' && strcmp(form, "plain") != 0 && strcmp(form, "belenios") != 0) {
        report_error(&options, "use --for plain or --for belenios",
                     "\"%s\" is not a known format for a voter roll", form);
        return EXIT_USAGE;
    }
    belenios = strcmp(form, "belenios") == 0;
    if ((code = roll_read(session, arguments.words[0], &electorate, belenios, &roll)) !=
        EXIT_OK)
        return code;
    if (options.form != OUTPUT_JSON)
        options.form = OUTPUT_CSV;
    return print_roll(&options, &electorate, &roll, belenios);
}

/* --- quorum ------------------------------------------------------------------------------- */

static void print_quorum(const struct options *options, const struct electorate *electorate,
                         const json_t *day, const json_t *result)
{
    const json_t *without = json_object_get(result, "without_roll");
    const json_t *doubted = json_object_get(result, "roll_in_doubt");

    print_line("the quorum is %lld of the %lld %s counted on %s", json_count(result, "quorum"),
               json_count(result, "voters"),
               electorate->chosen ||
                       json_count(result, "voters") != json_count(result, "individuals")
                   ? json_plural(result, "voters", "voter", "voters")
                   : json_plural(result, "voters", "individual", "individuals"),
               json_text(result, "date"));
    day_note_linked(options, day);
    day_note_no_vote(options, day);
    day_note_without_classes(options, day);
    day_note_expired(options, day, json_object_get(day, "chapters"));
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
                   "included in this figure. Only that node can tell, with chapterctl status.",
                   json_string_value(json_array_get(doubted, i)));
    report_notice(options,
                  "A person who joined two chapters directly is counted twice. This node "
                  "cannot check that other chapters still have their rolls. At each chapter, "
                  "chapterctl roll export %s --for belenios reports the voters who would get "
                  "no ballot.",
                  json_text(result, "date"));
}

COMMAND(roll_quorum, "roll", "quorum", "DATE SHARE [--kind K...]",
        "compute the quorum for an election", COMMAND_READS, WORDS(2, 2),
        "Computes SHARE of the individual members who had a vote on a count date, rounded\n"
        "up. SHARE is a percentage such as 10% or a fraction such as 2/3. HQ must have\n"
        "closed the date.\n"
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
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_quorum(options, &electorate, day, result);
    return EXIT_OK;
}

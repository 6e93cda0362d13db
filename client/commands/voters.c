/* SPDX-License-Identifier: MPL-2.0 */
/* voters.c - Implement `roll export` and `roll quorum`.
 *
 * Both commands take the same kinds of members as voters, so that a quorum is a share of the
 * people who get a ballot.  The export reports every voter who does not get one. */
#include "client/base/mailbox.h"
#include "client/base/money.h"
#include "client/commands/answer.h"
#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/commands/day_notes.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/session.h"
#include "proto/tally.h"
#include "proto/text_key.h"
#include "proto/words.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))
#define DIGITS "0123456789"
#define FRACTION_DIGITS_MAX 6
#define NUMBERS_SHOWN 20

/* --- who votes ---------------------------------------------------------------------------- */

struct electorate {
    bool votes[KIND_COUNT];
    bool chosen; /* by --kind; otherwise only individuals vote */
};

/* The keys of a count date's figures. */
static const char *const plurals[KIND_COUNT] = { [KIND_INDIVIDUAL] = "individuals",
                                                 [KIND_ORGANIZATION] = "organizations",
                                                 [KIND_AFFILIATE] = "affiliates" };

static bool read_electorate(const struct options *options, const json_t *args,
                            struct electorate *out)
{
    const json_t *kinds = json_object_get(args, "kinds");

    *out = (struct electorate){ .chosen = json_array_size(kinds) != 0 };
    out->votes[KIND_INDIVIDUAL] = !out->chosen;
    for (size_t i = 0; i < json_array_size(kinds); i++) {
        const char *name = json_string_value(json_array_get(kinds, i));
        const enum member_kind kind = member_kind_of(slice_of_text(name));

        if (kind == KIND_NONE) {
            report_error(
                options, "--kind individual --kind organization",
                "\"%s\" is not a kind of member (individual, organization or affiliate)", name);
            return false;
        }
        out->votes[kind] = true;
    }
    return true;
}

/* Count the voters in the figures of a count date or of one chapter. */
static uint64_t voters_in(const struct electorate *electorate, const json_t *figures)
{
    uint64_t count = 0;

    for (int kind = KIND_INDIVIDUAL; kind < KIND_COUNT; kind++)
        if (electorate->votes[kind])
            count += (uint32_t)json_count(figures, plurals[kind]);
    return count;
}

static const json_t *find_chapter(const json_t *day, const char *code)
{
    const json_t *chapters = json_object_get(day, "chapters");

    for (size_t i = 0; i < json_array_size(chapters); i++)
        if (strcmp(json_text(json_array_get(chapters, i), "chapter"), code) == 0)
            return json_array_get(chapters, i);
    return NULL;
}

/* --- export ------------------------------------------------------------------------------- */

enum reason { BALLOT, REMOVED, OTHER_KIND, NO_ADDRESS, SHARED_MAILBOX, REASON_COUNT };

/* The places on a roll, grouped by the reason why they get no ballot. */
struct ballots {
    size_t count[REASON_COUNT];
    char numbers[REASON_COUNT][NUMBERS_SHOWN * 24];
};

/* Decide whether a member gets a ballot.  `seen` holds the mailboxes that have one.  Returns
 * REASON_COUNT if memory runs out. */
static enum reason reason_of(const struct electorate *electorate, const json_t *member,
                             json_t *seen)
{
    const enum member_kind kind = member_kind_of(slice_of_text(json_text(member, "kind")));
    const char *email = json_text(member, "email");
    char name[24];
    uint64_t key;

    if (kind == KIND_NONE)
        return REMOVED;
    if (!electorate->votes[kind])
        return OTHER_KIND;
    /* Belenios reads anything after a comma as a login and a weight. */
    if (email[0] == '\0' || strchr(email, ',') != NULL)
        return NO_ADDRESS;
    if (!mailbox_key(slice_of_text(email), &key))
        return REASON_COUNT;
    (void)snprintf(name, sizeof name, "%" PRIx64, key);
    if (json_object_get(seen, name) != NULL)
        return SHARED_MAILBOX;
    return json_object_set_new(seen, name, json_true()) == 0 ? BALLOT : REASON_COUNT;
}

static void add_number(struct ballots *ballots, enum reason reason, json_int_t number)
{
    char *end = strchr(ballots->numbers[reason], '\0');
    const size_t left = sizeof ballots->numbers[0] - (size_t)(end - ballots->numbers[reason]);
    const size_t before = ballots->count[reason]++;

    if (before < NUMBERS_SHOWN)
        (void)snprintf(end, left, "%s%" JSON_INTEGER_FORMAT, before == 0 ? "" : ", ", number);
    else if (before == NUMBERS_SHOWN)
        (void)snprintf(end, left, " and more; --json lists all");
}

/* Count the ballots, and append the members to be printed to `listed`.  For Belenios, set
 * "left_out" in each member who gets no ballot.  Returns false if memory runs out. */
static bool sort_members(const struct electorate *electorate, const json_t *members,
                         bool belenios, json_t *listed, struct ballots *out)
{
    static const char *const names[REASON_COUNT] = { [REMOVED] = "removed",
                                                     [OTHER_KIND] = "kind",
                                                     [NO_ADDRESS] = "no-address",
                                                     [SHARED_MAILBOX] = "shared-mailbox" };
    json_auto_t *seen = json_object();

    memset(out, 0, sizeof *out);
    for (size_t i = 0; i < json_array_size(members); i++) {
        json_t *member = json_array_get(members, i);
        const enum reason reason = reason_of(electorate, member, seen);

        if (reason == REASON_COUNT)
            return false;
        add_number(out, reason, json_count(member, "number"));
        if (reason == OTHER_KIND && electorate->chosen)
            continue;
        if ((belenios && reason != BALLOT &&
             json_object_set_new(member, "left_out", json_string(names[reason])) != 0) ||
            json_array_append(listed, member) != 0)
            return false;
    }
    return true;
}

static void print_addresses(const json_t *members)
{
    char address[RECORD_SIZE_MAX];

    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);

        if (json_object_get(member, "left_out") != NULL)
            continue;
        (void)slice_copy_text(text_trim(slice_of_text(json_text(member, "email"))), address,
                              sizeof address);
        print_escaped(stdout, address);
        fputc('\n', stdout);
    }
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

/* Say how the list differs from the `voters` that the quorum counts for this chapter.  The roll
 * does not show the kind of a removed member, so only the tally tells how many were voters. */
static void report_ballots(const struct options *options, const struct electorate *electorate,
                           const struct ballots *ballots, uint64_t voters, bool belenios)
{
    const size_t others = ballots->count[OTHER_KIND];
    const size_t present =
        ballots->count[BALLOT] + ballots->count[NO_ADDRESS] + ballots->count[SHARED_MAILBOX];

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
    if (present < voters)
        report_warning(
            options, "%" PRIu64 " %s been removed, erased or transferred since the count",
            voters - present, words_plural(voters - present, "voter has", "voters have"));
    if (belenios)
        warn_of(options, ballots, NO_ADDRESS, "voter has no usable e-mail address",
                "voters have no usable e-mail address");
    warn_of(options, ballots, SHARED_MAILBOX, "voter has the same mailbox as an earlier voter",
            "voters have the same mailbox as an earlier voter");
}

/* Get a list with this chapter's figures for the count date. */
static enum exit_code get_own_figures(struct session *session, const char *date,
                                      json_t *out_list)
{
    json_auto_t *args = json_pack("{ss}", "date", date);
    json_auto_t *nothing = json_object();
    json_auto_t *status = NULL;
    json_auto_t *day = NULL;
    enum exit_code code;

    if ((code = session_request(session, "days.show", args, &day)) != EXIT_OK ||
        (code = session_request(session, "status", nothing, &status)) != EXIT_OK)
        return code;
    (void)json_array_append_new(
        out_list, json_deep_copy(find_chapter(
                      day, json_text(json_object_get(status, "node"), "chapter"))));
    return EXIT_OK;
}

static enum exit_code print_roll(const struct options *options,
                                 const struct electorate *electorate, const json_t *members,
                                 const json_t *figures, bool belenios)
{
    static const struct table_column columns[] = { { "NUMBER", "number", NULL, 0, 0 },
                                                   { "ID", "id", NULL, 0, 0 },
                                                   { "KIND", "kind", NULL, 0, 0 },
                                                   { "NAME", "name", NULL, 0, 0 },
                                                   { "EMAIL", "email", NULL, 0, 0 } };
    const uint64_t voters = voters_in(electorate, json_array_get(figures, 0));
    json_auto_t *listed = json_array();
    enum exit_code code = EXIT_OK;
    struct ballots ballots;

    if (!sort_members(electorate, members, belenios, listed, &ballots)) {
        report_error(options, "run the command again", "out of memory");
        return EXIT_FAILED;
    }
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, listed);
    } else if (belenios) {
        print_addresses(listed);
        code = ballots.count[BALLOT] < voters ? EXIT_DIFFERENCES : EXIT_OK;
    } else {
        code = table_print_objects(options, columns, COUNT_OF(columns), listed);
    }
    report_ballots(options, electorate, &ballots, voters, belenios);
    day_note_expired(options, figures);
    return code;
}

enum exit_code command_roll_export(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = { { "--for", "for", ARGUMENT_TEXT },
                                                  { "--kind", "kinds", ARGUMENT_LIST } };
    struct options options = *session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *args = json_object();
    json_auto_t *figures = json_array();
    json_auto_t *members = NULL;
    struct electorate electorate;
    const char *form;
    enum exit_code code;

    if (!arguments_parse(&options, argc, argv, rules, COUNT_OF(rules), 1, 1, &arguments) ||
        !arguments_date(&options, arguments.words[0], args) ||
        !read_electorate(&options, arguments.args, &electorate))
        return EXIT_USAGE;
    form = json_text(arguments.args, "for");
    if (form[0] != '\0' && strcmp(form, "plain") != 0 && strcmp(form, "belenios") != 0) {
        report_error(&options, "use --for plain or --for belenios",
                     "\"%s\" is not a known format for a voter roll", form);
        return EXIT_USAGE;
    }
    if ((code = answer_gather(session, "roll.list", args, "members", &members)) != EXIT_OK ||
        (code = get_own_figures(session, arguments.words[0], figures)) != EXIT_OK)
        return code;
    if (options.form != OUTPUT_JSON)
        options.form = OUTPUT_CSV;
    return print_roll(&options, &electorate, members, figures, strcmp(form, "belenios") == 0);
}

/* --- quorum ------------------------------------------------------------------------------- */

struct share {
    int64_t numerator, denominator;
};

static bool parse_fraction(const char *word, struct share *out)
{
    const size_t above = strspn(word, DIGITS);
    const char *below = word + above + (word[above] == '/');

    if (word[above] != '/' || above > FRACTION_DIGITS_MAX ||
        strlen(below) > FRACTION_DIGITS_MAX || below[strspn(below, DIGITS)] != '\0')
        return false;
    *out = (struct share){ strtol(word, NULL, 10), strtol(below, NULL, 10) };
    return true;
}

/* Parse "10%" or "33.34" into hundredths of a percent, in the same way as cents. */
static bool parse_percent(const char *word, struct share *out)
{
    const size_t size = strcspn(word, "%");
    char number[16];

    out->denominator = 10000;
    return strlen(word) <= size + 1 &&
           slice_copy_text(slice_of(word, size), number, sizeof number) &&
           money_parse(number, "EUR", &out->numerator);
}

static bool read_share(const struct options *options, const char *word, struct share *out)
{
    if ((parse_fraction(word, out) || parse_percent(word, out)) && out->numerator > 0 &&
        out->numerator <= out->denominator)
        return true;
    report_error(options, "use a percentage such as 10% or 12.5%, or a fraction such as 1/3",
                 "\"%s\" is not a share above 0%% and at most 100%%", word);
    return false;
}

static json_t *quorum_of(const struct electorate *electorate, const json_t *day,
                         struct share share)
{
    const json_t *chapters = json_object_get(day, "chapters");
    const json_int_t voters = (json_int_t)voters_in(electorate, day);
    json_t *without = json_array();
    uint64_t expired = 0;

    for (size_t i = 0; i < json_array_size(chapters); i++) {
        const json_t *chapter = json_array_get(chapters, i);

        if (json_text(chapter, "roll")[0] == '\0')
            (void)json_array_append_new(without, json_string(json_text(chapter, "chapter")));
        if (json_text(chapter, "counted_by")[0] != '\0')
            expired += (uint32_t)json_count(chapter, "lapses_waiting");
    }
    return json_pack("{sssIsIsosIsIsO?}", "date", json_text(day, "date"), "individuals",
                     json_count(day, "individuals"), "quorum",
                     (voters * share.numerator + share.denominator - 1) / share.denominator,
                     "without_roll", without, "voters", voters, "lapses_waiting",
                     (json_int_t)expired, "lapses_unknown",
                     json_object_get(day, "lapses_unknown"));
}

static json_t *rolls_in_doubt(const json_t *day)
{
    const json_t *chapters = json_object_get(day, "chapters");
    json_t *codes = json_array();

    for (size_t i = 0; i < json_array_size(chapters); i++) {
        const json_t *chapter = json_array_get(chapters, i);

        if (json_is_true(json_object_get(chapter, "roll_in_doubt")))
            (void)json_array_append(codes, json_object_get(chapter, "chapter"));
    }
    return codes;
}

static void print_quorum(const struct options *options, const struct electorate *electorate,
                         const json_t *day, const json_t *result)
{
    const json_t *without = json_object_get(result, "without_roll");
    const json_t *doubted = json_object_get(result, "roll_in_doubt");

    print_line("the quorum is %" JSON_INTEGER_FORMAT " of the %" JSON_INTEGER_FORMAT
               " %s counted on %s",
               json_count(result, "quorum"), json_count(result, "voters"),
               electorate->chosen ? json_plural(result, "voters", "voter", "voters")
                                  : json_plural(result, "voters", "individual", "individuals"),
               json_text(result, "date"));
    day_note_expired(options, json_object_get(day, "chapters"));
    day_note_unknown(options, day);
    day_note_groups(options, day);
    day_note_closed_twice(options, day);
    if (strcmp(json_text(day, "for"), "election") != 0)
        return;
    for (size_t i = 0; i < json_array_size(without); i++)
        print_line("%s is included in this figure but has no voter roll, so its members cannot "
                   "get proofs",
                   json_string_value(json_array_get(without, i)));
    for (size_t i = 0; i < json_array_size(doubted); i++)
        print_line("%s may have lost its voter roll in a recovery after the count, but is "
                   "included in this figure. Only that node can tell, with chapterctl status.",
                   json_string_value(json_array_get(doubted, i)));
    report_notice(options,
                  "A member of two chapters is counted twice. This node cannot check that "
                  "other chapters still have their rolls. At each chapter, chapterctl roll "
                  "export %s --for belenios reports the voters who would get no ballot.",
                  json_text(result, "date"));
}

enum exit_code command_roll_quorum(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rule = { "--kind", "kinds", ARGUMENT_LIST };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_auto_t *args = json_object();
    json_auto_t *result = NULL;
    json_auto_t *day = NULL;
    struct electorate electorate;
    struct share share = { 0, 1 };
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, &rule, 1, 2, 2, &arguments) ||
        !arguments_date(options, arguments.words[0], args) ||
        !read_share(options, arguments.words[1], &share) ||
        !read_electorate(options, arguments.args, &electorate))
        return EXIT_USAGE;
    if ((code = session_request(session, "days.show", args, &day)) != EXIT_OK)
        return code;
    if (!json_is_true(json_object_get(day, "closed"))) {
        report_error(options, "run chapterctl days close DATE at HQ",
                     "%s is not closed yet, so its figures may still change",
                     arguments.words[0]);
        return EXIT_FAILED;
    }
    result = quorum_of(&electorate, day, share);
    (void)json_object_set_new(result, "roll_in_doubt", rolls_in_doubt(day));
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_quorum(options, &electorate, day, result);
    return EXIT_OK;
}

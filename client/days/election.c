/* SPDX-License-Identifier: MPL-2.0 */
/* election.c - Decide who votes, read this chapter's voter roll and compute a quorum. */
#include "client/days/election.h"

#include "client/base/mailbox.h"
#include "client/base/money.h"
#include "client/base/sorter.h"
#include "client/output/json.h"
#include "client/output/report.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"
#define FRACTION_DIGITS_MAX 6

/* --- who votes ---------------------------------------------------------------------------- */

/* The keys of a count date's figures. */
static const char *const plurals[KIND_COUNT] = { [KIND_INDIVIDUAL] = "individuals",
                                                 [KIND_ORGANIZATION] = "organizations",
                                                 [KIND_AFFILIATE] = "affiliates" };

bool electorate_read(const struct options *options, const json_t *args, struct electorate *out)
{
    const json_t *kinds = json_object_get(args, "kinds");

    *out = (struct electorate){ .chosen = json_array_size(kinds) != 0 };
    out->votes[KIND_INDIVIDUAL] = !out->chosen;
    for (size_t i = 0; i < json_array_size(kinds); i++) {
        const json_t *item = json_array_get(kinds, i);
        const char *name = json_is_string(item) ? json_string_value(item) : "";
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
    const json_t *voters = json_object_get(figures, "voters"); /* older daemons send none */
    uint64_t count = 0;

    for (int kind = KIND_INDIVIDUAL; kind < KIND_COUNT; kind++)
        if (electorate->votes[kind])
            count += (uint32_t)json_count(voters != NULL ? voters : figures, plurals[kind]);
    return count;
}

bool election_omits_expired(const json_t *day, const json_t *chapter)
{
    return json_flag(day, "paid_up") && json_is_array(json_object_get(chapter, "classes"));
}

static const json_t *find_chapter(const json_t *day, const char *code)
{
    const json_t *chapters = json_object_get(day, "chapters");

    for (size_t i = 0; i < json_array_size(chapters); i++)
        if (strcmp(json_text(json_array_get(chapters, i), "chapter"), code) == 0)
            return json_array_get(chapters, i);
    return NULL;
}

/* --- the roll ----------------------------------------------------------------------------- */

/* Decide whether a member gets a ballot, unless an earlier voter has the same mailbox. */
static enum reason reason_of(const struct electorate *electorate, const json_t *member)
{
    const enum member_kind kind = member_kind_of(slice_of_text(json_text(member, "kind")));
    const char *email = json_text(member, "email");

    if (kind == KIND_NONE)
        return REMOVED;
    if (!electorate->votes[kind])
        return OTHER_KIND;
    /* Belenios reads anything after a comma as a login and a weight. */
    if (email[0] == '\0' || strchr(email, ',') != NULL)
        return NO_ADDRESS;
    return BALLOT;
}

/* Collect the numbers of the voters whose mailbox an earlier voter has. */
static enum status find_sharing(const struct electorate *electorate, struct list *members,
                                struct sorter *sharing)
{
    CLEANUP(sorter_free) struct sorter *by_mailbox = NULL;
    enum status status = sorter_new(SORTER_MEMORY, &by_mailbox);
    struct sort_record last = { 0 }; /* numbers start at 1 */
    struct sort_record voter = { 0 };
    const json_t *member;

    while (status == OK && (member = list_next(members)) != NULL) {
        voter.value = (uint64_t)json_count(member, "number");
        if (reason_of(electorate, member) == BALLOT)
            status = mailbox_key(slice_of_text(json_text(member, "email")), &voter.high)
                         ? sorter_add(by_mailbox, voter)
                         : NO_MEMORY;
    }
    for (; status == OK && (status = sorter_next(by_mailbox, &voter)) == OK; last = voter)
        if (last.value != 0 && last.high == voter.high)
            status = sorter_add(sharing, (struct sort_record){ .value = voter.value });
    return status == NOT_FOUND ? OK : status;
}

static void add_number(struct ballots *ballots, enum reason reason, json_int_t number)
{
    char *end = strchr(ballots->numbers[reason], '\0');
    const size_t left = sizeof ballots->numbers[0] - (size_t)(end - ballots->numbers[reason]);
    const size_t before = ballots->count[reason]++;

    if (before < NUMBERS_SHOWN)
        (void)snprintf(end, left, "%s%lld", before == 0 ? "" : ", ", number);
    else if (before == NUMBERS_SHOWN)
        (void)snprintf(end, left, " and more; --json lists all");
}

/* Count the ballots, and append the members to be printed to `listed`.  For Belenios, set
 * "left_out" in each member who gets no ballot. */
static enum status sort_members(const struct electorate *electorate, struct list *members,
                                bool belenios, struct list *listed, struct ballots *ballots)
{
    static const char *const names[REASON_COUNT] = { [REMOVED] = "removed",
                                                     [OTHER_KIND] = "kind",
                                                     [NO_ADDRESS] = "no-address",
                                                     [SHARED_MAILBOX] = "shared-mailbox" };
    CLEANUP(sorter_free) struct sorter *sharing = NULL;
    struct sort_record shares = { 0 };
    json_t *member;
    enum status status;

    if ((status = sorter_new(SORTER_MEMORY, &sharing)) != OK ||
        (status = find_sharing(electorate, members, sharing)) != OK)
        return status;
    status = sorter_next(sharing, &shares);
    while ((status == OK || status == NOT_FOUND) && (member = list_next(members)) != NULL) {
        const json_int_t number = json_count(member, "number");
        enum reason reason = reason_of(electorate, member);

        if (status == OK && shares.value == (uint64_t)number) {
            reason = SHARED_MAILBOX;
            status = sorter_next(sharing, &shares);
        }
        add_number(ballots, reason, number);
        if (reason == OTHER_KIND && electorate->chosen)
            continue;
        if (belenios && reason != BALLOT &&
            json_object_set_new(member, "left_out", json_string(names[reason])) != 0)
            return NO_MEMORY;
        list_add(listed, member);
    }
    return status == NOT_FOUND ? OK : status;
}

/* Get the count date, and this chapter's figures for it. */
static enum exit_code get_own_figures(struct session *session, const char *date,
                                      struct roll *out)
{
    json_auto_t *args = json_pack("{ss}", "date", date);
    json_auto_t *nothing = json_object();
    json_auto_t *status = NULL;
    enum exit_code code;

    if ((code = session_request(session, "days.show", args, &out->day)) != EXIT_OK ||
        (code = session_request(session, "status", nothing, &status)) != EXIT_OK)
        return code;
    (void)json_array_append_new(
        out->figures, json_deep_copy(find_chapter(
                          out->day, json_text(json_object_get(status, "node"), "chapter"))));
    return EXIT_OK;
}

enum exit_code roll_read(struct session *session, const char *date,
                         const struct electorate *electorate, bool belenios, struct roll *out)
{
    json_auto_t *args = json_pack("{ss}", "date", date);
    CLEANUP(list_done) struct list all = { .session = session };
    const size_t *count = out->ballots.count;
    size_t present;
    enum exit_code code;

    *out = (struct roll){ .members.session = session, .figures = json_array() };
    if ((code = list_fetch(&all, "roll.list", args, "members", NULL)) != EXIT_OK ||
        (code = get_own_figures(session, date, out)) != EXIT_OK)
        return code;
    code =
        report_temporary(session_options(session), sort_members(electorate, &all, belenios,
                                                                &out->members, &out->ballots));
    if (code != EXIT_OK || all.code != EXIT_OK || out->members.code != EXIT_OK)
        return EXIT_FAILED;
    /* The roll does not show the kind of a removed member, so only the tally tells how many
     * were voters. */
    out->voters = voters_in(electorate, json_array_get(out->figures, 0));
    present = count[BALLOT] + count[NO_ADDRESS] + count[SHARED_MAILBOX];
    out->gone = present < out->voters ? out->voters - present : 0;
    return EXIT_OK;
}

void roll_done(struct roll *roll)
{
    list_done(&roll->members);
    json_decref(roll->figures);
    json_decref(roll->day);
}

/* --- the quorum --------------------------------------------------------------------------- */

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

bool share_read(const struct options *options, const char *word, struct share *out)
{
    if ((parse_fraction(word, out) || parse_percent(word, out)) && out->numerator > 0 &&
        out->numerator <= out->denominator)
        return true;
    report_error(options, "use a percentage such as 10% or 12.5%, or a fraction such as 1/3",
                 "\"%s\" is not a share above 0%% and at most 100%%", word);
    return false;
}

static json_t *rolls_in_doubt(const json_t *day)
{
    const json_t *chapters = json_object_get(day, "chapters");
    json_t *codes = json_array();

    for (size_t i = 0; i < json_array_size(chapters); i++) {
        const json_t *chapter = json_array_get(chapters, i);

        if (json_flag(chapter, "roll_in_doubt"))
            (void)json_array_append(codes, json_object_get(chapter, "chapter"));
    }
    return codes;
}

json_t *election_quorum(const struct electorate *electorate, const json_t *day,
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
        if (json_text(chapter, "counted_by")[0] != '\0' &&
            !election_omits_expired(day, chapter))
            expired += (uint32_t)json_count(chapter, "lapses_waiting");
    }
    return json_pack(
        "{sssIsIsosIsIsO?sosO?}", "date", json_text(day, "date"), "individuals",
        json_count(day, "individuals"), "quorum",
        (voters * share.numerator + share.denominator - 1) / share.denominator, "without_roll",
        without, "voters", voters, "lapses_waiting", (json_int_t)expired, "lapses_unknown",
        json_object_get(day, "lapses_unknown"), "roll_in_doubt", rolls_in_doubt(day),
        "without_classes", json_object_get(day, "without_classes"));
}

enum exit_code election_get_day(struct session *session, const char *date, json_t **out_day)
{
    json_auto_t *args = json_pack("{ss}", "date", date);
    json_auto_t *day = NULL;
    enum exit_code code;

    if ((code = session_request(session, "days.show", args, &day)) != EXIT_OK)
        return code;
    if (!json_flag(day, "closed")) {
        report_error(session_options(session), "run chapterctl days close DATE at HQ",
                     "%s is not closed yet, so its figures may still change", date);
        return EXIT_FAILED;
    }
    if (json_is_null(json_object_get(day, "voters"))) {
        report_error(session_options(session), "chapterctl wait   (then try again, or ask HQ)",
                     "this node lacks some of the figures by class that HQ used for %s", date);
        return EXIT_FAILED;
    }
    *out_day = json_incref(day);
    return EXIT_OK;
}

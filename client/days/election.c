/* SPDX-License-Identifier: MPL-2.0 */
/* election.c - Decide who votes, read a list of voters and compute a quorum. */
#include "client/days/election.h"

#include "client/base/mailbox.h"
#include "client/base/money.h"
#include "client/base/sorter.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "proto/base/mp_fields.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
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
    JSON_FOR_EACH (item, kinds) {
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
    const json_t *voters = json_object_get(figures, "voters"); /* "voters_expired" has none */
    uint64_t count = 0;

    for (int kind = KIND_INDIVIDUAL; kind < KIND_COUNT; kind++)
        if (electorate->votes[kind])
            count += (uint32_t)json_count(voters != NULL ? voters : figures, plurals[kind]);
    return count;
}

uint64_t election_expired(const struct electorate *electorate, const json_t *figures)
{
    return voters_in(electorate, json_object_get(figures, "voters_expired"));
}

/* --- the roll ----------------------------------------------------------------------------- */

/* Belenios refuses a whole list for one address that breaks this rule. */
static bool belenios_takes(struct slice email)
{
    char address[MAILBOX_SIZE];

    if (mailbox_in_ascii(email, address) != OK)
        return false;
    const size_t name_size = strspn(address, LETTERS DIGITS "._%+-");

    if (name_size == 0 || address[name_size] != '@')
        return false;
    const char *domain = address + name_size + 1;
    const char *dot = strrchr(domain, '.');

    if (dot == NULL || dot == domain || domain[strspn(domain, LETTERS DIGITS ".-")] != '\0')
        return false;
    const size_t ending_size = strspn(dot + 1, LETTERS);

    return ending_size >= 2 && dot[1 + ending_size] == '\0';
}

/* Decode a row, and decide whether it gets a ballot unless an earlier one has the same
 * mailbox. */
static struct roll_row row_of(const struct roll *roll, struct slice raw)
{
    static const char *const keys[] = { "chapter", "email", "home", "id", "kind", "name" };
    struct mp_fields field = mp_fields_of_validated(raw, RECORD_FIELDS_MAX, RECORD_SIZE_MAX);
    struct roll_row row = { .raw = raw, .reason = REMOVED };
    struct slice *const texts[] = { &row.chapter, &row.email, &row.home,
                                    &row.id,      &row.kind,  &row.name };
    struct mp_reader reader;

    while (mp_fields_next(&field)) {
        mp_reader_init_validated(&reader, field.raw);
        if (slice_is_text(field.name, "number"))
            row.number = mp_read_uint(&reader, UINT32_MAX);
        if (slice_is_text(field.name, "deceased"))
            row.reason = DECEASED;
        if (slice_is_text(field.name, "name"))
            row.reason = BALLOT;
        for (size_t i = 0; i < COUNT_OF(keys); i++)
            if (slice_is_text(field.name, keys[i]))
                *texts[i] = mp_read_str(&reader, RECORD_SIZE_MAX);
    }
    if (row.kind.size != 0 && !roll->electorate.votes[member_kind_of(row.kind)])
        row.reason = OTHER_KIND;
    /* A text with a comma is not one address. */
    if (row.reason == BALLOT &&
        (row.email.size == 0 || memchr(row.email.data, ',', row.email.size) != NULL))
        row.reason = NO_ADDRESS;
    if (row.reason == BALLOT && roll->for_belenios && !belenios_takes(row.email))
        row.reason = REFUSED_ADDRESS;
    return row;
}

static enum status keep_page(struct roll *roll, struct slice page, struct sorter *by_mailbox)
{
    struct mp_reader reader;
    enum status status = OK;

    mp_reader_init_validated(&reader, page);
    for (size_t left = mp_read_array(&reader, SIZE_MAX); left > 0 && status == OK; left--) {
        const struct roll_row row = row_of(roll, mp_read_raw(&reader, SIZE_MAX));
        struct sort_record voter = { .value = row.number };

        if ((status = spool_add_item(&roll->rows, row.raw)) == OK && row.reason == BALLOT)
            status =
                mailbox_key(row.email, &voter.high) ? sorter_add(by_mailbox, voter) : NO_MEMORY;
    }
    return status;
}

/* Fetch the rows, and collect the voters whose mailbox an earlier voter has. */
static enum status fetch_rows(struct pages *pages, struct roll *roll)
{
    CLEANUP(sorter_free) struct sorter *by_mailbox = NULL;
    enum status status = sorter_new(SORTER_MEMORY, &by_mailbox);
    struct sort_record first = { 0 }; /* numbers start at 1 */
    struct sort_record voter;

    while (status == OK && pages_next(pages))
        status = keep_page(roll, pages->rows, by_mailbox);
    if (status != OK || (status = sorter_new(SORTER_MEMORY, &roll->sharing)) != OK)
        return status;
    while (status == OK && (status = sorter_next(by_mailbox, &voter)) == OK)
        if (first.value != 0 && first.high == voter.high)
            status = sorter_add(roll->sharing, (struct sort_record){ .high = voter.value,
                                                                     .value = first.value });
        else
            first = voter;
    return status == NOT_FOUND ? spool_finish(&roll->rows) : status;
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

bool roll_next(struct roll *roll, struct roll_row *out)
{
    const size_t *count = roll->ballots.count;
    struct slice raw;
    enum status status;

    while ((status = spool_next_item(&roll->rows, &roll->offset, &raw)) == OK) {
        *out = row_of(roll, raw);
        if (roll->next_sharing.high < out->number &&
            (status = sorter_next(roll->sharing, &roll->next_sharing)) == NOT_FOUND)
            roll->next_sharing.high = UINT64_MAX;
        else if (status != OK)
            break;
        if (roll->next_sharing.high == out->number) {
            out->reason = SHARED_MAILBOX;
            out->same_mailbox_as = roll->next_sharing.value;
        }
        add_number(&roll->ballots, out->reason, (json_int_t)out->number);
        if (out->reason != OTHER_KIND || !roll->electorate.chosen)
            return true;
    }
    /* A chapter's roll lacks the kind of a removed member, so compare with the tally. */
    const size_t present = count[BALLOT] + count[NO_ADDRESS] + count[REFUSED_ADDRESS] +
                           count[SHARED_MAILBOX] + count[DECEASED];

    roll->gone = roll->all                ? count[REMOVED]
                 : present < roll->voters ? roll->voters - present
                                          : 0;
    roll->code =
        report_temporary(session_options(roll->session), status == NOT_FOUND ? OK : status);
    return false;
}

static enum exit_code get_figures(struct session *session, const char *date, struct roll *out)
{
    json_auto_t *args = json_pack("{ss}", "date", date);
    json_auto_t *nothing = json_object();
    json_auto_t *status = NULL;
    json_auto_t *day = NULL;
    enum exit_code code;

    if ((code = session_request(session, "days.show", args, &day)) != EXIT_OK ||
        (code = session_request(session, "status", nothing, &status)) != EXIT_OK)
        return code;
    const char *own = json_text(json_object_get(status, "node"), "chapter");

    out->figures = json_deep_copy(
        out->all ? day : json_find(json_object_get(day, "chapters"), "chapter", own));
    return EXIT_OK;
}

enum exit_code roll_read(struct session *session, const char *date, const json_t *args,
                         struct roll *out)
{
    json_auto_t *wanted =
        json_pack("{sssO*}", "date", date, "all", json_object_get(args, "all"));
    CLEANUP(pages_done) struct pages pages = pages_of(session, "roll.list", wanted);
    enum exit_code code;

    *out = (struct roll){ .session = session,
                          .all = json_flag(args, "all"),
                          .for_belenios = strcmp(json_text(args, "for"), "belenios") == 0 };
    pages.rows_key = "members";
    if (!electorate_read(session_options(session), args, &out->electorate))
        return EXIT_USAGE;
    if ((code = report_temporary(session_options(session), fetch_rows(&pages, out))) !=
            EXIT_OK ||
        (code = pages.code) != EXIT_OK || (code = get_figures(session, date, out)) != EXIT_OK)
        return code;
    out->summary = json_incref(json_object_get(pages.reply, "voter_list"));
    out->voters = voters_in(&out->electorate, out->all ? out->summary : out->figures);
    return EXIT_OK;
}

void roll_done(struct roll *roll)
{
    spool_done(&roll->rows);
    sorter_free(&roll->sharing);
    json_decref(roll->summary);
    json_decref(roll->figures);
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

    JSON_FOR_EACH (chapter, chapters)
        if (json_flag(chapter, "roll_in_doubt"))
            (void)json_array_append(codes, json_object_get(chapter, "chapter"));
    return codes;
}

static json_int_t share_of(json_int_t voters, struct share share)
{
    return (voters * share.numerator + share.denominator - 1) / share.denominator;
}

/* After a restore, HQ's list may have too many voters or too few.  Return NULL then. */
static const json_t *reliable_list(const json_t *day)
{
    const json_t *list = json_object_get(day, "voter_list");
    const json_t *chapters = json_object_get(list, "chapters");

    JSON_FOR_EACH (chapter, chapters) {
        if (json_count(chapter, "uncertain") != 0)
            return NULL;
        if (json_count(chapter, "found") != json_count(chapter, "signed") &&
            !json_flag(chapter, "withholds"))
            return NULL;
    }
    return list;
}

/* HQ cannot find the duplicates among the voters of a chapter that withholds them. */
static bool has_each_person_once(const json_t *list)
{
    const json_t *chapters = json_object_get(list, "chapters");

    JSON_FOR_EACH (chapter, chapters)
        if (json_flag(chapter, "withholds"))
            return false;
    return list != NULL;
}

json_t *election_quorum(const struct electorate *electorate, const json_t *day,
                        struct share share)
{
    const json_t *chapters = json_object_get(day, "chapters");
    const json_t *list = reliable_list(day);
    const json_int_t voters = (json_int_t)voters_in(electorate, list != NULL ? list : day);
    const json_int_t quorum = share_of(voters, share);
    json_t *without = json_array();
    uint64_t expired = 0;

    JSON_FOR_EACH (chapter, chapters) {
        if (json_text(chapter, "roll")[0] == '\0')
            (void)json_array_append_new(without, json_string(json_text(chapter, "chapter")));
        if (json_text(chapter, "counted_by")[0] != '\0' &&
            !(json_flag(day, "paid_up") && json_is_array(json_object_get(chapter, "classes"))))
            expired += (uint32_t)json_count(chapter, "lapses_waiting");
    }
    return json_pack(
        "{sssIsIsbsosIsIsO?sosO?so*}", "date", json_text(day, "date"), "individuals",
        json_count(day, "individuals"), "quorum", quorum, "at_most",
        !has_each_person_once(list), "without_roll", without, "voters", voters,
        "lapses_waiting", (json_int_t)expired, "lapses_unknown",
        json_object_get(day, "lapses_unknown"), "roll_in_doubt", rolls_in_doubt(day),
        "without_classes", json_object_get(day, "without_classes"), "listed",
        list == NULL ? NULL : json_pack("{sIsI}", "voters", voters, "quorum", quorum));
}

enum exit_code election_get_day(struct session *session, const char *date, json_t **out_day)
{
    json_auto_t *args = json_pack("{sssb}", "date", date, "deep", true);
    json_auto_t *day = NULL;
    enum exit_code code;

    if ((code = session_request(session, "days.show", args, &day)) != EXIT_OK)
        return code;
    if (!json_flag(day, "closed")) {
        report_error(session_options(session), "at hq: chapterctl days close DATE",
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

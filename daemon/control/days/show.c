/* SPDX-License-Identifier: MPL-2.0 */
/* show.c - Handle "days.list" and "days.show".
 *
 * For a count date, they report each chapter's figures, whether this node could verify them,
 * and which chapters are missing. */
#include "daemon/control/commands.h"
#include "daemon/control/days/day.h"
#include "daemon/control/days/day_classes.h"
#include "daemon/control/days/day_terms.h"
#include "daemon/control/diagnosis/audit_report.h"
#include "daemon/control/listing.h"
#include "daemon/control/request.h"
#include "daemon/control/subtotals.h"
#include "daemon/control/values.h"
#include "daemon/days/compare.h"
#include "daemon/days/homes.h"
#include "daemon/days/ledger.h"
#include "daemon/days/payment.h"
#include "daemon/days/roll_custody.h"
#include "daemon/io/clock.h"
#include "daemon/members/tiers_preset.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/sync/last_contact.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/day.h"
#include "proto/members/tally.h"

#include <string.h>

/* --- a chapter ---------------------------------------------------------------------------- */

struct line {
    const char *code;
    const char *home; /* another code if the chapter is merging into that one */
    bool held; /* entry is the tally in effect; otherwise it is the chapter's own, if any */
    enum ledger_slot slot;
    struct ledger_entry entry;
    bool has_own, has_second;
    struct comparison own; /* the check of the chapter's first tally */
    uint64_t came_s;
    uint64_t members[KINDS]; /* by home */
    uint64_t expired;        /* among those */
};

static enum status read_line(struct node *node, const struct day *day, size_t index,
                             struct line *out)
{
    const int32_t date = day->result.terms.date;
    struct ledger_entry entry;
    enum status status;

    memset(out, 0, sizeof *out);
    out->code = day->tallies[index].code;
    out->home = day_home_of(day, index);
    out->has_second = ledger_get(node, date, out->code, LEDGER_SECOND, &entry) == OK;
    out->has_own = ledger_get(node, date, out->code, LEDGER_FIRST, &out->entry) == OK;
    out->own = out->entry.comparison;
    out->came_s = out->entry.came_s;
    status = ledger_get_counting(node, day, index, &entry, &out->slot);
    out->held = status == OK;
    if (out->held) {
        uint32_t unlinked[KINDS];

        out->entry = entry;
        /* A list of dates cannot afford to verify each breakdown, and the feed is signed. */
        (void)breakdown_sum(&entry.record.claimed, HQ_LINK_NONE, unlinked);
        for (int kind = 0; kind < KINDS; kind++)
            out->members[kind] = unlinked[kind];
    }
    return status == NOT_FOUND ? OK : status;
}

static bool is_signed(const struct line *line)
{
    return line->held && !ledger_is_hqs(line->slot);
}

static bool is_merger(const struct line *line)
{
    return strcmp(line->home, line->code) != 0;
}

/* Return why the chapter's own tally is not in effect, or NULL if it is. */
static const char *problem_of(struct node *node, const struct day *day, const struct line *line)
{
    static const char *const faults[VERDICT_COUNT] = { [VERDICT_DIFFERENT] = "different",
                                                       [VERDICT_MALFORMED] = "malformed",
                                                       [VERDICT_WRONG_KEY] = "wrong-key",
                                                       [VERDICT_TOO_LARGE] = "too-large" };
    const struct roster_node *place = roster_find(node, line->code);
    const uint32_t feed = feeds_find(node, line->code);

    if (is_signed(line))
        return NULL;
    if (is_merger(line))
        return day->closed && !line->held ? "not-here" : NULL;
    if (line->has_own && faults[line->own.verdict] != NULL)
        return faults[line->own.verdict];
    if (line->has_own && !day->closed)
        return "left-out";
    if (line->has_own)
        return line->held ? "late" : "replaced";
    if (day->closed && !line->held)
        return "not-here";
    /* The roster does not say when a chapter was shut out, which may be after the closing. */
    if (!day->closed && place != NULL && place->entry.state != CHAPTER_ENROLLED)
        return "shut-out";
    if (feed != NO_PEER && node->feeds->list[feed]->replica.feed.freeze != FREEZE_NONE)
        return "forked";
    return "silent";
}

static void write_text(struct mp_writer *writer, const char *key, const char *text)
{
    value_write_key_string(writer, key, text != NULL && text[0] != '\0' ? text : NULL);
}

/* Return the time of the last contact with the chapter, or 0. */
static uint64_t heard_s(const struct node *node, const char *code)
{
    const uint32_t feed = feeds_find(node, code);

    return feed == NO_PEER ? 0 : last_contact_s(node, node->feeds->list[feed]);
}

static void write_removed(struct request *request, const struct line *line,
                          struct mp_writer *writer)
{
    const uint32_t feed = feeds_find(request->node, line->code);
    struct comparison now = { .verdict = VERDICT_NOT_HELD };
    const bool known = ARGUMENT(request, deep)->flag && feed != NO_PEER &&
                       compare_tally(request->node, feed, &line->entry.record, &now) == OK &&
                       now.verdict != VERDICT_NOT_HELD;

    value_write_key_uint_if(writer, "removed_since", known, now.removed);
}

static void write_line(struct request *request, const struct day_terms *terms,
                       const struct line *line, const char *problem, struct mp_writer *writer)
{
    const struct tally_record *record = &line->entry.record;
    const struct tally *tally = &record->tally;
    const bool by_hq = line->held && !is_signed(line);
    /* If HQ counted for the chapter, report only a mismatch in either tally. */
    const bool different = line->entry.comparison.verdict == VERDICT_DIFFERENT ||
                           (by_hq && line->own.verdict == VERDICT_DIFFERENT);
    const enum verdict verdict = by_hq ? VERDICT_NOT_HELD : line->entry.comparison.verdict;
    char roll[2 * HASH_SIZE + 1] = "";
    struct breakdown breakdown;
    struct breakdown hqs;
    uint32_t voters[KINDS];
    uint64_t countries = 0;
    const bool differs =
        is_signed(line) && day_classes_differ(request->node, terms, record, &hqs);

    (void)tally_breakdown(record, &breakdown);
    tally_voters(tally, terms, &breakdown, voters);
    for (size_t i = 1; i < COUNTRIES; i++)
        countries += record->figures.by_country[i][KIND_INDIVIDUAL - 1] != 0;
    if (tally->has_roll && line->held)
        hex_format(tally->roll, HASH_SIZE, roll);
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "affiliates", tally->active[KIND_AFFILIATE - 1]);
    value_write_key_time(writer, "at", tally->at);
    value_write_key_time(writer, "came", line->came_s);
    value_write_key_uint_if(writer, "changed_since",
                            verdict == VERDICT_CHANGED || verdict == VERDICT_SAME,
                            line->entry.comparison.changed);
    mp_write_key_text(writer, "chapter", line->code);
    day_classes_write(writer, "classes", &breakdown, false);
    day_classes_write(writer, "classes_at_hq", differs ? &hqs : NULL, false);
    mp_write_text(writer, "compared");
    if (different || verdict == VERDICT_SAME)
        mp_write_bool(writer, !different);
    else
        mp_write_nil(writer);
    write_text(writer, "counted_by", by_hq ? "hq" : line->held ? "chapter" : NULL);
    mp_write_key_uint(writer, "countries", countries);
    mp_write_key_uint(writer, "individuals", tally->active[KIND_INDIVIDUAL - 1]);
    if (is_merger(line))
        mp_write_key_text(writer, "into", line->home);
    mp_write_key_uint(writer, "lapses_waiting", day_expired(record));
    mp_write_key_uint(writer, "linked", breakdown_linked(&breakdown, NULL));
    day_write_members(writer, line->members);
    mp_write_key_uint(writer, "members_expired", line->expired);
    mp_write_key_uint(writer, "memberships", kinds_sum(tally->active));
    mp_write_key_text(writer, "name", roster_name_of(request->node, line->code));
    mp_write_key_uint(writer, "organizations", tally->active[KIND_ORGANIZATION - 1]);
    write_text(writer, "problem", problem);
    subtotals_write_region(writer, request->node, line->home);
    write_removed(request, line, writer);
    write_text(writer, "roll", roll);
    mp_write_key_bool(writer, "roll_in_doubt",
                      line->held && roll_custody_in_doubt(request->node, tally));
    mp_write_key_uint(writer, "seq", tally->seq);
    mp_write_key_bool(writer, "signed_two", line->has_second);
    day_classes_write_voters(writer, voters, terms, &breakdown);
    mp_map_end(writer, map);
}

static void add_to_region(const struct node *node, const struct line *line,
                          struct subtotals *regions)
{
    static const uint32_t none[KINDS];
    const uint32_t *active = line->held ? line->entry.record.tally.active : none;

    subtotals_add(regions, node, line->home,
                  (const int64_t[SUBTOTAL_FIGURES_MAX]){
                      active[KIND_AFFILIATE - 1],
                      strcmp(line->code, "hq") != 0 && !is_merger(line),
                      active[KIND_INDIVIDUAL - 1],
                      (int64_t)(line->members[0] + line->members[1] + line->members[2]),
                      (int64_t)kinds_sum(active), !line->held, active[KIND_ORGANIZATION - 1] });
}

/* --- interest groups ---------------------------------------------------------------------- */

static void write_group(const struct node *node, const char *code, bool known,
                        const uint32_t active[KINDS], struct mp_writer *writer)
{
    const size_t map = mp_map_begin(writer);
    value_write_key_uint_if(writer, "affiliates", known, active[KIND_AFFILIATE - 1]);
    mp_write_key_text(writer, "chapter", code);
    value_write_key_uint_if(writer, "individuals", known, active[KIND_INDIVIDUAL - 1]);
    value_write_key_uint_if(writer, "memberships", known, kinds_sum(active));
    mp_write_key_text(writer, "name", roster_name_of(node, code));
    value_write_key_uint_if(writer, "organizations", known, active[KIND_ORGANIZATION - 1]);
    subtotals_write_region(writer, node, code);
    mp_map_end(writer, map);
}

/* R23.24: write the keys "group_memberships" and "groups". */
static enum status write_groups(struct node *node, const struct ledger_day *held,
                                struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing groups = { 0 };
    uint64_t memberships = 0;

    listing_init(&groups);
    for (size_t i = 0; i < held->group_count; i++) {
        struct ledger_entry entry = { .came_s = 0 };
        const enum status status =
            ledger_get_signed(node, held->day.result.terms.date, held->groups[i], &entry);

        if (status != OK && status != NOT_FOUND)
            return status;
        memberships += status == OK ? kinds_sum(entry.record.tally.active) : 0;
        write_group(node, held->groups[i], status == OK, entry.record.tally.active,
                    listing_add(&groups));
    }
    mp_write_key_uint(writer, "group_memberships", memberships);
    listing_write(writer, "groups", &groups);
    return OK;
}

/* --- a count date ------------------------------------------------------------------------- */

struct sum {
    uint64_t active[KINDS];
    uint64_t members[KINDS];
    uint64_t linked;
    uint64_t expired; /* among the members */
    size_t lines;     /* chapters that have figures */
    size_t missing;
    uint64_t waiting;          /* counted members whose membership had expired */
    bool unknown[ORIGINS_MAX]; /* `waiting` may lack members of this chapter */
    const char *problems[ORIGINS_MAX];
};

static enum status add_up(struct node *node, const struct day *day, struct sum *out)
{
    memset(out, 0, sizeof *out);
    for (size_t i = 0; i < day->result.count; i++) {
        struct line line;
        const enum status status = read_line(node, day, i, &line);

        if (status != OK)
            return status;
        out->problems[i] = problem_of(node, day, &line);
        out->missing += out->problems[i] != NULL;
        out->waiting += line.held ? day_expired(&line.entry.record) : 0;
        out->unknown[i] =
            line.held ? day_expired_is_unknown(&line.entry.record, line.slot) : day->closed;
        out->lines += line.held || line.has_own;
        for (int kind = 0; kind < KINDS && line.held; kind++) {
            out->active[kind] += line.entry.record.tally.active[kind];
            out->members[kind] += line.members[kind];
        }
        out->expired += line.held ? day_expired_members(&line.entry.record) : 0;
        out->linked += line.held ? breakdown_linked(&line.entry.record.claimed, NULL) : 0;
    }
    if (day->closed)
        out->linked = day->result.linked;
    for (int kind = 0; kind < KINDS && day->closed; kind++)
        out->active[kind] = day->result.active[kind];
    return OK;
}

/* Write the keys from "closed" to "former_rates".  payment may be NULL. */
static void write_terms(struct mp_writer *writer, const struct ledger_day *held,
                        const struct payment *payment)
{
    const struct day_terms *terms = &held->day.result.terms;

    mp_write_key_bool(writer, "closed", held->day.closed);
    mp_write_key_bool(writer, "closed_twice", held->closed_twice);
    write_text(writer, "currency", terms->currency);
    value_write_key_date(writer, "date", terms->date);
    if (payment != NULL)
        value_write_key_date_if(writer, "due", terms->currency[0] != '\0', payment->due);
    write_text(writer, "for", day_purpose_name(terms->purpose));
    day_terms_write_former(writer, &held->day);
}

static void write_mergers(struct mp_writer *writer, const struct day *day)
{
    CLEANUP(listing_done) struct listing mergers = { 0 };

    listing_init(&mergers);
    for (size_t i = 0; i < day->result.count; i++) {
        if (!day_is_merger(day, i))
            continue;
        struct mp_writer *merger = listing_add(&mergers);

        mp_write_map(merger, 2);
        mp_write_key_text(merger, "chapter", day->tallies[i].code);
        mp_write_key_text(merger, "into", day->tallies[i].into);
    }
    if (mergers.count != 0)
        listing_write(writer, "mergers", &mergers);
}

/* Write the keys from "individuals" to "rates". */
static void write_summary(struct mp_writer *writer, const struct ledger_day *held,
                          const struct sum *sum, const struct payment *payment)
{
    const struct day_terms *terms = &held->day.result.terms;

    mp_write_key_uint(writer, "individuals", sum->active[KIND_INDIVIDUAL - 1]);
    day_write_lapses_unknown(writer, &held->day, sum->unknown);
    mp_write_key_uint(writer, "lapses_waiting", sum->waiting);
    mp_write_key_bool(writer, "large_rates", day_rates_are_large(terms));
    mp_write_key_uint(writer, "linked", sum->linked);
    /* The result does not divide its members by kind, so that needs all the tallies. */
    if (held->day.closed && sum->members[0] + sum->members[1] + sum->members[2] !=
                                day_result_members(&held->day.result))
        mp_write_key_uint(writer, "members", day_result_members(&held->day.result));
    else
        day_write_members(writer, sum->members);
    mp_write_key_uint(writer, "members_expired", sum->expired);
    mp_write_key_uint(writer, "memberships", sum->active[0] + sum->active[1] + sum->active[2]);
    write_mergers(writer, &held->day);
    mp_write_text(writer, "missing");
    mp_write_array(writer, sum->missing);
    for (size_t i = 0; i < held->day.result.count; i++)
        if (sum->problems[i] != NULL)
            mp_write_text(writer, held->day.tallies[i].code);
    day_terms_write_no_vote(writer, terms);
    value_write_key_time(writer, "opened", held->opened_s);
    mp_write_key_uint(writer, "organizations", sum->active[KIND_ORGANIZATION - 1]);
    mp_write_key_bool(writer, "paid_up", terms->paid_up);
    if (payment != NULL)
        write_text(writer, "payment", payment->instructions);
    day_terms_write_rates(writer, terms);
}

static void write_why(const struct node *node, const struct day *day, const struct sum *sum,
                      struct mp_writer *writer)
{
    mp_write_text(writer, "why_missing");
    mp_write_array(writer, sum->missing);
    for (size_t i = 0; i < day->result.count; i++) {
        if (sum->problems[i] == NULL)
            continue;
        const size_t map = mp_map_begin(writer);
        mp_write_key_text(writer, "chapter", day->tallies[i].code);
        value_write_key_time(writer, "heard", heard_s(node, day->tallies[i].code));
        mp_write_key_text(writer, "problem", sum->problems[i]);
        mp_map_end(writer, map);
    }
}

enum status day_show(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    struct ledger_day held;
    struct subtotals regions = { .keys = { "affiliates", "chapters", "individuals", "members",
                                           "memberships", "not_counted", "organizations" } };
    const struct day_terms *terms = &held.day.result.terms;
    struct day_classes classes;
    struct payment payment;
    CLEANUP(voters_done) struct voters voters = { 0 };
    struct homes homes;
    struct line line;
    struct sum sum;
    enum status status;

    if ((status = ledger_get_day(node, (int32_t)ARGUMENT(request, date)->number, &held)) !=
            OK ||
        (status = day_read_without(request, &held)) != OK ||
        (status = day_classes_add_up(node, &held.day, &classes)) != OK ||
        (status = payment_get(node, terms->date, &payment)) != OK ||
        (status = add_up(node, &held.day, &sum)) != OK)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "affiliates", sum.active[KIND_AFFILIATE - 1]);
    /* The findings are about today's members, so only the request that closes a date shows them
     * with its final figures. */
    audit_report_write(request,
                       held.day.closed && request->asked == 0 ? AUDIT_SHOW_NONE
                                                              : AUDIT_SHOW_MISCOUNTED,
                       writer);
    mp_write_text(writer, "chapters");
    mp_write_array(writer, sum.lines);
    homes_on_date(node, &held.day, &homes);
    for (size_t i = 0; i < held.day.result.count; i++) {
        const uint32_t feed = feeds_find(node, held.day.tallies[i].code);

        if ((status = read_line(node, &held.day, i, &line)) != OK)
            return request_store_error(request, status);
        for (int kind = 0; kind < KINDS && feed != NO_PEER; kind++)
            line.members[kind] += (uint64_t)homes.moved[feed][kind];
        if (line.held)
            line.expired = day_expired_at_home(node, &held.day, &line.entry, line.slot, &homes);
        if (line.held || line.has_own)
            write_line(request, terms, &line, sum.problems[i], writer);
        add_to_region(node, &line, &regions);
    }
    day_classes_write(writer, "classes", classes.complete ? &classes.sum : NULL, true);
    write_terms(writer, &held, &payment);
    if ((status = write_groups(node, &held, writer)) != OK)
        return request_store_error(request, status);
    write_summary(writer, &held, &sum, &payment);
    subtotals_write(writer, &regions);
    if ((status = day_write_review(request, &held.day, sum.problems, &homes, writer)) != OK)
        return request_store_error(request, status);
    if ((ARGUMENT(request, deep)->flag || request->asked != 0) &&
        day_has_voter_list(node, &held) && voters_list(node, &held.day, &voters) == OK)
        day_write_voter_list(writer, &held.day, &voters);
    day_classes_write_voters(writer, classes.knows_voters ? classes.voters : NULL,
                             &held.day.result.terms, classes.complete ? &classes.sum : NULL);
    write_why(node, &held.day, &sum, writer);
    tiers_preset_write_chapters(node, NO_PEER, false, writer);
    day_classes_write_without(writer, &held.day, &classes);
    mp_map_end(writer, map);
    return OK;
}

enum status control_days_show(struct request *request, struct mp_writer *writer)
{
    struct ledger_day held;
    const enum status status = day_of_request(request, DAY_ANY, &held);

    return status == OK ? day_show(request, writer) : status;
}

/* Write the dates between which a new count date can be declared. */
static void write_limits(struct node *node, struct mp_writer *writer)
{
    const int32_t today = day_today(node);

    value_write_key_date(writer, "earliest", today + DAY_NOTICE_DAYS);
    value_write_key_date(writer, "latest", today + DAY_AHEAD_DAYS_MAX);
}

enum status control_days_list(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const struct calendar *calendar = node->calendar;
    enum status status = day_await_ledger(request);
    int32_t coming = day_start_coming(node);
    struct ledger_day held;
    struct sum sum;

    if (status != OK)
        return status;
    if (calendar_find(calendar, coming) != NULL)
        coming = 0;
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "days");
    mp_write_array(writer, calendar->count + (coming != 0));
    for (size_t i = 0; i < calendar->count || coming != 0;) {
        int32_t date = coming;

        if (i < calendar->count && (coming == 0 || calendar->list[i].date < coming))
            date = calendar->list[i++].date;
        else
            coming = 0;
        if ((status = ledger_get_day(node, date, &held)) != OK ||
            (status = add_up(node, &held.day, &sum)) != OK)
            return request_store_error(request, status);
        const size_t entry = mp_map_begin(writer);
        mp_write_key_uint(writer, "affiliates", sum.active[KIND_AFFILIATE - 1]);
        write_terms(writer, &held, NULL);
        write_summary(writer, &held, &sum, NULL);
        mp_map_end(writer, entry);
    }
    write_limits(node, writer);
    mp_map_end(writer, map);
    return OK;
}

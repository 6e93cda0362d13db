/* SPDX-License-Identifier: MPL-2.0 */
/* review.c - List the chapters whose figures for a count date need a look.
 *
 * A chapter has a row only for something that somebody can act on.  The row says why, and how
 * many members and how much money are in doubt.  Every node reports what the tallies show.  HQ
 * adds the single people that doubts.c finds. */
#include "daemon/control/days/day.h"
#include "daemon/control/days/day_classes.h"
#include "daemon/control/days/decline.h"
#include "daemon/control/days/doubts.h"
#include "daemon/control/listing.h"
#include "daemon/control/values.h"
#include "daemon/days/home_rule.h"
#include "daemon/days/homes.h"
#include "daemon/days/shares.h"
#include "daemon/governance/offices.h"
#include "daemon/own/year.h"
#include "daemon/records/calendar.h"
#include "daemon/records/last_change.h"
#include "daemon/records/restored.h"
#include "daemon/sync/list_reports.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"
#include "proto/members/bill.h"

#include <stdlib.h>
#include <sys/param.h>

#define TWICE_MAX 1000 /* people who are named as counted twice */
#define LATE_S 3600

struct row {
    const char *code;
    const char *reasons[10];
    size_t reason_count;
    bool doubts_all;    /* a reason puts all the chapter's members in doubt */
    bool tally_decides; /* the members past their grace period come from the tally */
    uint64_t list_read_s;
    bool has_lapsed; /* `dues` has the members who have lapsed since then */
    struct decline decline;
    uint64_t expired;
    uint64_t in_review; /* imported rows, whose dues are unknown */
    uint64_t doubts[DOUBT_COUNT];
    uint64_t named; /* the people among those whom HQ can list */
    bool has_figures;
    bool lacks_amount;     /* some members in doubt may have dues that this node cannot tell */
    uint64_t unbilled;     /* the members in doubt who have no dues */
    struct breakdown dues; /* the others */
};

struct review {
    struct node *node;
    const struct day *day;
    bool is_current; /* the date is open or being closed, so today's facts bear on it */
    const struct homes *homes;
    struct row *rows; /* one for each participant */
};

static void review_done(struct review *review)
{
    free(review->rows);
}

static void add_reason(struct row *row, bool applies, const char *reason)
{
    if (applies)
        row->reasons[row->reason_count++] = reason;
}

/* An older chapter signs no figures by class. */
static bool lacks_classes(const struct day_terms *terms, const struct breakdown *own)
{
    return !own->known && own->count != 0 &&
           (terms_bill_by_breakdown(terms) || terms_vote_by_breakdown(terms));
}

/* The members who have lapsed since the list was read may have renewed in it. */
static void add_lapsed(struct node *node, const struct tally_record *record, uint64_t read_s,
                       struct breakdown_line *line)
{
    struct ledger_entry then = { .came_s = 0 };

    for (size_t i = node->calendar->count; i > 0; i--)
        if ((uint64_t)date_midnight(node->calendar->list[i - 1].date) <= read_s &&
            ledger_get_signed(node, node->calendar->list[i - 1].date, record->tally.code,
                              &then) == OK)
            break;
    for (int kind = 0; kind < KINDS; kind++) {
        const uint32_t before = then.record.figures.by_status[kind][MEMBER_LAPSED - 1];
        const uint32_t now = record->figures.by_status[kind][MEMBER_LAPSED - 1];

        line->active[kind] += now > before ? now - before : 0;
    }
}

/* The tally of an older chapter does not say when its list was read.  HQ then goes by what it
 * knew at the opening, unless it has since heard of a later read. */
static bool has_stale_list(const struct review *review, const struct tally_record *record,
                           uint64_t *out_read_s)
{
    const struct tally *tally = &record->tally;
    struct node *node = review->node;
    const uint32_t feed = feeds_find(node, tally->code);
    struct ledger_entry opening;

    *out_read_s = record->list_read_s;
    return record->stale_list ||
           (feed != NO_PEER && review->is_current &&
            ledger_get(node, tally->date, tally->code, LEDGER_HQ_DRAFT, &opening) == OK &&
            opening.record.stale_list &&
            list_reports_stale_on(node, feed, tally->date, out_read_s));
}

static void add_reasons(const struct review *review, const struct tally_record *record,
                        enum ledger_slot slot, struct row *row)
{
    const struct day_terms *terms = &review->day->result.terms;
    struct node *node = review->node;
    const bool is_chapters = !ledger_is_hqs(slot) && bill_applies_to(row->code);
    struct ledger_entry second;
    struct breakdown hqs;
    const bool differs = is_chapters && day_classes_differ(node, terms, record, &hqs);
    const bool is_stale = has_stale_list(review, record, &row->list_read_s);

    if (is_stale)
        add_lapsed(node, record, row->list_read_s, breakdown_line_of(&row->dues, ""));
    else
        row->list_read_s = 0;
    row->has_lapsed = is_stale;
    add_reason(row, is_stale, "stale-list");
    add_reason(row, record->open_question, "open-question");
    add_reason(row, lacks_classes(terms, &record->claimed), "no-classes");
    add_reason(row, ledger_get(node, terms->date, row->code, LEDGER_SECOND, &second) == OK,
               "signed-two");
    add_reason(row, is_chapters && record->tally.at == 0, "counted-early");
    add_reason(row,
               is_chapters && record->tally.at >= (uint64_t)date_midnight(terms->date) + LATE_S,
               "counted-late");
    /* A count that was due at the recovery came before the operator could repair anything. */
    add_reason(row,
               node->self->is_hq && !bill_applies_to(row->code) && restored_get(node).missed &&
                   record->tally.at >= restored_get(node).went_back_s &&
                   (uint64_t)date_midnight(terms->date) <= restored_get(node).went_back_s,
               "restored");
    row->doubts_all = row->reason_count != 0;
    add_reason(row, differs, "classes-differ");
    if (differs && !row->doubts_all)
        (void)day_classes_difference(record->claimed, hqs, terms->paid_up, &row->dues);
}

/* Count the members whose lapse waits.  `listed` is their number in HQ's list.  For the tally
 * of an older version, that and today's setting are all that this node knows. */
static uint64_t count_past_grace(struct node *node, const struct tally_record *record,
                                 uint64_t listed)
{
    const uint32_t feed = feeds_find(node, record->tally.code);
    const uint64_t expired = day_expired_members(record);
    uint64_t count = listed;

    if (record->has_past_grace)
        count = record->past_grace;
    else if (feed != NO_PEER && year_grace(year_of_feed(node, feed)) == 0)
        count = expired;
    return count < expired ? count : expired;
}

/* Return the classes and kinds of the members whose lapse waits.  The tally has them only if
 * these are all its expired members. */
static struct breakdown divide_past_grace(const struct tally_record *record, uint64_t count)
{
    struct breakdown waiting = { .count = 0 };

    if (count != day_expired_members(record)) {
        breakdown_line_of(&waiting, "")->active[KIND_INDIVIDUAL - 1] = (uint32_t)count;
        return waiting;
    }
    for (size_t i = 0; i < record->claimed.count; i++) {
        const struct breakdown_line *line = &record->claimed.lines[i];

        for (int kind = 0; kind < KINDS; kind++)
            breakdown_line_of(&waiting, line->name)->active[kind] =
                breakdown_line_part(line, kind, HQ_LINK_NONE).expired;
    }
    return waiting;
}

/* Take the members whose lapse waits from the tally, unless HQ's list has them all. */
static void add_past_grace(const struct review *review, const struct tally_record *record,
                           enum ledger_slot slot, struct row *row)
{
    const struct counted_list list = counted_lists_get(review->node, &record->tally, slot);
    uint64_t listed = 0;

    for (size_t i = 0; i < list.count; i++)
        listed += (list.entries[i].flags & ENTRY_PAST_GRACE) != 0;
    const uint64_t count = count_past_grace(review->node, record, listed);

    if (listed == count)
        return;
    row->tally_decides = true;
    row->doubts[DOUBT_PAST_GRACE] = count;
    if (row->doubts_all)
        return;
    if (!bill_applies_to(row->code) || !record->claimed.known) {
        row->unbilled += count;
        row->lacks_amount = record->shares.exists;
        return;
    }
    const struct breakdown waiting = divide_past_grace(record, count);

    row->has_figures &= breakdown_add(&row->dues, &waiting);
}

static void review_tally(const struct review *review, size_t index, const char *problem)
{
    const struct day *day = review->day;
    const bool paid_up = day->result.terms.paid_up;
    struct row *row = &review->rows[index];
    struct ledger_entry entry;
    enum ledger_slot slot;
    struct slice shares;

    row->code = day->tallies[index].code;
    add_reason(row, problem != NULL, problem);
    if (ledger_get_counting(review->node, day, index, &entry, &slot) != OK ||
        shares_get(review->node, &day->result.shares, &shares) != OK)
        return;
    struct breakdown billed = entry.record.claimed;

    row->has_figures = share_apply(shares, row->code, paid_up, &billed);
    row->expired = day_expired_at_home(review->node, day, &entry, slot, review->homes);
    add_reasons(review, &entry.record, slot, row);
    add_past_grace(review, &entry.record, slot, row);
    row->in_review = MIN(entry.record.in_review, UINT32_MAX);
    if (!row->doubts_all) {
        row->unbilled += row->in_review;
        row->lacks_amount |= row->in_review != 0;
        return;
    }
    if (!bill_applies_to(row->code)) { /* HQ's members have dues only if they have a home */
        billed = (struct breakdown){ .count = 0 };
        for (size_t i = 0; i < day->result.count; i++) {
            struct breakdown share = { .known = true };

            row->has_figures &= share_apply(shares, day->tallies[i].code, paid_up, &share) &&
                                breakdown_add(&billed, &share);
        }
        row->unbilled = kinds_sum(entry.record.tally.active) - breakdown_linked(&billed, NULL);
    }
    row->has_figures &= breakdown_add(&row->dues, &billed);
}

/* The members who are gone may have paid.  Their classes are not known. */
static void add_decline(struct row *row, struct decline decline)
{
    struct breakdown lost;

    row->decline = decline;
    add_reason(row, decline.reason == DECLINE_SHRANK, "shrank");
    add_reason(row, decline.reason == DECLINE_LAPSED, "many-lapsed");
    if (decline.reason == DECLINE_NONE || row->has_lapsed)
        return;
    breakdown_by_kind(decline.lost, &lost);
    if (bill_applies_to(row->code))
        row->has_figures &= breakdown_add(&row->dues, &lost);
    else
        row->unbilled += kinds_sum(decline.lost);
}

static enum status add_doubted(void *context, const struct doubted *doubted)
{
    const struct review *review = context;
    const struct counted_entry *entry = doubted->entry;
    struct row *row = &review->rows[doubted->row];
    /* A person without a home is not among the chapter's members. */
    const bool is_in_tally = doubted->doubt != DOUBT_HOMELESS;

    row->named++;
    if (doubted->doubt == DOUBT_PAST_GRACE && row->tally_decides)
        return OK;
    row->doubts[doubted->doubt]++;
    if (row->doubts_all && is_in_tally)
        return OK;
    const struct named_rate *rate =
        terms_class_rate(&review->day->result.terms, entry->member_class);
    struct breakdown_line *line = breakdown_line_of(&row->dues, rate != NULL ? rate->name : "");

    if (line == NULL || !doubted->affects_dues || entry->kind - 1u >= KINDS)
        row->unbilled++;
    else
        line->active[entry->kind - 1]++;
    return OK;
}

/* A row that has something to say, with its totals. */
struct finding {
    const struct row *row;
    uint64_t members;
    bool has_amount;
    int64_t amount;
};

static bool needs_a_look(const struct row *row)
{
    uint64_t count = row->reason_count + row->in_review;

    for (int doubt = 0; doubt < DOUBT_COUNT; doubt++)
        count += row->doubts[doubt];
    return count != 0;
}

static struct finding finding_of(const struct day *day, const struct row *row)
{
    struct day_terms terms = day->result.terms;
    struct bill bill;

    terms.paid_up = false;
    terms.chapter_rate = 0;
    const bool is_computed = bill_compute(&terms, &row->dues, &bill);
    const bool has_dues = bill_applies_to(row->code) || day->result.shares.exists;

    return (struct finding){ .row = row,
                             .members = row->unbilled + kinds_sum(bill.billed),
                             .has_amount = row->has_figures && !row->lacks_amount &&
                                           is_computed && terms.currency[0] != '\0',
                             .amount = has_dues ? bill.amount : 0 };
}

/* A fault of the whole count comes before single people. */
static int compare_findings(const void *a, const void *b)
{
    const struct finding *left = a;
    const struct finding *right = b;

    if ((left->row->reason_count == 0) != (right->row->reason_count == 0))
        return left->row->reason_count != 0 ? -1 : 1;
    if (left->members != right->members)
        return left->members > right->members ? -1 : 1;
    return strcmp(left->row->code, right->row->code);
}

/* Name the secretary, or else another officer. */
static void write_officer(struct node *node, const char *code, struct mp_writer *writer)
{
    CLEANUP(offices_done) struct offices offices = { 0 };
    const uint32_t feed = feeds_find(node, code);
    struct slice holder = SLICE_NONE;
    char seat[SEAT_TEXT_MAX + 1];

    if (feed != NO_PEER && offices_load(node, feed, &offices) == OK)
        for (size_t i = 0; i < offices.count; i++)
            if (office_is_held(&offices.list[i], day_today(node)) &&
                slice_copy_text(offices.list[i].seat, seat, sizeof seat) &&
                (holder.size == 0 || strcasestr(seat, "secr") != NULL))
                holder = offices.list[i].holder;
    value_write_key_text(writer, "ask", holder);
}

static void write_doubt(const struct row *row, enum doubt doubt, struct mp_writer *writer)
{
    mp_write_key_uint(writer, doubt_name(doubt), row->doubts[doubt]);
}

static void write_decline(const struct decline *decline, struct mp_writer *writer)
{
    mp_write_text(writer, "decline");
    if (decline->reason == DECLINE_NONE) {
        mp_write_nil(writer);
        return;
    }
    mp_write_map(writer, 4);
    value_write_key_uint_if(writer, "before", decline->since != 0, decline->before);
    mp_write_key_uint(writer, "lost", kinds_sum(decline->lost));
    mp_write_key_uint(writer, "now", decline->now);
    value_write_key_date_if(writer, "since", decline->since != 0, decline->since);
}

static void write_finding(struct node *node, const struct finding *finding, bool closing,
                          struct mp_writer *writer)
{
    const struct row *row = finding->row;
    const int32_t changed = last_change_of(node, row->code);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "amount");
    if (finding->has_amount)
        mp_write_int(writer, finding->amount);
    else
        mp_write_nil(writer);
    if (closing) /* "days.show" must not reveal names */
        write_officer(node, row->code, writer);
    mp_write_key_text(writer, "chapter", row->code);
    write_decline(&row->decline, writer);
    mp_write_key_uint(writer, "expired", row->expired);
    mp_write_key_uint(writer, "in_review", row->in_review);
    if (row->decline.reason != DECLINE_NONE && last_change_is_visible(node, row->code))
        value_write_key_date_if(writer, "last_change", changed != 0, changed);
    value_write_key_time(writer, "list_read", row->list_read_s);
    value_write_key_uint_if(writer, "members", row->has_figures, finding->members);
    mp_write_key_text(writer, "name", roster_name_of(node, row->code));
    mp_write_key_uint(writer, "named", row->named);
    write_doubt(row, DOUBT_HOMELESS, writer);
    write_doubt(row, DOUBT_PAST_GRACE, writer);
    mp_write_text(writer, "reasons");
    mp_write_array(writer, row->reason_count);
    for (size_t i = 0; i < row->reason_count; i++)
        mp_write_text(writer, row->reasons[i]);
    write_doubt(row, DOUBT_SIMILAR, writer);
    write_doubt(row, DOUBT_TWICE, writer);
    write_doubt(row, DOUBT_UNDATED, writer);
    mp_map_end(writer, map);
}

static enum status list_twice(void *context, const struct counted_member *member)
{
    struct listing *twice = context;

    if (member->also_in == NULL || twice->count == TWICE_MAX)
        return OK;
    struct mp_writer *writer = listing_add(twice);

    mp_write_map(writer, 2);
    mp_write_key_text(writer, "chapter", member->also_in);
    value_write_key_uuid(writer, "id", member->id);
    return OK;
}

static void write_twice_counted(struct node *node, int32_t date, struct mp_writer *writer)
{
    const struct counting counting = { .feed = node->feeds->own,
                                       .date = date,
                                       .homes_on = date };
    CLEANUP(listing_done) struct listing twice = { 0 };

    listing_init(&twice);
    if (home_rule_walk(node, &counting, list_twice, &twice) == OK)
        listing_write(writer, "twice_counted", &twice);
}

enum status day_write_review(struct request *request, const struct day *day,
                             const char *const *problems, const struct homes *homes,
                             struct mp_writer *writer)
{
    struct node *node = request->node;
    const bool closing = request->asked != 0;
    struct decline declines[ORIGINS_MAX];
    enum status status = decline_find(node, day, declines);

    if (status != OK)
        return status;
    CLEANUP(review_done)
    struct review review = { .node = node,
                             .day = day,
                             .is_current = !day->closed || closing,
                             .homes = homes,
                             .rows = calloc(day->result.count + 1, sizeof *review.rows) };
    struct finding findings[ORIGINS_MAX];
    size_t count = 0;

    if (review.rows == NULL)
        return NO_MEMORY;
    for (size_t i = 0; i < day->result.count; i++) {
        review_tally(&review, i, problems[i]);
        add_decline(&review.rows[i], declines[i]);
    }
    status = doubts_walk(node, day, add_doubted, &review);
    for (size_t i = 0; i < day->result.count; i++)
        if (needs_a_look(&review.rows[i]))
            findings[count++] = finding_of(day, &review.rows[i]);
    qsort(findings, count, sizeof findings[0], compare_findings);
    mp_write_text(writer, "review");
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++)
        write_finding(node, &findings[i], closing, writer);
    if (node->self->is_hq && day->result.shares.exists && review.is_current)
        write_twice_counted(node, day->result.terms.date, writer);
    return status;
}

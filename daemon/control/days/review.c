/* SPDX-License-Identifier: MPL-2.0 */
/* review.c - List the chapters whose figures for a count date need a look.
 *
 * Each row says why, and how many members and how much money are in doubt.  Every node reports
 * what the tallies show.  HQ adds what it knows about single members. */
#include "daemon/control/days/day.h"
#include "daemon/control/days/day_classes.h"
#include "daemon/control/listing.h"
#include "daemon/control/values.h"
#include "daemon/days/counted_lists.h"
#include "daemon/days/counting.h"
#include "daemon/days/homes.h"
#include "daemon/days/shares.h"
#include "daemon/governance/offices.h"
#include "daemon/own/id_table.h"
#include "daemon/records/calendar.h"
#include "daemon/records/restored.h"
#include "daemon/sync/list_reports.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"
#include "proto/members/bill.h"

#include <sodium.h>
#include <stdlib.h>

#define TWICE_MAX 1000 /* people who are named as counted twice */
#define LATE_S 3600

struct row {
    const char *code;
    const char *reasons[9];
    size_t reason_count;
    bool doubts_all; /* a reason puts all the chapter's members in doubt */
    uint64_t list_read_s;
    uint64_t expired, undated, twice;
    bool has_figures, has_amount;
    uint64_t members;
    int64_t amount;
};

struct review {
    struct node *node;
    const struct day *day;
    struct id_table people;   /* the hash of each counted person's name and address */
    struct id_table unlinked; /* the ids in `twice` */
    struct listing twice;     /* HQ's members whom a chapter counts too */
    bool is_current; /* the date is open or being closed, so today's facts bear on it */
    const struct homes *homes;
    struct breakdown with_home; /* HQ's members for whom a chapter is billed */
    struct row rows[ORIGINS_MAX];
};

static void review_done(struct review *review)
{
    id_table_done(&review->people);
    id_table_done(&review->unlinked);
    listing_done(&review->twice);
}

static enum status list_twice(void *context, const struct counted_member *member)
{
    struct review *review = context;

    if (member->also_in == NULL)
        return OK;
    if (review->twice.count < TWICE_MAX) {
        struct mp_writer *writer = listing_add(&review->twice);

        mp_write_map(writer, 2);
        mp_write_key_text(writer, "chapter", member->also_in);
        value_write_key_uuid(writer, "id", member->id);
    }
    return id_table_add(&review->unlinked, member->id, member->id);
}

static enum status index_people(struct review *review)
{
    struct ledger_entry entry;
    enum ledger_slot slot;
    enum status status = OK;

    for (size_t i = 0; i < review->day->result.count && review->node->self->is_hq; i++) {
        if (ledger_get_counting(review->node, review->day, i, &entry, &slot) != OK)
            continue;
        const struct counted_list list =
            counted_lists_get(review->node, &entry.record.tally, slot);

        for (size_t at = 0; at < list.count && status == OK; at++)
            if (!sodium_is_zero(list.entries[at].person, ID_SIZE))
                status =
                    id_table_add(&review->people, list.entries[at].person, list.entries[at].id);
    }
    return status;
}

static void add_reason(struct row *row, bool applies, const char *reason)
{
    if (applies)
        row->reasons[row->reason_count++] = reason;
}

static bool lacks_classes(const struct day_terms *terms, const struct breakdown *own)
{
    bool rates_differ = false;

    if (!own->known)
        return own->count != 0 &&
               (terms_bill_by_breakdown(terms) || terms_vote_by_breakdown(terms));
    for (size_t i = 0; i < terms->class_rate_count; i++)
        rates_differ |= terms->class_rates[i].rate != terms->rates[KIND_INDIVIDUAL - 1];
    const uint64_t unlinked = breakdown_sum(own, HQ_LINK_NONE, NULL).active;

    return rates_differ && unlinked != 0 && own->lines[0].name[0] == '\0' &&
           breakdown_line_count(&own->lines[0], HQ_LINK_NONE) == unlinked;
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

/* Count the members who lack an end date or may count twice, and add those who are not in doubt
 * yet. */
static void add_people(const struct review *review, const struct tally_record *record,
                       enum ledger_slot slot, struct row *row, struct breakdown *doubted)
{
    const struct day_terms *terms = &review->day->result.terms;
    const struct counted_list list = counted_lists_get(review->node, &record->tally, slot);
    const bool needs_dates = terms->paid_up && !counted_lists_lacks_dates(list, record);

    for (const struct counted_entry *entry = list.entries;
         list.count != 0 && entry < list.entries + list.count; entry++) {
        const struct id_entry *first = id_table_next(&review->people, entry->person, NULL);
        const bool twice =
            (first != NULL && id_table_next(&review->people, entry->person, first) != NULL) ||
            id_table_next(&review->unlinked, entry->id, NULL) != NULL;
        const bool undated = needs_dates && (entry->flags & ENTRY_UNDATED);
        const struct named_rate *rate = terms_class_rate(terms, entry->member_class);

        row->twice += twice;
        row->undated += undated;
        if ((!twice && !undated) || (entry->flags & ENTRY_EXPIRED) || row->doubts_all)
            continue;
        struct breakdown_line *line =
            breakdown_line_of(doubted, rate != NULL ? rate->name : "");

        if (line == NULL || (entry->flags & ENTRY_UNBILLED) || entry->kind - 1u >= KINDS)
            row->members++;
        else
            line->active[entry->kind - 1]++;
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

/* `doubted` starts empty, and gets the members in doubt whom the tally does not show. */
static void add_reasons(const struct review *review, const struct tally_record *record,
                        enum ledger_slot slot, struct row *row, struct breakdown *doubted)
{
    const struct day_terms *terms = &review->day->result.terms;
    struct node *node = review->node;
    const bool is_chapters = !ledger_is_hqs(slot) && bill_applies_to(row->code);
    struct ledger_entry second;
    struct breakdown hqs;
    const bool differs = is_chapters && day_classes_differ(node, terms, record, &hqs);
    const bool is_stale = has_stale_list(review, record, &row->list_read_s);

    if (is_stale)
        add_lapsed(node, record, row->list_read_s, breakdown_line_of(doubted, ""));
    else
        row->list_read_s = 0;
    add_reason(row, is_stale, "stale-list");
    add_reason(row, record->open_question, "open-question");
    add_reason(row,
               (bill_applies_to(row->code) || review->with_home.count != 0) &&
                   lacks_classes(terms, &record->claimed),
               "no-classes");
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
        (void)day_classes_difference(record->claimed, hqs, terms->paid_up, doubted);
}

/* A share's expired members may owe only the chapter's own fee, so HQ prefers its list. */
static uint64_t expired_without_home(const struct review *review,
                                     const struct tally_record *record, enum ledger_slot slot)
{
    const struct counted_list list = counted_lists_get(review->node, &record->tally, slot);
    const int64_t moved = review->homes->expired[feeds_find(review->node, "hq")];
    uint64_t count = 0;

    for (size_t i = 0; i < list.count; i++)
        count +=
            (list.entries[i].flags & ENTRY_EXPIRED) && (list.entries[i].flags & ENTRY_UNBILLED);
    return list.count != 0 ? count : day_expired_members(record) + (uint64_t)moved;
}

static void review_chapter(struct review *review, size_t index, const char *problem)
{
    struct day_terms terms = review->day->result.terms;
    struct row *row = &review->rows[index];
    struct breakdown doubted = { .count = 0 };
    struct ledger_entry entry;
    enum ledger_slot slot;
    struct slice shares;
    struct bill bill;

    row->code = review->day->tallies[index].code;
    add_reason(row, problem != NULL, problem);
    if (ledger_get_counting(review->node, review->day, index, &entry, &slot) != OK ||
        shares_get(review->node, &review->day->result.shares, &shares) != OK)
        return;
    struct breakdown billed = entry.record.claimed;
    const bool is_billed = bill_applies_to(row->code);

    row->has_figures = share_apply(shares, row->code, terms.paid_up, &billed);
    for (size_t i = 0; !is_billed && i < review->day->result.count; i++) {
        struct breakdown share = { .known = true };

        row->has_figures &=
            share_apply(shares, review->day->tallies[i].code, terms.paid_up, &share) &&
            breakdown_add(&review->with_home, &share);
    }
    add_reasons(review, &entry.record, slot, row, &doubted);
    row->expired = is_billed ? day_expired_members(&entry.record) +
                                   breakdown_sum(&billed, HQ_LINK_HOME, NULL).expired
                             : expired_without_home(review, &entry.record, slot);
    if (!row->doubts_all) {
        breakdown_keep_expired(&billed);
    } else if (!is_billed) { /* the members without a home are in doubt, but have no dues */
        billed = review->with_home;
        row->members = kinds_sum(entry.record.tally.active) - breakdown_linked(&billed, NULL);
    }
    if (!row->doubts_all && (!is_billed || !billed.known))
        row->members = row->expired;
    else
        row->has_figures &= breakdown_add(&doubted, &billed);
    add_people(review, &entry.record, slot, row, &doubted);
    terms.paid_up = false;
    terms.chapter_rate = 0;
    row->has_amount = bill_compute(&terms, &doubted, &bill) && terms.currency[0] != '\0';
    row->members += kinds_sum(bill.billed);
    row->amount = is_billed || shares.size != 0 ? bill.amount : 0;
}

/* Many chapters may rightly have no classes, and must not bury a missing count. */
static bool is_urgent(const struct row *row)
{
    return row->reason_count > 1 ||
           (row->reason_count == 1 && strcmp(row->reasons[0], "no-classes") != 0);
}

static int compare_rows(const void *a, const void *b)
{
    const struct row *left = a;
    const struct row *right = b;

    if (is_urgent(left) != is_urgent(right))
        return is_urgent(left) ? -1 : 1;
    if (left->members != right->members)
        return left->members > right->members ? -1 : 1;
    return strcmp(left->code, right->code);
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

static void write_row(struct node *node, const struct row *row, bool closing,
                      struct mp_writer *writer)
{
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "amount");
    if (row->has_amount)
        mp_write_int(writer, row->amount);
    else
        mp_write_nil(writer);
    if (closing) /* "days.show" must not reveal names */
        write_officer(node, row->code, writer);
    mp_write_key_text(writer, "chapter", row->code);
    mp_write_key_uint(writer, "expired", row->expired);
    value_write_key_time(writer, "list_read", row->list_read_s);
    value_write_key_uint_if(writer, "members", row->has_figures, row->members);
    mp_write_key_text(writer, "name", roster_name_of(node, row->code));
    mp_write_text(writer, "reasons");
    mp_write_array(writer, row->reason_count);
    for (size_t i = 0; i < row->reason_count; i++)
        mp_write_text(writer, row->reasons[i]);
    mp_write_key_uint(writer, "twice", row->twice);
    mp_write_key_uint(writer, "undated", row->undated);
    mp_map_end(writer, map);
}

enum status day_write_review(struct request *request, const struct day *day,
                             const char *const *problems, const struct homes *homes,
                             struct mp_writer *writer)
{
    struct node *node = request->node;
    CLEANUP(review_done) struct review review = { .node = node, .day = day, .homes = homes };
    CLEANUP(listing_done) struct listing rows = { 0 };
    const int32_t date = day->result.terms.date;
    const struct counting counting = { .feed = node->feeds->own,
                                       .date = date,
                                       .homes_on = date };
    const bool closing = request->asked != 0;
    const enum status status = index_people(&review);

    review.is_current = !day->closed || closing;
    listing_init(&rows);
    listing_init(&review.twice);
    const bool names_twice = node->self->is_hq && day->result.shares.exists &&
                             review.is_current &&
                             counting_walk(node, &counting, list_twice, &review) == OK;

    for (size_t i = 0; i < day->result.count; i++)
        review_chapter(&review, i, problems[i]);
    qsort(review.rows, day->result.count, sizeof review.rows[0], compare_rows);
    for (const struct row *row = review.rows; row < review.rows + day->result.count; row++)
        if (row->reason_count + row->expired + row->undated + row->twice != 0)
            write_row(node, row, closing, listing_add(&rows));
    listing_write(writer, "review", &rows);
    if (names_twice)
        listing_write(writer, "twice_counted", &review.twice);
    return status;
}

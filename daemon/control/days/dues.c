/* SPDX-License-Identifier: MPL-2.0 */
/* dues.c - Handle "dues" and "dues.estimate".
 *
 * The dues of a closed count date are the same on every node.  An estimate applies the same
 * rule to the best figures that this node has before the date is closed. */
#include "daemon/control/commands.h"
#include "daemon/control/days/day.h"
#include "daemon/control/days/day_classes.h"
#include "daemon/control/days/day_terms.h"
#include "daemon/control/listing.h"
#include "daemon/control/request.h"
#include "daemon/control/subtotals.h"
#include "daemon/control/values.h"
#include "daemon/days/counting.h"
#include "daemon/days/home_rule.h"
#include "daemon/days/ledger.h"
#include "daemon/days/payment.h"
#include "daemon/days/shares.h"
#include "daemon/days/stand_in.h"
#include "daemon/records/calendar.h"
#include "daemon/trust/counted.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/members/bill.h"
#include "proto/members/day.h"

#include <stdio.h>
#include <string.h>

static void write_amount(struct mp_writer *writer, const char *key, int64_t amount)
{
    mp_write_text(writer, key);
    mp_write_int(writer, amount);
}

/* What one chapter owes, and the figures from which that follows. */
struct statement {
    const char *code;
    const char *counted_by;
    struct breakdown breakdown;
    uint64_t linked, home_labels; /* in the chapter's own figures */
    bool has_share;               /* it has replaced the linked members in `breakdown` */
    uint64_t expired;             /* among the counted members */
    bool expired_unknown;
    uint64_t incoming; /* the members in `breakdown` who are on their way in a merger */
    struct bill bill;
    struct bill expiring; /* for the expired members alone, if they were billed */
};

static void write_items(struct mp_writer *writer, const struct bill *bill)
{
    mp_write_text(writer, "items");
    mp_write_array(writer, bill->count);
    for (size_t i = 0; i < bill->count; i++) {
        const struct bill_item *item = &bill->items[i];

        const size_t map = mp_map_begin(writer);
        write_amount(writer, "amount", (int64_t)item->count * item->price.rate);
        mp_write_key_uint(writer, "count", item->count);
        value_write_key_string(writer, "kind", i < KINDS ? item->price.name : NULL);
        mp_write_key_text(writer, "name", item->price.name);
        write_amount(writer, "rate", item->price.rate);
        mp_map_end(writer, map);
    }
}

static void write_statement(struct mp_writer *writer, const struct node *node, int32_t date,
                            const struct statement *statement, bool estimate)
{
    const struct bill *bill = &statement->bill;
    const uint64_t elsewhere = statement->expiring.elsewhere;
    const bool bills_expired = bill->not_billed == 0 && statement->expired > elsewhere;
    const uint64_t share = breakdown_linked(&statement->breakdown, NULL) - bill->elsewhere;
    char reference[PAYMENT_REFERENCE_SIZE];

    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "affiliates", bill->billed[KIND_AFFILIATE - 1]);
    write_amount(writer, "amount", bill->amount);
    mp_write_key_uint(writer, "billed_elsewhere",
                      statement->linked > share ? statement->linked - share : 0);
    mp_write_key_text(writer, "chapter", statement->code);
    mp_write_key_text(writer, "counted_by", statement->counted_by);
    if (estimate) {
        mp_write_text(writer, "expiring");
        mp_write_map(writer, 2);
        write_amount(writer, "amount", statement->expiring.amount);
        mp_write_key_uint(writer, "count", kinds_sum(statement->expiring.billed));
    }
    if (statement->has_share)
        mp_write_key_uint(writer, "home_labels", statement->home_labels);
    if (statement->incoming != 0)
        mp_write_key_uint(writer, "incoming", statement->incoming);
    mp_write_key_uint(writer, "individuals", bill->billed[KIND_INDIVIDUAL - 1]);
    write_items(writer, bill);
    mp_write_key_uint(writer, "lapses_waiting",
                      bills_expired ? statement->expired - elsewhere : 0);
    mp_write_key_uint(writer, "linked", statement->linked);
    mp_write_key_text(writer, "name", roster_name_of(node, statement->code));
    mp_write_key_uint(writer, "not_billed", bill->not_billed);
    mp_write_key_uint(writer, "organizations", bill->billed[KIND_ORGANIZATION - 1]);
    mp_write_key_text(writer, "reference", payment_reference(date, statement->code, reference));
    subtotals_write_region(writer, node, statement->code);
    if (statement->has_share)
        mp_write_key_uint(writer, "share", share);
    mp_map_end(writer, map);
}

static void add_to_region(const struct node *node, const struct statement *statement,
                          struct subtotals *regions)
{
    const uint32_t *billed = statement->bill.billed;

    subtotals_add(regions, node, statement->code,
                  (const int64_t[SUBTOTAL_FIGURES_MAX]){
                      billed[KIND_AFFILIATE - 1], statement->bill.amount, 1,
                      billed[KIND_INDIVIDUAL - 1], billed[KIND_ORGANIZATION - 1] });
}

static void add_to_total(const struct bill *bill, struct bill *total)
{
    total->count = bill->count;
    total->amount += bill->amount;
    for (size_t i = 0; i < bill->count; i++) {
        total->items[i].price = bill->items[i].price;
        total->items[i].count += bill->items[i].count;
    }
}

static void write_groups(struct mp_writer *writer, const struct ledger_day *held)
{
    mp_write_text(writer, "groups");
    mp_write_array(writer, held->group_count);
    for (size_t i = 0; i < held->group_count; i++)
        mp_write_text(writer, held->groups[i]);
}

static enum status refuse_unbilled(struct request *request, const struct ledger_day *held)
{
    const char *code = ARGUMENT(request, chapter)->code;
    const size_t index = ledger_index_of(&held->day, code);

    if (index < held->day.result.count && day_is_merger(&held->day, index))
        return request_refuse(
            request, REFUSAL("no-dues"), NOT_FOUND,
            "run the command without a chapter to see all dues",
            "%s was dissolved before that count date. Its members are counted "
            "as members of %s.",
            code, held->day.tallies[index].into);
    return request_refuse(
        request, REFUSAL("no-dues"), NOT_FOUND,
        "run the command without a chapter to see all dues",
        "there are no dues for %s on that count date%s", code,
        ledger_has_group(held, code) ? ", because it was counted as an interest group" : "");
}

_Static_assert(DAY_DUES_MAX <= INT64_MAX / ORIGINS_MAX, "the total cannot overflow");

static bool is_billed(const struct request *request, const struct day *day, size_t index)
{
    const struct argument *chapter = ARGUMENT(request, chapter);
    const char *code = day->tallies[index].code;

    return bill_applies_to(code) && !day_is_merger(day, index) &&
           (!chapter->given || strcmp(chapter->code, code) == 0);
}

/* Fill in the chapters that would take part if the date were opened today. */
static void assume_chapters(const struct node *node, struct day *day)
{
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);

    day->result.count = 0;
    for (size_t i = 0; i < count; i++) {
        const uint32_t receiver = counted_receiver(node, order[i]);

        if (receiver != NO_PEER)
            memcpy(day->tallies[day->result.count].into,
                   node->feeds->list[receiver]->stored.origin, CODE_SIZE);
        if (receiver != NO_PEER || counted_as(node, order[i]) == COUNTED_IN_TOTAL)
            memcpy(day->tallies[day->result.count++].code,
                   node->feeds->list[order[i]]->stored.origin, CODE_SIZE);
    }
}

/* Use the tally that applies.  Until the date is closed, today's
 * members stand in for a tally that this node does not have, provided that it can see what the
 * dues depend on. */
static enum status get_figures(struct node *node, const struct ledger_day *held, size_t index,
                               struct statement *out)
{
    const struct day_terms *terms = &held->day.result.terms;
    const uint32_t feed = feeds_find(node, held->day.tallies[index].code);
    enum ledger_slot slot = LEDGER_HQ_DRAFT;
    struct ledger_entry entry;
    enum status status = NOT_FOUND;

    *out = (struct statement){ .code = held->day.tallies[index].code, .counted_by = "today" };
    if (held->opened || held->day.closed)
        status = ledger_get_counting(node, &held->day, index, &entry, &slot);
    if (status == OK) {
        out->counted_by = ledger_is_hqs(slot) ? "hq" : "chapter";
        out->expired = day_expired(&entry.record);
        out->expired_unknown = day_expired_is_unknown(&entry.record, slot);
        (void)tally_breakdown(&entry.record, &out->breakdown);
    }
    if (status != NOT_FOUND || held->day.closed || feed == NO_PEER ||
        (terms_bill_by_breakdown(terms) && !node->self->is_hq && feed != node->feeds->own))
        return status;
    status = counting_estimate(node, feed, terms, &out->breakdown);
    /* HQ cannot see the end dates that a chapter keeps to itself. */
    out->expired_unknown = terms->paid_up && feed != node->feeds->own &&
                           out->breakdown.count != 0 && breakdown_expired(&out->breakdown) == 0;
    return status;
}

/* Before the date, only HQ can work out the shares.  A chapter estimates by its labels. */
static enum status get_shares(struct node *node, const struct ledger_day *held,
                              struct mp_writer *buffer, struct slice *out)
{
    CLEANUP(home_rule_done) struct home_rule rule = { .first = NULL };
    struct counting counting;
    enum status status;

    if (held->opened || held->day.closed || !node->self->is_hq ||
        !calendar_of(node)->applications)
        return shares_get(node, &held->day.result.shares, out);
    status = counting_init(node, node->feeds->own, &held->day.result.terms, &counting);
    counting.homes_on = day_today(node);
    if (status == OK && (status = home_rule_gather(node, &counting, &rule)) == OK)
        status = home_rule_write_shares(&rule, buffer);
    *out = mp_writer_bytes(buffer);
    return status;
}

static bool add_share(struct slice shares, bool paid_up, struct statement *statement)
{
    struct breakdown *breakdown = &statement->breakdown;

    statement->has_share = shares.size != 0 && breakdown->known;
    statement->linked = breakdown_linked(breakdown, NULL);
    for (size_t i = 0; i < breakdown->count; i++)
        statement->home_labels += breakdown_line_count(&breakdown->lines[i], HQ_LINK_HOME);
    if (!share_apply(shares, statement->code, paid_up, breakdown))
        return false;
    if (statement->has_share && strcmp(statement->counted_by, "today") != 0)
        statement->expired = breakdown_expired(breakdown);
    return true;
}

/* Get the figures of a dissolved chapter.  Before HQ has published them, count its present
 * members. */
static enum status get_incoming(struct node *node, const struct day *day, size_t index,
                                struct breakdown *out)
{
    const uint32_t feed = feeds_find(node, day->tallies[index].code);
    struct ledger_entry entry;
    enum ledger_slot slot;
    enum status status = ledger_get_counting(node, day, index, &entry, &slot);

    if (status == OK) {
        (void)tally_breakdown(&entry.record, out);
        tally_take_paid(&entry.record.tally, &day->result.terms, out);
    }
    if (status != NOT_FOUND || day->closed || feed == NO_PEER)
        return status;
    status =
        stand_in_count(node, &day->result.terms, feed, day->tallies[index].into, &entry.record);
    *out = entry.record.claimed;
    return status;
}

/* R23.39: a chapter pays for the members who are on their way to it. */
static enum status add_incoming(struct request *request, const struct day *day,
                                struct statement *statement)
{
    struct breakdown incoming;

    for (size_t i = 0; i < day->result.count; i++) {
        if (strcmp(day->tallies[i].into, statement->code) != 0)
            continue;
        enum status status = get_incoming(request->node, day, i, &incoming);

        if (status == OK && !breakdown_add(&statement->breakdown, &incoming))
            status = NOT_FOUND;
        if (status != OK)
            return day_lacks(request, status, day->tallies[i].code);
        statement->incoming += breakdown_sum(&incoming, HQ_LINK_NONE, NULL).active;
        statement->expired += breakdown_expired(&incoming);
    }
    return OK;
}

static bool compute(const struct day_terms *terms, struct statement *statement)
{
    struct breakdown expired = statement->breakdown;
    struct day_terms per_member = *terms;

    per_member.paid_up = false;
    per_member.chapter_rate = 0;
    breakdown_keep_expired(&expired);
    if (!bill_compute(&per_member, &expired, &statement->expiring))
        statement->expiring.amount = 0;
    return bill_compute(terms, &statement->breakdown, &statement->bill);
}

/* Refuse unless the date has dues that this node can compute. */
static enum status check_day(struct request *request, const struct day *day,
                             struct day_classes *out_classes)
{
    const enum status status = day_classes_add_up(request->node, day, out_classes);

    if (status != OK)
        return request_store_error(request, status);
    if (day->result.terms.currency[0] == '\0')
        return request_refuse(request, REFUSAL("no-dues"), NOT_FOUND,
                              "chapterctl help days declare",
                              "HQ declared no dues rates for that count date");
    if (out_classes->disputed && (terms_bill_by_breakdown(&day->result.terms) ||
                                  day->result.linked != 0 || day->result.shares.exists))
        return request_refuse(request, REFUSAL("not-received"), NOT_FOUND,
                              "ask HQ for the statement",
                              "this node has other figures by class than those that HQ signed");
    return OK;
}

static enum status answer(struct request *request, enum day_stage stage,
                          struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing rows = { 0 };
    CLEANUP(mp_writer_done) struct mp_writer buffer = { 0 };
    struct slice shares;
    struct subtotals regions = { .keys = { "affiliates", "amount", "chapters", "individuals",
                                           "organizations" } };
    struct ledger_day held;
    const struct day *day = &held.day;
    const struct day_terms *terms = &day->result.terms;
    bool unknown[ORIGINS_MAX] = { false };
    struct statement statement;
    struct day_classes classes;
    struct payment payment;
    struct bill total = { .count = 0 };
    enum status status = day_of_request(request, stage, &held);

    if (status != OK || (status = check_day(request, day, &classes)) != OK ||
        (status = day_read_without(request, &held)) != OK)
        return status;
    if ((status = payment_get(request->node, terms->date, &payment)) != OK)
        return request_store_error(request, status);
    if ((status = get_shares(request->node, &held, &buffer, &shares)) != OK)
        return day_lacks(request, status, "hq");
    if (!held.opened && !day->closed)
        assume_chapters(request->node, &held.day);
    listing_init(&rows);
    for (size_t i = 0; i < day->result.count; i++) {
        if (!is_billed(request, day, i))
            continue;
        if ((status = get_figures(request->node, &held, i, &statement)) != OK)
            return day_lacks(request, status, day->tallies[i].code);
        if (!add_share(shares, terms->paid_up, &statement))
            return day_lacks(request, NOT_FOUND, "hq");
        if ((status = add_incoming(request, day, &statement)) != OK)
            return status;
        if (!compute(terms, &statement))
            return request_refuse(request, REFUSAL("amount-too-large"), REFUSED,
                                  day->closed ? "ask HQ to declare another count date"
                                              : "ask HQ to correct the rates",
                                  "the dues of %s are too large to compute exactly",
                                  day->tallies[i].code);
        unknown[i] = statement.expired_unknown;
        write_statement(listing_add(&rows), request->node, terms->date, &statement,
                        stage != DAY_CLOSED);
        add_to_region(request->node, &statement, &regions);
        add_to_total(&statement.bill, &total);
    }
    if (rows.count == 0 && ARGUMENT(request, chapter)->given && stage == DAY_CLOSED)
        return refuse_unbilled(request, &held);
    const size_t map = mp_map_begin(writer);
    value_write_key_time(writer, "closed_at", day->closed_s);
    mp_write_key_bool(writer, "closed_twice", held.closed_twice);
    mp_write_key_text(writer, "currency", terms->currency);
    value_write_key_date(writer, "date", terms->date);
    value_write_key_date(writer, "due", payment.due);
    day_terms_write_former(writer, day);
    write_groups(writer, &held);
    write_items(writer, &total);
    day_write_lapses_unknown(writer, day, unknown);
    mp_write_key_bool(writer, "paid_up", terms->paid_up);
    value_write_key_text(writer, "payment", slice_of_text(payment.instructions));
    if (!ARGUMENT(request, chapter)->given)
        subtotals_write(writer, &regions);
    listing_write(writer, "rows", &rows);
    write_amount(writer, "total", total.amount);
    for (size_t i = 0; i < day->result.count; i++)
        classes.without[i] &= terms_bill_by_breakdown(terms) && is_billed(request, day, i);
    day_classes_write_without(writer, &held.day, &classes);
    mp_map_end(writer, map);
    return OK;
}

enum status control_dues(struct request *request, struct mp_writer *writer)
{
    return answer(request, DAY_CLOSED, writer);
}

enum status control_dues_estimate(struct request *request, struct mp_writer *writer)
{
    return answer(request, DAY_ANY, writer);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* dues.c - Handle "dues" and "dues.estimate".
 *
 * The dues of a closed count date are the same on every node.  An estimate applies the same
 * rule to the best figures that this node has before the date is closed. */
#include "daemon/control/commands.h"
#include "daemon/control/days/day.h"
#include "daemon/control/listing.h"
#include "daemon/control/request.h"
#include "daemon/control/subtotals.h"
#include "daemon/control/values.h"
#include "daemon/days/ledger.h"
#include "daemon/records/census.h"
#include "daemon/trust/counted.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/day.h"

#include <stdio.h>
#include <string.h>

static void write_amount(struct mp_writer *writer, const char *key, int64_t amount)
{
    mp_write_text(writer, key);
    mp_write_int(writer, amount);
}

static void write_statement(struct mp_writer *writer, const struct node *node,
                            const struct day_terms *terms, const struct tally_record *record,
                            const char *counted_by)
{
    const struct tally *tally = &record->tally;

    const size_t map = mp_map_begin(writer);
    write_amount(writer, "amount", day_dues(terms, tally->active));
    mp_write_key_text(writer, "chapter", tally->code);
    mp_write_key_text(writer, "counted_by", counted_by);
    mp_write_text(writer, "items");
    mp_write_array(writer, KINDS);
    for (int kind = 0; kind < KINDS; kind++) {
        const size_t entry = mp_map_begin(writer);
        write_amount(writer, "amount", (int64_t)tally->active[kind] * terms->rates[kind]);
        mp_write_key_uint(writer, "count", tally->active[kind]);
        mp_write_key_text(writer, "kind", member_kind_name((enum member_kind)(kind + 1)));
        write_amount(writer, "rate", terms->rates[kind]);
        mp_map_end(writer, entry);
    }
    mp_write_key_uint(writer, "lapses_waiting", day_expired(record));
    mp_write_key_text(writer, "name", roster_name_of(node, tally->code));
    subtotals_write_region(writer, node, tally->code);
    mp_map_end(writer, map);
}

static void add_to_region(const struct node *node, const struct day_terms *terms,
                          const struct tally *tally, struct subtotals *regions)
{
    subtotals_add(regions, node, tally->code,
                  (const int64_t[SUBTOTAL_FIGURES_MAX]){
                      tally->active[KIND_AFFILIATE - 1], day_dues(terms, tally->active), 1,
                      tally->active[KIND_INDIVIDUAL - 1],
                      tally->active[KIND_ORGANIZATION - 1] });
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

    return request_refuse(
        request, REFUSAL("no-dues"), NOT_FOUND,
        "run the command without a chapter to see all dues",
        "there are no dues for %s on that count date%s", code,
        ledger_has_group(held, code) ? ", because it was counted as an interest group" : "");
}

_Static_assert(DAY_DUES_MAX <= INT64_MAX / ORIGINS_MAX, "the total cannot overflow");

/* HQ owes itself nothing. */
static bool is_billed(const struct request *request, const char *code)
{
    const struct argument *chapter = ARGUMENT(request, chapter);

    return strcmp(code, "hq") != 0 && (!chapter->given || strcmp(chapter->code, code) == 0);
}

/* Fill in the chapters that would take part if the date were opened today. */
static void assume_chapters(const struct node *node, struct day *day)
{
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);

    day->result.count = 0;
    for (size_t i = 0; i < count; i++)
        if (counted_as(node, order[i]) == COUNTED_IN_TOTAL)
            (void)snprintf(day->tallies[day->result.count++].code, CODE_SIZE, "%s",
                           node->feeds->list[order[i]]->replica.feed.origin);
}

/* The figures from which one chapter's dues are computed. */
struct basis {
    struct ledger_entry entry;
    const char *counted_by;
    bool expired_unknown;
};

/* Use the chapter's tally.  Until the date is closed, today's members stand in for a tally that
 * this node does not have. */
static enum status get_basis(struct node *node, const struct ledger_day *held, size_t index,
                             struct basis *out)
{
    const char *code = held->day.tallies[index].code;
    const uint32_t feed = feeds_find(node, code);
    struct tally *tally = &out->entry.record.tally;
    enum ledger_slot slot = LEDGER_FIRST;
    const enum status status =
        held->opened || held->day.closed
            ? ledger_get_counting(node, &held->day, index, &out->entry, &slot)
            : NOT_FOUND;

    if (status == OK) {
        out->counted_by = ledger_is_hqs(slot) ? "hq" : "chapter";
        out->expired_unknown = day_expired_is_unknown(&out->entry.record, slot);
    }
    if (status != NOT_FOUND || held->day.closed || feed == NO_PEER)
        return status;
    *out = (struct basis){ .counted_by = "today" };
    memcpy(tally->code, code, CODE_SIZE);
    return census_active(node, node->feeds->list[feed], tally->active);
}

static enum status answer(struct request *request, enum day_stage stage,
                          struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing rows = { 0 };
    struct subtotals regions = { .keys = { "affiliates", "amount", "chapters", "individuals",
                                           "organizations" } };
    struct ledger_day held;
    const struct day *day = &held.day;
    const struct day_terms *terms = &day->result.terms;
    bool unknown[ORIGINS_MAX] = { false };
    struct basis basis;
    const struct tally *tally = &basis.entry.record.tally;
    int64_t total = 0;
    enum status status = day_of_request(request, stage, &held);

    if (status != OK)
        return status;
    if (terms->currency[0] == '\0')
        return request_refuse(request, REFUSAL("no-dues"), NOT_FOUND,
                              "chapterctl help days declare",
                              "HQ declared no dues rates for that count date");
    if (!held.opened && !day->closed)
        assume_chapters(request->node, &held.day);
    listing_init(&rows);
    for (size_t i = 0; i < day->result.count; i++) {
        if (!is_billed(request, day->tallies[i].code))
            continue;
        if ((status = get_basis(request->node, &held, i, &basis)) != OK)
            return day_lacks(request, status, day->tallies[i].code);
        if (!day_dues_fit(terms, tally->active))
            return request_refuse(request, REFUSAL("amount-too-large"), REFUSED,
                                  day->closed ? "ask HQ to declare another count date"
                                              : "ask HQ to correct the rates",
                                  "the dues of %s are too large to compute exactly",
                                  day->tallies[i].code);
        unknown[i] = basis.expired_unknown;
        write_statement(listing_add(&rows), request->node, terms, &basis.entry.record,
                        basis.counted_by);
        add_to_region(request->node, terms, tally, &regions);
        total += day_dues(terms, tally->active);
    }
    if (rows.count == 0 && ARGUMENT(request, chapter)->given && stage == DAY_CLOSED)
        return refuse_unbilled(request, &held);
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "closed_twice", held.closed_twice);
    mp_write_key_text(writer, "currency", terms->currency);
    value_write_key_date(writer, "date", terms->date);
    day_write_former_rates(writer, day);
    write_groups(writer, &held);
    day_write_lapses_unknown(writer, day, unknown);
    if (!ARGUMENT(request, chapter)->given)
        subtotals_write(writer, &regions);
    listing_write(writer, "rows", &rows);
    write_amount(writer, "total", total);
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

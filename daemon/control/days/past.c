/* SPDX-License-Identifier: MPL-2.0 */
/* past.c - Count the members of a past date. */
#include "daemon/control/days/past.h"
#include "daemon/control/days/day.h"
#include "daemon/control/request.h"
#include "daemon/days/joined.h"
#include "daemon/days/ledger.h"
#include "daemon/dissolution/moved.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/today.h"
#include "daemon/turn/feeds.h"
#include "proto/base/date.h"
#include "proto/members/tally.h"

#include <string.h>

struct past_walk {
    struct node *node;
    past_visit *visit;
    void *context;
    int32_t month;
};

static enum status visit_joined(void *context, uint32_t feed, const struct member_facts *facts,
                                uint64_t count)
{
    const struct past_walk *walk = context;

    if (facts->joined_month >= walk->month)
        return OK;
    return walk->visit(walk->context, feed, counted_as(walk->node, feed), facts, count);
}

/* The unsigned sums wrap around. */
static enum status subtract_joined(void *context, uint32_t feed,
                                   const struct member_facts *facts, uint64_t count)
{
    return facts->status == MEMBER_ACTIVE ? visit_joined(context, feed, facts, 0 - count) : OK;
}

static enum status estimate(struct past_walk *walk)
{
    enum status status = joined_walk(walk->node, true, visit_joined, walk);

    for (uint32_t i = 0; i < walk->node->feeds->replica.feed_count && status == OK; i++)
        status = moved_walk(walk->node, i, subtract_joined, walk);
    return status;
}

static enum status visit_both(const struct past_walk *walk, uint32_t feed, enum counted_as as,
                              struct member_facts facts, uint64_t all, uint64_t linked)
{
    const enum status status =
        all == linked ? OK : walk->visit(walk->context, feed, as, &facts, all - linked);

    facts.hq_link = HQ_LINK_EXTRA;
    return status != OK || linked == 0 ? status
                                       : walk->visit(walk->context, feed, as, &facts, linked);
}

static enum status visit_tally(const struct past_walk *walk, uint32_t feed, enum counted_as as,
                               const struct ledger_entry *entry, struct past *out)
{
    const struct figures *all = &entry->record.figures;
    struct figures linked;
    enum status status = OK;
    char code[3];

    out->undivided |= !ledger_get_linked(entry, &linked) && as == COUNTED_IN_TOTAL;
    out->expired[feed] = day_expired_members(&entry->record);
    for (int kind = 0; kind < KINDS; kind++) {
        struct member_facts facts = { .kind = (enum member_kind)(kind + 1) };

        for (facts.status = MEMBER_ACTIVE + 1;
             facts.status < MEMBER_STATUS_COUNT && status == OK; facts.status++)
            status = visit_both(walk, feed, as, facts, all->by_status[kind][facts.status - 1],
                                linked.by_status[kind][facts.status - 1]);
        facts.status = MEMBER_ACTIVE;
        for (size_t i = 0; i < COUNTRIES && status == OK; i++) {
            memcpy(facts.country, figures_country_code(i, code), sizeof facts.country);
            status = visit_both(walk, feed, as, facts, all->by_country[i][kind],
                                linked.by_country[i][kind]);
        }
    }
    return status;
}

static enum status visit_day(struct node *node, const struct day *day,
                             const struct past_walk *walk, struct past *out)
{
    for (size_t i = 0; i < day->result.count; i++) {
        const bool is_chapter =
            strcmp(day->tallies[i].code, "hq") != 0 && !day_is_merger(day, i);
        const uint32_t feed = feeds_find(node, day_home_of(day, i));
        struct ledger_entry entry;
        enum ledger_slot slot;
        enum status status = ledger_get_counting(node, day, i, &entry, &slot);

        out->chapters += is_chapter;
        if (status == NOT_FOUND || feed == NO_PEER) {
            out->missing++;
            continue;
        }
        out->chapters_signed += is_chapter && !ledger_is_hqs(slot);
        if (status != OK ||
            (status = visit_tally(walk, feed, COUNTED_IN_TOTAL, &entry, out)) != OK)
            return status;
    }
    homes_on_date(node, day, &out->homes);
    return OK;
}

static enum status visit_groups(const struct ledger_day *held, int32_t date,
                                const struct past_walk *walk, struct past *out)
{
    out->groups = held->group_count;
    for (size_t i = 0; i < held->group_count; i++) {
        const uint32_t feed = feeds_find(walk->node, held->groups[i]);
        struct ledger_entry entry;
        enum status status = ledger_get_signed(walk->node, date, held->groups[i], &entry);

        if (status == NOT_FOUND || feed == NO_PEER)
            continue;
        out->groups_signed++;
        if (status != OK ||
            (status = visit_tally(walk, feed, COUNTED_AS_GROUP, &entry, out)) != OK)
            return status;
    }
    return OK;
}

enum status past_walk(struct request *request, past_visit *visit, void *context,
                      struct past *out)
{
    const int32_t date = (int32_t)ARGUMENT(request, date)->number;
    const struct calendar *calendar = calendar_of(request->node);
    struct past_walk walk = { request->node, visit, context, date_month(date) };
    const int32_t first =
        calendar->newest != 0 ? calendar_next(calendar, 0) : day_start_coming(request->node);
    struct ledger_day held;
    enum status status;

    *out = (struct past){ .estimated = date < first && date <= today_by_clock() };
    out->as_of = (uint64_t)date_midnight(out->estimated ? date_of_month(walk.month) : date);
    if (out->estimated)
        status = estimate(&walk);
    else if ((status = day_of_request(request, DAY_OPENED, &held)) != OK)
        return status;
    else if ((status = visit_day(request->node, &held.day, &walk, out)) == OK)
        status = visit_groups(&held, date, &walk, out);
    return status == OK ? OK : request_store_error(request, status);
}

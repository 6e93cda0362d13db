/* SPDX-License-Identifier: MPL-2.0 */
/* counting.c - Give each active member of one feed a class, an expiry flag and a payer. */
#include "daemon/days/counting.h"
#include "daemon/gate/link_facts.h"
#include "daemon/own/history.h"
#include "daemon/own/join_dates.h"
#include "daemon/own/tiers.h"
#include "daemon/records/classes.h"
#include "daemon/records/member_scan.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/death.h"
#include "proto/members/tally.h"

static struct member_facts read_row(const struct change *row, struct slice out[TIERS_ALL])
{
    struct member_facts facts = { .kind = KIND_NONE };

    out[TIER_FEDERATION] = out[TIER_HQ] = out[TIER_CHAPTER] = SLICE_NONE;
    FOR_TIERS (tier, row->tiers)
        out[tier] = row->value[tier];
    if (row->tiers & TIERS_FEDERATION)
        member_facts_of(out[TIER_FEDERATION], &facts);
    return facts;
}

static bool counts(struct member_facts facts)
{
    return facts.status == MEMBER_ACTIVE && !hq_link_is_linked(facts.hq_link);
}

static bool ends_before(const struct slice values[TIERS_ALL], const char *field, int32_t date)
{
    int32_t expires;

    return date_parse(history_text(values, field), &expires) && expires < date;
}

bool counting_has_private_dates(const struct node *node)
{
    return tiers_of_field(node->tier_config, slice_of_text("expires"), false) == TIER_CHAPTER;
}

bool counting_has_end(const struct slice values[TIERS_ALL])
{
    return history_end(values).size != 0;
}

bool counting_is_member(struct node *node, const struct change *row)
{
    struct slice values[TIERS_ALL];
    const struct member_facts facts = read_row(row, values);
    uint8_t hq_id[ID_SIZE];

    if (!node->self->is_hq || !hq_link_is_linked(facts.hq_link))
        return facts.status == MEMBER_ACTIVE;
    return uuid_parse(history_text(values, HQ_ID_FIELD), hq_id) &&
           link_facts_person(node, hq_id).status == MEMBER_ACTIVE;
}

/* A member who is added by hand need not have a join date. */
bool counting_came_later(const uint8_t id[ID_SIZE], const struct slice values[TIERS_ALL],
                         int32_t date)
{
    return join_dates_of(values) >= date ||
           uuid_time_ms(id) / 1000 >= (uint64_t)date_midnight(date);
}

/* Take back a joining, a lapse or a death that has come after the count. */
static enum member_status status_at_count(const struct change *row, enum member_status status,
                                          const struct tally *tally, int32_t grace_days)
{
    const struct slice values[TIERS_ALL] = { row->value[TIER_FEDERATION], row->value[TIER_HQ] };
    const struct death_mark death = death_mark_of(history_text(values, DEATH_MARK_FIELD));

    if (row->seq <= tally->seq)
        return status;
    if (counting_came_later(row->id, values, tally->date))
        return MEMBER_PENDING;
    if (status == MEMBER_LAPSED && !ends_before(values, "expires", tally->date - grace_days))
        return MEMBER_ACTIVE;
    if (!death_mark_says_died(death))
        return status;
    /* HQ may have heard late of a death that a chapter had recorded before the date. */
    const bool is_later = death.time_s >= (uint64_t)date_midnight(tally->date) ||
                          application_version(values[TIER_HQ]) > tally->seq;

    return is_later ? death.former : status;
}

enum status counting_walk(struct node *node, const struct counting *counting,
                          counting_visit *visit, void *context)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_feed(node, counting->feed);
    const int32_t grace_days = year_grace(year_of_feed(node, counting->feed));

    while (member_scan_next(&scan)) {
        struct slice values[TIERS_ALL];
        struct member_facts facts = read_row(&scan.row, values);

        /* A chapter that is off or dissolved does not activate those who join. */
        if (facts.status == MEMBER_PENDING && counting->feed != node->feeds->own &&
            join_dates_has_begun(values, counting->date))
            facts.status = MEMBER_ACTIVE;
        if (counting->counted != NULL)
            facts.status =
                status_at_count(&scan.row, facts.status, counting->counted, grace_days);
        if (facts.kind == KIND_NONE || facts.status != MEMBER_ACTIVE)
            continue;
        if (counting->feed == node->feeds->own &&
            (scan.status = store_get_values(&node->turn->txn, &scan.row, values)) != OK)
            break;
        struct counted_member member = {
            .id = scan.row.id,
            .seq = scan.row.seq,
            .values = values,
            .kind = facts.kind,
            .link = facts.hq_link,
            .counts = counts(facts),
            .member_class = classes_of_member(&counting->classes, values[TIER_HQ]),
            .expired = ends_before(values, "expires", counting->date)
        };

        member.past_grace =
            member.expired && ends_before(values, "expires", counting->date - grace_days);
        scan.status = visit(context, &member);
    }
    return member_scan_result(&scan);
}

void counting_add(struct breakdown *breakdown, const struct counted_member *member)
{
    struct breakdown_line *line = breakdown_line_of(
        breakdown, member->member_class != NULL ? member->member_class->name : "");

    breakdown_line_add(line, (int)member->kind - 1, member->link,
                       (struct breakdown_part){ 1, member->expired });
}

struct sums {
    struct breakdown *all;
    int32_t estimated_date; /* 0: this is no estimate */
};

static enum status add_member(void *context, const struct counted_member *member)
{
    const struct sums *sums = context;
    struct counted_member billed = *member;

    if (sums->estimated_date != 0 && !member->counts)
        billed.expired |= ends_before(member->values, LAYER_HQ "expires", sums->estimated_date);
    counting_add(sums->all, &billed);
    return OK;
}

bool counting_add_classes(struct classes *classes, const struct classes *declared)
{
    bool fit = true;

    for (size_t i = 0; i < declared->count; i++)
        fit &= classes_set(classes, slice_of_text(declared->list[i].name), true);
    return fit;
}

enum status counting_init(struct node *node, uint32_t feed, const struct day_terms *terms,
                          struct counting *out)
{
    struct classes declared = { .count = 0 };
    const enum status status = classes_get(node, &declared);

    /* An election keeps its classes without a vote, even those that HQ has dropped. */
    *out = (struct counting){ .feed = feed, .date = terms->date, .classes = terms->no_vote };
    (void)counting_add_classes(&out->classes, &declared); /* HQ has checked that they fit */
    return status;
}

static enum status add_up(struct node *node, uint32_t feed, const struct day_terms *terms,
                          struct sums sums)
{
    struct counting counting;
    enum status status = counting_init(node, feed, terms, &counting);

    *sums.all = (struct breakdown){ .count = 0 };
    if (status == OK)
        status = counting_walk(node, &counting, add_member, &sums);
    sums.all->known = status == OK;
    return status;
}

enum status counting_by_class(struct node *node, uint32_t feed, const struct day_terms *terms,
                              struct breakdown *out)
{
    return add_up(node, feed, terms, (struct sums){ out, 0 });
}

static enum status add_past_grace(void *context, const struct counted_member *member)
{
    uint64_t *count = context;

    *count += member->counts && member->past_grace;
    return OK;
}

enum status counting_past_grace(struct node *node, uint32_t feed, struct tally_record *record)
{
    const struct counting counting = { .feed = feed, .date = record->tally.date };

    record->past_grace = 0;
    record->has_past_grace = record->claimed.known &&
                             breakdown_sum(&record->claimed, HQ_LINK_NONE, NULL).expired != 0;
    return record->has_past_grace
               ? counting_walk(node, &counting, add_past_grace, &record->past_grace)
               : OK;
}

enum status counting_estimate(struct node *node, uint32_t feed, const struct day_terms *terms,
                              struct breakdown *out)
{
    return add_up(node, feed, terms, (struct sums){ out, terms->date });
}

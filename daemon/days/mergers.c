/* SPDX-License-Identifier: MPL-2.0 */
/* mergers.c - Compare a dissolved chapter's counted list with another chapter's arrivals. */
#include "daemon/days/mergers.h"
#include "daemon/days/counted_lists.h"
#include "daemon/days/deceased.h"
#include "daemon/days/stand_in.h"
#include "daemon/gate/trail.h"
#include "daemon/own/id_table.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/feeds.h"
#include "proto/base/date.h"

#include <sodium.h>

struct following {
    struct node *node;
    const struct tally *other; /* the tally of the chapter that may have the members */
    bool paid_up;
    struct id_table known;    /* the people in that tally -> 1 in the first byte if expired */
    struct deceased deceased; /* those whom that chapter had recorded as dead */
    struct tally_record *record;
};

/* Return OK if the other tally includes the arrival. */
static enum status has_arrived(const struct following *following, struct trail_stop there)
{
    uint64_t seq = 0;
    const enum status status = trail_arrival_seq(following->node, &there, &seq);

    return status == OK && seq > following->other->seq ? NOT_FOUND : status;
}

enum presence { NOT_THERE, THERE_UNPAID, THERE };

/* A person who was in both chapters counts at the receiver.  THERE_UNPAID means that they have
 * paid only here.  If the receiver knew of their death, nobody counts them. */
static enum presence presence_of(const struct following *following,
                                 const struct counted_entry *entry)
{
    enum presence presence = NOT_THERE;

    if (deceased_has_person(&following->deceased, entry->person, NO_PEER))
        return THERE;
    for (const struct id_entry *same = NULL;
         (same = id_table_next(&following->known, entry->person, same)) != NULL;) {
        if (same->id[0] == 0 || (entry->flags & ENTRY_EXPIRED))
            return THERE;
        presence = THERE_UNPAID;
    }
    return presence;
}

/* Check whether the entry's part of the figures has a member of its kind in a country. */
static bool has_country(const struct tally_record *record, const struct counted_entry *entry,
                        size_t country)
{
    const uint32_t linked = record->linked.by_country[country][entry->kind - 1];

    if (entry->flags & ENTRY_AT_RECEIVER)
        return linked != 0;
    return record->figures.by_country[country][entry->kind - 1] > linked;
}

/* The list has no countries.  The present record's will do if the count has such a member. */
static struct member_facts facts_of(const struct following *following,
                                    const struct counted_entry *entry)
{
    uint32_t feed = feeds_find(following->node, following->record->tally.code);
    struct member_facts facts = { .kind = entry->kind, .status = MEMBER_ACTIVE };
    struct member_facts present = { .kind = KIND_NONE };
    struct change record;
    char code[3];

    if (counted_lists_follow(following->node, entry, &feed, &record) == ENTRY_IS_PRESENT)
        member_facts_of(record.value[TIER_FEDERATION], &present);
    size_t country = figures_country(present.country);

    for (size_t i = 0; i < COUNTRIES && !has_country(following->record, entry, country); i++)
        country = i;
    memcpy(facts.country, figures_country_code(country, code), sizeof facts.country);
    return facts;
}

/* A member of a class that HQ does not declare is in the line without a class. */
static struct breakdown_line *line_of(struct breakdown *breakdown, const char *member_class)
{
    for (size_t i = 0; i < breakdown->count; i++)
        if (strcmp(breakdown->lines[i].name, member_class) == 0)
            return &breakdown->lines[i];
    return breakdown_line_of(breakdown, "");
}

static void subtract(const struct following *following, const struct counted_entry *entry)
{
    struct breakdown_line *line = line_of(&following->record->claimed, entry->member_class);
    const struct member_facts facts = facts_of(following, entry);

    figures_add(&following->record->figures, &facts, -1);
    line->active[entry->kind - 1]--;
    line->expired[entry->kind - 1] -= (entry->flags & ENTRY_EXPIRED) != 0;
    if (entry->flags & ENTRY_AT_RECEIVER) {
        figures_add(&following->record->linked, &facts, -1);
        line->extra[entry->kind - 1].active--;
    }
}

/* The total leaves a linked member out.  tally_take_paid() gives them the vote and the bill. */
static void make_linked(const struct following *following, struct counted_entry *entry)
{
    struct breakdown_line *line = line_of(&following->record->claimed, entry->member_class);

    if (entry->flags & ENTRY_AT_RECEIVER)
        return;
    const struct member_facts facts = facts_of(following, entry);

    figures_add(&following->record->linked, &facts, 1);
    line->extra[entry->kind - 1].active++;
    entry->flags |= ENTRY_AT_RECEIVER;
}

static enum status take_out(void *context, struct counted_entry *entry)
{
    const struct following *following = context;
    const struct trail_stop here = trail_at(following->record->tally.code, entry->id);
    const char *code = following->other->code;
    const enum presence presence = presence_of(following, entry);
    enum status status =
        presence == THERE ? OK : has_arrived(following, trail_after_offer(&here, code));

    if (status == NOT_FOUND)
        status = has_arrived(following, trail_after_transfer(&here, code));
    if (status == OK)
        subtract(following, entry);
    if (status != NOT_FOUND || presence == NOT_THERE)
        return status;
    /* The figures keep the person on any date, because HQ can still change its terms. */
    make_linked(following, entry);
    return following->paid_up ? NOT_FOUND : OK;
}

static enum status read_known(struct following *following, enum ledger_slot slot)
{
    const struct counted_list list = counted_lists_get(following->node, following->other, slot);
    const uint32_t feed = feeds_find(following->node, following->other->code);
    const uint64_t begun_s = (uint64_t)date_midnight(following->other->date);
    enum status status =
        deceased_gather_feed(following->node, feed, begun_s, &following->deceased);

    for (size_t i = 0; i < list.count && status == OK; i++) {
        const uint8_t unpaid[ID_SIZE] = { (list.entries[i].flags & ENTRY_EXPIRED) != 0 };

        if (!sodium_is_zero(list.entries[i].person, ID_SIZE))
            status = id_table_add(&following->known, list.entries[i].person, unpaid);
    }
    return status;
}

static enum status follow_one(struct node *node, const struct day *day, size_t merger,
                              size_t index)
{
    const int32_t date = day->result.terms.date;
    const char *code = day->tallies[index].code;
    const bool by_hq = day->tallies[index].without;
    struct ledger_entry other;
    struct ledger_entry own;
    struct following following = { .node = node,
                                   .other = &other.record.tally,
                                   .paid_up = day->result.terms.paid_up,
                                   .record = &own.record };
    enum status status = by_hq ? ledger_get(node, date, code, LEDGER_HQ_DRAFT, &other)
                               : ledger_get_signed(node, date, code, &other);
    bool changed = false;

    if (status == OK)
        status = ledger_get(node, date, day->tallies[merger].code, LEDGER_HQ_DRAFT, &own);
    if (status == OK && strcmp(code, day->tallies[merger].into) == 0)
        status = read_known(&following, by_hq ? LEDGER_HQ_DRAFT : LEDGER_FIRST);
    if (status == OK)
        status = counted_lists_remove(node, &own.record.tally, take_out, &following, &changed);
    if (status == OK && changed)
        status = stand_in_put(node, &own.record);
    id_table_done(&following.known);
    deceased_done(&following.deceased);
    return status == NOT_FOUND ? OK : status;
}

/* Any chapter may have members from an earlier offer, or from a transfer that was under way. */
static bool may_have_members(struct node *node, const char *code, const char *receiver)
{
    return strcmp(code, receiver) == 0 ||
           !typed_records_none(node, feeds_find(node, code), RECORD_ARRIVAL);
}

enum status mergers_follow(struct node *node, const struct day *day, size_t index)
{
    enum status status = OK;

    if (day->closed || day_is_merger(day, index))
        return OK;
    for (size_t i = 0; i < day->result.count && status == OK; i++)
        if (day_is_merger(day, i) &&
            may_have_members(node, day->tallies[index].code, day->tallies[i].into))
            status = follow_one(node, day, i, index);
    return status;
}

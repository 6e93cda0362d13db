/* SPDX-License-Identifier: MPL-2.0 */
/* rules.c - Store the federation's rules, and gather the facts needed to check a chapter. */
#include "daemon/governance/rules.h"
#include "daemon/days/ledger.h"
#include "daemon/governance/offices.h"
#include "daemon/io/clock.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/calendar.h"
#include "daemon/records/census.h"
#include "daemon/turn/feeds.h"

_Static_assert(HEALTH_DAYS_MAX >= CALENDAR_DAYS_MAX, "the facts can hold every count date");

void rules_get(struct node *node, struct rules *out_rules)
{
    struct change record = { .seq = 0 };
    uint8_t id[ID_SIZE] = { 0 };

    typed_records_mark_id(RECORD_RULES, id);
    (void)typed_records_get(node, feeds_find(node, "hq"), RECORD_RULES, id, &record);
    rules_read(record.value[TIER_FEDERATION], out_rules);
}

enum status rules_put(struct node *node, const struct rules *rules)
{
    uint8_t bytes[RECORD_SIZE_MAX];
    uint8_t id[ID_SIZE] = { 0 };
    struct mp_writer writer;

    typed_records_mark_id(RECORD_RULES, id);
    mp_writer_init(&writer, bytes, sizeof bytes);
    rules_write(&writer, rules);
    return typed_records_put(node, RECORD_RULES, id, mp_writer_bytes(&writer), SLICE_NONE);
}

/* --- changing a rule ---------------------------------------------------------------------- */

/* Make room for one more value.  The two oldest become one, with the milder number, so that no
 * chapter is blamed for a time in which it met the rule. */
static void merge_oldest(struct rules *rules, enum rule_kind kind)
{
    const struct rule *oldest = &rules->earlier[kind][--rules->earlier_count[kind]];
    struct rule *next = &rules->earlier[kind][rules->earlier_count[kind] - 1];

    if ((oldest->number < next->number) == (kind == RULE_MEMBERS_MIN))
        next->number = oldest->number;
    next->since = oldest->since;
}

void rules_set_number(struct rules *rules, enum rule_kind kind, uint64_t number, int32_t today)
{
    struct rule *rule = &rules->rule[kind];
    struct rule *earlier = rules->earlier[kind];
    size_t *count = &rules->earlier_count[kind];

    if (kind == RULE_GRACE_DAYS && !rule->set) /* the default has always applied */
        *rule = (struct rule){ true, 0, RULE_GRACE_DAYS_DEFAULT };
    /* A value that is replaced on its first day was a mistake, and leaves no trace. */
    while (rule->set && rule->since >= today) {
        rule->set = *count != 0;
        if (rule->set) {
            *rule = earlier[0];
            memmove(earlier, earlier + 1, --*count * sizeof *earlier);
        }
    }
    if (rule->set && rule->number == number)
        return;
    if (rule->set) {
        if (*count == RULE_EARLIER_MAX)
            merge_oldest(rules, kind);
        memmove(earlier + 1, earlier, (*count)++ * sizeof *earlier);
        earlier[0] = *rule;
    }
    *rule = (struct rule){ true, today, number };
}

static int32_t required_since(const struct rules *rules, const char *seat, int32_t today)
{
    for (size_t i = 0; rules->rule[RULE_OFFICES].set && i < rules->rule[RULE_OFFICES].number;
         i++)
        if (offices_same_name(slice_of_text(rules->seats[i]), slice_of_text(seat)) &&
            rules->seat_since[i] < today)
            return rules->seat_since[i];
    return today;
}

void rules_set_seats(struct rules *rules, const struct rules *wanted, int32_t today)
{
    struct rule rule = { true, today, wanted->rule[RULE_OFFICES].number };
    int32_t since[RULE_SEATS_MAX] = { 0 };

    for (size_t i = 0; i < rule.number; i++) {
        since[i] = required_since(rules, wanted->seats[i], today);
        if (since[i] < rule.since)
            rule.since = since[i];
    }
    rules->rule[RULE_OFFICES] = rule;
    memcpy(rules->seats, wanted->seats, sizeof rules->seats);
    memcpy(rules->seat_since, since, sizeof since);
}

void rules_drop(struct rules *rules, enum rule_kind kind, int32_t today)
{
    if (kind == RULE_GRACE_DAYS)
        rules_set_number(rules, kind, RULE_GRACE_DAYS_DEFAULT, today);
    else
        rules->rule[kind].set = false;
}

/* --- the facts ---------------------------------------------------------------------------- */

static struct health_seat look_at_seat(const struct offices *offices, const char *name,
                                       int32_t today)
{
    struct health_seat seat = { false, 0 };

    for (size_t i = 0; i < offices->count; i++) {
        const struct office *office = &offices->list[i];

        if (!offices_same_name(office->seat, slice_of_text(name)))
            continue;
        seat.held |= office_is_held(office, today);
        if (office_has_ended(office, today))
            seat.vacated = office->ends + !office->left;
    }
    return seat;
}

/* Add a date on which the chapter was an interest group.  Closing does not wait for a group, so
 * the date is not missed before it is over. */
static enum status add_group_day(struct node *node, int32_t date, const char *code,
                                 struct health_facts *facts)
{
    struct health_day seen = { .date = date, .members = HEALTH_NOT_COUNTED };
    struct ledger_entry entry;
    const enum status status = ledger_get_signed(node, date, code, &entry);

    seen.missed = status != OK;
    if (status == OK)
        seen.members = kinds_sum(entry.record.tally.active);
    if (!seen.missed || date < facts->today)
        facts->days[facts->day_count++] = seen;
    return status == NOT_FOUND ? OK : status;
}

/* Add one count date to the facts.  HQ's count of a chapter that sent no tally is used only
 * once the date is closed, because until then only HQ has it. */
static enum status add_day(struct node *node, int32_t date, const char *code,
                           struct health_facts *facts)
{
    struct health_day seen = { .date = date, .members = HEALTH_NOT_COUNTED };
    struct ledger_entry entry;
    struct ledger_day held;
    enum ledger_slot slot;
    size_t index;
    enum status status;

    if ((status = ledger_get_day(node, date, &held)) != OK)
        return status;
    if ((index = ledger_index_of(&held.day, code)) == held.day.result.count)
        return ledger_has_group(&held, code) ? add_group_day(node, date, code, facts) : OK;
    if ((status = ledger_get(node, date, code, LEDGER_FIRST, &entry)) != OK &&
        status != NOT_FOUND)
        return status;
    seen.missed = status != OK || entry.comparison.verdict == VERDICT_MALFORMED;
    if (held.day.closed)
        status = ledger_get_counting(node, &held.day, index, &entry, &slot);
    if (status == OK && entry.comparison.verdict != VERDICT_MALFORMED)
        seen.members = kinds_sum(entry.record.tally.active);
    if (!seen.missed || held.day.closed || date < facts->today)
        facts->days[facts->day_count++] = seen;
    return status == NOT_FOUND ? OK : status;
}

static bool meets_every_minimum(const struct rules *rules, uint64_t members)
{
    const struct rule *rule;

    for (size_t age = 0; (rule = rule_at_age(rules, RULE_MEMBERS_MIN, age)) != NULL; age++)
        if (members == HEALTH_NOT_COUNTED || members < rule->number)
            return false;
    return true;
}

/* Return true if older count dates cannot affect the result.  The newest one usually
 * suffices. */
static bool has_enough_days(const struct rules *rules, const struct health_facts *facts)
{
    const struct health_day *oldest;

    if (facts->day_count == 0)
        return false;
    oldest = &facts->days[facts->day_count - 1];
    for (size_t i = 0; i < rules->rule[RULE_OFFICES].number; i++)
        if (!facts->seats[i].held && facts->seats[i].vacated == 0 &&
            oldest->date > rules->seat_since[i])
            return false;
    return !oldest->missed && (facts->members >= rules->rule[RULE_MEMBERS_MIN].number ||
                               meets_every_minimum(rules, oldest->members));
}

static enum status add_days(struct node *node, const struct rules *rules, const char *code,
                            struct health_facts *facts)
{
    const struct calendar *calendar = calendar_of(node);
    enum status status = OK;

    for (size_t i = calendar->count; i > 0 && status == OK && !has_enough_days(rules, facts);
         i--)
        if (calendar->list[i - 1].opened)
            status = add_day(node, calendar->list[i - 1].date, code, facts);
    return status;
}

enum status rules_facts(struct node *node, const struct rules *rules, const char *code,
                        struct health_facts *out_facts)
{
    CLEANUP(offices_done) struct offices offices = { 0 };
    const uint32_t feed = feeds_find(node, code);
    const enum status status = offices_load(node, feed, &offices);

    memset(out_facts, 0, sizeof *out_facts);
    out_facts->today = clock_wall_day();
    for (size_t i = 0; i < rules->rule[RULE_OFFICES].number; i++)
        out_facts->seats[i] = look_at_seat(&offices, rules->seats[i], out_facts->today);
    if (feed != NO_PEER)
        out_facts->members = census_members(node, node->feeds->list[feed], MEMBER_ACTIVE);
    return status == OK ? add_days(node, rules, code, out_facts) : status;
}

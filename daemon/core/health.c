/* SPDX-License-Identifier: MPL-2.0 */
/* health.c - Check a chapter against each of the federation's rules. */
#include "daemon/core/health.h"

#define UNDATED INT32_MAX /* nothing shows when a violation began */

/* Return the index of the first count date at or after `index` that has a figure. */
static size_t next_counted(const struct health_facts *facts, size_t index)
{
    while (index < facts->day_count && facts->days[index].members == HEALTH_NOT_COUNTED)
        index++;
    return index;
}

/* Go back in time until the chapter had enough members for the minimum of that time. */
static int32_t too_few_since(const struct rules *rules, const struct health_facts *facts)
{
    int32_t since = UNDATED;
    uint64_t members = facts->members;
    size_t day = next_counted(facts, 0);
    const struct rule *rule;

    for (size_t age = 0; (rule = rule_at_age(rules, RULE_MEMBERS_MIN, age)) != NULL; age++) {
        /* A count is taken at midnight, before a change of the rule on the same day. */
        for (; day < facts->day_count && facts->days[day].date > rule->since;
             day = next_counted(facts, day + 1)) {
            members = facts->days[day].members;
            if (members >= rule->number)
                return since;
            since = facts->days[day].date;
        }
        /* A minimum that applied on no count date is compared with the next figure. */
        if (members >= rule->number)
            break;
        if (day < facts->day_count && facts->days[day].members < rule->number)
            since = rule->since;
    }
    return since;
}

static struct health_finding judge_members(const struct rules *rules,
                                           const struct health_facts *facts)
{
    return (struct health_finding){ facts->members < rules->rule[RULE_MEMBERS_MIN].number,
                                    facts->members, too_few_since(rules, facts), false };
}

static struct health_finding judge_days(const struct rules *rules,
                                        const struct health_facts *facts)
{
    struct health_finding finding = { .since = UNDATED };
    const struct rule *rule;

    while (finding.found < facts->day_count && facts->days[finding.found].missed)
        finding.found++;
    finding.broken = finding.found > rules->rule[RULE_DAYS_MISSED_MAX].number;
    for (size_t age = 0; (rule = rule_at_age(rules, RULE_DAYS_MISSED_MAX, age)) != NULL &&
                         finding.found > rule->number;
         age++) {
        const int32_t exceeded = facts->days[finding.found - rule->number - 1].date;

        if (exceeded > finding.since) /* this limit was replaced before it was exceeded */
            break;
        finding.since = exceeded > rule->since ? exceeded : rule->since;
        if (exceeded > rule->since)
            break;
    }
    return finding;
}

static struct health_finding judge_seats(const struct rules *rules,
                                         const struct health_facts *facts)
{
    /* A vacancy cannot start before the chapter's first count date. */
    const int32_t first =
        facts->day_count == 0 ? UNDATED : facts->days[facts->day_count - 1].date;
    const struct rule *rule = &rules->rule[RULE_OFFICES];
    struct health_finding finding = { .since = UNDATED };

    for (size_t i = 0; i < rule->number; i++) {
        const struct health_seat *seat = &facts->seats[i];
        int32_t since = seat->vacated != 0 ? seat->vacated : first;

        if (since < rules->seat_since[i])
            since = rules->seat_since[i];
        finding.found += seat->held;
        if (!seat->held && since < finding.since)
            finding.since = since;
    }
    if (finding.since < rule->since)
        finding.since = rule->since;
    finding.broken = finding.found < rule->number;
    return finding;
}

/* Return the first day on which a violation that began on `start` had lasted for the grace
 * period of that day. */
static int32_t failing_from(const struct rules *rules, int32_t start)
{
    int32_t failing = start + RULE_GRACE_DAYS_DEFAULT;
    int32_t replaced = INT32_MAX;
    const struct rule *rule;

    for (size_t age = 0;
         replaced > start && (rule = rule_at_age(rules, RULE_GRACE_DAYS, age)) != NULL; age++) {
        const int32_t over = start + (int32_t)rule->number;
        const bool oldest = age == rules->earlier_count[RULE_GRACE_DAYS];

        if (over <= replaced)
            failing = over > rule->since || oldest ? over : rule->since;
        replaced = rule->since;
    }
    return failing;
}

void health_judge(const struct rules *rules, const struct health_facts *facts,
                  struct health *out_health)
{
    struct health health = { .state = HEALTH_GOOD };

    health.findings[RULE_MEMBERS_MIN] = judge_members(rules, facts);
    health.findings[RULE_DAYS_MISSED_MAX] = judge_days(rules, facts);
    health.findings[RULE_OFFICES] = judge_seats(rules, facts);
    for (int kind = 0; kind < RULE_KINDS; kind++) {
        struct health_finding *finding = &health.findings[kind];

        finding->broken &= rules->rule[kind].set;
        if (!finding->broken)
            continue;
        finding->undated = finding->since == UNDATED;
        if (finding->undated)
            finding->since = facts->today;
        health.undated = finding->undated && (health.state == HEALTH_GOOD || health.undated);
        if (health.state == HEALTH_GOOD || finding->since < health.since)
            health.since = finding->since;
        health.state = HEALTH_AT_RISK;
    }
    if (health.state == HEALTH_AT_RISK && facts->today >= failing_from(rules, health.since)) {
        health.state = HEALTH_FAILING;
        health.since = failing_from(rules, health.since);
    }
    *out_health = health;
}

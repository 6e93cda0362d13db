/* SPDX-License-Identifier: MPL-2.0 */
/* health.c - Check a chapter against each of the federation's rules. */
#include "daemon/core/health.h"

static struct health_finding judge_members(const struct health_facts *facts, uint64_t least)
{
    struct health_finding finding = { facts->members < least, facts->members, facts->today };

    for (size_t i = 0; i < facts->day_count; i++)
        if (facts->days[i].members < least)
            finding.since = facts->days[i].date;
        else if (facts->days[i].members != HEALTH_NOT_COUNTED)
            break;
    return finding;
}

static struct health_finding judge_days(const struct health_facts *facts, uint64_t most)
{
    size_t missed = 0;

    while (missed < facts->day_count && facts->days[missed].missed)
        missed++;
    return (struct health_finding){ missed > most, missed,
                                    missed > most ? facts->days[missed - most - 1].date : 0 };
}

static struct health_finding judge_seats(const struct health_facts *facts, uint64_t count)
{
    /* A vacancy cannot start before the chapter's first count date. */
    const int32_t first =
        facts->day_count == 0 ? facts->today : facts->days[facts->day_count - 1].date;
    struct health_finding finding = { .since = facts->today };

    for (size_t i = 0; i < count; i++) {
        const struct health_seat *seat = &facts->seats[i];
        const int32_t since = seat->vacated != 0 ? seat->vacated : first;

        finding.found += seat->held;
        if (!seat->held && since < finding.since)
            finding.since = since;
    }
    finding.broken = finding.found < count;
    return finding;
}

void health_judge(const struct rules *rules, const struct health_facts *facts,
                  struct health *out_health)
{
    const struct rule *rule = rules->rule;
    const int32_t grace = rule[RULE_GRACE_DAYS].set ? (int32_t)rule[RULE_GRACE_DAYS].number
                                                    : RULE_GRACE_DAYS_DEFAULT;
    struct health health = { .state = HEALTH_GOOD };

    health.findings[RULE_MEMBERS_MIN] = judge_members(facts, rule[RULE_MEMBERS_MIN].number);
    health.findings[RULE_DAYS_MISSED_MAX] =
        judge_days(facts, rule[RULE_DAYS_MISSED_MAX].number);
    health.findings[RULE_OFFICES] = judge_seats(facts, rule[RULE_OFFICES].number);
    for (int kind = 0; kind < RULE_KINDS; kind++) {
        struct health_finding *finding = &health.findings[kind];

        finding->broken &= rule[kind].set;
        if (!finding->broken)
            continue;
        if (finding->since < rule[kind].since) /* a violation cannot predate its rule */
            finding->since = rule[kind].since;
        if (health.state == HEALTH_GOOD || finding->since < health.since)
            health.since = finding->since;
        health.state = HEALTH_AT_RISK;
    }
    if (health.state == HEALTH_AT_RISK && facts->today >= health.since + grace) {
        health.state = HEALTH_FAILING;
        health.since += grace;
    }
    *out_health = health;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* health_test.c - good, at risk or failing, and since when. */
#include "daemon/core/health.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static void test_since_when(void **state)
{
    static const struct health_facts facts = {
        .today = 1000,
        .members = 20,
        .days = { { 990, HEALTH_NOT_COUNTED, true },
                  { 960, 24, true },
                  { 930, 30, false },
                  { 900, 10, true } },
        .day_count = 4,
        .seats = { { true, 500 }, { false, 970 }, { false, 0 } },
    };
    static const struct {
        enum rule_kind kind;
        struct rule rule;
        enum health_state state;
        int32_t since;
    } rows[] = {
        { RULE_MEMBERS_MIN, { false, 1, 99 }, HEALTH_GOOD, 0 },
        { RULE_MEMBERS_MIN, { true, 1, 20 }, HEALTH_GOOD, 0 },
        { RULE_MEMBERS_MIN, { true, 1, 21 }, HEALTH_AT_RISK, 1000 },
        { RULE_MEMBERS_MIN, { true, 1, 25 }, HEALTH_AT_RISK, 960 },
        { RULE_MEMBERS_MIN, { true, 1, 31 }, HEALTH_FAILING, 990 },
        { RULE_MEMBERS_MIN, { true, 910, 31 }, HEALTH_FAILING, 1000 },
        { RULE_MEMBERS_MIN, { true, 911, 31 }, HEALTH_AT_RISK, 911 },
        { RULE_DAYS_MISSED_MAX, { true, 1, 2 }, HEALTH_GOOD, 0 },
        { RULE_DAYS_MISSED_MAX, { true, 1, 1 }, HEALTH_AT_RISK, 990 },
        { RULE_DAYS_MISSED_MAX, { true, 1, 0 }, HEALTH_AT_RISK, 960 },
        { RULE_OFFICES, { true, 1, 1 }, HEALTH_GOOD, 0 },
        { RULE_OFFICES, { true, 1, 2 }, HEALTH_AT_RISK, 970 },
        { RULE_OFFICES, { true, 980, 2 }, HEALTH_AT_RISK, 980 },
        { RULE_OFFICES, { true, 1, 3 }, HEALTH_FAILING, 990 },
    };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct rules rules = { .seats = { "" } };
        struct health health;

        rules.rule[rows[i].kind] = rows[i].rule;
        health_judge(&rules, &facts, &health);
        if (health.state != rows[i].state || health.since != rows[i].since)
            fail_msg("row %zu: state %d since %d", i, (int)health.state, (int)health.since);
    }
}

/* A chapter that has had 20 members since day 930, and has signed nothing since then. */
static void test_changed_rules(void **state)
{
    static const struct health_facts facts = {
        .today = 1000,
        .members = 20,
        .days = { { 990, 20, true },
                  { 960, 20, true },
                  { 930, 20, true },
                  { 900, 29, false },
                  { 870, 35, false } },
        .day_count = 5,
    };
    static const struct {
        enum rule_kind kind;
        struct rule values[3]; /* newest first */
        int32_t since;
    } rows[] = {
        /* milder, although 29 members would have met the new minimum */
        { RULE_MEMBERS_MIN, { { true, 995, 29 }, { true, 1, 30 } }, 900 },
        { RULE_MEMBERS_MIN, { { true, 996, 28 }, { true, 995, 29 }, { true, 1, 30 } }, 900 },
        /* stricter, for a chapter that broke the old minimum and for one that met it */
        { RULE_MEMBERS_MIN, { { true, 995, 40 }, { true, 1, 30 } }, 900 },
        { RULE_MEMBERS_MIN, { { true, 995, 40 }, { true, 1, 20 } }, 995 },
        /* met for a while between two count dates */
        { RULE_MEMBERS_MIN, { { true, 996, 30 }, { true, 995, 10 }, { true, 1, 30 } }, 996 },
        { RULE_DAYS_MISSED_MAX, { { true, 995, 2 }, { true, 1, 0 } }, 930 },
        { RULE_DAYS_MISSED_MAX, { { true, 995, 0 }, { true, 1, 1 } }, 960 },
        { RULE_DAYS_MISSED_MAX, { { true, 970, 0 }, { true, 1, 2 } }, 970 },
        { RULE_DAYS_MISSED_MAX, { { true, 995, 0 }, { true, 1, 3 } }, 995 },
    };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const enum rule_kind kind = rows[i].kind;
        struct rules rules = { .seats = { "" } };
        struct health health;

        rules.rule[kind] = rows[i].values[0];
        rules.earlier[kind][0] = rows[i].values[1];
        rules.earlier[kind][1] = rows[i].values[2];
        rules.earlier_count[kind] = 1u + rows[i].values[2].set;
        health_judge(&rules, &facts, &health);
        if (!health.findings[kind].broken || health.findings[kind].since != rows[i].since)
            fail_msg("row %zu: since %d", i, (int)health.findings[kind].since);
    }
}

/* A seat that has been required since day 900, and never filled. */
static void test_changed_grace(void **state)
{
    static const struct health_facts facts = { .today = 1000,
                                               .days = { { 870, 0, false } },
                                               .day_count = 1 };
    static const struct {
        struct rule grace, before;
        enum health_state state;
        int32_t since;
    } rows[] = {
        { { true, 950, 200 }, { true, 1, 30 }, HEALTH_FAILING, 930 },
        { { true, 920, 200 }, { true, 1, 30 }, HEALTH_AT_RISK, 900 },
        { { true, 900, 200 }, { true, 1, 0 }, HEALTH_AT_RISK, 900 },
        { { true, 950, 30 }, { true, 1, 200 }, HEALTH_FAILING, 950 },
        { { true, 910, 30 }, { true, 1, 200 }, HEALTH_FAILING, 930 },
    };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct rules rules = { .rule[RULE_OFFICES] = { true, 1, 1 }, .seat_since = { 900 } };
        struct health health;

        rules.rule[RULE_GRACE_DAYS] = rows[i].grace;
        rules.earlier[RULE_GRACE_DAYS][0] = rows[i].before;
        rules.earlier_count[RULE_GRACE_DAYS] = 1;
        health_judge(&rules, &facts, &health);
        if (health.state != rows[i].state || health.since != rows[i].since)
            fail_msg("row %zu: state %d since %d", i, (int)health.state, (int)health.since);
    }
}

static void test_a_vacancy_before_any_count_date(void **state)
{
    static const struct health_facts facts = { .today = 1000 };
    static const struct rules rules = { .rule = { [RULE_OFFICES] = { true, 1, 1 } } };
    struct health health;

    (void)state;
    health_judge(&rules, &facts, &health);
    assert_int_equal(health.state, HEALTH_AT_RISK);
    assert_int_equal(health.since, facts.today);
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(test_a_vacancy_before_any_count_date),
                                        cmocka_unit_test(test_since_when),
                                        cmocka_unit_test(test_changed_rules),
                                        cmocka_unit_test(test_changed_grace) };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

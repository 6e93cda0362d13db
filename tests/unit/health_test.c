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

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(test_since_when) };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

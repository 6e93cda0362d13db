/* SPDX-License-Identifier: MPL-2.0 */
/* rules_test.c - Encode the history of the rules, for nodes that read it and nodes that do
 * not. */
#include "proto/members/governance.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static const struct rules changed = {
    .rule = { [RULE_DAYS_MISSED_MAX] = { true, 30, 1 },
              [RULE_MEMBERS_MIN] = { true, 30, 25 },
              [RULE_OFFICES] = { true, 10, 2 } },
    .earlier = { [RULE_DAYS_MISSED_MAX] = { { true, 20, 2 } },
                 [RULE_MEMBERS_MIN] = { { true, 20, 30 }, { true, 10, 5 } } },
    .earlier_count = { [RULE_DAYS_MISSED_MAX] = 1, [RULE_MEMBERS_MIN] = 2 },
    .seats = { "chair", "treasurer" },
    .seat_since = { 40, 10 },
};

static uint8_t bytes[RECORD_SIZE_MAX];

static struct slice encode(const struct rules *rules)
{
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    rules_write(&writer, rules);
    assert_int_equal(writer.status, OK);
    return mp_writer_bytes(&writer);
}

static void test_history_comes_back(void **state)
{
    struct rules read;

    (void)state;
    rules_read(encode(&changed), &read);
    for (enum rule_kind kind = 0; kind < RULE_KINDS; kind++) {
        const struct rule *rule;
        size_t age = 0;

        for (; (rule = rule_at_age(&changed, kind, age)) != NULL; age++) {
            assert_non_null(rule_at_age(&read, kind, age));
            assert_int_equal(rule_at_age(&read, kind, age)->since, rule->since);
            assert_int_equal(rule_at_age(&read, kind, age)->number, rule->number);
        }
        assert_null(rule_at_age(&read, kind, age));
    }
    assert_memory_equal(read.seat_since, changed.seat_since, sizeof read.seat_since);
}

static void assert_since(struct slice value, const char *rule, const char *date)
{
    struct slice since;

    assert_true(mp_map_get_text(mp_map_get(value, rule), "since", &since));
    assert_true(slice_is_text(since, date));
}

static void test_older_nodes_keep_the_date_of_a_milder_rule(void **state)
{
    const struct slice value = encode(&changed);

    (void)state;
    assert_since(value, "members_min", "1970-01-21");
    assert_since(value, "days_missed_max", "1970-01-31");
    assert_since(value, "offices", "1970-02-10");
}

static void test_a_malformed_history_is_ignored(void **state)
{
    struct rules rules = changed;
    struct slice history;
    struct slice value;
    struct rules read;

    (void)state;
    rules.earlier[RULE_MEMBERS_MIN][1].since = 25; /* out of order */
    value = encode(&rules);
    history = mp_map_get(mp_map_get(value, "offices"), "history");
    bytes[history.data - bytes + 2] = 'x'; /* the first digit of the first date */
    rules_read(value, &read);
    assert_int_equal(read.rule[RULE_MEMBERS_MIN].since, 20);
    assert_int_equal(read.earlier_count[RULE_MEMBERS_MIN], 0);
    assert_int_equal(read.rule[RULE_OFFICES].since, 40);
    assert_int_equal(read.seat_since[1], 40);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_history_comes_back),
        cmocka_unit_test(test_older_nodes_keep_the_date_of_a_milder_rule),
        cmocka_unit_test(test_a_malformed_history_is_ignored),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* merge_rule_test.c - Test which of two memberships goes on after a merge. */
#include "proto/members/merge_rule.h"

#include "proto/base/date.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

enum { TODAY = 20000, GRACE = 30 };
enum { LONG_AGO = TODAY - 400, IN_GRACE = TODAY - GRACE, NEXT_YEAR = TODAY + 365 };
#define NO_END MEMBERSHIP_NO_DATE

static const struct merge_dates dates = { .today = TODAY, .ended_before = TODAY - GRACE };

struct pair {
    struct merge_term one;
    struct merge_term other;
    bool expected;
};

static void test_a_membership_ends_by_its_status_or_after_the_grace_period(void **state)
{
    static const struct {
        struct merge_term term;
        bool is_over;
    } cases[] = {
        { { MEMBER_LAPSED, NEXT_YEAR }, true },    { { MEMBER_LEFT, DATE_MAX }, true },
        { { MEMBER_ACTIVE, IN_GRACE - 1 }, true }, { { MEMBER_ACTIVE, IN_GRACE }, false },
        { { MEMBER_ACTIVE, NO_END }, false },      { { MEMBER_SUSPENDED, TODAY }, false },
    };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++)
        assert_int_equal(merge_rule_is_over(cases[i].term, dates), cases[i].is_over);
}

static void test_which_end_is_kept(void **state)
{
    static const struct pair cases[] = {
        { { MEMBER_ACTIVE, NEXT_YEAR }, { MEMBER_ACTIVE, TODAY }, true },
        { { MEMBER_ACTIVE, DATE_MAX }, { MEMBER_ACTIVE, NEXT_YEAR }, true },
        /* An unstated end outlasts a term that has run out, but not one that is paid up. */
        { { MEMBER_ACTIVE, NO_END }, { MEMBER_ACTIVE, TODAY - 1 }, true },
        { { MEMBER_SUSPENDED, NO_END }, { MEMBER_LAPSED, LONG_AGO }, true },
        { { MEMBER_ACTIVE, TODAY }, { MEMBER_ACTIVE, NO_END }, true },
        { { MEMBER_LAPSED, LONG_AGO }, { MEMBER_LAPSED, NO_END }, true },
    };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const struct pair pair = cases[i];

        assert_int_equal(merge_rule_outlasts(pair.one, pair.other, dates), pair.expected);
        assert_int_equal(merge_rule_outlasts(pair.other, pair.one, dates), !pair.expected);
        assert_false(merge_rule_outlasts(pair.one, pair.one, dates));
    }
}

static void test_which_membership_is_replaced(void **state)
{
    static const struct pair cases[] = {
        { { MEMBER_LEFT, NEXT_YEAR }, { MEMBER_ACTIVE, TODAY }, true },
        { { MEMBER_LAPSED, LONG_AGO }, { MEMBER_LAPSED, IN_GRACE }, true },
        { { MEMBER_ACTIVE, IN_GRACE }, { MEMBER_ACTIVE, NEXT_YEAR }, true },
        { { MEMBER_ACTIVE, IN_GRACE }, { MEMBER_ACTIVE, NO_END }, true },
        { { MEMBER_ACTIVE, IN_GRACE }, { MEMBER_PENDING, NEXT_YEAR }, false },
        { { MEMBER_ACTIVE, TODAY }, { MEMBER_ACTIVE, NEXT_YEAR }, false },
        { { MEMBER_ACTIVE, NO_END }, { MEMBER_ACTIVE, NEXT_YEAR }, false },
        { { MEMBER_ACTIVE, IN_GRACE }, { MEMBER_ACTIVE, IN_GRACE }, false },
    };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const struct pair pair = cases[i];

        assert_int_equal(merge_rule_is_replaced(pair.one, pair.other, dates), pair.expected);
        assert_false(merge_rule_is_replaced(pair.other, pair.one, dates));
    }
}

static void test_a_grace_period_is_not_replaced_by_an_ended_membership(void **state)
{
    const struct merge_term in_grace = { MEMBER_ACTIVE, IN_GRACE };
    const struct merge_term left = { MEMBER_LEFT, NEXT_YEAR };

    (void)state;
    assert_false(merge_rule_is_replaced(in_grace, left, dates));
}

static void test_the_order_of_answers(void **state)
{
    static const enum member_status order[] = {
        MEMBER_NONE, MEMBER_PENDING, MEMBER_LEFT, MEMBER_LAPSED, MEMBER_ACTIVE, MEMBER_SUSPENDED
    };

    (void)state;
    for (size_t i = 1; i < COUNT_OF(order); i++)
        assert_true(merge_rule_answer_rank(order[i - 1]) < merge_rule_answer_rank(order[i]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_membership_ends_by_its_status_or_after_the_grace_period),
        cmocka_unit_test(test_which_end_is_kept),
        cmocka_unit_test(test_which_membership_is_replaced),
        cmocka_unit_test(test_a_grace_period_is_not_replaced_by_an_ended_membership),
        cmocka_unit_test(test_the_order_of_answers),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

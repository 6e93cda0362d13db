/* SPDX-License-Identifier: MPL-2.0 */
/* paid_time_test.c - Test when a record may take paid time away from a member. */
#include "proto/members/paid_time.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static struct paid_term term(const char *status, const char *expires)
{
    return (struct paid_term){ slice_of_text(status), slice_of_text(expires) };
}

static int32_t today(void)
{
    int32_t day = 0;

    assert_true(date_parse(slice_of_text("2031-06-30"), &day));
    return day;
}

static void test_a_term_includes_its_last_day(void **state)
{
    (void)state;
    assert_true(paid_time_runs(term("active", "2031-06-30"), today()));
    assert_false(paid_time_runs(term("active", "2031-06-29"), today()));
    assert_false(paid_time_runs(term("lapsed", "2031-06-30"), today()));
    assert_false(paid_time_runs(term("active", ""), today()));
    assert_false(paid_time_runs(term("active", "2031-06-30"), 0));
}

static void test_losses_of_an_active_member(void **state)
{
    static const struct {
        const char *stored_end, *status, *end;
        enum paid_time_loss loss;
    } rows[] = {
        { "", "lapsed", "2020-01-01", PAID_TIME_CORRECTED },
        { "", "", "2031-06-29", PAID_TIME_CORRECTED },
        { "", "", "2031-06-30", PAID_TIME_SAFE },
        { "", "left", "2020-01-01", PAID_TIME_SAFE },
        { "2031-12-31", "active", "", PAID_TIME_SAFE },
        { "2031-12-31", "active", "2032-12-31", PAID_TIME_SAFE },
        { "2031-12-31", "active", "2031-12-04", PAID_TIME_CORRECTED },
        { "2031-12-31", "active", "2031-12-03", PAID_TIME_EARLIER_TERM },
        { "2031-12-31", "lapsed", "2030-12-31", PAID_TIME_EARLIER_TERM },
        { "2031-12-31", "lapsed", "", PAID_TIME_LAPSED },
        { "2031-12-31", "pending", "", PAID_TIME_LAPSED },
        { "2031-06-29", "lapsed", "", PAID_TIME_SAFE },
        { "2031-12-31", "left", "2031-06-03", PAID_TIME_SAFE },
        { "2031-12-31", "left", "2031-06-02", PAID_TIME_LAPSED },
        { "2031-12-31", "suspended", "2031-06-30", PAID_TIME_SAFE },
        { "2031-06-29", "left", "2020-01-01", PAID_TIME_SAFE },
    };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        if (paid_time_loss(term("active", rows[i].stored_end),
                           term(rows[i].status, rows[i].end), today()) != rows[i].loss)
            fail_msg("row %zu", i);
}

static void test_the_age_of_the_record_decides(void **state)
{
    (void)state;
    assert_false(paid_time_stays(PAID_TIME_EARLIER_TERM, AGE_CURRENT));
    assert_true(paid_time_stays(PAID_TIME_EARLIER_TERM, AGE_OLDER));
    assert_false(paid_time_stays(PAID_TIME_LAPSED, AGE_CURRENT));
    assert_true(paid_time_stays(PAID_TIME_LAPSED, AGE_OLDER));
    assert_false(paid_time_stays(PAID_TIME_CORRECTED, AGE_OLDER));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_term_includes_its_last_day),
        cmocka_unit_test(test_losses_of_an_active_member),
        cmocka_unit_test(test_the_age_of_the_record_decides),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

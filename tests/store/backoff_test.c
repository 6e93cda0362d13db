/* SPDX-License-Identifier: MPL-2.0 */
/* backoff_test.c - Test how often a link is dialed in an outage, and how soon it returns. */
#include "daemon/io/transport/backoff.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define MINUTE_MS ((int64_t)60000)
#define DAY_MS (24 * 60 * MINUTE_MS)

static int attempts_in_a_day(enum backoff_cause cause, enum backoff_need need)
{
    struct backoff backoff = { 0 };
    int count = 0;

    for (int64_t now_ms = 0; now_ms < DAY_MS; count++)
        now_ms += backoff_failed(&backoff, cause, need, now_ms);
    return count;
}

static void test_a_long_outage_costs_few_attempts(void **state)
{
    (void)state;
    assert_in_range(attempts_in_a_day(BACKOFF_AWAY, BACKOFF_NEEDED), 1440, 1500);
    assert_in_range(attempts_in_a_day(BACKOFF_HANDSHAKE, BACKOFF_NEEDED), 720, 780);
    assert_in_range(attempts_in_a_day(BACKOFF_REFUSED, BACKOFF_NEEDED), 288, 330);
    assert_in_range(attempts_in_a_day(BACKOFF_AWAY, BACKOFF_SECOND_PORT), 288, 350);
    assert_in_range(attempts_in_a_day(BACKOFF_AWAY, BACKOFF_SPARE), 96, 115);
    assert_in_range(attempts_in_a_day(BACKOFF_FORBIDDEN, BACKOFF_NEEDED), 24, 50);
    assert_in_range(attempts_in_a_day(BACKOFF_FORBIDDEN, BACKOFF_SECOND_PORT), 24, 50);
    assert_in_range(attempts_in_a_day(BACKOFF_FORBIDDEN, BACKOFF_SPARE), 24, 50);
}

static void test_a_short_outage_ends_promptly(void **state)
{
    struct backoff backoff = { 0 };
    const int64_t began_ms = 5 * DAY_MS;

    (void)state;
    for (int64_t outage_ms = 0; outage_ms < DAY_MS;) {
        const int64_t pause_ms =
            backoff_failed(&backoff, BACKOFF_AWAY, BACKOFF_NEEDED, began_ms + outage_ms);

        assert_true(pause_ms <= outage_ms + 50);
        assert_true(pause_ms <= 2000 || pause_ms <= outage_ms / 8);
        assert_true(pause_ms <= MINUTE_MS);
        outage_ms += pause_ms;
    }
    backoff_worked(&backoff, BACKOFF_NEEDED, 1000);
    assert_int_equal(backoff_failed(&backoff, BACKOFF_AWAY, BACKOFF_NEEDED, 7 * DAY_MS), 50);
}

static void test_a_flapping_spare_link_is_dialed_rarely(void **state)
{
    struct backoff backoff = { 0 };
    int count = 0;

    (void)state;
    for (int64_t now_ms = 0; now_ms < DAY_MS; now_ms += 10000, count++) {
        backoff_worked(&backoff, BACKOFF_SPARE, 10000);
        now_ms += backoff_failed(&backoff, BACKOFF_HANDSHAKE, BACKOFF_SPARE, now_ms);
    }
    assert_in_range(count, 96, 115);
    backoff_worked(&backoff, BACKOFF_SPARE, 60 * MINUTE_MS);
    assert_int_equal(backoff_failed(&backoff, BACKOFF_HANDSHAKE, BACKOFF_SPARE, DAY_MS), 50);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_long_outage_costs_few_attempts),
        cmocka_unit_test(test_a_short_outage_ends_promptly),
        cmocka_unit_test(test_a_flapping_spare_link_is_dialed_rarely),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

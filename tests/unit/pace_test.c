/* SPDX-License-Identifier: MPL-2.0 */
/* pace_test.c - Test the measurement of a link, and the chunks that are sent over it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "chapterd/limits.h"
#include "daemon/core/outflow.h"

static void test_an_unknown_link_is_fast(void **state)
{
    const struct pace unknown = { 0 };
    const struct pace near = { .round_trip_ms = 10 };

    (void)state;
    assert_int_equal(pace_measured(&unknown), 0);
    assert_false(pace_seems_slow(&unknown));
    assert_int_equal(pace_patience_ms(&unknown), WANT_TIMEOUT_MS);
    assert_int_equal(pace_credit(&near), WANT_CREDIT_MAX / 2);
    assert_int_equal(pace_chunk_size(&near, 2, 35), SERVE_FILL_SIZE);
}

static void test_a_long_round_trip_calls_for_caution(void **state)
{
    struct pace pace = { .round_trip_ms = 600 };

    (void)state;
    assert_true(pace_seems_slow(&pace));
    assert_int_equal(pace_measured(&pace), 0);
    assert_true(pace_credit(&pace) < WANT_CREDIT_MAX / 2);
    assert_in_range(pace_patience_ms(&pace), 15000, 30000);
    pace_add(&pace, 500000, 0, false); /* a satellite link */
    assert_false(pace_seems_slow(&pace));
    pace.round_trip_ms = 100000;
    assert_int_equal(pace_patience_ms(&pace), PACE_PATIENCE_MS_MAX);
}

static void test_the_measurement_follows_the_link(void **state)
{
    struct pace pace = { .round_trip_ms = 1 };

    (void)state;
    pace_add(&pace, 200, 4000, true); /* a busy peer paused once */
    assert_int_equal(pace_measured(&pace), 0);
    for (int i = 0; i < 100; i++)
        pace_add(&pace, 8000, 1000, true);
    assert_in_range(pace_measured(&pace), 7900, 8000);
    pace_add(&pace, 200, 1000, false); /* a short answer says nothing */
    assert_in_range(pace_measured(&pace), 7900, 8000);
    for (int i = 0; i < 100; i++)
        pace_add(&pace, 2000, 1000, true);
    assert_in_range(pace_measured(&pace), 2000, 2200);
    for (int i = 0; i < 3; i++)
        pace_add(&pace, 100000, 100, false);
    assert_false(pace_seems_slow(&pace));
    pace = (struct pace){ 0 };
    for (int i = 0; i < 3; i++)
        pace_add(&pace, 1, 5000, true);
    assert_int_equal(pace_speed(&pace), 1);
    assert_int_equal(pace_chunk_size(&pace, 8, 100), 1024);
}

/* Send for a minute over a link of that speed. Return the bytes that it carried. */
static uint64_t send_for_a_minute(struct outflow *outflow, uint64_t speed, size_t answers)
{
    uint64_t sent = 0, carried = 0;

    for (int64_t now = 1000; now < 61000; now += OUTFLOW_SAMPLE_MS) {
        carried += speed * OUTFLOW_SAMPLE_MS / 1000;
        carried = carried < sent ? carried : sent;
        outflow_sample(outflow, carried, sent - carried, 600, now);
        while (outflow_has_room(outflow)) {
            const size_t size = outflow_chunk_size(outflow, answers, true);

            outflow_sent(outflow, size, size / 4, now);
            sent += size / 4 + 40;
        }
        /* An older requester waits 5 s for each answer's next chunk. */
        if (now > 11000) {
            assert_true(outflow_chunk_size(outflow, answers, true) / 4 * answers < speed * 5);
            assert_true(sent - carried < speed * 5);
        }
    }
    return carried;
}

static void test_a_link_stays_busy_with_a_short_queue(void **state)
{
    static const uint64_t speeds[] = { 2000, 8000, 125000, 10000000 };

    (void)state;
    for (size_t i = 0; i < sizeof speeds / sizeof speeds[0]; i++)
        for (size_t answers = 1; answers <= 8; answers *= 8) {
            struct outflow outflow = { 0 };

            assert_true(send_for_a_minute(&outflow, speeds[i], answers) > speeds[i] * 57);
            assert_in_range(pace_measured(&outflow.pace), speeds[i] * 9 / 10,
                            speeds[i] * 11 / 10);
        }
}

static void test_chunks_that_never_leave_are_forgotten(void **state)
{
    struct outflow outflow = { 0 };

    (void)state;
    outflow_sample(&outflow, 5000, 0, 600, 1000);
    outflow_sent(&outflow, 90000, 30000, 1000);
    outflow_sample(&outflow, 5000, 0, 600, 1050);
    assert_false(outflow_has_room(&outflow));
    assert_true(outflow_sample_at_ms(&outflow, 1050) < 1500);
    assert_true(outflow_sample_at_ms(&outflow, 60000) >= 61000);
    outflow_sample(&outflow, 5000, 0, 600, 2000); /* the transport dropped it */
    assert_int_equal(outflow_backlog(&outflow), 0);
    outflow_sent(&outflow, 90000, 30000, 2000);
    outflow_sample(&outflow, 300, 100, 600, 2050); /* a new connection */
    assert_int_equal(outflow_backlog(&outflow), 0);
    assert_true(outflow_chunk_size(&outflow, 1, false) < outflow_chunk_size(&outflow, 1, true));
}

static void test_uncompressed_chunks_take_under_a_second(void **state)
{
    struct outflow outflow = { 0 };

    (void)state;
    (void)send_for_a_minute(&outflow, 8000, 1);
    assert_in_range(outflow_chunk_size(&outflow, 1, false), 4000, 8000);
}

static void test_a_new_connection_may_be_slow(void **state)
{
    struct outflow outflow = { 0 };

    (void)state;
    (void)send_for_a_minute(&outflow, 10000000, 1);
    outflow_sample(&outflow, 300, 0, 600, 70000);
    assert_true(pace_seems_slow(&outflow.pace));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_unknown_link_is_fast),
        cmocka_unit_test(test_a_long_round_trip_calls_for_caution),
        cmocka_unit_test(test_the_measurement_follows_the_link),
        cmocka_unit_test(test_a_link_stays_busy_with_a_short_queue),
        cmocka_unit_test(test_chunks_that_never_leave_are_forgotten),
        cmocka_unit_test(test_uncompressed_chunks_take_under_a_second),
        cmocka_unit_test(test_a_new_connection_may_be_slow),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

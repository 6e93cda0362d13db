/* SPDX-License-Identifier: MPL-2.0 */
/* held_test.c - Test which held file descends from which, and the pace of sending them. */
#include "daemon/core/held_pace.h"
#include "proto/held.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define DAY_S 86400
#define START_S 1800000000

static void test_descent(void **)
{
    const struct held_version held = { .epoch = 2, .serial = 8, .resumed = 3 };

    assert_true(held_descends((struct held_version){ 2, 9, 3 }, held));
    assert_false(held_descends((struct held_version){ 2, 8, 3 }, held)); /* rolled back */
    assert_true(held_descends((struct held_version){ 3, 9, 8 }, held));  /* restored from it */
    assert_false(
        held_descends((struct held_version){ 3, 20, 7 }, held));         /* from an older one */
    assert_false(held_descends((struct held_version){ 3, 1, 0 }, held)); /* rebuilt */
}

static void test_a_set_of_codes(void **)
{
    static struct held_codes codes;
    uint8_t bytes[32];
    struct mp_writer writer;

    held_codes_set(&codes, "lu", true);
    held_codes_set(&codes, "de", true);
    held_codes_set(&codes, "fr", true);
    held_codes_set(&codes, "fr", true);
    held_codes_set(&codes, "de", false);
    held_codes_set(&codes, "nl", false);
    assert_false(held_codes_have(&codes, "de"));
    mp_writer_init(&writer, bytes, sizeof bytes);
    held_write_codes(&writer, &codes);
    assert_true(slice_is_text(mp_writer_bytes(&writer), "\x92\xa2\x66r\xa2lu"));
}

struct traffic {
    uint64_t day_max;     /* bytes */
    uint64_t delay_max_s; /* of an edit */
    uint64_t erasure_max_s;
};

/* Run 20 days with edits spread over eight hours.  The sizes are those of real files. */
static struct traffic run(uint64_t base_size, unsigned edits, bool erases)
{
    struct held_need need = { .base_size = base_size };
    struct held_pace pace = { .base_s = START_S };
    struct traffic traffic = {};
    uint64_t changed_s = 0, erased_s = 0, since_base = 0, today = 0;

    for (uint64_t s = 0; s < 20 * DAY_S; s += 8) {
        need.now_s = START_S + s;
        today = s % DAY_S == 0 ? 0 : today;
        if (edits != 0 && s % DAY_S < 8 * 3600 && s % (8 * 3600 / edits) == 0) {
            changed_s = need.now_s;
            need.waiting_s = need.waiting_s != 0 ? need.waiting_s : need.now_s;
            since_base++;
        }
        if (erases && s % DAY_S == 3600 && erased_s == 0)
            erased_s = need.now_s;
        need.is_outdated = erased_s != 0;
        need.is_quiet = need.now_s >= changed_s + HELD_QUIET_S;
        const enum held_kind kind = held_pace_decide(pace, &need);
        const uint64_t difference = 6000 + 260 * since_base;
        const bool is_base =
            kind == HELD_SEND_BASE || held_pace_prefers_base(base_size, difference);

        if (kind == HELD_SEND_NOTHING)
            continue;
        held_pace_charge(&pace, kind, base_size, is_base ? base_size : difference, need.now_s);
        today += is_base ? base_size : difference;
        need.difference_size = is_base ? 0 : difference;
        if (today > traffic.day_max)
            traffic.day_max = today;
        if (need.waiting_s != 0 && need.now_s - need.waiting_s > traffic.delay_max_s)
            traffic.delay_max_s = need.now_s - need.waiting_s;
        need.waiting_s = 0;
        if (!is_base)
            continue;
        if (erased_s != 0 && need.now_s - erased_s > traffic.erasure_max_s)
            traffic.erasure_max_s = need.now_s - erased_s;
        pace.base_s = need.now_s;
        since_base = erased_s = 0;
    }
    return traffic;
}

static void test_the_traffic_of_a_small_chapter(void **)
{
    assert_int_equal(run(70000, 0, false).day_max, 0);
    assert_in_range(run(70000, 10, true).day_max, 70000, 300000);
    assert_in_range(run(70000, 10, true).delay_max_s, HELD_QUIET_S, 40);
    assert_int_equal(run(70000, 10, true).erasure_max_s, 0);
    assert_in_range(run(70000, 100, false).day_max, 70000, 500000);
    assert_in_range(run(70000, 100, false).delay_max_s, 600, HELD_BEHIND_S);
}

static void test_the_traffic_of_hq(void **)
{
    const struct traffic traffic = run(13000000, 1800, true);

    assert_in_range(traffic.day_max, 13000000, 16500000);
    assert_in_range(traffic.delay_max_s, HELD_BUSY_S, HELD_BEHIND_S);
    assert_in_range(traffic.erasure_max_s, 0, DAY_S);
}

static void test_what_needs_no_credit(void **)
{
    struct held_need need = { .now_s = START_S, .base_size = 13000000, .is_outdated = true };
    struct held_pace pace = { .base_s = START_S };

    held_pace_charge(&pace, HELD_SEND_BASE, need.base_size, need.base_size, START_S);
    assert_int_equal(held_pace_decide(pace, &need), HELD_SEND_NOTHING);
    need.is_free = true;
    assert_int_equal(held_pace_decide(pace, &need), HELD_SEND_BASE);
    need = (struct held_need){ .now_s = START_S, .waiting_s = START_S };
    assert_int_equal(held_pace_decide(pace, &need), HELD_SEND_NOTHING);
    need.waiting_s = START_S + 1; /* the clock was set back */
    assert_int_equal(held_pace_decide(pace, &need), HELD_SEND_BASE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_descent),
        cmocka_unit_test(test_a_set_of_codes),
        cmocka_unit_test(test_the_traffic_of_a_small_chapter),
        cmocka_unit_test(test_the_traffic_of_hq),
        cmocka_unit_test(test_what_needs_no_credit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

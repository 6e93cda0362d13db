/* SPDX-License-Identifier: MPL-2.0 */
/* leaves_test.c - a second thread comes to the same sums. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>
#include <sodium.h>

#include "daemon/io/leaves.h"

static void compare(size_t count, size_t size_max)
{
    static const char origin[CODE_SIZE] = "fr";
    static uint8_t value[RECORD_SIZE_MAX];
    static struct leaves leaves;
    struct digest_sum expected[TIERS_PUBLISHED] = { { .lanes = { 7 } }, { .count = 3 } };
    struct digest_sum sums[TIERS_PUBLISHED];

    memcpy(sums, expected, sizeof sums);
    leaves_init(&leaves, origin, sums);
    for (size_t i = 0; i < count; i++) {
        const enum tier tier = i % 2 == 0 ? TIER_FEDERATION : TIER_HQ;
        struct change change = { .seq = i + 1, .type = RECORD_MEMBER, .tiers = 1u << tier };

        change.value[tier] = slice_of(value, size_max - i * 7919 % size_max);
        memset(value, (int)(i % 256), change.value[tier].size);
        (i % 3 == 0 ? digest_subtract : digest_add)(&expected[tier], origin, tier, &change);
        leaves_add(&leaves, tier, &change, i % 3 == 0 ? -1 : 1);
        assert_int_equal(sums[tier].count, expected[tier].count);
        assert_int_equal(sums[tier].bytes, expected[tier].bytes);
    }
    leaves_done(&leaves);
    leaves_done(&leaves);
    assert_memory_equal(sums, expected, sizeof sums);
}

static void test_any_number(void **state)
{
    static const size_t counts[] = { 0,   1,    32,   33,   64,   65,   256,
                                     257, 1056, 1057, 1280, 1281, 10000 };

    (void)state;
    for (size_t i = 0; i < sizeof counts / sizeof counts[0]; i++)
        compare(counts[i], 80);
}

static void test_large_values(void **state)
{
    (void)state;
    compare(1000, RECORD_SIZE_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_any_number),
        cmocka_unit_test(test_large_values),
    };

    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}

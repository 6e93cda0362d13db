/* SPDX-License-Identifier: MPL-2.0 */
/* quota_test.c - Test when a chapter counts as over its limits, and when that ends. */
#include "daemon/core/quota.h"
#include "proto/head.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static const struct roster_entry limited = {
    .state = CHAPTER_ENROLLED, .epoch = 1, .records_max = 10, .bytes_max = 1000
};

static struct quota quota_of(const struct roster_entry *entry)
{
    struct quota quota = { 0 };

    assert_false(quota_update(&quota, entry));
    return quota;
}

static bool allows_records(struct quota *quota, unsigned tiers, uint64_t count)
{
    return quota_allows(quota, tiers, &(struct head){ .count = { count, count } });
}

static bool allows_bytes(struct quota *quota, unsigned tiers, uint64_t bytes)
{
    const struct digest_sum sums[TIERS_PUBLISHED] = { { .bytes = bytes }, { .bytes = bytes } };

    return quota_over_bytes(quota, tiers, sums) == 0;
}

static void test_only_the_same_check_of_the_same_tier_ends_a_refusal(void **state)
{
    struct quota quota = quota_of(&limited);

    (void)state;
    assert_false(allows_bytes(&quota, TIERS_HQ, 1001));
    assert_true(allows_records(&quota, TIERS_BOTH, 10));
    assert_true(allows_bytes(&quota, TIERS_FEDERATION, 1000));
    assert_true(quota_is_exceeded(&quota));
    assert_true(allows_bytes(&quota, TIERS_HQ, 1000));
    assert_false(quota_is_exceeded(&quota));

    assert_false(allows_records(&quota, TIERS_HQ, 11));
    assert_true(allows_bytes(&quota, TIERS_BOTH, 1000));
    assert_true(allows_records(&quota, TIERS_FEDERATION, 10));
    assert_true(quota_is_exceeded(&quota));
    assert_true(allows_records(&quota, TIERS_HQ, 10));
    assert_false(quota_is_exceeded(&quota));
}

static void test_only_a_changed_entry_ends_a_refusal(void **state)
{
    struct roster_entry changed[] = { limited, limited, limited, limited, limited };

    (void)state;
    changed[0].records_max++;
    changed[1].bytes_max++;
    changed[2].state = CHAPTER_SUSPENDED;
    changed[3].epoch++;
    changed[4].until_seq++;
    for (size_t i = 0; i < sizeof changed / sizeof changed[0]; i++) {
        struct quota quota = quota_of(&limited);

        assert_false(allows_records(&quota, TIERS_BOTH, 11));
        assert_false(quota_update(&quota, &limited));
        assert_true(quota_is_exceeded(&quota));
        assert_true(quota_update(&quota, &changed[i]));
        assert_false(quota_is_exceeded(&quota));
    }
}

static void test_unverified_answers_may_be_four_times_as_large(void **state)
{
    struct quota quota = quota_of(&limited);

    (void)state;
    assert_true(quota_allows_unverified(&quota, TIERS_BOTH, 40, 4000));
    assert_false(quota_is_exceeded(&quota));
    assert_false(quota_allows_unverified(&quota, TIERS_BOTH, 44, 4000));
    assert_false(quota_allows_unverified(&quota, TIERS_BOTH, 40, 4004));
    assert_true(quota_allows_unverified(&quota, TIERS_BOTH, 1, 1));
    assert_true(quota_is_exceeded(&quota));
    assert_true(allows_bytes(&quota, TIERS_BOTH, 1000));
    assert_false(quota_is_exceeded(&quota));
}

static void test_zero_means_no_limit(void **state)
{
    struct quota quota = quota_of(&(struct roster_entry){ .epoch = 1 });

    (void)state;
    assert_true(allows_records(&quota, TIERS_BOTH, UINT64_MAX));
    assert_true(allows_bytes(&quota, TIERS_BOTH, UINT64_MAX));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_the_same_check_of_the_same_tier_ends_a_refusal),
        cmocka_unit_test(test_only_a_changed_entry_ends_a_refusal),
        cmocka_unit_test(test_unverified_answers_may_be_four_times_as_large),
        cmocka_unit_test(test_zero_means_no_limit),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

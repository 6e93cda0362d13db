/* SPDX-License-Identifier: MPL-2.0 */
/* source_stop_test.c - The stored name of each reason for a stop leads back to that reason. */
#include "proto/source_stop.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void test_names(void **state)
{
    enum source_stop found;

    (void)state;
    for (enum source_stop stop = STOP_NONE; stop < STOP_COUNT; stop++) {
        assert_true(source_stop_find(slice_of_text(source_stop_words(stop)->name), &found));
        assert_int_equal(found, stop);
    }
    assert_false(source_stop_find(slice_of_text("head"), &found));
    assert_false(source_stop_find(SLICE_NONE, &found));
}

/* A question is first answered, so its remedy does not name the option. */
static void test_remedies_offer_what_can_be_accepted(void **state)
{
    (void)state;
    for (enum source_stop stop = STOP_NONE; stop < STOP_COUNT; stop++) {
        const bool offered = strstr(source_stop_words(stop)->remedy, "--accept") != NULL;

        assert_int_equal(source_stop_is_acceptable(stop), offered);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_remedies_offer_what_can_be_accepted),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

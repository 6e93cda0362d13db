/* SPDX-License-Identifier: MPL-2.0 */
/* joining_test.c - Test that only a pending member with the mark waits for the join date. */
#include "proto/members/joining.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define MARKED "\x82\xb0" JOINING_FIELD "\xa3yes\xa6status"

static bool is_listed_as(const char *status, const char *mark, const char *listed)
{
    return slice_is_text(joining_listed_status(slice_of_text(status), slice_of_text(mark)),
                         listed);
}

static void test_the_mark_needs_the_status(void **state)
{
    (void)state;
    assert_true(joining_waits(slice_of_text(MARKED "\xa7pending")));
    assert_false(joining_waits(slice_of_text(MARKED "\xa4left")));
    assert_false(joining_waits(slice_of_text("\x81\xa6status\xa7pending")));
    assert_true(is_listed_as("pending", "yes", "active"));
    assert_true(is_listed_as("pending", "", "pending"));
    assert_true(is_listed_as("left", "yes", "left"));
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(test_the_mark_needs_the_status) };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

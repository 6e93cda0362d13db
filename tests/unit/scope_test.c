/* SPDX-License-Identifier: MPL-2.0 */
/* scope_test.c - A token's stored scope is read back, and an unknown one allows nothing. */
#include "proto/scope.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void test_names(void **state)
{
    (void)state;
    assert_int_equal(scope_of(slice_of_text("apply")), SCOPE_APPLY);
    assert_int_equal(scope_of(slice_of_text("check")), SCOPE_CHECK);
    assert_int_equal(scope_of(slice_of_text("read")), SCOPE_READ);
    assert_int_equal(scope_of(slice_of_text("write")), SCOPE_WRITE);
    assert_int_equal(scope_of(slice_of_text("write-all")), SCOPE_NONE);
    assert_int_equal(scope_of(slice_of_text("")), SCOPE_NONE);
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(test_names) };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

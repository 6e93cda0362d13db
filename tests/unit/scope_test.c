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

static void test_only_apply_and_write_can_add_an_applicant(void **state)
{
    (void)state;
    assert_true(scope_includes(SCOPE_APPLY, SCOPE_APPLY));
    assert_true(scope_includes(SCOPE_WRITE, SCOPE_APPLY));
    assert_false(scope_includes(SCOPE_CHECK, SCOPE_APPLY));
    assert_false(scope_includes(SCOPE_READ, SCOPE_APPLY));
}

static void test_order_of_the_other_scopes(void **state)
{
    (void)state;
    assert_true(scope_includes(SCOPE_READ, SCOPE_CHECK));
    assert_false(scope_includes(SCOPE_APPLY, SCOPE_CHECK));
    assert_false(scope_includes(SCOPE_READ, SCOPE_WRITE));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_only_apply_and_write_can_add_an_applicant),
        cmocka_unit_test(test_order_of_the_other_scopes),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* skip_example.c - A cmocka program for skips_test.py.  Its argument is a pattern that selects
 * the cases to run. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/skips.h"

static void passes(void **state)
{
    (void)state;
}

static void skips(void **state)
{
    (void)state;
    SKIP("the example tool is not installed");
}

static void fails(void **state)
{
    (void)state;
    fail();
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(passes), cmocka_unit_test(skips),
                                        cmocka_unit_test(fails) };

    cmocka_set_test_filter(argc > 1 ? argv[1] : "*");
    return skips_exit_code(cmocka_run_group_tests(tests, NULL, NULL));
}

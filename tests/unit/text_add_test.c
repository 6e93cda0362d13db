/* SPDX-License-Identifier: MPL-2.0 */
/* text_add_test.c - Test appending to a string, up to and beyond the end of its buffer. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/base/text_add.h"

static void appends_until_the_buffer_is_full(void **state)
{
    char text[6] = "a";

    (void)state;
    assert_true(text_add(text, sizeof text, "%d", 12));
    assert_true(text_add(text, sizeof text, "bc"));
    assert_true(text_add(text, sizeof text, "%s", ""));
    assert_false(text_add(text, sizeof text, "d"));
    assert_string_equal(text, "a12bc");
}

static void stays_in_the_buffer_after_a_truncation(void **state)
{
    char text[] = "a\0..........";

    (void)state;
    assert_false(text_add(text, 4, "bcdef"));
    assert_false(text_add(text, 4, "gh"));
    assert_memory_equal(text, "abc\0........", sizeof text);
}

static void separates_items(void **state)
{
    char text[10] = "";

    (void)state;
    assert_true(text_add_item(text, sizeof text, ", ", "fr"));
    assert_true(text_add_item(text, sizeof text, ", ", "%s"));
    assert_false(text_add_item(text, sizeof text, ", ", "lu"));
    assert_string_equal(text, "fr, %s, l");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(appends_until_the_buffer_is_full),
        cmocka_unit_test(stays_in_the_buffer_after_a_truncation),
        cmocka_unit_test(separates_items),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

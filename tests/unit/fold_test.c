/* SPDX-License-Identifier: MPL-2.0 */
/* fold_test.c - texts as people compare them. */
#include "proto/base/fold.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

static void test_for_search(void **state)
{
    static const char *const cases[][2] = {
        { "", "" },
        { "Ann O'Neill, 2nd", "annoneill2nd" },
        { "ZOÉ Straße", "zoestrasse" },
        { "Łukasz Ærø Işık", "lukaszaeroisik" },
        { "Ἀθηνᾶ", "αθηνα" },
        { "éჩé", "eჩe" } /* these share a place among the remembered ones */
    };
    char out[2 * FOLD_SIZE];

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_int_equal(fold_for_search(slice_of_text(cases[i][0]), out, sizeof out),
                         strlen(cases[i][1]));
        assert_string_equal(out, cases[i][1]);
    }
}

static void test_too_long(void **state)
{
    char text[8 * FOLD_SIZE] = "é";
    char out[2 * FOLD_SIZE];

    (void)state;
    memset(text + 2, 'a', sizeof text - 2);
    fold_text(slice_of(text, sizeof text), out);
    assert_string_equal(out, "");
    fold_text(slice_of(text + 2, sizeof text - 2), out);
    assert_string_equal(out, "");
    assert_in_range(fold_for_search(slice_of(text, sizeof text), out, sizeof out), FOLD_SIZE,
                    sizeof out - 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(test_for_search),
                                        cmocka_unit_test(test_too_long) };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* death_test.c - Test which values state a death, and how its marks are read and ordered. */
#include "proto/members/death.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static struct death_mark mark_of(const char *text)
{
    return death_mark_of(slice_of_text(text));
}

static void test_an_own_field_is_no_death(void **state)
{
    const struct slice left = slice_of_text("\x81\xa6status\xa4left");
    const struct slice active = slice_of_text("\x81\xa6status\xa6"
                                              "active");
    const struct slice yes = slice_of_text("\x81\xa8" DEATH_FIELD "\xa3yes");
    const struct slice no = slice_of_text("\x81\xa8" DEATH_FIELD "\xa2no");

    (void)state;
    assert_true(death_stands(slice_of_text("left"), slice_of_text("2031-05-02")));
    assert_false(death_stands(slice_of_text("left"), slice_of_text("her husband")));
    assert_false(death_stands(slice_of_text("active"), slice_of_text(DEATH_YES)));
    assert_true(death_is_in((struct slice[TIERS_ALL]){ left, yes }));
    assert_false(death_is_in((struct slice[TIERS_ALL]){ left, SLICE_NONE, no }));
    assert_false(death_is_in((struct slice[TIERS_ALL]){ left }));
    assert_false(death_is_in((struct slice[TIERS_ALL]){ active, yes }));
}

static void test_marks_are_read_as_written(void **state)
{
    static const char *const valid[] = { "17 active", "17 suspended hq", "17 corrected",
                                         "9223372036854775807 suspended hq" };
    static const char *const invalid[] = { "", "active", "0 active", "-1 active",
                                           "17 active and many more words than fit into it" };
    char text[DEATH_MARK_SIZE];

    (void)state;
    for (size_t i = 0; i < COUNT_OF(valid); i++)
        assert_string_equal(death_mark_format(mark_of(valid[i]), text), valid[i]);
    for (size_t i = 0; i < COUNT_OF(invalid); i++) {
        assert_int_equal(mark_of(invalid[i]).time_s, 0);
        assert_false(death_mark_says_died(mark_of(invalid[i])));
    }
}

static void test_a_death_wins_a_tie(void **state)
{
    (void)state;
    assert_true(death_mark_is_newer(mark_of("18 corrected"), mark_of("17 active")));
    assert_true(death_mark_is_newer(mark_of("17 active"), mark_of("17 corrected")));
    assert_false(death_mark_is_newer(mark_of("17 corrected"), mark_of("17 active")));
    assert_false(death_mark_is_newer(mark_of("17 lapsed hq"), mark_of("17 active")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_own_field_is_no_death),
        cmocka_unit_test(test_marks_are_read_as_written),
        cmocka_unit_test(test_a_death_wins_a_tie),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

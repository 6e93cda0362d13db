/* SPDX-License-Identifier: MPL-2.0 */
/* life_test.c - Test how an end date and the mark of a life member combine. */
#include "proto/members/life.h"

#include "proto/base/date.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static void write_field(struct mp_writer *writer, const char *name, const char *value)
{
    if (value[0] == '\0')
        return;
    mp_write_text(writer, name);
    mp_write_text(writer, value);
}

static void test_a_date_outweighs_the_mark(void **state)
{
    static const struct {
        const char *expires, *mark, *end;
    } cases[] = {
        { "", "", "" },
        { "", LIFE_YES, LIFE_WORD },
        { "", "5f3a09c2d41b7e68", LIFE_WORD }, /* version 1.9.0 has named a list */
        { "2031-12-31", "", "2031-12-31" },
        { "2031-12-31", LIFE_YES, "2031-12-31" },
    };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const struct slice expires = slice_of_text(cases[i].expires);
        const struct slice mark = slice_of_text(cases[i].mark);
        uint8_t bytes[64];
        struct mp_writer writer;

        mp_writer_init(&writer, bytes, sizeof bytes);
        mp_write_map(&writer, (expires.size != 0 ? 1u : 0u) + (mark.size != 0 ? 1u : 0u));
        write_field(&writer, LIFE_FIELD, cases[i].mark);
        write_field(&writer, "expires", cases[i].expires);
        assert_true(slice_is_text(life_end(expires, mark), cases[i].end));
        assert_true(slice_is_text(life_end_in(mp_writer_bytes(&writer)), cases[i].end));
        assert_true(slice_equal(life_expires(slice_of_text(cases[i].end)), expires));
    }
}

static void test_life_is_the_last_date(void **state)
{
    int32_t days = 0;

    (void)state;
    assert_true(life_parse_end(slice_of_text(LIFE_WORD), &days));
    assert_int_equal(days, DATE_MAX);
    assert_true(life_parse_end(slice_of_text("1970-01-02"), &days));
    assert_int_equal(days, 1);
    assert_false(life_parse_end(SLICE_NONE, &days));
}

static void test_only_a_current_membership_is_endless(void **state)
{
    (void)state;
    assert_true(life_is_endless(MEMBER_ACTIVE, MEMBERSHIP_NO_DATE));
    assert_true(life_is_endless(MEMBER_SUSPENDED, MEMBERSHIP_NO_DATE));
    assert_false(life_is_endless(MEMBER_PENDING, MEMBERSHIP_NO_DATE));
    assert_false(life_is_endless(MEMBER_LAPSED, MEMBERSHIP_NO_DATE));
    assert_false(life_is_endless(MEMBER_ACTIVE, DATE_MAX));
}

static void test_only_a_current_membership_holds_for_life(void **state)
{
    const struct slice life = slice_of_text(LIFE_WORD), date = slice_of_text("2031-12-31");

    (void)state;
    assert_true(life_is(life_end_held(MEMBER_ACTIVE, life)));
    assert_true(life_is(life_end_held(MEMBER_SUSPENDED, life)));
    assert_int_equal(life_end_held(MEMBER_PENDING, life).size, 0);
    assert_int_equal(life_end_held(MEMBER_LAPSED, life).size, 0);
    assert_int_equal(life_end_held(MEMBER_LEFT, life).size, 0);
    assert_true(slice_equal(life_end_held(MEMBER_LEFT, date), date));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_date_outweighs_the_mark),
        cmocka_unit_test(test_life_is_the_last_date),
        cmocka_unit_test(test_only_a_current_membership_is_endless),
        cmocka_unit_test(test_only_a_current_membership_holds_for_life),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

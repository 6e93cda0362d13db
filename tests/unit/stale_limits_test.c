/* SPDX-License-Identifier: MPL-2.0 */
/* stale_limits_test.c - Test where each limit of the rule for stale cells begins. */
#include "proto/members/stale_limits.h"

#include "proto/base/date.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static const uint8_t member[ID_SIZE] = { 1, 2, 3 };

static void test_a_file_of_changes(void **state)
{
    static const struct {
        struct stale_file file;
        enum stale_copy copy;
        bool applies;
    } cases[] = {
        { { .by_script = true, .rows = 49, .members = 100 }, COPY_NONE, true },
        { { .by_script = true, .rows = 50, .members = 100 }, COPY_NONE, false },
        { { .by_script = false, .rows = 1, .members = 100 }, COPY_NONE, false },
        { { .by_script = false, .rows = 100, .members = 100 }, COPY_UNDATED, true },
        { { .by_script = false, .rows = 100, .members = 100 }, COPY_CURRENT, true },
        { { .by_script = true, .rows = 1, .members = 100 }, COPY_OUTDATED, false },
    };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++)
        assert_int_equal(stale_limit_file_of_changes(&cases[i].file, cases[i].copy),
                         cases[i].applies);
}

static void test_an_edit_is_taken_back_until_a_list_agrees(void **state)
{
    const struct slice city = slice_of_text("city");
    const struct slice before = slice_of_text("Lyon");
    const struct slice now = slice_of_text("Nice");
    struct replaced note;

    (void)state;
    replaced_read(member, SLICE_NONE, &note);
    replaced_add(&note, city, before, now);
    assert_true(stale_limit_edit_taken_back(&note, city, now, before));
    assert_false(stale_limit_edit_taken_back(&note, city, now, slice_of_text("Metz")));
    replaced_agree(&note, city, slice_of_text("list"), false);
    assert_false(stale_limit_edit_taken_back(&note, city, now, before));
}

static void test_only_a_nearly_complete_file_drops_rows(void **state)
{
    const struct stale_file complete = { .rows = 90, .members = 100 };
    const struct stale_file partial = { .rows = 49, .members = 100 };

    (void)state;
    assert_true(stale_limit_row_dropped(&complete, 10));
    assert_false(stale_limit_row_dropped(&complete, 11));
    assert_false(stale_limit_row_dropped(&partial, 0));
}

static void test_a_header_may_lack_one_column(void **state)
{
    (void)state;
    assert_true(stale_limit_header_changed(5, 5));
    assert_true(stale_limit_header_changed(4, 5));
    assert_false(stale_limit_header_changed(3, 5));
}

static void test_a_later_end_brings_back_someone_who_left_long_ago(void **state)
{
    enum { LEFT_ON = 20000 };
    const struct slice end = slice_of_text("2024-12-31");
    const struct slice later = slice_of_text("2025-12-31");
    const struct paid_term left = { slice_of_text("left"), end };
    const struct paid_term suspended = { slice_of_text("suspended"), end };
    struct replaced note;

    (void)state;
    replaced_read(member, SLICE_NONE, &note);
    note.status_s = (uint64_t)LEFT_ON * DATE_SECONDS;
    assert_true(stale_limit_late_return(&note, left, later, LEFT_ON + 91));
    assert_false(stale_limit_late_return(&note, left, later, LEFT_ON + 90));
    assert_false(stale_limit_late_return(&note, left, end, LEFT_ON + 91));
    assert_false(stale_limit_late_return(&note, suspended, later, LEFT_ON + 91));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_file_of_changes),
        cmocka_unit_test(test_an_edit_is_taken_back_until_a_list_agrees),
        cmocka_unit_test(test_only_a_nearly_complete_file_drops_rows),
        cmocka_unit_test(test_a_header_may_lack_one_column),
        cmocka_unit_test(test_a_later_end_brings_back_someone_who_left_long_ago),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

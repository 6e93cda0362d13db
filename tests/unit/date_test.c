/* SPDX-License-Identifier: MPL-2.0 */
/* date_test.c - Test when a term of membership ends. */
#include "proto/base/array.h"
#include "proto/base/date.h"
#include "proto/record.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void test_the_end_of_a_term(void **state)
{
    static const struct {
        const char *start;
        int32_t months, year_ends;
        const char *end;
    } rows[] = {
        { "2031-03-15", 12, 0, "2032-03-15" },    { "2032-02-29", 12, 0, "2033-02-28" },
        { "2031-10-31", 12, 1231, "2031-12-31" }, { "2031-11-01", 12, 1231, "2032-12-31" },
        { "2031-04-30", 12, 630, "2031-06-30" },  { "2031-05-01", 12, 630, "2032-06-30" },
        { "2031-05-01", 24, 630, "2033-06-30" },
    };
    char text[DATE_TEXT_SIZE];
    int32_t start = 0;

    (void)state;
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        assert_true(date_parse(slice_of_text(rows[i].start), &start));
        const int32_t end = year_term_end(start, rows[i].months, rows[i].year_ends);

        assert_string_equal(date_format(end, text), rows[i].end);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_end_of_a_term),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

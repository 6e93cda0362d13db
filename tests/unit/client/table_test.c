/* SPDX-License-Identifier: MPL-2.0 */
/* table_test.c - Test that a long table is printed completely and in linear time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>

#include <cmocka.h>

#include "client/output/table.h"

/* In quadratic time, this many rows would take far longer than the test may run. */
#define ROWS 500000

static void prints_a_long_table_as_csv(void **state)
{
    static const struct table_column column = { "N", "n", NULL, 0, 0 };
    const struct options options = { .form = OUTPUT_CSV };
    struct table *table = table_new(&options, &column, 1);
    const int saved = dup(STDOUT_FILENO);
    FILE *file = tmpfile();
    enum exit_code code;

    (void)state;
    assert_non_null(file);
    for (size_t i = 0; i < ROWS; i++) {
        table_row(table);
        table_cell(table, "n", "x");
    }
    assert_int_equal(fflush(stdout), 0);
    assert_int_equal(dup2(fileno(file), STDOUT_FILENO), STDOUT_FILENO);
    code = table_print(table);
    (void)fflush(stdout);
    assert_int_equal(dup2(saved, STDOUT_FILENO), STDOUT_FILENO);
    assert_int_equal(code, EXIT_OK);
    assert_int_equal(lseek(fileno(file), 0, SEEK_END), 2 * (ROWS + 1));
    table_free(&table);
    (void)fclose(file);
    (void)close(saved);
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(prints_a_long_table_as_csv) };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

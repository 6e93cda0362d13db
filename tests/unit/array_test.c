/* SPDX-License-Identifier: MPL-2.0 */
/* array_test.c - Test the growth of arrays. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "proto/base/array.h"

static void doubles_and_keeps_the_items(void **state)
{
    static const size_t expected[] = { 3, 3, 3, 6, 6, 6, 12 };
    size_t *items = NULL;
    size_t capacity = 0;

    (void)state;
    for (size_t i = 0; i < COUNT_OF(expected); i++) {
        items = array_grow(items, sizeof *items, i, &capacity, 3);
        assert_non_null(items);
        items[i] = capacity;
    }
    assert_memory_equal(items, expected, sizeof expected);
    free(items);
}

static void refuses_a_size_that_overflows(void **state)
{
    (void)state;
    for (size_t item_size = 1; item_size <= 16; item_size++) {
        const size_t count = SIZE_MAX / item_size / 2 + 1;
        size_t capacity = count;

        assert_null(array_grow(NULL, item_size, count, &capacity, 1));
        assert_int_equal(capacity, count);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(doubles_and_keeps_the_items),
        cmocka_unit_test(refuses_a_size_that_overflows),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

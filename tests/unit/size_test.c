/* SPDX-License-Identifier: MPL-2.0 */
/* size_test.c - Test the parser of sizes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/base/size.h"

static void reads_sizes(void **state)
{
    static const struct {
        const char *text;
        uint64_t bytes; /* UINT64_MAX: refused */
    } rows[] = { { "0", 0 },
                 { "4096", 4096 },
                 { "1K", 1024 },
                 { "256M", 268435456 },
                 { "2G", 2147483648 },
                 { "8191T", 9006099743113216 },
                 { "8192T", UINT64_MAX },
                 { "9007199254740992", UINT64_MAX },
                 { "99999999999999999999", UINT64_MAX },
                 { "", UINT64_MAX },
                 { "-1", UINT64_MAX },
                 { "1.5G", UINT64_MAX },
                 { "1k", UINT64_MAX },
                 { "1GB", UINT64_MAX },
                 { "G", UINT64_MAX } };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        uint64_t bytes = UINT64_MAX;

        assert_int_equal(size_parse(rows[i].text, &bytes), rows[i].bytes != UINT64_MAX);
        if (rows[i].bytes != UINT64_MAX)
            assert_int_equal(bytes, rows[i].bytes);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(reads_sizes) };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

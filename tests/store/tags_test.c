/* SPDX-License-Identifier: MPL-2.0 */
/* tags_test.c - Test adding a tag to a list and removing one from it. */
#include "tests/store/node_fixture.h"

#include "daemon/members/tags.h"

static void assert_list(struct slice list, const char *wanted)
{
    char text[64];

    assert_true(slice_copy_text(list, text, sizeof text));
    assert_string_equal(text, wanted);
}

static void test_add_and_remove(void **state)
{
    static const struct {
        const char *list;
        const char *tag;
        const char *added;
        const char *removed;
    } rows[] = { { "", " a ", "a", "" },
                 { " , ", "a", "a", " , " },
                 { "b,", "a", "b, a", "b," },
                 { "b; c", "a", "b; c; a", "b; c" },
                 { "ab, a b", "a", "ab, a b, a", "ab, a b" },
                 { "A", "a", "A", "" },
                 { "a, b;c", "A", "a, b;c", "b;c" },
                 { "b, a, c; A ", "a", "b, a, c; A ", "b, c" },
                 { "\u00c9lu, elu", "e\u0301LU", "\u00c9lu, elu", "elu" } };
    char out[64];
    struct slice added;

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const struct slice list = slice_of_text(rows[i].list);
        const struct slice tag = slice_of_text(rows[i].tag);

        assert_true(tags_add(list, tag, out, strlen(rows[i].added), &added));
        assert_list(added, rows[i].added);
        assert_false(tags_add(list, tag, out, strlen(rows[i].added) - 1, &added));
        assert_list(tags_remove(list, tag, out), rows[i].removed);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(test_add_and_remove) };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

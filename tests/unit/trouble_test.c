/* SPDX-License-Identifier: MPL-2.0 */
/* trouble_test.c - each trouble has words of its own at both ports, and a remedy that begins
 * with a command. */
#include "proto/trouble.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

static void explain(enum trouble trouble, struct trouble_place place,
                    char text[TROUBLE_TEXT_SIZE])
{
    char remedy[TROUBLE_TEXT_SIZE];

    trouble_explain(trouble, &place, text, remedy);
    assert_string_not_equal(text, "");
    assert_true(text[strlen(text) - 1] != '.' && remedy[strlen(remedy) - 1] != '.');
    /* "at hq: chapterctl status   (what it tells)" */
    assert_true(strstr(remedy, "   (") != NULL || strstr(remedy, ": chapterctl ") != NULL);
}

static void test_words(void **state)
{
    (void)state;
    for (int i = 0; i < TROUBLE_COUNT; i++)
        assert_int_equal(trouble_of_word(trouble_word((enum trouble)i)), i);
    assert_int_equal(trouble_of_word("of a later version"), TROUBLE_NONE);
}

static void test_each_has_its_own_words(void **state)
{
    static const struct trouble_place places[] = {
        { .peer = "hq", .address = "hq.example.org:7440", .at = "192.0.2.1" },
        { .peer = "hq", .address = "[2001:db8::1]:7440", .at = "", .joining = true },
        { .peer = "lu", .address = "lu.example.org:7440", .at = "" },
    };
    char texts[TROUBLE_COUNT][TROUBLE_TEXT_SIZE];

    (void)state;
    for (size_t p = 0; p < sizeof places / sizeof places[0]; p++)
        for (int i = TROUBLE_NONE + 1; i < TROUBLE_COUNT; i++) {
            struct trouble_place second = places[p];
            char text[TROUBLE_TEXT_SIZE];

            explain((enum trouble)i, places[p], texts[i]);
            for (int other = TROUBLE_NONE + 1; other < i; other++)
                assert_string_not_equal(texts[i], texts[other]);
            second.second = true;
            explain((enum trouble)i, second, text);
            assert_non_null(strstr(text, "port 7441"));
        }
}

static void test_no_trouble(void **state)
{
    const struct trouble_place place = { .peer = "hq", .address = "hq", .at = "" };
    char text[TROUBLE_TEXT_SIZE];
    char remedy[TROUBLE_TEXT_SIZE];

    (void)state;
    trouble_explain(TROUBLE_NONE, &place, text, remedy);
    assert_string_equal(text, "");
    assert_string_equal(remedy, "");
}

/* A control reply has room for 255 bytes of each. */
static void test_texts_about_proxies_fit(void **state)
{
    char text[TROUBLE_TEXT_SIZE];
    char remedy[TROUBLE_TEXT_SIZE];

    (void)state;
    for (int kind = TROUBLE_PROXY_FILE; kind <= TROUBLE_PROXY_CUT; kind++)
        for (int joining = 0; joining < 2; joining++) {
            const struct trouble_place place = { "hq", "hq.example.org:7440",
                                                 "http://proxy.example.org:3128", false,
                                                 joining != 0 };

            trouble_explain((enum trouble)kind, &place, text, remedy);
            assert_non_null(strstr(text, place.at));
            assert_in_range(strlen(text), 1, 255 - strlen("HQ's address was not changed: "));
            assert_in_range(strlen(remedy), 1, 255);
        }
}

static void test_port_443_is_special(void **state)
{
    const struct trouble_place place = { .peer = "hq", .address = "hq:443", .at = "" };
    char text[TROUBLE_TEXT_SIZE];

    (void)state;
    assert_true(trouble_second_is_expected(TROUBLE_SILENT, "[2001:db8::1]:443"));
    assert_true(trouble_second_is_expected(TROUBLE_PROXY_FORBIDS, "hq:7440"));
    assert_false(trouble_second_is_expected(TROUBLE_PROXY_TARGET, "hq:4430"));
    assert_false(trouble_second_is_expected(TROUBLE_SILENT, ""));
    explain(TROUBLE_PROXY_FORBIDS, place, text);
    assert_string_equal(text, "the proxy forbids connections to hq, port 443");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_words),
        cmocka_unit_test(test_each_has_its_own_words),
        cmocka_unit_test(test_no_trouble),
        cmocka_unit_test(test_texts_about_proxies_fit),
        cmocka_unit_test(test_port_443_is_special),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* text_key_test.c - which texts an import takes for the same. */
#include "proto/base/text_key.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <unistr.h>

#include <cmocka.h>

static uint64_t key_of(bool (*make)(struct slice, uint64_t *), const char *text)
{
    uint64_t key = 0;

    assert_true(make(slice_of_text(text), &key));
    assert_int_not_equal(key, 0);
    return key;
}

static void test_trim(void **state)
{
    static const char *const cases[][2] = { { "", "" },       { " \t", "" },
                                            { "a b", "a b" }, { "\u00a0é\u3000", "é" },
                                            { "a ", "a" },    { "a\x80", "a\x80" } };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        assert_true(slice_is_text(text_trim(slice_of_text(cases[i][0])), cases[i][1]));
}

static void test_pairs(void **state)
{
    static const struct {
        const char *a;
        const char *b;
        bool same_text;
        bool same_name;
    } cases[] = {
        { " Ann@Example.org", "ann@example.org", true, true },
        { "ZOÉ", "zoe\u0301", true, true },
        { "PETIT, Zoe", "Zoé Petit", false, true },
        { "O\u2019Neil\u2013Li\u00a0J.", "o'neil-li j", false, true },
        { "ΝΙΚΟΣ", "νικος", true, true },
        { "\u05d1\u05bc\u05b8", "\u05d1\u05b8\u05bc", true, true },
        { "Ann", "Anna", false, false },
        { "-", ".", false, false },
    };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const char *a = cases[i].a;
        const char *b = cases[i].b;

        assert_int_equal(key_of(text_key_normalised, a) == key_of(text_key_normalised, b),
                         cases[i].same_text);
        assert_int_equal(key_of(text_key_name, a) == key_of(text_key_name, b),
                         cases[i].same_name);
        assert_int_not_equal(text_key_of(slice_of_text(a)).high,
                             text_key_of(slice_of_text(b)).high);
    }
}

static void test_long_texts(void **state)
{
    char upper[1024];
    char lower[1024];

    (void)state;
    (void)snprintf(upper, sizeof upper, "É%900s", "A");
    (void)snprintf(lower, sizeof lower, "é%900s", "a");
    assert_int_equal(key_of(text_key_normalised, upper), key_of(text_key_normalised, lower));
    assert_int_equal(key_of(text_key_name, upper), key_of(text_key_name, "a e"));
}

/* A capital sigma has the name read as a whole, a small one letter by letter. */
static void test_letters_agree_with_whole_names(void **state)
{
    (void)state;
    for (ucs4_t character = 1; character < 0x20000; character++) {
        char letter[8] = "";
        char whole[32];
        char single[32];

        if (u8_uctomb((uint8_t *)letter, character, sizeof letter) < 0)
            continue;
        (void)snprintf(whole, sizeof whole, "Σ É%s%s", letter, letter);
        (void)snprintf(single, sizeof single, "σ É%s%s", letter, letter);
        assert_int_equal(key_of(text_key_name, whole), key_of(text_key_name, single));
    }
}

static void test_what_a_spreadsheet_leaves_of_a_number(void **state)
{
    static const char *const cases[][2] = { { "007", "7" },
                                            { "+33 1 23-45", "33 1 23-45" },
                                            { "123", "" },
                                            { "007a", "" },
                                            { "", "" } };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++)
        assert_true(slice_is_text(text_cut_number(slice_of_text(cases[i][0])), cases[i][1]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_trim),
        cmocka_unit_test(test_pairs),
        cmocka_unit_test(test_long_texts),
        cmocka_unit_test(test_letters_agree_with_whole_names),
        cmocka_unit_test(test_what_a_spreadsheet_leaves_of_a_number),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

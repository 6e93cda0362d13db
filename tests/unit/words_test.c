/* SPDX-License-Identifier: MPL-2.0 */
/* words_test.c - names, quoting for a shell and "did you mean". */
#include "proto/base/words.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static void test_nearest(void **state)
{
    static const char *const names[] = { "init",    "join",   "run",    "check-config",
                                         "version", "status", "counts", "members",
                                         "verify",  "log" };
    static const struct {
        const char *word, *expected;
    } cases[] = {
        { "iniit", "init" },    { "jion", "join" },       { "rum", "run" },
        { "check", NULL },      { "versoin", "version" }, { "chek-config", "check-config" },
        { "frobnicate", NULL }, { "tsauts", "status" },   { "statsu", "status" },
        { "stat", "status" },   { "cuonts", "counts" },   { "member", "members" },
        { "verfy", "verify" },  { "foo", NULL },          { "xyzzy", NULL },
        { "", NULL },           { "edit", NULL },         { "versus", NULL },
    };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const char *nearest = words_nearest(cases[i].word, names, COUNT_OF(names));

        if (cases[i].expected == NULL)
            assert_null(nearest);
        else
            assert_string_equal(nearest, cases[i].expected);
    }
}

static void test_names(void **state)
{
    (void)state;
    assert_true(words_name_valid("Québec", 256));
    assert_false(words_name_valid("", 256));
    assert_false(words_name_valid(" x", 256));
    assert_false(words_name_valid("abc", 3));
    assert_false(words_name_valid("a\tb", 256));
    assert_false(words_name_valid("\xed\xa0\x80", 256)); /* a surrogate */
}

static void test_quotes(void **state)
{
    static const struct {
        const char *text, *word;
    } cases[] = {
        { "/srv/hq", "/srv/hq" },
        { "/run/a-b_c.sock", "/run/a-b_c.sock" },
        { "", "''" },
        { "a b", "'a b'" },
        { "*:7440", "'*:7440'" },
        { "it's", "'it'\\''s'" },
        { "$(x)", "'$(x)'" },
        { "~", "'~'" },
        { "''''", "''\\'''\\'''\\'''\\'''" },
    };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        char out[64];
        const size_t size = WORDS_QUOTED_SIZE(strlen(cases[i].text));

        assert_true(size <= sizeof out);
        assert_string_equal(words_quote(out, size, cases[i].text), cases[i].word);
    }
}

/* What does not fit is left out, and the quotes are closed. */
static void test_small_room(void **state)
{
    char out[8];

    (void)state;
    assert_string_equal(words_quote(out, sizeof out, "a bcdefgh"), "'a bcd'");
    assert_string_equal(words_quote(out, sizeof out, "a b'c"), "'a b'");
    assert_int_equal(words_escape(out, sizeof out, slice_of_text("ab\n"), ""), 2);
    assert_string_equal(out, "ab");
    assert_int_equal(words_escape(out, sizeof out, slice_of_text("abcdef\""), "\""), 6);
    assert_string_equal(out, "abcdef");
}

static void test_contain(void **state)
{
    (void)state;
    assert_true(words_contain("apply force", "apply"));
    assert_true(words_contain("apply force", "force"));
    assert_false(words_contain("apply force", "app"));
    assert_false(words_contain("apply force", "apply force"));
    assert_false(words_contain("apply force", ""));
    assert_false(words_contain("", ""));
}

static void test_marked_characters(void **state)
{
    char out[16];

    (void)state;
    assert_int_equal(words_escape(out, sizeof out, slice_of_text("a\"b"), "\""), 4);
    assert_string_equal(out, "a\\\"b");
}

#define LONG_OPTION "[--an-option-with-a-long-name VALUE]"
#define CHOICES "first-choice|second-choice|third-choice|fourth-choice|fifth-choice|"
#define NEXT_LINE "\n           "

static void test_usage(void **state)
{
    static const struct {
        const char *arguments, *text;
    } cases[] = {
        { "", "run\n" },
        { "ID [--wait S]", "run ID [--wait S]\n" },
        { "ID " LONG_OPTION " " LONG_OPTION " [--last]",
          "run ID " LONG_OPTION " " LONG_OPTION NEXT_LINE "[--last]\n" },
        { "ID " LONG_OPTION " [--outer [--inner] [--another-long-inner-option]]",
          "run ID " LONG_OPTION NEXT_LINE
          "[--outer [--inner] [--another-long-inner-option]]\n" },
        { CHOICES "sixth-choice", "run" NEXT_LINE CHOICES NEXT_LINE "sixth-choice\n" },
    };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        char *text = NULL;
        size_t size = 0;
        FILE *stream = open_memstream(&text, &size);

        assert_non_null(stream);
        words_print_usage(stream, "run", cases[i].arguments);
        assert_int_equal(fclose(stream), 0);
        assert_string_equal(text, cases[i].text);
        free(text);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_nearest), cmocka_unit_test(test_names),
        cmocka_unit_test(test_quotes),  cmocka_unit_test(test_small_room),
        cmocka_unit_test(test_contain), cmocka_unit_test(test_marked_characters),
        cmocka_unit_test(test_usage),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

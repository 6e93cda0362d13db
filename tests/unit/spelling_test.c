/* SPDX-License-Identifier: MPL-2.0 */
/* spelling_test.c - Check which spellings of a name or a phone number share a key. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/base/spelling.h"
#include "proto/members/person.h"

static void test_name_keys(void **state)
{
    static const struct {
        const char *a;
        const char *b;
        bool same;
    } cases[] = {
        { "Jörg Müller", "MUELLER, Joerg.", true },
        { "Søren Åberg", "Soeren Aaberg", true },
        { "Işık Yıldız", "IŞIK YILDIZ", true },
        { "Łukasz Weiß", "Lukasz Weiss", true },
        { "Οδυσσέας", "ΟΔΥΣΣΕΑΣ", true },
        { "أحمد عبد الله", "احـمد عبدالله", true },
        { "فاطمة علي", "فاطمه علی", true },
        { "山田 太郎", "太郎山田", true },
        { "𠮷田 花子", "𠮷田花子", true },
        { "ﾔﾏﾀﾞ ポチ", "やまだぽち", true },
        { "김 민수", "김민수", true },
        { "Club ３", "Club 3", true },
        { "A\xc2\xad"
          "nna",
          "Anna", true },
        { "ﷺ", "ﷺ ", true },
        { "***", " ***", true },
        { "***", "+++", false },
        { "김민수", "김수진", false },
        { "राम", "रमा", false },
        { "Amy Roy", "May Roy", false },
        { "Club 12", "Club 21", false },
    };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        if ((spelling_name_key(slice_of_text(cases[i].a)) ==
             spelling_name_key(slice_of_text(cases[i].b))) != cases[i].same)
            fail_msg("%s and %s", cases[i].a, cases[i].b);
}

static void test_umlauts_and_the_limit(void **state)
{
    static const uint32_t written[] = { 'a', 'a', 'u', 'e', ' ', 'e', 'u' };
    char long_name[2 * SPELLING_LETTERS_MAX];
    struct spelling name;

    (void)state;
    spelling_of(slice_of_text(" Åü - ëů "), UMLAUTS_WRITTEN, &name);
    assert_int_equal(name.count, sizeof written / sizeof written[0]);
    assert_memory_equal(name.letters, written, sizeof written);
    memset(long_name, 'x', sizeof long_name);
    spelling_of(slice_of(long_name, sizeof long_name), UMLAUTS_DROPPED, &name);
    assert_int_equal(name.count, SPELLING_LETTERS_MAX);
}

static void test_unspaced_keys(void **state)
{
    const uint64_t key = spelling_unspaced_key(slice_of_text("Jan de Vries"));

    (void)state;
    assert_int_equal(spelling_unspaced_key(slice_of_text("DEVRIES, Jan")), key);
    assert_int_not_equal(spelling_unspaced_key(slice_of_text("Jan de Veris")), key);
    assert_int_equal(spelling_unspaced_key(slice_of_text("Lili")),
                     spelling_unspaced_key(slice_of_text("Li Li")));
    assert_int_equal(spelling_unspaced_key(slice_of_text("-")), 0);
}

static void test_variants(void **state)
{
    static const char *const expected[] = { "manuel koehler mueller", "manuel kohler mueller",
                                            "manul kohler mueller", "manuel kohler muller",
                                            "manul kohler muller" };
    uint8_t buffer[SPELLING_TEXT_SIZE];
    struct slice text;
    unsigned count = 0;

    (void)state;
    while (spelling_variant(slice_of_text("Manuel Köhler-Mueller"), count, buffer, &text))
        assert_true(count < 5 && slice_is_text(text, expected[count++]));
    assert_int_equal(count, 5);
    assert_true(spelling_variant(slice_of_text("ae oe ue aa ue"), 8, buffer, &text));
    assert_false(spelling_variant(slice_of_text("ae oe ue aa ue"), 9, buffer, &text));
    assert_false(spelling_variant(slice_of_text("-"), 0, buffer, &text));
}

static void test_phone_keys(void **state)
{
    const uint64_t key = person_phone_key(slice_of_text("+33 6 39 98 00 12"));

    (void)state;
    assert_int_equal(person_phone_key(slice_of_text("06.39.98.00.12")), key);
    assert_int_not_equal(person_phone_key(slice_of_text("06.39.98.00.13")), key);
    assert_int_equal(person_phone_key(slice_of_text("ext. 12")), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_name_keys),     cmocka_unit_test(test_umlauts_and_the_limit),
        cmocka_unit_test(test_unspaced_keys), cmocka_unit_test(test_variants),
        cmocka_unit_test(test_phone_keys),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* vocabulary_test.c - Test the words of the language files, their keys, and names of
 * columns. */
#include "client/import/languages/vocabulary.h"

#include <glob.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "client/import/languages/choices.h"
#include "client/import/languages/headers.h"
#include "client/import/languages/key.h"
#include "client/import/languages/names.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define T(text) slice_of_text(text)

/* --- keys --------------------------------------------------------------------------------- */

static bool same_key(const char *left, const char *right)
{
    struct vocabulary_key keys[2];

    assert_true(vocabulary_key(T(left), &keys[0]) && vocabulary_key(T(right), &keys[1]));
    return strcmp(keys[0].text, keys[1].text) == 0;
}

static void test_keys(void **state)
{
    static const char *const same[][2] = {
        { "E-Mail", "ＥＭＡＩＬ" },
        { "SOYADI", "Soyadı" },
        { "İSİM", "isim" },
        { "الإسم", "اسم" },
        { "الحالة", "حاله" },
        { "رقـــم", "رَقْم" },
        { "ﾒｰﾙｱﾄﾞﾚｽ", "メールアドレス" },
        { "फ़ोन", "फोन" },
        { "हाँ", "हां" },
        { "Straße", "STRASSE" },
        { "ΕΝΕΡΓΟΣ", "ενεργός" },
        { "✔\xef\xb8\x8f", "✔" },
    };
    static const char *const different[][2] = {
        { "มี.ค.", "ม.ค." },
        { "माली", "मिल" },
        { "パリ", "バリ" },
        { "✓", "✗" },
    };

    (void)state;
    for (size_t i = 0; i < COUNT(same); i++)
        if (!same_key(same[i][0], same[i][1]))
            fail_msg("%s differs from %s", same[i][0], same[i][1]);
    for (size_t i = 0; i < COUNT(different); i++)
        assert_false(same_key(different[i][0], different[i][1]));
}

static void test_long_texts(void **state)
{
    char text[1000] = "total ";

    (void)state;
    memset(text + 6, 'x', 900);
    assert_false(vocabulary_has("total", T(text)));
    assert_true(vocabulary_begins("total", T(text)));
    assert_int_equal(header_meaning(T(text)).match, HEADER_UNKNOWN);
    assert_true(vocabulary_within("about_mail", T("คุณต้องการที่จะรับข่าวสาร"
                                                  "และกิจกรรมต่างๆของสมาคมหรือไม่")));
}

static void check_sieve(const char *list, const char *word)
{
    static struct vocabulary_sieve sieve;
    static char added[64];
    char text[300];

    if (strcmp(list, added) != 0) {
        memset(&sieve, 0, sizeof sieve);
        vocabulary_sieve_add(&sieve, list);
        (void)snprintf(added, sizeof added, "%s", list);
        assert_true(vocabulary_sieve_rules_out(&sieve, T("12 Allée Foch")));
        assert_true(vocabulary_sieve_rules_out_ascii(&sieve, T("12 Oak Road")));
    }
    (void)snprintf(text, sizeof text, "12 Oak Road (%s)", word);
    if (vocabulary_sieve_rules_out(&sieve, T(text)) ||
        vocabulary_sieve_rules_out_ascii(&sieve, T(text)))
        fail_msg("the sieve of %s misses %s", list, word);
}

/* Look up each word of a line, and return their number. */
static size_t check_words(const char *list, char *words)
{
    size_t count = 0;

    for (char *word = strtok(words, "|\n"); word != NULL; word = strtok(NULL, "|\n"), count++) {
        word += strspn(word, " ");
        word += strspn(word, "~*");
        if (!vocabulary_has(list, T(word)))
            fail_msg("%s is not in %s", word, list);
        if (strstr(list, ".remark_") != NULL || strcmp(list, "column.email") == 0)
            check_sieve(list, word);
        if (strncmp(list, "column.", 7) == 0)
            assert_int_equal(header_meaning(T(word)).match, HEADER_EXACT);
    }
    return count;
}

/* This fails if vocabulary.py and key.c disagree on the key of a word. */
static void test_every_word_is_found(void **state)
{
    size_t count = 0;
    glob_t files;

    (void)state;
    assert_int_equal(
        glob(CHAPTERD_SOURCE_DIR "/client/import/languages/*.txt", 0, NULL, &files), 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        FILE *file = fopen(files.gl_pathv[i], "r");
        char section[32] = "";
        char list[64] = "";
        char name[32];
        char line[2000];

        assert_non_null(file);
        while (fgets(line, sizeof line, file) != NULL) {
            if (line[0] == ' ') {
                count += check_words(list, line);
            } else if (sscanf(line, "[%31[a-z_]", section) != 1 &&
                       sscanf(line, "%31[a-zA-Z0-9_]", name) == 1) {
                (void)snprintf(list, sizeof list, "%s.%s", section, name);
                count += check_words(list, strchr(line, '=') + 1);
            }
        }
        assert_int_equal(fclose(file), 0);
    }
    globfree(&files);
    assert_true(count > 5000);
}

static void test_words_within_a_text(void **state)
{
    (void)state;
    assert_true(vocabulary_within("other_person", T("Name of next of kin")));
    assert_false(vocabulary_within("other_person", T("Transparent")));
    assert_true(vocabulary_within("other_person", T("緊急連絡先")));
    assert_true(vocabulary_within("about_term", T("Vereinsaustrittsdatum")));
    assert_false(vocabulary_within("about_term", T("Haus Tritt")));
    assert_true(vocabulary_begins("total", T("Итого: 12")));
    assert_false(vocabulary_begins("total", T("Ann Total")));
    assert_false(vocabulary_begins("total", T("Summer")));
}

/* --- names of columns --------------------------------------------------------------------- */

static void test_decorated_names(void **state)
{
    static const char *const cases[][2] = {
        { "E-mail (required)", "email" },
        { "Name / 氏名", "name" },
        { "姓名 Name", "name" },
        { "3. Telefon", "phone" },
        { "Q12) Country", "country" },
        { "Email address (we won't share it)", "email" },
        { "Phone / ტელეფონი", "phone" },
        { "Please enter your city", "city" },
        { "Name (First)", "first_name" },
        { "Eintritt (TT.MM.JJJJ)", "joined" },
        { "Newsletter? (yes/no)", "opt_in" },
        { "Newsletter Y/N", "opt_in" },
        { "メールアドレス【必須】", "email" },
        { "Ville\nCity", "city" },
        { "Phone (mobile)", "phone" },
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct header_meaning meaning = header_meaning(T(cases[i][0]));

        if (strcmp(header_holds_name(meaning.holds), cases[i][1]) != 0)
            fail_msg("%s holds %s", cases[i][0], header_holds_name(meaning.holds));
        assert_int_equal(meaning.match, HEADER_DECORATED);
        assert_true(meaning.place > header_meaning(T("Work Phone")).place);
    }
}

static void test_names_of_other_things(void **state)
{
    static const char *const cases[] = {
        "Emergency contact phone",
        "Parent's email",
        "Phone (emergency)",
        "Parent - Email",
        "Email (we need one of a parent)",
        "Email (rodiča)",
        "Email (მშობლის)",
        "Name / Company",
        "保護者 / Email",
        "紧急联系人 Phone",
        "氏名（フリガナ）",
        "Country (of birth)",
        "Name 2",
        "Status (marital)",
        "Newsletter (please tick if you want none)",
        "Do Not Mail",
        "E-mail 1 - Type",
        "(required)",
        "\xff/\xfe",
        "",
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++)
        if (header_meaning(T(cases[i])).holds != HOLDS_OWN)
            fail_msg("%s is taken for a field", cases[i]);
    assert_int_equal(header_meaning(T("Company name")).holds, HOLDS_ORGANIZATION_NAME);
}

static void test_ranks(void **state)
{
    static const char *const pairs[][2] = {
        { "Telephone", "Mobile" },     { "Tél", "Portable" },
        { "Mobile", "Home Phone" },    { "Courriel", "Mail" },
        { "Member ID", "Contact ID" }, { "Home City", "Business City" },
    };

    (void)state;
    for (size_t i = 0; i < COUNT(pairs); i++)
        assert_true(header_meaning(T(pairs[i][0])).place <
                    header_meaning(T(pairs[i][1])).place);
}

/* --- words with several meanings ---------------------------------------------------------- */

static void test_several_meanings(void **state)
{
    const struct slice polish[] = { T("Imię"), T("Nazwisko"), T("E-mail") };
    const struct slice english[] = { T("Name"), T("Telefon"), T("E-mail") };
    struct header_meaning meanings[VOCABULARY_MEANINGS_MAX];

    (void)state;
    assert_int_equal(header_meanings(T("Apelido"), meanings), 2);
    assert_true(meanings[0].holds == HOLDS_LAST_NAME && meanings[0].ambiguous);
    assert_int_equal(meanings[1].holds, HOLDS_NICKNAME);
    assert_int_equal(header_meanings(T("Nombre / First name"), meanings), 1);
    assert_int_equal(meanings[0].holds, HOLDS_FIRST_NAME);
    assert_int_equal(names_month(T("listopad")), 0);
    assert_int_equal(choice_answer(T("tak")), ANSWER_UNKNOWN);
    assert_string_equal(vocabulary_in("month", T("listopad"), header_languages(polish, 3)),
                        "11");
    assert_string_equal(vocabulary_in("month", T("listopad"), header_languages(english, 3)),
                        "");
    assert_string_equal(vocabulary_in("answer", T("tak"), vocabulary_language("id")), "no");
    assert_string_equal(vocabulary_in("answer", T("tak"), UINT64_MAX), "");
}

/* --- names from CLDR ---------------------------------------------------------------------- */

static void test_cldr(void **state)
{
    static const char *const countries[][2] = {
        { "Suomi", "FI" },    { "საქართველო", "GE" }, { "Србија", "RS" }, { "Norge", "NO" },
        { "বাংলাদেশ", "BD" }, { "नेपाल", "NP" },       { "الاردن", "JO" }, { "ALMANYA", "DE" },
        { "ドイツ", "DE" },   { "德國", "DE" },       { "NGA", "NG" },    { "Nga", "" },
        { "Y", "" },
    };

    (void)state;
    for (size_t i = 0; i < COUNT(countries); i++) {
        char code[NAMES_CODE_SIZE] = "";

        assert_int_equal(names_country(T(countries[i][0]), code), countries[i][1][0] != '\0');
        assert_string_equal(code, countries[i][1]);
    }
    assert_int_equal(names_month(T("ม.ค.")), 1);
    assert_int_equal(names_month(T("มี.ค.")), 3);
    assert_int_equal(names_month(T("ARALIK")), 12);
    assert_true(vocabulary_has("weekday", T("Donnerstag")));
    assert_true(vocabulary_has("era_reiwa", T("令和")));
    assert_true(vocabulary_within("other_month", T("15 رمضان 1445")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_keys),
        cmocka_unit_test(test_long_texts),
        cmocka_unit_test(test_every_word_is_found),
        cmocka_unit_test(test_words_within_a_text),
        cmocka_unit_test(test_decorated_names),
        cmocka_unit_test(test_names_of_other_things),
        cmocka_unit_test(test_ranks),
        cmocka_unit_test(test_several_meanings),
        cmocka_unit_test(test_cldr),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* person_test.c - Test the rules that several parts of chapterd share about a person. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/members/applicants.h"
#include "proto/members/guard.h"
#include "proto/members/mirrored.h"
#include "proto/members/paid_time.h"
#include "proto/members/person.h"

#define TEXT slice_of_text

static void test_names(void **state)
{
    static const struct {
        const char *a;
        const char *b;
        bool same;
    } cases[] = {
        { "Jörg Müller", "MUELLER, Joerg", true },
        { "Jörg Müller", "Jorg Muller", true },
        { "Jan de Vries", "Devries Jan", true },
        { "山田 太郎", "山田太郎", true },
        { "Club 12", "12 club", true },
        { "?", "?", true },
        { "?", "!", false },
        { "Club 12", "Club 21", false },
        { "Michael Roy", "Michal Roy", false },
        { "Ann Lee", "Ann Lee Fox", false },
        { "王明", "明王", false },
    };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const struct slice a = TEXT(cases[i].a);
        const struct slice b = TEXT(cases[i].b);

        assert_int_equal(person_same_name(a, b), cases[i].same);
        assert_int_equal(person_same_name(b, a), cases[i].same);
        if (cases[i].same)
            assert_int_equal(person_name_key(a), person_name_key(b));
    }
    assert_int_not_equal(person_name_key(TEXT("Club 12")), person_name_key(TEXT("Club 21")));
}

static void test_other_details(void **state)
{
    uint64_t keys[2] = { 0, 1 };

    (void)state;
    assert_true(person_address_key(TEXT(" Ann@Example.org"), &keys[0]));
    assert_true(person_address_key(TEXT("ann@example.org"), &keys[1]));
    assert_int_equal(keys[0], keys[1]);
    assert_int_equal(person_number_key(TEXT("M1 ")).low, person_number_key(TEXT("M1")).low);
    assert_int_not_equal(person_number_key(TEXT("m1")).low, person_number_key(TEXT("M1")).low);
    assert_int_equal(person_phone_key(TEXT("+33 6 12 34 56 78")),
                     person_phone_key(TEXT("0612345678")));
    assert_int_not_equal(person_phone_key(TEXT("0612345687")),
                         person_phone_key(TEXT("0612345678")));
    assert_int_equal(person_phone_key(TEXT("x 123456")), 0);
}

static void test_membership_rules(void **state)
{
    (void)state;
    assert_true(mail_is_refused(TEXT(" No")));
    assert_false(mail_is_refused(TEXT("ok")) || mail_is_refused(SLICE_NONE));
    assert_true(guard_is_exceeded(6, 59));
    assert_false(guard_is_exceeded(6, 60) || guard_is_exceeded(5, 5));
    assert_true(paid_time_lifts_suspension(TEXT("suspended"), TEXT("lapsed")));
    assert_false(paid_time_lifts_suspension(TEXT("suspended"), TEXT("left")));
    assert_false(paid_time_lifts_suspension(TEXT("suspended"), TEXT("suspended")));
    assert_false(paid_time_lifts_suspension(TEXT("lapsed"), TEXT("active")));
    assert_false(applicant_is_shared(TEXT(mirrored_field(false))));
    assert_false(field_is_internal(TEXT(mirrored_field(true))));
    assert_false(field_is_internal(TEXT("chapterd_id")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_other_details),
        cmocka_unit_test(test_membership_rules),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* application_test.c - Test the fields by which a person applies to chapters. */
#include "proto/members/applicants.h"
#include "proto/members/application.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void test_lists_of_chapters(void **state)
{
    static const struct {
        const char *text;
        enum status status;
        const char *stored;
    } rows[] = {
        { " LU,fr; de  fr;", OK, "lu fr de" },
        { "None", OK, "none" },
        { "aa bb cc dd ee ff gg hh aa", OK, "aa bb cc dd ee ff gg hh" },
        { "aa bb cc dd ee ff gg hh ii", TOO_LARGE, NULL },
        { " ,", INVALID, NULL },
        { "none fr", INVALID, NULL },
        { "fr/lu", INVALID, NULL },
        { "much-too-long-for-the-code-of-a-chapter", INVALID, NULL },
    };
    char text[APPLIES_TO_TEXT_SIZE];
    struct applies_to list;

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        assert_int_equal(applies_to_parse(slice_of_text(rows[i].text), &list), rows[i].status);
        if (rows[i].status == OK)
            assert_string_equal(applies_to_format(&list, text), rows[i].stored);
    }
}

static bool includes(const char *text, const char *other)
{
    return applies_to_includes(slice_of_text(text), slice_of_text(other));
}

static void test_one_list_includes_another(void **state)
{
    (void)state;
    assert_true(includes("de fr lu", "lu de"));
    assert_false(includes("de fr", "de lu"));
    assert_true(includes("de", ""));
    assert_true(includes("", "none"));
    assert_false(includes("", "de"));
}

static void test_an_answer_belongs_to_a_whole_code(void **state)
{
    const struct slice answers = slice_of_text("fr-north:left de:active fr:pending lu");

    (void)state;
    assert_true(slice_is_text(application_answer(answers, "fr"), "pending"));
    assert_int_equal(application_answer(answers, "lu").size, 0);
}

static void test_only_the_derived_id_marks_an_applicant(void **state)
{
    const uint8_t person[ID_SIZE] = { 0x90, 1 };
    char text[UUID_TEXT_SIZE];
    uint8_t id[ID_SIZE];

    (void)state;
    uuid_format(person, text);
    application_member_id(person, "fr", id);
    assert_true(application_has_derived_id("fr", id, slice_of_text(text)));
    assert_false(application_has_derived_id("lu", id, slice_of_text(text)));
    assert_false(application_has_derived_id("fr", person, slice_of_text(text)));
    assert_false(application_has_derived_id("fr", id, slice_of_text("4711")));
}

static void test_a_signed_request_cannot_pass_for_an_answer(void **state)
{
    static const struct sign_key key;
    const struct applicants_range range = { .code = "fr", .epoch = 1, .until = 5 };
    struct applicants_message message;
    struct mp_writer writer;
    uint8_t bytes[512];

    (void)state;
    mp_writer_init(&writer, bytes, sizeof bytes);
    applicants_write(&writer, WIRE_APPLICANTS_REQUEST, &range, 0, slice_of_text(""), &key);
    const struct slice written = mp_writer_bytes(&writer);

    assert_int_equal(applicants_read(written, WIRE_APPLICANTS_REQUEST, &message), OK);
    bytes[1] = WIRE_APPLICANTS; /* the type outside the envelope */
    assert_int_equal(applicants_read(written, WIRE_APPLICANTS, &message), INVALID);
}

static void test_which_answers_are_approvals(void **state)
{
    const struct slice answers =
        slice_of_text("be:active de:lapsed es:suspended fr:pending it:left lu:removed");

    (void)state;
    assert_true(application_is_approved(answers, "be"));
    assert_true(application_is_approved(answers, "de"));
    assert_true(application_is_approved(answers, "es"));
    assert_false(application_is_approved(answers, "fr"));
    assert_false(application_is_approved(answers, "it"));
    assert_false(application_is_approved(answers, "lu"));
    assert_false(application_is_approved(answers, "nl"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_which_answers_are_approvals),
        cmocka_unit_test(test_lists_of_chapters),
        cmocka_unit_test(test_one_list_includes_another),
        cmocka_unit_test(test_an_answer_belongs_to_a_whole_code),
        cmocka_unit_test(test_only_the_derived_id_marks_an_applicant),
        cmocka_unit_test(test_a_signed_request_cannot_pass_for_an_answer),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

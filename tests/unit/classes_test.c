/* SPDX-License-Identifier: MPL-2.0 */
/* classes_test.c - Read lists of classes that another implementation may publish. */
#include "proto/members/classes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

/* Encode a record with these names, and with a key that a later version might add. */
static size_t count_of(const char *const *names, size_t count)
{
    uint8_t bytes[512];
    struct mp_writer writer;
    struct classes classes;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 2);
    mp_write_key_bool(&writer, "applications", true);
    mp_write_text(&writer, "classes");
    mp_write_array(&writer, count);
    for (size_t i = 0; i < count; i++) {
        mp_write_array(&writer, 2);
        mp_write_text(&writer, names[i]);
        mp_write_bool(&writer, true);
    }
    classes_read(mp_writer_bytes(&writer), &classes);
    return classes.count;
}

static void test_a_malformed_list_declares_nothing(void **state)
{
    static const char *const letters[] = { "a", "b", "c", "d", "e", "f", "g", "h", "i",
                                           "j", "k", "l", "m", "n", "o", "p", "q" };
    static const char *const after_b[] = { "a",          "b",   "none",
                                           "individual", "c d", "sixteen-letters-" };

    (void)state;
    assert_int_equal(count_of(letters, CLASSES_MAX), CLASSES_MAX);
    assert_int_equal(count_of(letters, CLASSES_MAX + 1), 0);
    for (size_t i = 0; i < sizeof after_b / sizeof after_b[0]; i++)
        assert_int_equal(count_of((const char *const[]){ "b", after_b[i] }, 2), 0);
}

static void test_a_dropped_class_makes_room(void **state)
{
    const struct slice member = slice_of_text("\x81\xacmember_class\xa2xb");
    struct classes classes = { .count = 0 };

    (void)state;
    for (int i = 0; i < CLASSES_MAX; i++)
        assert_true(
            classes_set(&classes, slice_of_text((char[]){ 'x', (char)('a' + i), 0 }), true));
    classes_drop(&classes, slice_of_text("student"));
    assert_false(classes_set(&classes, slice_of_text("student"), true));
    assert_true(classes_set(&classes, slice_of_text("xb"), false));
    assert_false(classes_of_member(&classes, member)->votes);
    classes_drop(&classes, slice_of_text("xb"));
    assert_null(classes_of_member(&classes, member));
    assert_true(classes_set(&classes, slice_of_text("student"), true));
    assert_string_equal(classes.list[0].name, "student");
    assert_string_equal(classes.list[2].name, "xc");
}

/* Members store these names, so they must stay the same. */
static void test_names_of_typed_texts(void **state)
{
    static const char *const cases[][2] = { { "", "" },
                                            { "a--1", "a--1" },
                                            { "Étudiant", "etudiant" },
                                            { "Membre d'honneur", "membre-dhonneur" },
                                            { "Membre d’honneur", "membre-dhonneur" },
                                            { "Membre bienfaiteur", "membre-45e810" },
                                            { "Corporate member A", "corporat-47ac77" },
                                            { "<25", "class-67ee40" },
                                            { "学生", "class-ffdc60" } };
    char name[CLASS_NAME_SIZE];

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        (void)class_name_of(slice_of_text(cases[i][0]), name);
        assert_string_equal(name, cases[i][1]);
    }
}

static void test_a_malformed_label_is_ignored(void **state)
{
    struct classes classes = {
        .count = 3, .list = { { "a", true, "Ä" }, { "b", true, "\033[2J" }, { "c", true, "" } }
    };
    uint8_t bytes[512];
    struct mp_writer writer;

    (void)state;
    mp_writer_init(&writer, bytes, sizeof bytes);
    classes_write(&writer, &classes);
    classes_read(mp_writer_bytes(&writer), &classes);
    assert_string_equal(class_label(&classes.list[0]), "Ä");
    assert_string_equal(class_label(&classes.list[1]), "b");
    assert_string_equal(class_label(&classes.list[2]), "c");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_malformed_list_declares_nothing),
        cmocka_unit_test(test_a_dropped_class_makes_room),
        cmocka_unit_test(test_names_of_typed_texts),
        cmocka_unit_test(test_a_malformed_label_is_ignored),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

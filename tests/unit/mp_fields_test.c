/* SPDX-License-Identifier: MPL-2.0 */
/* mp_fields_test.c - Test the iterator over the fields of a map. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/base/mp_fields.h"

#define SORTED "\x82\xa1x\x01\xa1y\xa2zz" /* {x: 1, y: "zz"} */
#define UNSORTED "\x82\xa1y\x01\xa1x\x02"

static size_t count_fields(struct mp_fields *fields)
{
    size_t count = 0;

    while (mp_fields_next(fields))
        count++;
    assert_false(mp_fields_next(fields));
    return count;
}

static void reads_names_and_values(void **state)
{
    struct mp_fields field = mp_fields_of(slice_of_text(SORTED), 2, 3);

    (void)state;
    assert_int_equal(field.left, 2);
    assert_true(mp_fields_next(&field));
    assert_true(slice_is_text(field.name, "x") && slice_is_text(field.raw, "\x01"));
    assert_true(mp_fields_next(&field));
    assert_true(slice_is_text(field.name, "y") && slice_is_text(field.raw, "\xa2zz"));
    assert_false(mp_fields_next(&field));
    assert_int_equal(mp_reader_finish(&field.reader), OK);
}

static void stops_at_the_first_error(void **state)
{
    static const struct {
        const char *map;
        size_t count_max, raw_size_max, count;
    } rows[] = {
        { "", 2, 3, 0 },                   /* nothing */
        { "\xc0", 2, 3, 0 },               /* a tombstone */
        { SORTED, 1, 3, 0 },               /* too many fields */
        { SORTED, 2, 2, 1 },               /* a value that is too long */
        { UNSORTED, 2, 3, 1 },             /* descending keys */
        { "\x82\xa1x\x01\xa1y", 2, 3, 1 }, /* a missing value */
    };

    (void)state;
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        struct mp_fields fields =
            mp_fields_of(slice_of_text(rows[i].map), rows[i].count_max, rows[i].raw_size_max);

        assert_int_equal(count_fields(&fields), rows[i].count);
        assert_int_not_equal(fields.reader.status, OK);
    }
}

static void trusts_the_order_of_a_validated_map(void **state)
{
    struct mp_fields fields = mp_fields_of_validated(slice_of_text(UNSORTED), 2, 3);

    (void)state;
    assert_int_equal(count_fields(&fields), 2);
}

static void finds_texts_until_an_error(void **state)
{
    struct mp_fields field = mp_fields_of(slice_of_text(SORTED), 2, 3);
    struct slice text;

    (void)state;
    assert_true(mp_fields_next_text(&field, &text));
    assert_true(slice_is_text(field.name, "y") && slice_is_text(text, "zz"));
    assert_false(mp_fields_next_text(&field, &text));
    assert_int_equal(mp_reader_finish(&field.reader), OK);

    field = mp_fields_of(slice_of_text("\x82\xa1x\xa2zz\xa1y\xa1z"), 2, 1);
    assert_false(mp_fields_next_text(&field, &text)); /* the first text is too long */
    assert_false(mp_fields_next_text(&field, &text));
    assert_int_equal(field.reader.status, TOO_LARGE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(reads_names_and_values),
        cmocka_unit_test(stops_at_the_first_error),
        cmocka_unit_test(finds_texts_until_an_error),
        cmocka_unit_test(trusts_the_order_of_a_validated_map),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

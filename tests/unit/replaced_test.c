/* SPDX-License-Identifier: MPL-2.0 */
/* replaced_test.c - Test the limits and the encoding of the note of replaced values. */
#include "proto/members/replaced.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

static const uint8_t member[ID_SIZE] = { 1, 2, 3 };

static struct slice numbered(unsigned number, char buffer[16])
{
    (void)snprintf(buffer, 16, "text %u", number);
    return slice_of_text(buffer);
}

static void add(struct replaced *note, unsigned field, unsigned value)
{
    char buffers[2][16];

    replaced_add(note, numbered(field, buffers[0]), numbered(value, buffers[1]), SLICE_NONE);
}

static enum replaced_cell find(const struct replaced *note, const char *list, unsigned field,
                               unsigned value)
{
    char buffers[2][16];

    return replaced_find(note, slice_of_text(list), numbered(field, buffers[0]),
                         numbered(value, buffers[1]), SLICE_NONE);
}

static void test_a_busy_field_keeps_what_the_lists_have(void **state)
{
    struct replaced note;

    (void)state;
    replaced_read(member, SLICE_NONE, &note);
    for (unsigned value = 0; value < 100; value++) {
        if (value == 50)
            replaced_agree(&note, slice_of_text("text 0"), slice_of_text("second"), false);
        add(&note, 0, value);
    }
    assert_int_equal(note.count, REPLACED_PER_FIELD_MAX);
    assert_int_equal(find(&note, "first", 0, 0), CELL_STALE);
    assert_int_equal(find(&note, "second", 0, 0), CELL_EDITED);
    assert_int_equal(find(&note, "second", 0, 50), CELL_STALE);
    assert_int_equal(find(&note, "second", 0, 60), CELL_EDITED);
    assert_int_equal(find(&note, "second", 0, 99), CELL_STALE);
}

static void test_a_full_note_is_encoded_whole(void **state)
{
    uint8_t bytes[REPLACED_SIZE_MAX];
    struct mp_writer writer;
    struct replaced note;

    (void)state;
    replaced_read(member, SLICE_NONE, &note);
    note.edited_s = note.status_s = INT64_MAX;
    for (unsigned field = 0; field <= REPLACED_MAX; field++)
        add(&note, field, 7);
    mp_writer_init(&writer, bytes, sizeof bytes);
    replaced_write(&note, &writer);
    assert_int_equal(writer.status, OK);
    replaced_read(member, mp_writer_bytes(&writer), &note);
    assert_int_equal(replaced_count_values(&note), REPLACED_MAX);
    assert_int_equal(find(&note, "list", 0, 7), CELL_UNEDITED);
    assert_int_equal(find(&note, "list", 1, 7), CELL_STALE);
    for (size_t size = 0; size < writer.size; size += 97) {
        replaced_read(member, slice_of(bytes, size), &note);
        assert_int_equal(note.count + note.edited_s, 0);
    }
}

static void test_reopening_forgets_only_the_lists_that_set_the_field(void **state)
{
    const struct slice field = slice_of_text("text 0");
    struct replaced note;

    (void)state;
    replaced_read(member, SLICE_NONE, &note);
    add(&note, 0, 1);
    replaced_agree(&note, field, slice_of_text("agreed"), false);
    replaced_agree(&note, field, slice_of_text("overruled"), true);
    assert_int_equal(find(&note, "overruled", 0, 1), CELL_UNEDITED);
    replaced_reopen(&note, field);
    assert_int_equal(find(&note, "overruled", 0, 1), CELL_STALE);
    assert_int_equal(find(&note, "agreed", 0, 1), CELL_UNEDITED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_busy_field_keeps_what_the_lists_have),
        cmocka_unit_test(test_a_full_note_is_encoded_whole),
        cmocka_unit_test(test_reopening_forgets_only_the_lists_that_set_the_field),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

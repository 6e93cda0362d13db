/* SPDX-License-Identifier: MPL-2.0 */
/* csv_ahead_test.c - Check that reading ahead gives exactly what the reader alone gives. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "client/csv/ahead.h"
#include "tests/unit/client/bytes_source.h"

#define ROWS 30000

static struct slice file;
static uint64_t unreadable_from;

/* Batches fill up with rows at first, then with cells, and then with text. */
static int write_file(void **state)
{
    static const char *const rows[] = { "Ana,a@example.org", "Zo\xc3\xa9,", "\"two\nlines\",b",
                                        "\"broken\"x,c", "bad\xff,d" };
    char *text = NULL;
    FILE *stream = open_memstream(&text, &file.size);

    fputs("name,email\n", stream);
    for (int i = 0; i < ROWS; i++) {
        fprintf(stream, "%s%d", rows[i % 5], i);
        for (int cell = 0; i / 300 == 40 && cell < CSV_COLUMNS_MAX + 5; cell++)
            fputs(",x", stream);
        for (int cell = 0; i / 50 == 400 && cell < 4 + i % 2; cell++)
            fprintf(stream, ",%016000d", i);
        fputc('\n', stream);
    }
    assert_int_equal(fclose(stream), 0);
    file.data = *state = text;
    return 0;
}

static int free_file(void **state)
{
    free(*state);
    return 0;
}

static ssize_t read_file(void *context, void *buffer, size_t size, uint64_t offset)
{
    if (offset < unreadable_from)
        return read_bytes(context, buffer, size, offset);
    errno = ESTALE;
    return -1;
}

static enum csv_name is_name(const void *context, struct slice cell)
{
    (void)context;
    return slice_is_text(cell, "name") ? CSV_KEY_NAME : CSV_UNKNOWN;
}

static struct csv_reader *open_reader(void)
{
    static const struct csv_source source = { read_file, &file };
    struct csv_reader *reader = NULL;
    char reason[CSV_REASON_SIZE];

    assert_int_equal(csv_reader_open(&source, false, is_name, NULL, &reader, reason), OK);
    return reader;
}

/* Compare up to rows_max rows, and then the status that follows.  Return the number of rows. */
static size_t compare(size_t rows_max, enum status ending)
{
    CLEANUP(csv_reader_close) struct csv_reader *alone = open_reader();
    CLEANUP(csv_reader_close) struct csv_reader *reader = open_reader();
    CLEANUP(csv_ahead_close) struct csv_ahead *ahead = NULL;
    const struct csv_row *row;
    struct csv_ahead_row next;
    size_t count = 0;

    assert_int_equal(csv_ahead_open(reader, &ahead), OK);
    for (; count < rows_max && csv_reader_next(alone, &row) == OK; count++) {
        assert_int_equal(csv_ahead_next(ahead, &next), OK);
        assert_int_equal(next.offset, csv_reader_offset(alone));
        assert_int_equal(next.ascii, csv_reader_is_ascii(alone));
        assert_int_equal(next.row->line, row->line);
        assert_string_equal(next.row->broken, row->broken);
        assert_int_equal(next.row->count, row->count);
        for (size_t i = 0; i < row->count; i++)
            assert_true(slice_equal(next.row->cells[i], row->cells[i]));
    }
    errno = 0;
    assert_int_equal(csv_ahead_next(ahead, &next), ending);
    if (ending == IO)
        assert_int_equal(errno, ESTALE);
    return count;
}

static void test_all_rows_in_the_callers_language(void **state)
{
    (void)state;
    unreadable_from = UINT64_MAX;
    language_use("fr");
    assert_string_not_equal(_(CSV_REMNANT), CSV_REMNANT);
    assert_true(compare(SIZE_MAX, NOT_FOUND) >= ROWS);
}

static void test_a_read_error_is_not_the_end_of_the_file(void **state)
{
    (void)state;
    unreadable_from = file.size / 2;
    assert_in_range(compare(SIZE_MAX, IO), ROWS / 2, ROWS - 1);
}

static void test_closing_while_the_thread_reads(void **state)
{
    (void)state;
    unreadable_from = UINT64_MAX;
    assert_int_equal(compare(1, OK), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_all_rows_in_the_callers_language),
        cmocka_unit_test(test_a_read_error_is_not_the_end_of_the_file),
        cmocka_unit_test(test_closing_while_the_thread_reads),
    };

    return cmocka_run_group_tests(tests, write_file, free_file);
}

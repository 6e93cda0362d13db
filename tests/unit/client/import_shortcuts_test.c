/* SPDX-License-Identifier: MPL-2.0 */
/* import_shortcuts_test.c - Compare the quick paths of an import with the general ones. */
#include <ctype.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unictype.h>
#include <unistr.h>

#include <cmocka.h>

#include "client/base/sorter.h"
#include "client/import/interpret/date_parts.h"
#include "client/import/interpret/plain.h"
#include "client/import/memo.h"
#include "client/import/plan/requests.h"
#include "proto/base/text_key.h"

static void check_plain(struct slice text)
{
    uint8_t buffer[PLAIN_SIZE];

    if (!plain_already(text))
        return;
    assert_true(slice_equal(plain_name(text, buffer), text));
    assert_true(slice_equal(plain_code(text, PLAIN_DIGITS, buffer), text));
}

static void test_every_character(void **state)
{
    (void)state;
    for (ucs4_t character = 0; character < 0x10000; character++) {
        uint8_t text[16] = "e";
        const int size = u8_uctomb(text + 1, character, 4);
        const bool space = uc_is_property_white_space(character);

        if (size <= 0)
            continue;
        memset(text + 1 + size, 'e', 8);
        check_plain(slice_of(text, (size_t)size + 9));
        check_plain(slice_of(text + 1, (size_t)size + 1));
        check_plain(slice_of(text, (size_t)size + 1));
        assert_int_equal(columns_text(slice_of(text, (size_t)size + 1)).size == 1, space);
        assert_int_equal(columns_text(slice_of(text + 1, (size_t)size + 1)).size == 1, space);
        assert_int_equal(text_trim(slice_of(text, (size_t)size + 1)).size == 1, space);
        assert_int_equal(text_trim(slice_of(text + 1, (size_t)size + 1)).size == 1, space);
    }
    assert_true(plain_already(slice_of_text("Zoé Иванова")));
    assert_false(plain_already(slice_of_text("Mary-Ann  Smith")));
}

/* A leading space makes date_parts_split() use the general scan. */
static void test_dates_of_three_numbers(void **state)
{
    static const char *const numbers[] = { "", "0", "7", "07", "113", "2024", "20240" };
    static const char signs[] = "/-.:";

    (void)state;
    for (size_t n = 0; n < 7 * 7 * 7 * 4 * 4; n++) {
        struct date_parts quick;
        struct date_parts general;
        char text[32];

        (void)snprintf(text, sizeof text, " %s%c%s%c%s", numbers[n % 7], signs[n / 343 % 4],
                       numbers[n / 7 % 7], signs[n / 343 / 4], numbers[n / 49 % 7]);
        assert_int_equal(date_parts_split(slice_of_text(text + 1), &quick),
                         date_parts_split(slice_of_text(text), &general));
        assert_int_equal(quick.count, general.count);
        assert_memory_equal(quick.number, general.number, sizeof quick.number);
        assert_int_equal(quick.year_first, general.year_first);
        assert_int_equal(quick.dotted, general.dotted);
    }
}

/* Records that differ in one bit, with many copies of each, make the sort recurse deepest. */
static void test_sort_by_every_bit(void **state)
{
    enum { BITS = 3 * 64, COPIES = 40 };
    struct sorter *sorter = NULL;
    struct sort_record record;

    (void)state;
    assert_int_equal(sorter_new(SORTER_MEMORY, &sorter), OK);
    for (unsigned n = 0; n < BITS * COPIES; n++) {
        const unsigned bit = n * 77 % BITS;
        uint64_t words[3] = { 0 };

        words[bit / 64] = 1ull << bit % 64;
        record = (struct sort_record){ words[2], words[1], words[0] };
        assert_int_equal(sorter_add(sorter, record), OK);
    }
    for (unsigned n = 0; n < BITS * COPIES; n++) {
        const unsigned bit = n / COPIES;

        assert_int_equal(sorter_next(sorter, &record), OK);
        assert_int_equal(bit < 64    ? record.value
                         : bit < 128 ? record.low
                                     : record.high,
                         1ull << bit % 64);
    }
    assert_int_equal(sorter_next(sorter, &record), NOT_FOUND);
    sorter_free(&sorter);
}

static uint64_t key_of(struct slice text)
{
    uint64_t key = 0;

    assert_true(text_key_normalised(text, &key));
    return key;
}

static void test_every_byte_in_every_place(void **state)
{
    (void)state;
    for (size_t size = 1; size <= 26; size++)
        for (size_t n = 0; n < size * 256; n++) {
            const uint8_t byte = (uint8_t)n;
            const char *reason;
            uint8_t text[26];

            memset(text, 'x', sizeof text);
            text[n / 256] = byte;
            assert_int_equal(field_check(NULL, slice_of(text, size), &reason) == OK,
                             byte >= ' ');
            if (byte < 0x80) {
                const uint64_t key = key_of(slice_of(text, size));

                text[n / 256] ^= 0x20;
                assert_int_equal(key_of(slice_of(text, size)) == key, isalpha(byte) != 0);
            }
        }
    for (size_t n = 0; n < 36 * 256; n++) {
        uint8_t text[] = "01234567-89ab-cdef-0123-456789ABCDEF";
        const bool valid = text[n / 256] == '-' ? n % 256 == '-' : isxdigit((uint8_t)n) != 0;
        uint8_t id[ID_SIZE];

        text[n / 256] = (uint8_t)n;
        assert_int_equal(uuid_parse(slice_of(text, 36), id), valid);
    }
}

static void test_memo_confuses_no_texts(void **state)
{
    static struct memo memo;
    uint8_t text[32];

    (void)state;
    for (size_t size = 1; size <= sizeof text; size++) {
        memset(text, 'x', sizeof text);
        assert_int_equal(*memo_of(&memo, 0, slice_of(text, size)), 0);
        for (size_t at = 0; at < size; text[at++] = 'x') {
            *memo_of(&memo, 0, slice_of(text, size)) = 1;
            assert_int_equal(*memo_of(&memo, 0, slice_of(text, size)), size <= 24);
            assert_int_equal(*memo_of(&memo, 256, slice_of(text, size)), 0);
            text[at] = 'y';
            assert_int_equal(*memo_of(&memo, 0, slice_of(text, size)), 0);
        }
    }
}

/* Return the number of system calls that have read, or 0 if the kernel does not count them. */
static uint64_t read_count(void)
{
    FILE *file = fopen("/proc/self/io", "r");
    uint64_t count = 0;
    char line[64];

    while (file != NULL && fgets(line, sizeof line, file) != NULL)
        if (strncmp(line, "syscr:", 6) == 0)
            count = strtoull(line + 6, NULL, 10);
    assert_true(file == NULL || fclose(file) == 0);
    return count;
}

/* Many lines share an id.  Every 100th has none, and gets the highest rank. */
static uint32_t rank_of(uint64_t line)
{
    return line % 100 == 0 ? 0x10000 : (uint32_t)(line * 40503 % 0x10000);
}

static size_t name_size_of(uint64_t line)
{
    return line % 9973 == 0 ? 20000 : 1 + line % 60;
}

static void test_requests_in_order_of_id(void **state)
{
    enum { LINES = 6 * REQUESTS_UNSORTED_MAX };
    static struct import_columns columns = {
        .count = 1, .field_count = 1, .status = COLUMN_NONE, .column[0].name = "name"
    };
    static struct plan plan = { .change_count = 1 };
    static struct import_requests requests;
    static char name[20000];
    const uint64_t reads = read_count();
    struct import_request request;
    uint64_t last = 0;

    (void)state;
    memset(name, 'x', sizeof name);
    for (uint64_t line = 1; line <= LINES; line++) {
        const uint8_t id[ID_SIZE] = { (uint8_t)(rank_of(line) >> 8),
                                      [15] = (uint8_t)rank_of(line) };

        plan.changes[0].text = slice_of(name, name_size_of(line));
        assert_int_equal(requests_add(&requests, line, REQUEST_ADD, line % 100 == 0 ? NULL : id,
                                      &columns, &plan),
                         OK);
    }
    assert_int_equal(requests_order(&requests), OK);
    for (size_t i = 0; i < LINES; i++) {
        struct slice text;
        uint64_t place;

        assert_int_equal(requests_next(&requests, &request), OK);
        place = (uint64_t)rank_of(request.line) << 32 | request.line;
        assert_true(place > last);
        last = place;
        assert_true(mp_map_get_text(mp_map_get(request.op, "fields"), "name", &text));
        assert_true(slice_equal(text, slice_of(name, name_size_of(request.line))));
    }
    assert_int_equal(requests_next(&requests, &request), NOT_FOUND);
    assert_in_range(read_count() - reads, 0, LINES / 4);
    requests_done(&requests);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_character),
        cmocka_unit_test(test_dates_of_three_numbers),
        cmocka_unit_test(test_sort_by_every_bit),
        cmocka_unit_test(test_every_byte_in_every_place),
        cmocka_unit_test(test_memo_confuses_no_texts),
        cmocka_unit_test(test_requests_in_order_of_id),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* age_test.c - Test a printed backup key, and the errors of an encrypted file's disk. */
#include "proto/base/age.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>
#include <sodium.h>

static struct {
    uint8_t bytes[1024];
    size_t size;
    int good_reads; /* before a read fails */
} disk;

static struct age_writer writer;
static struct age_reader reader;

static enum status write_disk(void *context, struct slice bytes)
{
    (void)context;
    if (bytes.size > sizeof disk.bytes - disk.size)
        return NO_SPACE;
    memcpy(disk.bytes + disk.size, bytes.data, bytes.size);
    disk.size += bytes.size;
    return OK;
}

static enum status read_disk(void *context, uint64_t at, uint8_t *out, size_t size)
{
    (void)context;
    if (disk.good_reads-- == 0)
        return NOT_FOUND;
    memcpy(out, disk.bytes + at, size);
    return OK;
}

static void begin_file(struct age_key_pair *out_key)
{
    disk.size = 0;
    age_key_make(out_key);
    assert_int_equal(age_writer_init(&writer, out_key->recipient, write_disk, NULL), OK);
    assert_int_equal(age_write(&writer, slice_of_text("members")), OK);
}

static struct byte_range finish_file(void)
{
    assert_int_equal(age_writer_finish(&writer), OK);
    return (struct byte_range){ .read = read_disk, .size = disk.size };
}

static void test_both_forms_of_a_printed_key_open_the_file(void **state)
{
    static struct age_identities found;
    struct age_key_pair key;
    struct byte_range plain;
    char printed[AGE_KEY_TEXT_SIZE];
    uint8_t text[7];

    (void)state;
    begin_file(&key);
    age_key_format(&key, printed);
    age_identities_parse(slice_of_text(printed), &found);
    assert_int_equal(found.count, 2);
    assert_memory_equal(found.keys[0], found.keys[1], AGE_KEY_SIZE);
    disk.good_reads = 100;
    assert_int_equal(age_reader_init(&reader, finish_file(), &found, NULL, &plain), OK);
    assert_int_equal(byte_range_take(&plain, text, sizeof text), OK);
    assert_memory_equal(text, "members", sizeof text);
}

static void test_a_failed_read_is_not_damage(void **state)
{
    struct age_key_pair key;
    struct byte_range plain;

    (void)state;
    begin_file(&key);
    const struct byte_range file = finish_file();

    for (int reads = 0; reads < 2; reads++) {
        disk.good_reads = reads;
        assert_int_equal(age_reader_init(&reader, file, NULL, writer.file_key, &plain),
                         NOT_FOUND);
        assert_int_equal(reader.fault, AGE_NO_FAULT);
    }
}

static void test_a_full_disk_and_a_wrong_recipient_are_reported(void **state)
{
    static const uint8_t chunk[AGE_CHUNK_SIZE];
    struct age_key_pair key;

    (void)state;
    begin_file(&key);
    assert_int_equal(age_write(&writer, slice_of(chunk, sizeof chunk)), NO_SPACE);
    assert_int_equal(age_writer_init(&writer, key.identity, write_disk, NULL), INVALID);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_both_forms_of_a_printed_key_open_the_file),
        cmocka_unit_test(test_a_failed_read_is_not_damage),
        cmocka_unit_test(test_a_full_disk_and_a_wrong_recipient_are_reported),
    };

    if (sodium_init() < 0)
        return 1;
    return cmocka_run_group_tests(tests, NULL, NULL);
}

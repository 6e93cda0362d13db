/* SPDX-License-Identifier: MPL-2.0 */
/* library_test.c - what the client library does without a daemon: answers as values, failures
 * as codes with text, and the digest of a copy. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "chapterd/client.h"

/* {"a": [1, "é", nil, true], "b": -5, "c": binary 00 01, "d": 2^64 - 1, "e": {}} */
static const uint8_t answer[] = {
    0x85, 0xa1, 'a',  0x94, 0x01, 0xa2, 0xc3, 0xa9, 0xc0, 0xc3, 0xa1,
    'b',  0xfb, 0xa1, 'c',  0xc4, 0x02, 0x00, 0x01, 0xa1, 'd',  0xcf,
    0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xa1, 'e',  0x80,
};

static void values_by_name(void **state)
{
    struct chapterd_client *client = chapterd_open("/nowhere");
    const struct chapterd_value *map;
    const struct chapterd_value *item;
    size_t size;

    (void)state;
    assert_int_equal(chapterd_read(client, answer, sizeof answer, &map), CHAPTERD_OK);
    assert_int_equal(chapterd_count(map), 5);
    item = chapterd_first(chapterd_get(map, "a"));
    assert_int_equal(chapterd_number(item), 1);
    item = chapterd_next(item);
    assert_string_equal(chapterd_text(item), "é");
    item = chapterd_next(item);
    assert_int_equal(chapterd_type(item), CHAPTERD_NOTHING);
    item = chapterd_next(item);
    assert_true(chapterd_is_true(item));
    assert_null(chapterd_next(item));
    assert_int_equal(chapterd_number(chapterd_get(map, "b")), -5);
    assert_memory_equal(chapterd_bytes(chapterd_get(map, "c"), &size), "\0\1", 2);
    assert_int_equal(size, 2);
    assert_true(chapterd_number(chapterd_get(map, "d")) == INT64_MAX);
    item = chapterd_get(map, "e");
    assert_string_equal(chapterd_name(item), "e");
    assert_null(chapterd_first(item));
    assert_null(chapterd_next(item));
    chapterd_close(client);
}

static void other_types_are_empty(void **state)
{
    struct chapterd_client *client = chapterd_open("/nowhere");
    const struct chapterd_value *map;
    const struct chapterd_value *values[3];

    (void)state;
    assert_int_equal(chapterd_read(client, answer, sizeof answer, &map), CHAPTERD_OK);
    values[0] = NULL;
    values[1] = chapterd_get(map, "absent");
    values[2] = chapterd_next(chapterd_next(chapterd_first(chapterd_get(map, "a")))); /* nil */
    for (size_t i = 0; i < 3; i++) {
        size_t size = 1;

        assert_int_equal(chapterd_type(values[i]), CHAPTERD_NOTHING);
        assert_null(chapterd_get(values[i], "a"));
        assert_null(chapterd_first(values[i]));
        assert_int_equal(chapterd_count(values[i]), 0);
        assert_int_equal(chapterd_number(values[i]), 0);
        assert_string_equal(chapterd_text(values[i]), "");
        assert_false(chapterd_is_true(values[i]));
        assert_null(chapterd_bytes(values[i], &size));
        assert_int_equal(size, 0);
    }
    assert_string_equal(chapterd_text(chapterd_get(map, "b")), "");
    chapterd_close(client);
}

static void malformed_answers(void **state)
{
    struct chapterd_client *client = chapterd_open("/nowhere");
    const struct chapterd_value *map = NULL;

    (void)state;
    for (size_t size = 0; size < sizeof answer; size++) {
        assert_int_equal(chapterd_read(client, answer, size, &map), CHAPTERD_INVALID);
        assert_null(map);
    }
    chapterd_close(client);
}

static void nobody_listens(void **state)
{
    static const struct {
        const char *path;
        enum chapterd_code code;
        const char *error;
    } rows[] = {
        { "/nowhere/control.sock", CHAPTERD_UNREACHABLE, "there is no such socket" },
        { "/dev/null", CHAPTERD_UNREACHABLE,
          "nothing listens on the socket, so the daemon has stopped" },
        { "/a/path/that/is/longer/than/any/socket/may/have/it/which/is/some/hundred/characters/"
          "on/the/systems/that/we/know/of",
          CHAPTERD_TOO_LARGE, "the socket's path is longer than this system allows" },
    };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct chapterd_client *client = chapterd_open(rows[i].path);
        const struct chapterd_value *counts = NULL;
        const void *result;
        size_t size;

        assert_string_equal(chapterd_socket(client), rows[i].path);
        for (int again = 0; again < 2; again++) {
            assert_int_equal(chapterd_counts(client, NULL, &counts), rows[i].code);
            assert_string_equal(chapterd_error(client), rows[i].error);
            assert_false(chapterd_answered(client));
            assert_null(counts);
        }
        assert_int_equal(chapterd_receive(client, &result, &size), CHAPTERD_USAGE);
        chapterd_close(client);
    }
    chapterd_close(NULL);
}

/* The member of PROTOCOL.md, section 6, with the digest that stands there. */
static void sum_of_a_copy(void **state)
{
    static const uint8_t member[] = {
        0x94, 0x01, 0xc4, 0x10, 0x01, 0x9b, 0x78, 0xff, 0xf9, 0x00, 0x70, 0x11, 0x92, 0x13,
        0x14, 0x15, 0x16, 0x17, 0x18, 0x19, 0x04, 0x85, 0xa7, 'c',  'o',  'u',  'n',  't',
        'r',  'y',  0xa2, 'F',  'R',  0xa6, 'j',  'o',  'i',  'n',  'e',  'd',  0xaa, '2',
        '0',  '2',  '6',  '-',  '0',  '1',  '-',  '1',  '5',  0xa4, 'k',  'i',  'n',  'd',
        0xaa, 'i',  'n',  'd',  'i',  'v',  'i',  'd',  'u',  'a',  'l',  0xa6, 's',  't',
        'a',  't',  'u',  's',  0xa6, 'a',  'c',  't',  'i',  'v',  'e',  0xa7, 'u',  'p',
        'd',  'a',  't',  'e',  'd',  0xce, 0x69, 0x55, 0xc7, 0x10,
    };
    struct chapterd_sum *sum = chapterd_sum_new("fr", "federation");
    struct chapterd_sum *other = chapterd_sum_new("fr", "hq");
    char empty[CHAPTERD_DIGEST_SIZE];
    char digest[CHAPTERD_DIGEST_SIZE];

    (void)state;
    chapterd_sum_digest(sum, empty);
    assert_true(chapterd_sum_add(sum, member, sizeof member));
    chapterd_sum_digest(sum, digest);
    assert_string_equal(digest,
                        "81a4580a5b13f220a828b7fbe886bfb47c97be826459b8a4d7290b0dc5a46f9e");
    assert_false(chapterd_sum_add(sum, member, sizeof member - 1));
    assert_false(chapterd_sum_add(other, member, sizeof member)); /* it has no salt */
    assert_true(chapterd_sum_subtract(sum, member, sizeof member));
    chapterd_sum_digest(sum, digest);
    assert_string_equal(digest, empty);
    chapterd_sum_free(sum);
    chapterd_sum_free(other);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(values_by_name),    cmocka_unit_test(other_types_are_empty),
        cmocka_unit_test(malformed_answers), cmocka_unit_test(nobody_listens),
        cmocka_unit_test(sum_of_a_copy),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

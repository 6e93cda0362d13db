/* SPDX-License-Identifier: MPL-2.0 */
/* long_lists_test.c - Test that answers stay complete, or say that they are not, when there is
 * much to read. */
#include "tests/store/node_fixture.h"

#include "daemon/control/request.h"
#include "daemon/own/typed_records.h"
#include "daemon/own/write.h"
#include "proto/base/date.h"

#include <sodium.h>

enum { IMPORTS = 1001, ARGUMENTS_SIZE = 64 };

static void test_all_imports_are_listed(void **state)
{
    struct hq *hq = *state;

    for (int i = 0; i < IMPORTS; i++) {
        (void)ask_ok(hq, "import.begin", "file", "list.csv", NULL, NULL);
        fake_clear();
    }
    assert_int_equal(length_of(ask_ok(hq, "import.list", NULL, NULL, NULL, NULL), "imports"),
                     IMPORTS);
}

/* A merger leaves several records for each member. */
static void test_the_log_finds_members_before_many_other_records(void **state)
{
    static const uint8_t empty_map[] = { 0x80 };
    struct hq *hq = *state;
    uint8_t bytes[ARGUMENTS_SIZE];
    struct mp_writer writer;

    put_members(hq, &(struct member){ .name = "Early" }, 1);
    for (int i = 0; i < 2 * CONTROL_VISITS_MAX; i++) {
        uint8_t id[ID_SIZE];

        randombytes_buf(id, sizeof id);
        typed_records_mark_id(RECORD_ARRIVAL, id);
        assert_ok(typed_records_put(hq->node, RECORD_ARRIVAL, id,
                                    slice_of(empty_map, sizeof empty_map), SLICE_NONE));
        if (i % 1000 == 0)
            turns(hq, 1);
    }
    turns(hq, 1);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 3);
    mp_write_key_uint(&writer, "limit", 1);
    mp_write_key_bool(&writer, "newest", true);
    mp_write_key_text(&writer, "since", "1970-01-01");
    const struct reply reply = answer_to(hq, ask_raw(hq, "log", mp_writer_bytes(&writer)));

    assert_ok(reply.code);
    assert_int_equal(length_of(reply.result, "changes"), 1);
    assert_text(mp_map_get(element_of(reply.result, "changes", 0), "fields"), "name", "Early");
}

/* Return the number of alarms in a dry run of closing, while each turn takes that long. */
static size_t alarms_of_closing(struct hq *hq, int64_t turn_ms)
{
    uint8_t bytes[ARGUMENTS_SIZE];
    struct mp_writer writer;
    struct reply reply = { 0 };

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 2);
    mp_write_key_text(&writer, "date", "2024-02-01");
    mp_write_key_bool(&writer, "dry_run", true);
    for (const uint64_t id = ask_raw(hq, "days.close", mp_writer_bytes(&writer));
         !reply_to(id, &reply); monotonic_ms += turn_ms, wall_ms += turn_ms)
        turns(hq, 1);
    assert_ok(reply.code);
    if (length_of(reply.result, "alarms") != 0)
        assert_text(element_of(reply.result, "alarms", 0), "code", "audit-unfinished");
    return length_of(reply.result, "alarms");
}

static void test_closing_says_that_the_audit_is_unfinished(void **state)
{
    struct hq *hq = *state;

    for (int i = 0; i < 4; i++)
        put_many(hq, 1000, NULL);
    monotonic_ms += INT64_C(32000) * DATE_SECONDS;
    wall_ms += INT64_C(32000) * DATE_SECONDS;
    turns(hq, 20);
    put_many(hq, 1, NULL);
    assert_int_equal(alarms_of_closing(hq, 3000), 1);
    assert_int_equal(alarms_of_closing(hq, 1), 0);
}

int main(void)
{
#define TEST(test) cmocka_unit_test_setup_teardown(test, hq_new, hq_free)
    const struct CMUnitTest tests[] = {
        TEST(test_all_imports_are_listed),
        TEST(test_the_log_finds_members_before_many_other_records),
        TEST(test_closing_says_that_the_audit_is_unfinished),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

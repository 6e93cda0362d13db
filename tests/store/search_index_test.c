/* SPDX-License-Identifier: MPL-2.0 */
/* search_index_test.c - the index of names: made in slices, and of nothing that the store lacks; and
 * the names in the log. */
#include "tests/store/node_fixture.h"

#include "daemon/control/members/search_index.h"
#include "daemon/turn/feeds.h"

static size_t entries_held(const struct hq *hq)
{
    const struct feed_index *feed_index =
        hq->node->search_index->feed_indexes[hq->node->feeds->own];

    return feed_index == NULL ? 0 : feed_index->table.count;
}

static struct slice find(struct hq *hq, const char *text)
{
    return ask_ok(hq, "members.find", "search", text, NULL, NULL);
}

static struct slice find_by(struct hq *hq, const char *key, uint64_t number)
{
    uint8_t buffer[64];
    struct mp_writer writer;

    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_map(&writer, 1);
    mp_write_key_uint(&writer, key, number);
    return answer_to(hq, ask_raw(hq, "members.find", mp_writer_bytes(&writer))).result;
}

static void put_canary(struct hq *hq, char out_id[UUID_TEXT_SIZE])
{
    struct slice id;

    put_members(hq, &(struct member){ .name = "Canary" }, 1);
    assert_true(mp_map_get_text(element_of(find(hq, "canary"), "members", 0), "id", &id));
    assert_true(slice_copy_text(id, out_id, UUID_TEXT_SIZE));
}

static void test_made_in_the_background(void **state)
{
    struct hq *hq = *state;

    for (int i = 0; i < 13; i++)
        put_many(hq, 1000, NULL);
    assert_int_equal(entries_held(hq), 0); /* an import pays nothing */
    assert_in_range(uint_of(find_by(hq, "wait_ms", 0), "found"), 1, ROWS_PER_SLICE);
    turns(hq, 10);
    assert_int_equal(entries_held(hq), 13000);
    assert_int_equal(length_of(find_by(hq, "limit", 0), "members"), 0);
    assert_text(element_of(find_by(hq, "limit", 5000), "members", 999), "name", "N 000076");
    monotonic_ms += SEARCH_INDEX_IDLE_MS + 1;
    turns(hq, 1);
    assert_int_equal(entries_held(hq), 0);
    assert_int_equal(uint_of(find(hq, "000999"), "found"), 13);
}

static void test_who_expires_next(void **state)
{
    static const struct member members[] = { { .name = "A", .expires = "2024-01-11" },
                                             { .name = "B", .expires = "2024-01-01" },
                                             { .name = "C", .expires = "2024-01-12" },
                                             { .name = "D" } };
    struct hq *hq = *state;

    put_members(hq, members, 4);
    assert_int_equal(uint_of(find_by(hq, "days", 10), "found"), 2);
    assert_text(element_of(find_by(hq, "days", 10), "members", 0), "name", "B");
}

static void test_erased_though_nobody_searches(void **state)
{
    struct hq *hq = *state;
    char id[UUID_TEXT_SIZE];

    put_canary(hq, id);
    assert_int_equal(entries_held(hq), 1);
    (void)ask_ok(hq, "members.erase", "id", id, NULL, NULL);
    for (int i = 0; i < 100 && feeds_own_mark(hq->node)->horizon == 0; i++) {
        monotonic_ms += 250;
        turns(hq, 1);
    }
    assert_int_equal(entries_held(hq), 0);
}

static void test_turn_dropped(void **state)
{
    struct hq *hq = *state;

    (void)ask_put(hq, &(struct member){ .name = "Never" }, 1);
    drop_turn = true;
    assert_int_equal(uint_of(find(hq, "never"), "found"), 0);
}

static bool log_names_somebody(struct hq *hq, const char *id)
{
    return mp_map_get(element_of(ask_ok(hq, "log", "member", id, NULL, NULL), "changes", 0),
                      "who")
               .size != 0;
}

static void test_names_go_with_the_history(void **state)
{
    static const char put[] = "\x82\xa3ops\x91\x82\xa6"
                              "fields\x81\xa4name\xa1X\xa2op\xa3put\xa3who\xa3Zoe";
    struct hq *hq = *state;
    const struct reply reply = answer_to(hq, ask_raw(hq, "members.apply", slice_of_text(put)));
    char id[UUID_TEXT_SIZE];
    struct slice text;

    assert_true(mp_map_get_text(element_of(reply.result, "results", 0), "id", &text));
    assert_true(slice_copy_text(text, id, sizeof id));
    assert_refused(answer_to(hq, ask(hq, "status", "who", "", NULL, NULL)), USAGE, "a name");
    for (int day = 0; day <= HISTORY_DAYS; day += 25) {
        assert_true(log_names_somebody(hq, id));
        wall_ms += 25 * 86400000LL;
        monotonic_ms += 25 * 86400000LL;
        turns(hq, 100);
    }
    assert_false(log_names_somebody(hq, id));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_made_in_the_background, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_who_expires_next, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_erased_though_nobody_searches, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_turn_dropped, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_names_go_with_the_history, hq_new, hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

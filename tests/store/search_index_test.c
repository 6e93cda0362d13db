/* SPDX-License-Identifier: MPL-2.0 */
/* search_index_test.c - Test the search for members: its index, its matching rule, and that
 * neither the index nor the log keeps the name of an erased member. */
#include "tests/store/node_fixture.h"

#include "daemon/control/request.h"
#include "daemon/control/search/search_index.h"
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

#define ROWS_PER_TURN 1024 /* more would keep other requests waiting */

static void test_made_in_the_background(void **state)
{
    struct hq *hq = *state;

    for (int i = 0; i < 13; i++)
        put_many(hq, 1000, NULL);
    assert_int_equal(entries_held(hq), 0); /* an import pays nothing */
    assert_in_range(uint_of(find_by(hq, "wait_ms", 0), "found"), 4000, ROWS_PER_SLICE);
    assert_in_range(entries_held(hq), 1, ROWS_PER_SLICE + ROWS_PER_TURN);
    turns(hq, 13000 / ROWS_PER_TURN + 1);
    assert_int_equal(entries_held(hq), 13000);
    assert_int_equal(length_of(find_by(hq, "limit", 0), "members"), 0);
    assert_text(element_of(find_by(hq, "limit", 5000), "members", 999), "name", "N 000076");
    monotonic_ms += SEARCH_INDEX_IDLE_MS + 1;
    turns(hq, 1);
    assert_int_equal(entries_held(hq), 0);
    assert_int_equal(uint_of(find(hq, "000999"), "found"), 13);
}

static size_t listed(struct hq *hq, const char *text)
{
    return length_of(ask_ok(hq, "members.list", "search", text, NULL, NULL), "members");
}

/* Add one member.  The fields are pairs of name and value, in the order of their names. */
static void put_fields(struct hq *hq, const char *const *fields, size_t count)
{
    uint8_t buffer[512];
    struct mp_writer writer;

    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_map(&writer, 1);
    mp_write_text(&writer, "ops");
    mp_write_array(&writer, 1);
    mp_write_map(&writer, 2);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, count / 2);
    for (size_t i = 0; i < count; i++)
        mp_write_text(&writer, fields[i]);
    mp_write_key_text(&writer, "op", "put");
    assert_int_equal(answer_to(hq, ask_raw(hq, "members.apply", mp_writer_bytes(&writer))).code,
                     OK);
}

static void test_list_and_find_match_alike(void **state)
{
    static const char *const zoe[] = { "city",        "Lyon",      "email", "zoe@example.fr",
                                       "external_id", "M-77",      "name",  "Zo\xc3\xa9 Durand",
                                       "notes",       "treasurer", "phone", "+33 4 72 00 11" };
    static const char *const paul[] = { "city", "Paris", "name", "Paul Durand" };
    static const struct {
        const char *text;
        size_t found;
    } rows[] = { { "", 2 },
                 { "durand", 2 },
                 { "Durand ZOE", 1 },
                 { "lyon", 1 },
                 { " lyon  durand ", 1 },
                 { "lyon paul", 0 },
                 { "4720011", 1 },
                 { "m-77", 1 },
                 { "zoe@example.fr", 1 },
                 { "treasurer", 1 },
                 { "d u r a n d d u r lyon", 1 } };
    struct hq *hq = *state;

    put_fields(hq, zoe, sizeof zoe / sizeof zoe[0]);
    put_fields(hq, paul, sizeof paul / sizeof paul[0]);
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        assert_int_equal(listed(hq, rows[i].text), rows[i].found);
        assert_int_equal(uint_of(find(hq, rows[i].text), "found"), rows[i].found);
    }
    assert_int_equal(listed(hq, "@"), 1);
    assert_int_equal(listed(hq, "???"), 0);
}

static void test_list_finds_an_id(void **state)
{
    struct hq *hq = *state;
    char id[UUID_TEXT_SIZE];

    put_canary(hq, id);
    assert_int_equal(listed(hq, id), 1);
    id[8] = '\0';
    assert_int_equal(listed(hq, id), 1);
    id[3] = '\0';
    assert_int_equal(listed(hq, id), 0);
}

static void test_list_uses_the_index(void **state)
{
    struct hq *hq = *state;
    struct slice page;

    for (int i = 0; i < CONTROL_VISITS_MAX / 1000 + 1; i++)
        put_many(hq, 1000, NULL);
    assert_int_equal(listed(hq, ""), 1000);
    assert_int_equal(entries_held(hq), 0);
    assert_int_equal(listed(hq, "000500"), 20); /* as far as one page reads */
    turns(hq, CONTROL_VISITS_MAX / ROWS_PER_TURN + 2);
    page = ask_ok(hq, "members.list", "search", "000500", NULL, NULL);
    assert_int_equal(length_of(page, "members"), 21);
    assert_int_equal(mp_map_get(page, "cursor").size, 0);
}

/* U+FDFA takes 3 bytes, and 30 when it is folded. */
static void test_a_search_that_does_not_fit_is_refused(void **state)
{
    struct hq *hq = *state;
    char text[3 * 200 + 1] = "";

    for (size_t i = 0; i < 200; i++)
        memcpy(text + 3 * i, "\xef\xb7\xba", 3);
    assert_int_equal(answer_to(hq, ask(hq, "members.list", "search", text, NULL, NULL)).code,
                     USAGE);
    assert_int_equal(answer_to(hq, ask(hq, "members.find", "search", text, NULL, NULL)).code,
                     USAGE);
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

/* The entry goes in the turn of the erasure, and the others need not be read again. */
static void test_an_erasure_keeps_the_other_entries(void **state)
{
    struct hq *hq = *state;
    char id[UUID_TEXT_SIZE];

    put_many(hq, 100, NULL);
    put_canary(hq, id);
    (void)ask_ok(hq, "members.erase", "id", id, NULL, NULL);
    assert_int_equal(entries_held(hq), 100);
    for (int i = 0; i < 100 && feeds_own_mark(hq->node)->horizon == 0; i++) {
        monotonic_ms += 250;
        turns(hq, 1);
    }
    assert_int_not_equal(feeds_own_mark(hq->node)->horizon, 0);
    assert_int_equal(entries_held(hq), 100);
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
        cmocka_unit_test_setup_teardown(test_list_and_find_match_alike, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_list_uses_the_index, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_list_finds_an_id, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_a_search_that_does_not_fit_is_refused, hq_new,
                                        hq_free),
        cmocka_unit_test_setup_teardown(test_who_expires_next, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_erased_though_nobody_searches, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_an_erasure_keeps_the_other_entries, hq_new,
                                        hq_free),
        cmocka_unit_test_setup_teardown(test_turn_dropped, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_names_go_with_the_history, hq_new, hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

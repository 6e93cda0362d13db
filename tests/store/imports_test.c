/* SPDX-License-Identifier: MPL-2.0 */
/* imports_test.c - what the node keeps of imports, how long, and what is left of it when
 * somebody is erased or a turn fails. */
#include "tests/store/node_fixture.h"

#include "daemon/members/maps.h"
#include "daemon/own/history.h"

#define DAY_MS 86400000ll

static void pass_days(struct hq *hq, int days)
{
    for (int i = 0; i < days; i++) {
        monotonic_ms += DAY_MS;
        wall_ms += DAY_MS;
        turns(hq, 6);
    }
}

static struct reply ask_with_number(struct hq *hq, const char *command, uint64_t number)
{
    uint8_t buffer[32];
    struct mp_writer writer;

    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_map(&writer, 1);
    mp_write_key_uint(&writer, "import", number);
    return answer_to(hq, ask_raw(hq, command, mp_writer_bytes(&writer)));
}

/* A put that comes with an import; id NULL: a new member. */
static void put_with(struct hq *hq, uint64_t import, const char *id, const char *name,
                     const char *email)
{
    uint8_t buffer[512];
    struct mp_writer writer;
    struct reply reply;

    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_map(&writer, 2);
    mp_write_key_uint(&writer, "import", import);
    mp_write_text(&writer, "ops");
    mp_write_array(&writer, 1);
    mp_write_map(&writer, id == NULL ? 2 : 3);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, 2);
    mp_write_key_text(&writer, "email", email);
    mp_write_key_text(&writer, "name", name);
    if (id != NULL)
        mp_write_key_text(&writer, "id", id);
    mp_write_key_text(&writer, "op", "put");
    reply = answer_to(hq, ask_raw(hq, "members.apply", mp_writer_bytes(&writer)));
    assert_int_equal(reply.code, OK);
    assert_int_equal(mp_map_get(element_of(reply.result, "results", 0), "error").size, 0);
}

static uint64_t begin(struct hq *hq)
{
    return uint_of(ask_ok(hq, "import.begin", "file", "list.csv", NULL, NULL), "import");
}

static struct slice only_member(struct hq *hq, char out_id[UUID_TEXT_SIZE])
{
    const struct slice member =
        element_of(ask_ok(hq, "members.list", NULL, NULL, NULL, NULL), "members", 0);
    struct slice id;

    assert_true(mp_map_get_text(member, "id", &id));
    assert_true(slice_copy_text(id, out_id, UUID_TEXT_SIZE));
    return member;
}

static size_t member_count(struct hq *hq)
{
    return length_of(ask_ok(hq, "members.list", NULL, NULL, NULL, NULL), "members");
}

static void test_the_way_back_ends_after_30_days(void **state)
{
    struct hq *hq = *state;
    const uint64_t first = begin(hq);
    uint64_t second;

    put_with(hq, first, NULL, "Ann", "ann@example.org");
    pass_days(hq, 2);
    second = begin(hq);
    put_with(hq, second, NULL, "Bob", "bob@example.org");
    pass_days(hq, UNDO_DAYS - 1);
    assert_int_equal(length_of(ask_ok(hq, "import.list", NULL, NULL, NULL, NULL), "imports"),
                     1);
    assert_refused(ask_with_number(hq, "import.undo", first), NOT_FOUND, "30 days");
    assert_int_equal(ask_with_number(hq, "import.undo", second).code, OK);
    assert_int_equal(member_count(hq), 1);
}

static void test_a_removed_member_comes_back_for_30_days(void **state)
{
    struct hq *hq = *state;
    char id[UUID_TEXT_SIZE];

    put_with(hq, begin(hq), NULL, "Ann", "ann@example.org");
    (void)only_member(hq, id);
    assert_int_equal(ask_with_number(hq, "import.undo", 1).code, OK);
    pass_days(hq, UNDO_DAYS - 1);
    (void)ask_ok(hq, "members.restore", "id", id, NULL, NULL);
    assert_text(only_member(hq, id), "email", "ann@example.org");
    assert_refused(answer_to(hq, ask(hq, "members.restore", "id", id, NULL, NULL)), REFUSED,
                   "has not been removed");
    begin(hq);
    assert_int_equal(ask_with_number(hq, "import.undo", 2).code,
                     OK); /* Ann came back already */
    put_with(hq, begin(hq), NULL, "Bob", "bob@example.org");
}

static void test_a_turn_that_fails_undoes_nothing(void **state)
{
    struct hq *hq = *state;
    const uint64_t first = begin(hq);
    char id[UUID_TEXT_SIZE];
    uint64_t second;

    put_with(hq, first, NULL, "Ann", "ann@example.org");
    (void)only_member(hq, id);
    second = begin(hq);
    put_with(hq, second, id, "Anne", "anne@example.org");
    drop_turn = true;
    assert_int_equal(ask_with_number(hq, "import.undo", second).code, NO_SPACE);
    assert_text(only_member(hq, id), "name", "Anne");
    assert_int_equal(length_of(ask_ok(hq, "import.list", NULL, NULL, NULL, NULL), "imports"),
                     2);
    assert_int_equal(uint_of(ask_with_number(hq, "import.undo", second).result, "done"), 1);
    assert_text(only_member(hq, id), "name", "Ann");
    assert_text(only_member(hq, id), "email", "ann@example.org");
}

static enum status count_entries(void *context, uint64_t number, uint64_t time_s,
                                 struct slice value)
{
    struct history_entry entry;

    (void)number;
    (void)time_s;
    assert_true(history_read(value, &entry));
    ++*(size_t *)context;
    return OK;
}

static size_t history_size(struct hq *hq)
{
    struct store_txn txn;
    size_t count = 0;

    assert_ok(store_begin_read(hq->node->turn->store, &txn));
    assert_ok(store_scan_history(&txn, UINT64_MAX, count_entries, &count));
    store_abort(&txn);
    return count;
}

static void test_marks_go_with_who_is_erased(void **state)
{
    struct hq *hq = *state;
    const uint64_t import = begin(hq);
    const size_t before = history_size(hq);
    char id[UUID_TEXT_SIZE];

    put_with(hq, import, NULL, "Ann", "ann@example.org");
    (void)only_member(hq, id);
    put_with(hq, import, id, "Anne", "anne@example.org");
    assert_int_equal(history_size(hq), before + 4); /* each change, and its mark */
    (void)ask_ok(hq, "members.erase", "id", id, NULL, NULL);
    turns(hq, 10);
    assert_int_equal(history_size(hq), before);
    assert_int_equal(uint_of(ask_with_number(hq, "import.undo", import).result, "done"), 0);
    assert_int_equal(member_count(hq), 0);
    assert_refused(answer_to(hq, ask(hq, "members.restore", "id", id, NULL, NULL)), REFUSED,
                   "erased");
}

/* {"name": name}, which may be the only member. */
static void add_review(struct hq *hq, const char *name, const char *member)
{
    uint8_t buffer[512];
    struct mp_writer writer;

    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_map(&writer, 1);
    mp_write_text(&writer, "ops");
    mp_write_array(&writer, 1);
    mp_write_map(&writer, 3);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, 1);
    mp_write_key_text(&writer, "name", name);
    mp_write_key_text(&writer, "member", member);
    mp_write_key_text(&writer, "reason", "a test");
    assert_int_equal(answer_to(hq, ask_raw(hq, "review.add", mp_writer_bytes(&writer))).code,
                     OK);
}

static size_t waiting(struct hq *hq)
{
    return length_of(ask_ok(hq, "review.list", NULL, NULL, NULL, NULL), "reviews");
}

static void test_rows_wait_no_longer_than_the_history(void **state)
{
    struct hq *hq = *state;
    char id[UUID_TEXT_SIZE];

    put_with(hq, begin(hq), NULL, "Ann", "ann@example.org");
    (void)only_member(hq, id);
    add_review(hq, "Anne", id);
    pass_days(hq, HISTORY_DAYS - 1);
    add_review(hq, "Anna", id);
    add_review(hq, "Anne", id); /* asked again: the question is a new one */
    assert_int_equal(waiting(hq), 2);
    pass_days(hq, HISTORY_DAYS - 1);
    assert_int_equal(waiting(hq), 2);
    pass_days(hq, 3);
    assert_int_equal(waiting(hq), 0);
}

static void put_map(struct hq *hq, const char *header, const char *line)
{
    uint8_t buffer[256];
    struct mp_writer writer;

    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_map(&writer, line == NULL ? 1 : 2);
    mp_write_key_text(&writer, "header", header);
    if (line != NULL) {
        mp_write_text(&writer, "map");
        mp_write_array(&writer, 1);
        mp_write_text(&writer, line);
    }
    assert_int_equal(answer_to(hq, ask_raw(hq, "map.put", mp_writer_bytes(&writer))).code, OK);
}

/* NULL: there must be none. */
static void assert_map(struct hq *hq, const char *header, const char *line)
{
    const struct slice result = ask_ok(hq, "map.get", "header", header, NULL, NULL);
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(result, "map"));
    if (line == NULL) {
        assert_true(mp_take_nil(&reader));
        return;
    }
    mp_read_array_exact(&reader, 1);
    assert_true(slice_is_text(mp_read_str(&reader, SIZE_MAX), line));
    assert_ok(mp_reader_finish(&reader));
}

static void test_maps_are_kept_for_each_kind_of_file(void **state)
{
    struct hq *hq = *state;

    assert_map(hq, "aa", NULL);
    put_map(hq, "aa", "phone = Tel");
    put_map(hq, "ab", "city = Town");
    put_map(hq, "aa", "phone = Phone 1");
    assert_map(hq, "aa", "phone = Phone 1");
    assert_map(hq, "ab", "city = Town");
    put_map(hq, "ab", NULL);
    assert_map(hq, "ab", NULL);
    assert_refused(answer_to(hq, ask(hq, "map.get", "header", "no digits", NULL, NULL)), USAGE,
                   "fingerprint");
    /* there is room for so many: the one that was put longest ago goes */
    for (int i = 0; i < MAPS_MAX; i++) {
        char header[8];

        wall_ms += 1000;
        (void)snprintf(header, sizeof header, "%04x", i);
        put_map(hq, header, "name = N");
        fake_clear();
    }
    assert_map(hq, "aa", NULL);
    assert_map(hq, "0000", "name = N");
}

/* An import is many requests: the one that finds no room does not speak for those before. */
static void test_a_full_store_ends_it(void **state)
{
    struct hq *hq = *state;
    const uint64_t import = begin(hq);
    uint8_t buffer[32];
    struct mp_writer writer;
    uint64_t id;

    put_with(hq, import, NULL, "Ann", "ann@example.org");
    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_map(&writer, 1);
    mp_write_key_uint(&writer, "import", import);
    id = ask_raw(hq, "import.undo", mp_writer_bytes(&writer));
    drop_turn = true;
    turns(hq, 1);
    assert_refused(answer_to(hq, id), NO_SPACE, "its earlier changes are saved");
    assert_int_equal(member_count(hq), 1);
}

/* The answer is that of Python's hashlib. */
static void test_the_hash_of_a_mark_is_known(void **state)
{
    static const uint8_t whole[] = { 0xf4, 0xd9, 0xec, 0x7e, 0x10, 0x73, 0x49, 0x4f,
                                     0x93, 0xa8, 0x7c, 0xbf, 0x0a, 0x93, 0x91, 0x43 };
    struct slice values[TIERS_ALL] = { slice_of_text("\x81\xa4name\xa3Zoe"),
                                       slice_of_text("\x81\xa4kind\xa1x") };

    (void)state;
    assert_true(history_has_hash(values, slice_of(whole, sizeof whole)));
    values[TIER_HQ] = slice_of_text("\x81\xa4kind\xa1y");
    assert_false(history_has_hash(values, slice_of(whole, sizeof whole)));
}

/* The answer is the sum of two hashes by OpenSSL. */
static void test_the_short_hash_ignores_tiers_and_time(void **state)
{
    static const uint8_t hash[] = { 0x23, 0x5e, 0x9c, 0x6d, 0x97, 0x71, 0xcd, 0x13 };
    struct slice values[TIERS_ALL] = { slice_of_text("\x82\xa4kind\xa1x\xa4name\xa3Zoe") };

    (void)state;
    assert_true(history_has_hash(values, slice_of(hash, sizeof hash)));
    values[TIER_FEDERATION] = slice_of_text("\x82\xa4name\xa3Zoe\xa7updated\x01");
    assert_false(history_has_hash(values, slice_of(hash, sizeof hash)));
    values[TIER_CHAPTER] = slice_of_text("\x81\xa4kind\xa1x");
    assert_true(history_has_hash(values, slice_of(hash, sizeof hash)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_hash_of_a_mark_is_known),
        cmocka_unit_test(test_the_short_hash_ignores_tiers_and_time),
        cmocka_unit_test_setup_teardown(test_a_full_store_ends_it, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_the_way_back_ends_after_30_days, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_a_removed_member_comes_back_for_30_days, hq_new,
                                        hq_free),
        cmocka_unit_test_setup_teardown(test_a_turn_that_fails_undoes_nothing, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_marks_go_with_who_is_erased, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_rows_wait_no_longer_than_the_history, hq_new,
                                        hq_free),
        cmocka_unit_test_setup_teardown(test_maps_are_kept_for_each_kind_of_file, hq_new,
                                        hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

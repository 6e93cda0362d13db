/* SPDX-License-Identifier: MPL-2.0 */
/* first_use_test.c - Test that a request which has to build an index does so over several
 * turns, and that the index then gives the right answers. */
#include "tests/store/work_fixture.h"

#include "daemon/control/search/search_index.h"
#include "daemon/gate/member_index.h"
#include "daemon/members/imports.h"
#include "daemon/turn/feeds.h"

enum { MANY = 40000 }; /* more than two slices */

/* --- requests ----------------------------------------------------------------------------- */

/* The words are pairs of name and value, in the order of the names, and end with NULL. */
#define FIELDS(...) ((const char *const[]){ __VA_ARGS__, NULL })

static void write_fields(struct mp_writer *writer, const char *const *words)
{
    mp_write_text(writer, "fields");
    const size_t map = mp_map_begin(writer);
    for (; *words != NULL; words += 2)
        mp_write_key_text(writer, words[0], words[1]);
    mp_map_end(writer, map);
}

/* Send the fields, and the argument `key` unless it is NULL. */
static uint64_t ask_with(struct hq *hq, const char *command, const char *const *words,
                         const char *key, const char *text)
{
    const bool is_first = key != NULL && strcmp(key, "fields") < 0;
    struct mp_writer writer;
    uint8_t bytes[FIELDS_SIZE];

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, key == NULL ? 1 : 2);
    if (is_first)
        mp_write_key_text(&writer, key, text);
    write_fields(&writer, words);
    if (key != NULL && !is_first)
        mp_write_key_text(&writer, key, text);
    return ask_raw(hq, command, mp_writer_bytes(&writer));
}

static const char *id_text(unsigned member)
{
    static char text[UUID_TEXT_SIZE];

    uuid_format(op_on(member).id, text);
    return text;
}

static uint64_t ask_renewal(struct hq *hq, unsigned member)
{
    struct mp_writer writer;
    uint8_t bytes[FIELDS_SIZE];

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 1);
    mp_write_text(&writer, "ids");
    mp_write_array(&writer, 1);
    mp_write_text(&writer, id_text(member));
    return ask_raw(hq, "members.renew", mp_writer_bytes(&writer));
}

static uint64_t ask_numbered(struct hq *hq, const char *command, const char *key,
                             uint64_t number)
{
    struct mp_writer writer;
    uint8_t bytes[FIELDS_SIZE];

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 1);
    mp_write_key_uint(&writer, key, number);
    return ask_raw(hq, command, mp_writer_bytes(&writer));
}

static bool is_repeated(struct slice renewal)
{
    return mp_map_get(element_of(renewal, "results", 0), "repeated").data[0] == 0xc3;
}

/* --- a large chapter ---------------------------------------------------------------------- */

static void start_again(struct hq *hq)
{
    settle(hq);
    restart(hq);
    hq->node->self->config.rows_per_slice = ROWS_PER_SLICE;
    settle(hq);
}

static void put_range(struct hq *hq, unsigned first, int days_left)
{
    for (unsigned member = first; member < MANY; member++) {
        put_member(hq, member, 1 + member, days_left, true);
        if (member % 1000 == 0)
            turns(hq, 1);
    }
    settle(hq);
}

/* Check that the request reads all members or edits, but not in the turn that answers it. */
static struct slice spread_out(struct hq *hq, uint64_t request)
{
    struct reply reply;
    size_t reads = 0;

    for (int i = 0; i < 100 && !reply_to(request, &reply); i++) {
        work.reads = 0;
        turns(hq, 1);
        reads += work.reads;
    }
    assert_true(reply_to(request, &reply));
    assert_int_equal(reply.code, OK);
    assert_in_range(work.reads, 0, MANY * 3 / 4);
    assert_in_range(reads, MANY * 3 / 4, SIZE_MAX);
    return reply.result;
}

static void forget_members(struct hq *hq)
{
    settle(hq);
    member_index_done(hq->node->member_index);
}

static uint64_t remove_by_import(struct hq *hq, unsigned member)
{
    struct write_op op = op_on(member);
    struct write_result result;
    struct import import;

    op.remove = true;
    assert_non_null(turn_write(hq->node));
    assert_ok(imports_begin(hq->node, "test", slice_of_text("a.csv"), 0, &import));
    assert_ok(imports_apply(hq->node, &import, &op, import.who, &result));
    assert_ok(imports_put(hq->node, &import));
    return import.number;
}

static void test_searches_for_members_are_spread_out(void **state)
{
    const char *const *newcomer = FIELDS("email", "new@x.org", "external_id", "n", "name", "N");
    struct hq *hq = *state;

    put_range(hq, 0, 400);
    remove_member(hq, 0, "test");
    const uint64_t import = remove_by_import(hq, 1);

    forget_members(hq);
    (void)spread_out(hq, ask(hq, "members.restore", "id", id_text(0), NULL, NULL));
    forget_members(hq);
    assert_int_equal(
        uint_of(spread_out(hq, ask_numbered(hq, "import.undo", "import", import)), "done"), 1);
    forget_members(hq);
    (void)spread_out(hq, ask_with(hq, "members.save", newcomer, "by", "external_id"));
    forget_members(hq);
    (void)spread_out(hq, ask_with(hq, "members.save", FIELDS("email", "a@x.org", "name", "A"),
                                  "scope", "apply"));
    forget_members(hq);
    (void)spread_out(hq, ask(hq, "transfers.answer_all", "answer", "accept", NULL, NULL));
    forget_members(hq);
    const struct slice found =
        spread_out(hq, ask_with(hq, "members.similar", newcomer, NULL, NULL));

    assert_int_equal(length_of(found, "similar"), 1);
}

static void test_a_new_member_costs_one_pass_and_no_search_index(void **state)
{
    const char *const *twin = FIELDS("email", "m7@x.org", "external_id", "n", "name", "N");
    struct hq *hq = *state;

    put_range(hq, 0, 400);
    start_again(hq);
    (void)spread_out(hq, ask_with(hq, "members.save", twin, NULL, NULL));
    work.reads = 0;
    const struct reply reply = answer_to(hq, ask_with(hq, "members.similar", twin, NULL, NULL));

    assert_int_equal(length_of(reply.result, "similar"), 2);
    assert_in_range(work.reads, 0, READS_MAX);
    assert_null(hq->node->search_index->feed_indexes[hq->node->feeds->own]);
}

static void test_searches_in_the_history_are_spread_out(void **state)
{
    struct hq *hq = *state;

    put_range(hq, 0, 400);
    assert_false(is_repeated(answer_to(hq, ask_renewal(hq, 0)).result));
    put_range(hq, 3, 500);
    remove_member(hq, 1, "Marie");
    start_again(hq);
    const struct slice log = spread_out(hq, ask(hq, "log", "member", id_text(1), NULL, NULL));

    assert_text(element_of(log, "changes", 0), "who", "Marie");
    /* The first renewal lies behind all edits, and the second is made during the search. */
    const uint64_t retry = ask_renewal(hq, 0);
    struct reply reply;

    turns(hq, 1);
    assert_false(reply_to(retry, &reply));
    put_member(hq, 2, 3, 400 + 365, true);
    assert_true(is_repeated(answer_to(hq, retry).result));
    assert_true(is_repeated(answer_to(hq, ask_renewal(hq, 2)).result));
    assert_false(is_repeated(answer_to(hq, ask_renewal(hq, 3)).result));
}

/* --- what the index finds ----------------------------------------------------------------- */

static void edit(struct hq *hq, unsigned member, const char *const *words)
{
    assert_int_equal(
        answer_to(hq, ask_with(hq, "members.save", words, "id", id_text(member))).code, OK);
}

/* The list of the expected members ends with -1. */
static void check_similar(struct hq *hq, const char *const *words, const int *expected)
{
    const struct slice result =
        answer_to(hq, ask_with(hq, "members.similar", words, NULL, NULL)).result;
    size_t count = 0;

    for (; expected[count] >= 0; count++)
        assert_text(mp_map_get(element_of(result, "similar", count), "member"), "id",
                    id_text((unsigned)expected[count]));
    assert_int_equal(length_of(result, "similar"), count);
}

static void test_duplicates_are_listed_once_and_oldest_first(void **state)
{
    struct hq *hq = *state;

    for (unsigned member = 0; member < 8; member++)
        put_member(hq, member, 1 + member, 400, true);
    check_similar(hq, FIELDS("name", "SOMEBODY"), (const int[]){ 0, 1, 2, 3, 4, -1 });
    edit(hq, 0, FIELDS("name", "Daniel Roy"));
    edit(hq, 1, FIELDS("name", "Daniela Roy"));
    edit(hq, 0, FIELDS("name", "Dan Roy"));
    check_similar(hq, FIELDS("name", "Roy, Daniel"), (const int[]){ -1 });
    edit(hq, 0, FIELDS("name", "Daniel Roy"));
    check_similar(hq, FIELDS("name", "Roy, Daniel"), (const int[]){ 0, -1 });
    remove_member(hq, 2, "test");
    check_similar(hq, FIELDS("email", "M8@x.org", "name", "Somebody"),
                  (const int[]){ 7, 3, 4, 5, 6, -1 });
}

static void test_numbers_that_differ_in_case_are_similar_but_not_the_same(void **state)
{
    const char *const *capitals = FIELDS("external_id", "M1@X.ORG", "name", "Other");
    struct hq *hq = *state;

    put_member(hq, 1, 0, 400, true);
    check_similar(hq, capitals, (const int[]){ 1, -1 });
    const struct reply saved =
        answer_to(hq, ask_with(hq, "members.save", capitals, "by", "external_id"));

    assert_int_equal(mp_map_get(saved.result, "created").data[0], 0xc3);
    assert_text(mp_map_get(saved.result, "member"), "external_id", "M1@X.ORG");
}

static void test_an_office_holder_does_not_get_the_address_of_a_similar_name(void **state)
{
    static const char deep[] = "\x81\xa4"
                               "deep\xc3";
    struct hq *hq = *state;

    put_member(hq, 0, 1, 400, true);
    put_member(hq, 1, 2, 400, true);
    edit(hq, 0, FIELDS("name", "Daniela Roy"));
    (void)ask_with(hq, "offices.add", FIELDS("holder", "Daniel Roy", "seat", "chair"), NULL,
                   NULL);
    struct slice list = answer_to(hq, ask_raw(hq, "offices.list", slice_of_text(deep))).result;

    assert_int_equal(mp_map_text(element_of(list, "offices", 0), "email").size, 0);
    edit(hq, 1, FIELDS("name", "Daniel Roy"));
    edit(hq, 1, FIELDS("name", "ROY, Daniel"));
    list = answer_to(hq, ask_raw(hq, "offices.list", slice_of_text(deep))).result;
    assert_text(element_of(list, "offices", 0), "email", "m2@x.org");
}

/* The rows of a recovery do not pass the gate, so an index from that time lacks some. */
static void test_the_index_starts_again_after_a_recovery(void **state)
{
    struct hq *hq = *state;

    put_all(hq);
    member_index_done(hq->node->member_index);
    feeds_own(hq->node)->replica.feed.recovering = true;
    assert_ok(member_index_prepare(hq->node, MEMBER_KEY(BY_NAME)));
    feeds_own(hq->node)->replica.feed.recovering = false;
    work.reads = 0;
    assert_ok(member_index_prepare(hq->node, MEMBER_KEY(BY_NAME)));
    assert_in_range(work.reads, MEMBERS, SIZE_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_searches_for_members_are_spread_out),
        TEST(test_a_new_member_costs_one_pass_and_no_search_index),
        TEST(test_searches_in_the_history_are_spread_out),
        TEST(test_duplicates_are_listed_once_and_oldest_first),
        TEST(test_numbers_that_differ_in_case_are_similar_but_not_the_same),
        TEST(test_an_office_holder_does_not_get_the_address_of_a_similar_name),
        TEST(test_the_index_starts_again_after_a_recovery),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* bulk_work_test.c - Test that a merger or a series of erasures causes no repeated scans, and
 * that the shortcuts which prevent them change no result. */
#include "tests/store/work_fixture.h"

#include "daemon/audit/audit.h"
#include "daemon/days/rolls.h"
#include "daemon/erasure/erase.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/trail.h"
#include "daemon/own/batch.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/sync/serve.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "proto/members/tally.h"
#include "proto/members/transfer.h"

/* --- erasures and offers ------------------------------------------------------------------ */

static void erase(struct hq *hq, unsigned member)
{
    struct write_result result;

    assert_ok(erase_member(hq->node, op_on(member).id, "test", &result));
    assert_ok(result.status);
}

/* A chapter looks for a linked member's second row between the erasures that it follows. */
static void test_searches_between_erasures_read_little(void **state)
{
    static const char address[] = "\x81\xa5"
                                  "email\xa9m99@x.org";
    struct hq *hq = *state;
    struct member_search search;

    put_all(hq);
    for (unsigned member = 0; member < 3; member++) {
        erase(hq, member);
        work.reads = 0;
        member_index_search(hq->node, BY_ADDRESS, slice_of_text(address), &search);
        assert_true(member_index_next(&search));
        assert_true(member == 0 || work.reads <= READS_MAX);
    }
}

/* `dissolved` is the member's chapter if HQ hands the member over, and otherwise "". */
static struct transfer transfer_of(unsigned member, enum transfer_state state,
                                   const char *dissolved)
{
    static const uint8_t box[64];
    struct transfer transfer = { .from = "hq",
                                 .to = "fr",
                                 .state = state,
                                 .since = clock_wall_s(),
                                 .sealed = { box, sizeof box } };

    (void)snprintf(transfer.dissolved, CODE_SIZE, "%s", dissolved);
    memcpy(transfer.member, op_on(member).id, ID_SIZE);
    transfer_derive_id(&transfer, 0);
    return transfer;
}

static void put_transfer(struct hq *hq, struct transfer transfer)
{
    struct mp_writer writer;
    uint8_t bytes[2 * FIELDS_SIZE];

    mp_writer_init(&writer, bytes, sizeof bytes);
    transfer_write(&writer, &transfer, "hq");
    assert_ok(typed_records_put(hq->node, RECORD_TRANSFER, transfer.id,
                                mp_writer_bytes(&writer), SLICE_NONE));
}

static void release(struct hq *hq, unsigned member)
{
    put_transfer(hq, transfer_of(member, TRANSFER_RELEASED, ""));
}

static void add_chapter(struct hq *hq, const char *code, enum chapter_state state)
{
    struct roster_entry entry = { .epoch = 1, .instance = 1, .state = state };

    (void)snprintf(entry.code, sizeof entry.code, "%s", code);
    (void)snprintf(entry.name, sizeof entry.name, "%s", code);
    randombytes_buf(entry.sign_key, KEY_SIZE);
    randombytes_buf(entry.curve_key, KEY_SIZE);
    assert_ok(write_roster(hq->node, &entry));
    settle(hq);
}

static struct write_result put_back(struct hq *hq, unsigned member, uint64_t removed_seq)
{
    struct write_op op = op_on(member);
    struct write_result result;
    struct mp_writer writer;
    uint8_t bytes[FIELDS_SIZE];

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 2);
    write_numbered(&writer, "email", 1 + member);
    mp_write_key_text(&writer, "name", "Somebody");
    op.fields = mp_writer_bytes(&writer);
    op.removed_seq = removed_seq;
    assert_ok(gate_apply(hq->node, &op, "test", &result));
    return result;
}

/* During a merger, the gate checks each newcomer against the offers. */
static void test_newcomers_among_many_offers_read_little(void **state)
{
    struct hq *hq = *state;

    add_chapter(hq, "lu", CHAPTER_REVOKED);
    for (unsigned member = 0; member < MEMBERS; member++)
        release(hq, member);
    for (unsigned round = 0; round < 3; round++) {
        work.reads = 0;
        assert_ok(put_back(hq, MEMBERS + round, 0).status);
        assert_true(round == 0 || work.reads <= READS_MAX);
        release(hq, 2 * MEMBERS + round);
        assert_int_equal(put_back(hq, 2 * MEMBERS + round, 0).status, REFUSED);
    }
}

/* Of two records with one address, one is removed and the other is erased later.  The removed
 * one must stay out, however many people were erased before. */
static void test_the_last_of_many_erasures_counts(void **state)
{
    struct hq *hq = *state;
    uint8_t record[ID_SIZE];
    unsigned last = MEMBERS - 1;
    const unsigned twin = MEMBERS;

    put_all(hq);
    do /* choose an erasure whose record is near the end of the list */
        erased_record_id(RECORD_ERASURE, op_on(--last).id, record);
    while (record[TYPED_RECORDS_PREFIX_SIZE] < 0xf0);
    for (unsigned member = 0; member < last; member++) {
        erase(hq, member);
        if (member % 500 == 0)
            turns(hq, 1);
    }
    put_member(hq, twin, 1 + twin, 2, true);
    remove_member(hq, twin, "test");
    const uint64_t removed_seq = hq->node->batch->seq;

    put_member(hq, last, 1 + twin, 2, true);
    erase(hq, last);
    assert_int_equal(put_back(hq, twin, removed_seq).status, REFUSED);
    assert_ok(put_back(hq, twin, hq->node->batch->seq + 1).status);
}

static size_t take_work(void)
{
    const size_t calls = work.reads + work.lookups;

    work.reads = work.lookups = 0;
    return calls;
}

static void pass_time(struct hq *hq, int64_t ms)
{
    for (; ms > 0; ms -= 100) {
        monotonic_ms += ms < 100 ? ms : 100;
        turns(hq, 1);
    }
}

static void test_a_moving_horizon_reloads_the_roster_only_for_a_removed_entry(void **state)
{
    struct hq *hq = *state;
    uint8_t id[ID_SIZE];

    put_all(hq);
    add_chapter(hq, "lu", CHAPTER_ENROLLED);
    hq->node->self->config.rows_per_slice = SMALL_SLICE;
    remove_member(hq, 0, "test");
    assert_ok(typed_records_wipe(hq->node));
    assert_ok(batch_seal(hq->node));
    (void)take_work();
    turns(hq, 1);
    assert_int_not_equal(feeds_own_mark(hq->node)->horizon, 0);
    assert_in_range(take_work(), 1, READS_MAX);
    monotonic_ms += JOB_PAUSE_MS;
    roster_id_of(hq->node->self->federation, "lu", id);
    assert_ok(typed_records_remove(hq->node, RECORD_CHAPTER, id));
    assert_ok(typed_records_wipe(hq->node));
    assert_ok(batch_seal(hq->node));
    turns(hq, 1);
    assert_false(typed_records_get(hq->node, hq->node->feeds->own, RECORD_CHAPTER, id,
                                   &(struct change){ .seq = 0 }));
    assert_null(roster_find(hq->node, "lu"));
}

/* The rows that a burst of updates has replaced stay in LMDB for a while. */
static void test_a_cursor_ends_before_the_replaced_rows_of_another_feed(void **state)
{
    enum { FIRST = 1000, SECOND };
    struct place *place = *state;
    struct store_cursor cursor;
    struct change row;

    assert_ok(put(place, FIRST, 1, 1, "only", "only"));
    for (unsigned seq = 1; seq <= 2 * MEMBERS; seq++) {
        const unsigned member = seq <= MEMBERS ? seq : 2 * MEMBERS + 1 - seq;

        assert_ok(put(place, SECOND, member, seq, "any", "any"));
        if (seq % 1000 == 0) {
            assert_ok(store_log_turn(&place->txn, STORE_REDO_SIZE));
            assert_ok(store_begin_write(place->store, &place->txn));
        }
    }
    assert_true(store_deferred_count(place->store) > MEMBERS);
    assert_ok(store_cursor_open(&place->txn, FIRST, TIERS_BOTH, 0, &cursor));
    (void)take_work();
    assert_ok(store_cursor_next(&cursor, &row));
    assert_status(store_cursor_next(&cursor, &row), NOT_FOUND);
    assert_int_equal(take_work(), 2);
    store_cursor_close(&cursor);
}

/* --- status ------------------------------------------------------------------------------- */

/* Return the number of refused transfers that `status` reports. */
static uint64_t ask_status(struct hq *hq)
{
    const struct slice status = ask_ok(hq, "status", NULL, NULL, NULL, NULL);

    for (size_t i = 0; i < length_of(status, "notices"); i++) {
        const struct slice notice = element_of(status, "notices", i);

        if (slice_is_text(mp_map_text(notice, "code"), "transfers-refused"))
            return uint_of(mp_map_get(notice, "values"), "count");
    }
    return 0;
}

static void end_transfer(struct hq *hq, unsigned member)
{
    assert_ok(typed_records_remove(hq->node, RECORD_TRANSFER,
                                   transfer_of(member, TRANSFER_NONE, "").id));
}

static void check_an_edit_and_status_read_little(struct hq *hq)
{
    settle(hq);
    put_member(hq, 0, 0, 400, true); /* this updates the gate's indexes */
    settle(hq);
    pass_time(hq, 10000); /* for the audit */
    assert_int_equal(ask_status(hq), 0);
    (void)take_work();
    put_member(hq, 0, 0, 500, true);
    settle(hq);
    assert_int_equal(ask_status(hq), 0);
    assert_in_range(take_work(), 1, READS_MAX);
}

static void test_status_skips_the_transfers_of_a_merger(void **state)
{
    struct hq *hq = *state;

    add_chapter(hq, "fr", CHAPTER_ENROLLED);
    for (unsigned member = 1; member < MEMBERS; member++)
        put_transfer(hq, transfer_of(member, TRANSFER_RELEASED, "lu"));
    check_an_edit_and_status_read_little(hq);
    for (unsigned member = 1; member < MEMBERS; member++)
        end_transfer(hq, member);
    check_an_edit_and_status_read_little(hq);
}

/* The transfers come and go in no order of their ids, and some turns fail. */
static void test_status_sees_each_ordinary_transfer(void **state)
{
    struct hq *hq = *state;

    add_chapter(hq, "fr", CHAPTER_ENROLLED);
    put_all(hq);
    for (unsigned member = 0; member < 40; member += 2) {
        put_transfer(hq, transfer_of(member, TRANSFER_REFUSED, ""));
        assert_int_equal(ask_status(hq), 1);
        put_transfer(hq, transfer_of(member + 1, TRANSFER_REFUSED, ""));
        end_transfer(hq, member);
        assert_int_equal(ask_status(hq), 1);
        end_transfer(hq, member + 1);
        (void)ask(hq, "status", NULL, NULL, NULL, NULL);
        drop_next_turn(hq);
        assert_int_equal(ask_status(hq), 1);
        end_transfer(hq, member + 1);
        assert_int_equal(ask_status(hq), 0);
        fake_clear();
    }
}

static void test_a_roll_is_checked_once_until_it_is_deleted(void **state)
{
    struct hq *hq = *state;
    struct tally_record record = { .tally = { .date = clock_wall_day() } };
    const struct day_terms terms = { .date = record.tally.date };

    put_all(hq);
    record.figures.by_status[0][MEMBER_ACTIVE - 1] = record.tally.active[0] = MEMBERS;
    assert_non_null(turn_write(hq->node));
    assert_ok(rolls_freeze(hq->node, &record));
    assert_ok(rolls_has(hq->node, &record, &terms));
    (void)take_work();
    assert_ok(rolls_has(hq->node, &record, &terms));
    assert_int_equal(take_work(), 0);
    assert_ok(rolls_forget(hq->node, record.tally.date));
    assert_status(rolls_has(hq->node, &record, &terms), MISMATCH);
}

/* --- background work ---------------------------------------------------------------------- */

static void depart(struct hq *hq)
{
    static struct trail_stop there = { .chapter = "fr" };

    there.member[0]++;
    assert_ok(trail_put(hq->node, RECORD_DEPARTURE, op_on(0).id, &there));
    turns(hq, 2);
}

/* Write departures for `length_ms`.  Each pause lasts a tenth of the elapsed time.  Return how
 * many passes the audit made meanwhile. */
static uint64_t depart_for(struct hq *hq, int64_t length_ms)
{
    const uint64_t before = hq->node->audit->passes;

    for (const int64_t begun_ms = monotonic_ms; monotonic_ms < begun_ms + length_ms;) {
        depart(hq);
        pass_time(hq, 1 + (monotonic_ms - begun_ms) / 10);
    }
    return hq->node->audit->passes - before;
}

static void test_the_audit_waits_for_the_end_of_a_series(void **state)
{
    struct hq *hq = *state;
    const struct audit *audit = hq->node->audit;

    pass_time(hq, 10000);
    assert_int_equal(depart_for(hq, 300000), 0);
    const uint64_t passes = audit->passes;

    pass_time(hq, 20000);
    assert_int_equal(audit->passes, passes + 1);
    assert_int_not_equal(depart_for(hq, 610000), 0);
}

static void test_a_request_replaces_the_pass_in_the_background(void **state)
{
    struct hq *hq = *state;
    const struct audit *audit = hq->node->audit;

    put_all(hq);
    depart(hq);
    for (int i = 0; i < 100 && audit->pass.stage == 0; i++)
        pass_time(hq, 100);
    assert_int_not_equal(audit->pass.stage, 0);
    assert_int_equal(audit_ask(hq->node), audit->passes + 1);
    turns(hq, 1);
    assert_int_equal(audit_ask(hq->node), audit->passes + 2); /* the first request waits */
}

static void test_transfers_wait_while_hq_is_far_behind(void **state)
{
    struct hq *hq = *state;
    const struct transfer withdrawn = transfer_of(0, TRANSFER_WITHDRAWN, "");
    struct change record;
    struct reply reply;

    add_chapter(hq, "fr", CHAPTER_ENROLLED);
    hq->node->walks->hq_follows_until_ms = monotonic_ms + 2000; /* as at a chapter */
    put_transfer(hq, withdrawn);
    const uint64_t request = ask(hq, "transfers.answer_all", "answer", "accept", NULL, NULL);

    pass_time(hq, 300);
    assert_false(reply_to(request, &reply));
    pass_time(hq, 1000);
    assert_int_equal(answer_to(hq, request).code, OK);
    assert_true(typed_records_get(hq->node, hq->node->feeds->own, RECORD_TRANSFER, withdrawn.id,
                                  &record));
    pass_time(hq, 1000);
    assert_false(typed_records_get(hq->node, hq->node->feeds->own, RECORD_TRANSFER,
                                   withdrawn.id, &record));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_searches_between_erasures_read_little),
        TEST(test_newcomers_among_many_offers_read_little),
        TEST(test_the_last_of_many_erasures_counts),
        TEST(test_a_moving_horizon_reloads_the_roster_only_for_a_removed_entry),
        cmocka_unit_test_setup_teardown(
            test_a_cursor_ends_before_the_replaced_rows_of_another_feed, place_make,
            place_free),
        TEST(test_status_skips_the_transfers_of_a_merger),
        TEST(test_status_sees_each_ordinary_transfer),
        TEST(test_a_roll_is_checked_once_until_it_is_deleted),
        TEST(test_the_audit_waits_for_the_end_of_a_series),
        TEST(test_a_request_replaces_the_pass_in_the_background),
        TEST(test_transfers_wait_while_hq_is_far_behind),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

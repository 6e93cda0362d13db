/* SPDX-License-Identifier: MPL-2.0 */
/* erase_test.c - what the origin forgets: who was erased at once, the rest by age; and what a
 * node believes of what others say that they forgot. */
#include "tests/store/node_fixture.h"

#include "daemon/days/checked.h"
#include "daemon/days/rolls.h"
#include "daemon/erasure/confirmations.h"
#include "daemon/erasure/erase.h"
#include "daemon/erasure/purge.h"
#include "daemon/members/reviews.h"
#include "daemon/own/horizon.h"
#include "daemon/records/calendar.h"
#include "daemon/records/erased.h"
#include "daemon/records/retained.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/meta.h"

#define DAY_MS 86400000ll

static const struct feed_mark *own(const struct hq *hq)
{
    return &hq->node->feeds->list[hq->node->feeds->own]->replica.feed.tier[TIER_FEDERATION];
}

static uint64_t own_rows(struct hq *hq)
{
    const uint32_t generation =
        hq->node->feeds->list[hq->node->feeds->own]->stored.tier[TIER_FEDERATION].generation;
    struct store_txn txn;
    uint64_t count = 0;

    assert_ok(store_begin_read(hq->node->turn->store, &txn));
    assert_ok(store_count_rows(&txn, generation, 0, UINT64_MAX, &count));
    store_abort(&txn);
    return count;
}

static void ids_of(struct hq *hq, size_t count, char (*out_ids)[UUID_TEXT_SIZE])
{
    const struct slice result = ask_ok(hq, "members.list", NULL, NULL, NULL, NULL);

    for (size_t i = 0; i < count; i++) {
        struct slice id;

        assert_true(mp_map_get_text(element_of(result, "members", i), "id", &id));
        assert_true(slice_copy_text(id, out_ids[i], UUID_TEXT_SIZE));
    }
}

/* email: its new one; NULL: it is removed */
static void change_one_member(struct hq *hq, const char *id, const char *email)
{
    uint8_t buffer[256];
    struct mp_writer writer;
    struct reply reply;

    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_map(&writer, 1);
    mp_write_text(&writer, "ops");
    mp_write_array(&writer, 1);
    mp_write_map(&writer, email != NULL ? 3 : 2);
    if (email != NULL) {
        mp_write_text(&writer, "fields");
        mp_write_map(&writer, 1);
        mp_write_key_text(&writer, "email", email);
    }
    mp_write_key_text(&writer, "id", id);
    mp_write_key_text(&writer, "op", email != NULL ? "put" : "remove");
    reply = answer_to(hq, ask_raw(hq, "members.apply", mp_writer_bytes(&writer)));
    assert_int_equal(reply.code, OK);
}

static void remove_one_member(struct hq *hq, const char *id)
{
    change_one_member(hq, id, NULL);
}

static void pass_days(struct hq *hq, int days)
{
    for (int i = 0; i < days; i++) {
        monotonic_ms += DAY_MS;
        wall_ms += DAY_MS;
        turns(hq, 6);
    }
}

static void test_removals_are_forgotten_by_age(void **state)
{
    struct hq *hq = *state;
    char ids[3][UUID_TEXT_SIZE];
    uint64_t rows;

    put_many(hq, 3, NULL);
    ids_of(hq, 3, ids);
    pass_days(hq, 1);
    remove_one_member(hq, ids[0]);
    rows = own_rows(hq);
    pass_days(hq, REMOVALS_KEPT_DAYS - 2);
    assert_int_equal(own_rows(hq), rows);
    assert_int_equal(own(hq)->horizon, 0);
    remove_one_member(hq, ids[1]); /* a younger one stays */
    pass_days(hq, 4);
    assert_true(own(hq)->horizon != 0);
    assert_int_equal(hq->node->calendar->count, 1); /* the tally of 1 February is a row */
    assert_int_equal(own_rows(hq) - 1, rows - 1);
    assert_int_equal(
        hq->node->feeds->list[hq->node->feeds->own]->stored.tier[TIER_FEDERATION].horizon,
        own(hq)->horizon);
    assert_int_equal(answer_to(hq, ask(hq, "members.get", "id", ids[2], NULL, NULL)).code, OK);
}

static bool is_done(struct slice report)
{
    const struct slice done = mp_map_get(report, "done");

    return done.size == 1 && done.data[0] == 0xc3;
}

static enum status count_about(void *context, uint64_t number, uint64_t time_s,
                               struct slice value)
{
    struct slice *wanted = context; /* the id to be found, and behind it how often it was */
    struct mp_reader reader;
    struct slice id;

    (void)number;
    (void)time_s;
    mp_reader_init(&reader, value);
    (void)mp_read_array(&reader, 16);
    (void)mp_read_str(&reader, 64);
    (void)mp_read_str(&reader, 64);
    id = mp_read_bin(&reader, 64);
    wanted[1].size += slice_equal(id, wanted[0]);
    return OK;
}

static size_t history_about(struct hq *hq, const char *text)
{
    uint8_t id[ID_SIZE] = { 0 };
    struct slice wanted[2] = { slice_of(id, ID_SIZE), SLICE_NONE };
    struct store_txn txn;

    assert_true(uuid_parse(slice_of_text(text), id));
    assert_ok(store_begin_read(hq->node->turn->store, &txn));
    assert_ok(store_scan_history(&txn, UINT64_MAX, count_about, wanted));
    store_abort(&txn);
    return wanted[1].size;
}

static void restart(struct hq *hq)
{
    node_close(&hq->node);
    fake_clear();
    hq_start(hq);
}

/* Stopped in the middle of the history, then between the horizon and the compaction. */
static void test_an_erasure_is_resumed_after_a_restart(void **state)
{
    struct hq *hq = *state;
    char ids[1][UUID_TEXT_SIZE];
    struct slice report;

    put_many(hq, 3000, NULL);
    put_many(hq, 1, NULL);
    {
        const struct slice all = ask_ok(hq, "members.list", "search", "N 000000", NULL, NULL);
        struct slice id;

        assert_int_equal(length_of(all, "members"), 2);
        assert_true(mp_map_get_text(element_of(all, "members", 1), "id", &id));
        assert_true(slice_copy_text(id, ids[0], UUID_TEXT_SIZE));
    }
    assert_int_equal(history_about(hq, ids[0]), 1);
    report = ask_ok(hq, "members.erase", "id", ids[0], NULL, NULL);
    assert_false(is_done(report));
    assert_int_equal(length_of(report, "missing"), 1); /* HQ itself has not compacted yet */
    assert_int_equal(history_about(hq, ids[0]), 1);
    restart(hq);
    for (int i = 0; i < 10 && own(hq)->horizon == 0; i++) {
        monotonic_ms += 50;
        turns(hq, 2);
    }
    assert_true(own(hq)->horizon != 0);
    assert_int_equal(history_about(hq, ids[0]), 0);
    assert_int_equal(hq->node->compaction->compactions, 0);
    restart(hq); /* which forgets the answers that came before */
    report = SLICE_NONE;
    for (int i = 0; i < 100 && (report.size == 0 || !is_done(report)); i++) {
        monotonic_ms += 100;
        fake_clear();
        report = ask_ok(hq, "members.erase", "id", ids[0], NULL, NULL);
    }
    assert_true(is_done(report));
    assert_int_equal(length_of(report, "confirmed"), 1);
    assert_refused(answer_to(hq, ask(hq, "members.get", "id", ids[0], NULL, NULL)), NOT_FOUND,
                   "");
}

static void erase_wholly(struct hq *hq, const char *id)
{
    struct slice report = SLICE_NONE;

    for (int i = 0; i < 100 && (report.size == 0 || !is_done(report)); i++) {
        monotonic_ms += 100;
        fake_clear();
        report = ask_ok(hq, "members.erase", "id", id, NULL, NULL);
    }
    assert_true(is_done(report));
    assert_int_equal(history_about(hq, id), 0);
}

static bool is_put(struct hq *hq, const struct member *member)
{
    const struct reply reply = answer_to(hq, ask_put(hq, member, 1));
    const struct slice ok = mp_map_get(element_of(reply.result, "results", 0), "ok");

    assert_int_equal(reply.code, OK);
    return ok.size == 1 && ok.data[0] == 0xc3;
}

/* An old spreadsheet has the address of two years ago. */
static void test_a_former_address_is_known_again(void **state)
{
    struct hq *hq = *state;
    char ids[1][UUID_TEXT_SIZE];

    put_members(hq, &(struct member){ .name = "Anna", .email = "old@example.org" }, 1);
    ids_of(hq, 1, ids);
    change_one_member(hq, ids[0], "new@example.org");
    erase_wholly(hq, ids[0]);
    fake_clear();
    assert_false(is_put(hq, &(struct member){ .name = "A", .email = "new@example.org" }));
    assert_false(is_put(hq, &(struct member){ .name = "A", .email = "OLD@example.org" }));
    assert_true(is_put(hq, &(struct member){ .name = "A", .email = "other@example.org" }));
}

/* Removed first, and erased later: before and after all nodes have forgotten the removal. */
static void test_who_was_removed_before(void **state)
{
    static const struct member people[] = {
        { .name = "Anna", .email = "anna@example.org" },
        { .name = "Bob", .email = "bob@example.org" },
        { .name = "Eve", .email = "eve@example.org" },
    };
    struct hq *hq = *state;
    char ids[3][UUID_TEXT_SIZE];
    uint64_t compactions;

    put_members(hq, people, 3);
    ids_of(hq, 3, ids);
    remove_one_member(hq, ids[0]);
    remove_one_member(hq, ids[1]);
    erase_wholly(hq, ids[1]); /* whose removal is the later one */
    assert_int_equal(history_about(hq, ids[0]), 2);
    compactions = hq->node->compaction->compactions;
    erase_wholly(hq, ids[0]);
    assert_int_equal(hq->node->compaction->compactions, compactions + 1);
    fake_clear();
    assert_false(is_put(hq, &people[0]));
    assert_false(is_put(hq, &people[1]));
    assert_refused(answer_to(hq, ask(hq, "members.erase", "id",
                                     "01900000-0000-7000-8000-000000000000", NULL, NULL)),
                   NOT_FOUND, "no member");
    assert_int_equal(answer_to(hq, ask(hq, "members.get", "id", ids[2], NULL, NULL)).code, OK);
}

/* The turn of an erasure is dropped: nothing of it happened, and it can be asked for again. */
static void test_a_dropped_turn_erases_nobody(void **state)
{
    struct hq *hq = *state;
    char ids[1][UUID_TEXT_SIZE];
    uint64_t id;

    put_many(hq, 1, NULL);
    ids_of(hq, 1, ids);
    id = ask(hq, "members.erase", "id", ids[0], NULL, NULL);
    drop_turn = true;
    assert_int_equal(answer_to(hq, id).code, NO_SPACE);
    assert_false(hq->node->erased->any);
    monotonic_ms += 60000;
    assert_int_equal(answer_to(hq, ask(hq, "members.get", "id", ids[0], NULL, NULL)).code, OK);
    assert_int_equal(
        length_of(ask_ok(hq, "members.erase", "id", ids[0], NULL, NULL), "missing"), 1);
}

static uint64_t purged_of(struct hq *hq, const char *node, const char *origin)
{
    struct store_purged purged = { .seq = 0 };
    struct store_txn txn;
    enum status status;

    assert_ok(store_begin_read(hq->node->turn->store, &txn));
    status = store_get_purged(&txn, node, origin, &purged);
    store_abort(&txn);
    return status == OK ? purged.seq : 0;
}

static void say(struct hq *hq, const char *sender, const char *node, const char *origin,
                uint64_t seq)
{
    struct link link = { .peer = feeds_make_peer(hq->node, sender) };
    struct wire_cleared_entry entry = { .epoch = 1, .seq = seq };
    uint8_t bytes[128];
    struct mp_writer writer;

    (void)snprintf(entry.node, sizeof entry.node, "%s", node);
    (void)snprintf(entry.origin, sizeof entry.origin, "%s", origin);
    mp_writer_init(&writer, bytes, sizeof bytes);
    wire_write_cleared_begin(&writer, 1);
    wire_write_cleared_entry(&writer, &entry);
    confirmations_on_message(hq->node, &link, mp_writer_bytes(&writer));
    turns(hq, 1);
}

/* A node speaks of its own files alone, and takes nothing back. */
static void test_what_others_may_say(void **state)
{
    struct hq *hq = *state;

    assert_true(feeds_make(hq->node, "fr") != NO_PEER);
    say(hq, "lu", "lu", "fr", 5);
    assert_int_equal(purged_of(hq, "lu", "fr"), 5);
    say(hq, "lu", "lu", "fr", 3);
    assert_int_equal(purged_of(hq, "lu", "fr"), 5);
    say(hq, "lu", "qc", "fr", 5);
    assert_int_equal(purged_of(hq, "qc", "fr"), 0);
    say(hq, "lu", "lu", "xx", 5); /* there is no such feed */
    assert_int_equal(purged_of(hq, "lu", "xx"), 0);
    assert_int_equal(hq->node->turn->counters.peers_refused, 2);
}

/* A state of a closed epoch that waits for the operator, with that member's row. */
static void keep_state_with(struct hq *hq, const char *text)
{
    static const uint8_t value[] = { 0x80 };
    struct store_retained kept = {
        .origin = "hq", .epoch = 1, .tiers = TIERS_BOTH, .flags = RETAINED_MANUAL
    };
    struct change change = { .type = RECORD_MEMBER, .tiers = TIERS_BOTH, .seq = 1 };
    struct store_txn txn;

    assert_true(uuid_parse(slice_of_text(text), change.id));
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        change.value[tier] = slice_of(value, sizeof value);
    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    assert_ok(store_new_generation(&txn, &kept.generation));
    assert_ok(store_put_row(&txn, kept.generation, &change));
    assert_ok(store_put_retained(&txn, &kept));
    assert_ok(store_commit_turn(&txn));
    hq->node->retained->any = true;
}

/* The files were copied without what was deleted, but a kept state still has the row: to say
 * that nothing is left would be a lie, until that state is gone, too. */
static void test_a_kept_state_holds_the_statement_back(void **state)
{
    struct hq *hq = *state;
    char ids[1][UUID_TEXT_SIZE];

    put_many(hq, 1, NULL);
    ids_of(hq, 1, ids);
    keep_state_with(hq, ids[0]);
    for (int i = 0; i < 100 && hq->node->compaction->compactions == 0; i++) {
        monotonic_ms += 100;
        fake_clear();
        assert_false(is_done(ask_ok(hq, "members.erase", "id", ids[0], NULL, NULL)));
    }
    assert_int_equal(hq->node->compaction->compactions, 1);
    assert_ok(hq->node->compaction->status);
    assert_true(own(hq)->horizon != 0);
    assert_int_equal(purged_of(hq, "hq", "hq"), 0);
    (void)ask_ok(hq, "surplus.discard", NULL, NULL, NULL, NULL);
    erase_wholly(hq, ids[0]);
    assert_int_equal(purged_of(hq, "hq", "hq"), own(hq)->horizon);
}

/* --- while a compaction runs -------------------------------------------------------------- */

static void tick(struct hq *hq)
{
    monotonic_ms += 100;
    turns(hq, 1);
}

static struct slice erase(struct hq *hq, const char *id)
{
    fake_clear();
    return ask_ok(hq, "members.erase", "id", id, NULL, NULL);
}

static bool is_purged_here(struct slice report)
{
    return slice_is_text(mp_map_get(report, "purged_here"), "\xc3");
}

/* Erase the first of two members, and stop in the middle of the compaction. */
static void begin_compaction(struct hq *hq, char ids[2][UUID_TEXT_SIZE])
{
    hq->node->self->config.compact_slice_bytes = 1024;
    put_many(hq, 100, NULL);
    ids_of(hq, 2, ids);
    (void)erase(hq, ids[0]);
    for (int i = 0; i < 100 && hq->node->compaction->copy == NULL; i++)
        tick(hq);
    turns(hq, 10);
    assert_non_null(hq->node->compaction->copy);
}

static void await_compactions(struct hq *hq, uint64_t count)
{
    for (int i = 0; i < 1000 && hq->node->compaction->compactions < count; i++)
        tick(hq);
    assert_int_equal(hq->node->compaction->compactions, count);
    assert_ok(hq->node->compaction->status);
}

static void test_a_later_erasure_needs_the_next_compaction(void **state)
{
    struct hq *hq = *state;
    char ids[2][UUID_TEXT_SIZE];
    uint64_t seq;

    begin_compaction(hq, ids);
    assert_false(is_purged_here(erase(hq, ids[0])));
    seq = uint_of(erase(hq, ids[1]), "seq");
    await_compactions(hq, 1);
    assert_true(own(hq)->horizon >= seq);
    assert_true(is_done(erase(hq, ids[0])));
    assert_false(is_done(erase(hq, ids[1])));
    await_compactions(hq, 2);
    assert_true(is_done(erase(hq, ids[1])));
    assert_true(is_purged_here(erase(hq, ids[1])));
}

static void test_an_erasure_that_was_held_up_does_not_wait_a_day(void **state)
{
    struct hq *hq = *state;
    char ids[1][UUID_TEXT_SIZE];

    put_many(hq, 1, NULL);
    ids_of(hq, 1, ids);
    hq->node->horizon->at_ms = INT64_MAX; /* like a chapter that cannot reach HQ */
    (void)erase(hq, ids[0]);
    pass_days(hq, 22);
    hq->node->horizon->at_ms = 0;
    erase_wholly(hq, ids[0]);
}

/* A recovery finds an erasure below the horizon whose member is still in the history. */
static void test_a_backdated_erasure_cancels_the_confirmation(void **state)
{
    struct hq *hq = *state;
    char ids[2][UUID_TEXT_SIZE];

    begin_compaction(hq, ids);
    assert_non_null(turn_write(hq->node));
    assert_ok(erase_purge_again(hq->node));
    await_compactions(hq, 1);
    assert_int_equal(purged_of(hq, "hq", "hq"), 0);
    await_compactions(hq, 2);
    assert_int_equal(purged_of(hq, "hq", "hq"), own(hq)->horizon);
}

static void test_the_command_waits_for_its_own_compaction(void **state)
{
    struct hq *hq = *state;
    char ids[2][UUID_TEXT_SIZE];
    struct reply reply = { 0 };
    uint64_t request;

    begin_compaction(hq, ids);
    request = ask(hq, "compact", NULL, NULL, NULL, NULL);
    for (int i = 0; i < 1000 && !reply_to(request, &reply); i++)
        tick(hq);
    assert_true(reply.id == request && reply.code == OK);
    assert_int_equal(hq->node->compaction->compactions, 2);
}

static void test_a_compaction_ends_although_turns_are_dropped(void **state)
{
    struct hq *hq = *state;
    char ids[2][UUID_TEXT_SIZE];

    begin_compaction(hq, ids);
    for (int i = 0; i < 1000 && hq->node->compaction->copy != NULL; i++) {
        fake_clear();
        (void)ask(hq, "members.erase", "id", ids[1], NULL, NULL);
        drop_turn = true;
        tick(hq);
    }
    assert_int_equal(purged_of(hq, "hq", "hq"), own(hq)->horizon);
    restart(hq);
    (void)ask_ok(hq, "members.get", "id", ids[1], NULL, NULL);
}

static void test_a_backup_during_a_compaction(void **state)
{
    struct hq *hq = *state;
    struct place *elsewhere = place_new();
    char ids[2][UUID_TEXT_SIZE];
    struct reply reply = { 0 };
    char path[256];
    uint64_t request;

    begin_compaction(hq, ids);
    /* The fixture has no recovery key to encrypt to. */
    memcpy(hq->node->self->genesis.recovery_key, hq->node->self->genesis.sign_key, KEY_SIZE);
    (void)snprintf(path, sizeof path, "%s/backup", elsewhere->dir);
    request = ask(hq, "backup", "file", path, NULL, NULL);
    turns(hq, 2);
    hq->node->self->config.compact_slice_bytes = SIZE_MAX;
    for (int i = 0; i < 60000 && !reply_to(request, &reply); i++) {
        monotonic_ms++;
        turns(hq, 1);
        (void)usleep(1000);
    }
    assert_true(reply.id == request && reply.code == OK);
    await_compactions(hq, 1);
    (void)place_free(&(void *){ elsewhere });
}

static void test_long_rolls_and_queues_take_several_turns(void **state)
{
    enum { BLOCKS = 20, REVIEWS = 2500 };
    struct hq *hq = *state;
    struct roll_block block = { .places[0].kind = KIND_INDIVIDUAL };
    struct review review = { .time_s = (uint64_t)wall_ms / 1000, .has_member = true };
    char ids[1][UUID_TEXT_SIZE];
    char text[META_NAME_SIZE];
    struct slice last;

    put_many(hq, 1, NULL);
    ids_of(hq, 1, ids);
    assert_true(uuid_parse(slice_of_text(ids[0]), review.member));
    memcpy(block.places[0].id, review.member, ID_SIZE);
    review.reason = slice_of_text("similar");
    for (int i = 0; i < REVIEWS; i++) {
        (void)snprintf(text, sizeof text, "\x81\xa4name\xa4%04d", i);
        review.fields = slice_of_text(text);
        assert_ok(reviews_add(hq->node, &review));
    }
    for (int i = 0; i < BLOCKS; i++) {
        (void)snprintf(text, sizeof text, META_ROLL "2024-01-01.%08d", i);
        assert_ok(checked_put(turn_write(hq->node), text,
                              slice_of(&block, HASH_SIZE + sizeof block.places[0])));
    }
    (void)erase(hq, ids[0]);
    turns(hq, 5);
    assert_ok(reviews_next(turn_read(hq->node), NULL, &review));
    erase_wholly(hq, ids[0]);
    assert_status(reviews_next(turn_read(hq->node), NULL, &review), NOT_FOUND);
    assert_ok(checked_get(turn_read(hq->node), text, &last));
    assert_null(memmem(last.data, last.size, block.places[0].id, ID_SIZE));
}

/* The history takes several turns to check, and every turn brings another erasure. */
static void test_erasures_end_while_more_keep_coming(void **state)
{
    struct hq *hq = *state;
    char ids[50][UUID_TEXT_SIZE];
    uint64_t seqs[50];
    size_t confirmed = 0;

    put_many(hq, 3000, NULL);
    ids_of(hq, 50, ids);
    for (size_t i = 0; i < 50; i++) {
        monotonic_ms += 250;
        seqs[i] = uint_of(erase(hq, ids[i]), "seq");
        assert_true(hq->node->erased->purge_from != 0);
        while (confirmed < i && seqs[confirmed] <= purged_of(hq, "hq", "hq"))
            assert_int_equal(history_about(hq, ids[confirmed++]), 0);
    }
    assert_true(confirmed >= 25 && hq->node->compaction->compactions < confirmed / 2);
    assert_true(is_done(erase(hq, ids[0])));
    restart(hq);
    erase_wholly(hq, ids[49]);
}

static void test_expired_tombstones_wait_for_the_daily_compaction(void **state)
{
    struct hq *hq = *state;
    char ids[2][UUID_TEXT_SIZE];

    put_many(hq, 2, NULL);
    ids_of(hq, 2, ids);
    remove_one_member(hq, ids[0]);
    for (int i = 0; i < 2 * REMOVALS_KEPT_DAYS && own(hq)->horizon == 0; i++)
        pass_days(hq, 1);
    assert_true(own(hq)->horizon != 0);
    assert_false(purge_is_pending(hq->node));
    restart(hq);
    for (int i = 0; i < 100; i++)
        tick(hq);
    assert_int_equal(purged_of(hq, "hq", "hq"), 0);
    pass_days(hq, 1);
    await_compactions(hq, 1);
    assert_int_equal(purged_of(hq, "hq", "hq"), own(hq)->horizon);
    erase_wholly(hq, ids[1]); /* an erasure does not wait */
    pass_days(hq, 3);
    assert_int_equal(hq->node->compaction->compactions, 2);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, hq_new, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_removals_are_forgotten_by_age, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_an_erasure_is_resumed_after_a_restart, hq_new,
                                        hq_free),
        cmocka_unit_test_setup_teardown(test_a_former_address_is_known_again, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_who_was_removed_before, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_what_others_may_say, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_a_kept_state_holds_the_statement_back, hq_new,
                                        hq_free),
        cmocka_unit_test_setup_teardown(test_a_dropped_turn_erases_nobody, hq_new, hq_free),
        TEST(test_a_later_erasure_needs_the_next_compaction),
        TEST(test_a_backdated_erasure_cancels_the_confirmation),
        TEST(test_the_command_waits_for_its_own_compaction),
        TEST(test_a_compaction_ends_although_turns_are_dropped),
        TEST(test_a_backup_during_a_compaction),
        TEST(test_long_rolls_and_queues_take_several_turns),
        TEST(test_an_erasure_that_was_held_up_does_not_wait_a_day),
        TEST(test_erasures_end_while_more_keep_coming),
        TEST(test_expired_tombstones_wait_for_the_daily_compaction),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* resume_test.c - Test which staged rows a fetch request continues (R12.14, R12.18). */
#include "tests/store/node_fixture.h"

#include "daemon/erasure/purge.h"
#include "daemon/sync/resume.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"

static const uint8_t honest[KEY_SIZE] = { 1 };
static const uint8_t liar[KEY_SIZE] = { 2 };
static const uint8_t third[KEY_SIZE] = { 3 };

static void stage(struct hq *hq, const uint8_t key[KEY_SIZE], uint64_t epoch, uint64_t since,
                  uint64_t reached)
{
    struct store_staging staging = { .origin = "fr",
                                     .tiers = TIERS_FEDERATION,
                                     .epoch = epoch,
                                     .since = since,
                                     .base = 1000,
                                     .reached = reached };
    struct store_txn *txn = turn_write(hq->node);

    memcpy(staging.peer, key, KEY_SIZE);
    assert_ok(store_new_generation(txn, &staging.generation));
    assert_ok(store_put_staging(txn, &staging));
    turns(hq, 1);
}

/* Return the `since` that is sent to that peer by a node that stands at (epoch, since). */
static uint64_t asked_since(struct hq *hq, const uint8_t key[KEY_SIZE], bool apart,
                            uint64_t epoch, uint64_t since)
{
    struct wire_want want = {
        .origin = "fr", .tiers = TIERS_FEDERATION, .epoch = epoch, .since = since
    };

    assert_ok(resume_want(hq->node, key, apart, &want));
    turns(hq, 1);
    return want.since;
}

static void test_every_kind_of_answer_resumes(void **state)
{
    static const struct {
        uint64_t staged_epoch, staged_since, epoch, since, expected;
    } cases[] = {
        { 1, 0, 0, 0, 500 },     /* a snapshot */
        { 1, 70, 1, 70, 500 },   /* a delta */
        { 1, 0, 1, 70, 500 },    /* a snapshot instead of a delta */
        { 2, 0, 1, 2000, 500 },  /* the same in a new epoch */
        { 2, 70, 1, 70, 500 },   /* a delta into the next epoch */
        { 1, 70, 0, 0, 0 },      /* a delta, but a snapshot is needed */
        { 1, 70, 1, 60, 60 },    /* a delta that leaves a gap */
        { 1, 70, 2, 70, 70 },    /* a delta of a former epoch */
        { 1, 0, 1, 1000, 1000 }, /* a snapshot that brings nothing new */
    };
    struct hq *hq = *state;

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        stage(hq, honest, cases[i].staged_epoch, cases[i].staged_since, 500);
        assert_int_equal(asked_since(hq, honest, false, cases[i].epoch, cases[i].since),
                         cases[i].expected);
    }
}

static void test_only_trusted_rows_are_continued_by_others(void **state)
{
    struct hq *hq = *state;
    const uint8_t *of_hq = hq->node->self->identity.curve_public;

    stage(hq, liar, 1, 0, 500);
    assert_int_equal(asked_since(hq, honest, false, 0, 0), 0);
    stage(hq, of_hq, 1, 0, 500);
    assert_int_equal(asked_since(hq, honest, false, 0, 0), 500);
    assert_int_equal(asked_since(hq, liar, true, 0, 0), 0);
}

static void test_an_outrun_fetch_peer_keeps_its_rows(void **state)
{
    struct hq *hq = *state;

    stage(hq, honest, 1, 0, 500);
    assert_int_equal(asked_since(hq, liar, true, 0, 0), 0);
    stage(hq, liar, 1, 0, 7);
    assert_int_equal(asked_since(hq, liar, true, 0, 0), 7);
    assert_int_equal(asked_since(hq, honest, true, 0, 0), 500);
    assert_int_equal(asked_since(hq, liar, true, 0, 0), 7);
    assert_int_equal(asked_since(hq, honest, true, 0, 0), 500);
    /* A second trial must not cost the fetch peer its rows, nor must a restart during it. */
    assert_int_equal(asked_since(hq, third, true, 0, 0), 0);
    stage(hq, third, 1, 0, 9);
    assert_int_equal(asked_since(hq, honest, false, 0, 0), 500);
    assert_int_equal(asked_since(hq, liar, true, 0, 0), 0);
    assert_ok(resume_drop_aside(hq->node, "fr"));
    assert_int_equal(asked_since(hq, honest, true, 0, 0), 0);
}

static void test_a_purge_spares_an_interrupted_fetch(void **state)
{
    struct hq *hq = *state;
    struct node_feed *feed = hq->node->feeds->list[feeds_make(hq->node, "fr")];

    stage(hq, honest, 1, 0, 500);
    feed->replica.tier[TIER_FEDERATION].fetch_peer =
        (struct fetch_peer){ .peer = 1, .keeps = true };
    purge_compact_now(hq->node);
    turns(hq, 3);
    assert_int_equal(asked_since(hq, honest, false, 0, 0), 500);
    /* The rows may hold a person who was erased from that very feed. */
    feed->stored.tier[TIER_FEDERATION].generation = 99;
    feed->stored.tier[TIER_FEDERATION].horizon = 5;
    feed->replica.feed.tier[TIER_FEDERATION].seq = 5;
    purge_compact_now(hq->node);
    turns(hq, 3);
    assert_int_equal(asked_since(hq, honest, false, 0, 0), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, hq_new, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_every_kind_of_answer_resumes),
        TEST(test_only_trusted_rows_are_continued_by_others),
        TEST(test_an_outrun_fetch_peer_keeps_its_rows),
        TEST(test_a_purge_spares_an_interrupted_fetch),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* fetch_progress_test.c - Test that a fetch excuses a lag only while it gets further. */
#include "tests/store/known_fixture.h"

#include "daemon/sync/fetch_progress.h"
#include "daemon/turn/feeds.h"

#define ROWS 1000

/* Let the chapter send the start of its feed, up to `seq`, and then lose the connection. */
static void receive_until_cut(struct hq *hq, uint64_t seq)
{
    struct node *node = hq->node;
    const uint32_t feed = feeds_find(node, "fr");
    const uint32_t peer = feeds_make_peer(node, "fr");
    struct replica_effects wants;

    node->feeds->peers[peer]->up = true;
    feeds_tell(node, &(struct replica_input){ .kind = INPUT_GAP,
                                              .peer = peer,
                                              .feed = feed,
                                              .tiers = TIERS_BOTH,
                                              .epoch = 1,
                                              .seq = ROWS });
    feeds_plan(node, &wants);
    assert_int_equal(wants.count, 1);
    feeds_tell(node, &(struct replica_input){ .kind = INPUT_CHUNK,
                                              .request = wants.list[0].request,
                                              .base = ROWS,
                                              .seq = seq });
    node->turn->counters.chunks_received++;
    fetch_progress_turn(node);
    node->feeds->peers[peer]->up = false;
    feeds_tell(node, &(struct replica_input){ .kind = INPUT_PEER_DOWN, .peer = peer });
}

/* The chapter itself has never been heard, so `wait` gives up on it unless changes arrive. */
static void assert_arriving(struct hq *hq, bool expected)
{
    static const uint8_t at_once[] = "\x81\xaatimeout_ms\x00";
    const struct slice feed =
        element_of(ask_ok(hq, "status", "chapter", "fr", NULL, NULL), "feeds", 0);
    struct reply waited;

    assert_int_equal(mp_map_get(feed, "arriving").data[0] == 0xc3, expected);
    waited = answer_to(hq, ask_raw(hq, "wait", slice_of(at_once, sizeof at_once - 1)));
    assert_int_equal(waited.code, OK);
    assert_int_equal(length_of(waited.result, "away"), !expected);
}

static int with_chapter(void **state)
{
    struct hq *hq;

    (void)hq_new(state);
    hq = *state;
    enrol(hq, "fr", CHAPTER_ENROLLED);
    monotonic_ms += 600000;
    turns(hq, 3);
    return 0;
}

static void test_a_transfer_that_keeps_starting_over_is_stuck(void **state)
{
    struct hq *hq = *state;

    assert_arriving(hq, false);
    receive_until_cut(hq, 100);
    assert_arriving(hq, true);
    monotonic_ms += 15000;
    receive_until_cut(hq, 100);
    assert_arriving(hq, true);
    monotonic_ms += 15000;
    receive_until_cut(hq, 100);
    assert_arriving(hq, false);
    receive_until_cut(hq, 101);
    assert_arriving(hq, true);
}

static void test_a_slow_transfer_is_stuck_later(void **state)
{
    struct hq *hq = *state;

    pace_set(&hq->node->feeds->peers[feeds_make_peer(hq->node, "fr")]->pace, 20000, 10000);
    receive_until_cut(hq, 100);
    monotonic_ms += 120000;
    assert_arriving(hq, true);
    monotonic_ms += 60000;
    assert_arriving(hq, false);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, with_chapter, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_transfer_that_keeps_starting_over_is_stuck),
        TEST(test_a_slow_transfer_is_stuck_later),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* quiet_test.c - Check how long a chapter waits for HQ before it turns to its neighbors.
 * The fixture's HQ stands in for that chapter. */
#include "daemon/sync/broadcast_tree.h"
#include "daemon/sync/quiet.h"
#include "daemon/turn/feeds.h"
#include "tests/store/peer_fixture.h"

#define FEEDS 20
#define SLOW_BYTES_PER_S 2000

/* The chapter has heard HQ before. After a cut, only its neighbor is back. */
static int after_a_cut(void **state)
{
    struct hq *hq;
    char code[CODE_SIZE];

    (void)hq_new(state);
    hq = *state;
    for (int i = 1; i < FEEDS; i++) {
        (void)snprintf(code, sizeof code, "c%c", 'a' + i);
        (void)enrol(hq, code);
    }
    quiet_note_confirmations(hq->node);
    hq->node->feeds->peers[feeds_make_peer(hq->node, "cb")]->up = true;
    return 0;
}

static void measure(struct hq *hq, const char *code, uint64_t bytes_per_s)
{
    struct pace *pace = &hq->node->feeds->peers[feeds_make_peer(hq->node, code)]->pace;

    pace->round_trip_ms = 600;
    pace_set(pace, 10 * bytes_per_s, 10000);
}

/* Let time pass, and check whether the chapter asks its neighbor for heartbeats. */
static void assert_lost_after(struct hq *hq, int64_t after_ms, bool expected)
{
    struct node *node = hq->node;

    monotonic_ms += after_ms;
    turns(hq, 1);
    node->self->is_hq = false;
    quiet_turn(node);
    broadcast_tree_turn(node);
    node->self->is_hq = true;
    assert_int_equal(node->quiet->hq_lost, expected);
    assert_true(quiet_next_ms(node) > monotonic_ms);
    assert_true(broadcast_tree_next_ms(node) >= monotonic_ms);
}

static bool subscribes_at_neighbors(struct hq *hq)
{
    return !hq->node->broadcast_tree->of[feeds_find(hq->node, "cc")].pruned;
}

static void a_slow_line_waits_as_long_as_the_heartbeats_would_take(void **state)
{
    measure(*state, "cb", SLOW_BYTES_PER_S);
    assert_lost_after(*state, 0, false);
    assert_lost_after(*state, 20000, false);
    assert_false(subscribes_at_neighbors(*state));
    assert_lost_after(*state, 500, true);
    assert_true(subscribes_at_neighbors(*state));
    assert_lost_after(*state, 500, true);
    assert_true(subscribes_at_neighbors(*state));
}

static void the_slowest_line_waits_a_minute(void **state)
{
    measure(*state, "cb", 1);
    assert_lost_after(*state, 0, false);
    assert_lost_after(*state, 60000, false);
    assert_lost_after(*state, 500, true);
}

static void one_slow_peer_does_not_make_the_line_slow(void **state)
{
    measure(*state, "cb", SLOW_BYTES_PER_S);
    measure(*state, "cc", 50 * SLOW_BYTES_PER_S);
    assert_lost_after(*state, 0, false);
    assert_true(subscribes_at_neighbors(*state));
    assert_lost_after(*state, 500, true);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, after_a_cut, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_slow_line_waits_as_long_as_the_heartbeats_would_take),
        TEST(the_slowest_line_waits_a_minute),
        TEST(one_slow_peer_does_not_make_the_line_slow),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

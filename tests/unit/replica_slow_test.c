/* SPDX-License-Identifier: MPL-2.0 */
/* replica_slow_test.c - Test the fetch planner with slow links, cuts and peers that trickle. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/core/replica.h"

#define NODES 20 /* node i is the origin of feed i */
#define HQ 0
#define STEP_MS 250
#define SLOW_MS 600 /* round trips */
#define FAST_MS 1
#define ROWS 28000

struct world {
    struct replica replica;
    struct replica_feed feeds[NODES], *feed_pointers[NODES];
    struct replica_peer peers[NODES], *peer_pointers[NODES];
    int64_t now;
    uint64_t speed[NODES]; /* bytes per second that arrive without completing a message */
    size_t wants;          /* sent so far */
    struct replica_effect last;
};

static int set_up(void **state)
{
    struct world *w = calloc(1, sizeof *w);

    assert_non_null(w);
    w->replica = (struct replica){ .feeds = w->feed_pointers,
                                   .feed_count = NODES,
                                   .peers = w->peer_pointers,
                                   .peer_count = NODES,
                                   .random_state = 7 };
    w->now = 1000;
    for (int i = 0; i < NODES; i++) {
        (void)snprintf(w->peers[i].code, CODE_SIZE, i == HQ ? "hq" : "c%d", i);
        feed_init(&w->feeds[i].feed, w->peers[i].code);
        w->feeds[i].followed[TIER_FEDERATION] = w->feeds[i].fetchable = true;
        w->feed_pointers[i] = &w->feeds[i];
        w->peer_pointers[i] = &w->peers[i];
    }
    *state = w;
    return 0;
}

static int tear_down(void **state)
{
    free(*state);
    return 0;
}

static void tell(struct world *w, struct replica_input input)
{
    struct replica_effects effects = { 0 };

    replica_step(&w->replica, &input, w->now, &effects);
    w->wants += effects.count;
    if (effects.count != 0)
        w->last = effects.list[effects.count - 1];
}

static void traffic(struct world *w, uint32_t peer, struct replica_input sample)
{
    sample.kind = INPUT_TRAFFIC;
    sample.peer = peer;
    sample.round_trip_ms = w->peers[peer].pace.round_trip_ms;
    tell(w, sample);
}

static void pass(struct world *w, int64_t ms)
{
    for (const int64_t end = w->now + ms; w->now < end;) {
        w->now += STEP_MS;
        for (uint32_t i = 0; i < NODES; i++)
            traffic(w, i, (struct replica_input){ .bytes = w->speed[i] * STEP_MS / 1000 });
        tell(w, (struct replica_input){ .kind = INPUT_TICK });
    }
}

static void connect_peer(struct world *w, uint32_t peer, int64_t round_trip_ms, uint64_t speed)
{
    w->peers[peer].up = true;
    w->peers[peer].pace.round_trip_ms = round_trip_ms;
    w->speed[peer] = speed;
}

static void cut(struct world *w, uint32_t peer)
{
    w->peers[peer].up = false;
    tell(w, (struct replica_input){ .kind = INPUT_PEER_DOWN, .peer = peer });
}

static struct replica_input claim_of(uint32_t peer, uint32_t feed, uint64_t seq)
{
    return (struct replica_input){ .kind = INPUT_CLAIM,
                                   .peer = peer,
                                   .feed = feed,
                                   .tiers = peer == feed ? TIERS_BOTH : TIERS_FEDERATION,
                                   .epoch = 1,
                                   .seq = seq };
}

static void claim(struct world *w, uint32_t peer, uint32_t feed, uint64_t seq)
{
    tell(w, claim_of(peer, feed, seq));
}

static struct replica_pull *pull_of(struct world *w, uint32_t feed)
{
    return &w->feeds[feed].pull[TIER_FEDERATION];
}

static bool is_asked(struct world *w, uint32_t peer, uint32_t feed)
{
    return pull_of(w, feed)->active && pull_of(w, feed)->peer == peer;
}

static void chunk(struct world *w, uint32_t feed, uint64_t seq, bool last)
{
    const uint64_t request = pull_of(w, feed)->request;

    tell(w, (struct replica_input){ .kind = INPUT_CHUNK,
                                    .request = request,
                                    .base = ROWS,
                                    .seq = seq,
                                    .finished = last });
    if (last)
        tell(w, (struct replica_input){ .kind = INPUT_ENDED, .request = request });
}

/* --- timeouts ----------------------------------------------------------------------------- */

/* Behind a proxy, the round trip says nothing about the line. */
static void test_bytes_of_a_large_chunk_are_progress(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, FAST_MS, 2000);
    claim(w, HQ, 1, ROWS);
    claim(w, HQ, 2, ROWS);
    pass(w, 300000);
    assert_int_equal(w->wants, 2);
    assert_in_range(pace_measured(&w->peers[HQ].pace), 1900, 2100);
    w->speed[HQ] = 0;
    pass(w, WANT_TIMEOUT_MS + 1000);
    assert_true(w->peers[HQ].silent);
}

static void test_other_messages_are_no_progress(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, SLOW_MS, 0);
    claim(w, HQ, 1, ROWS);
    for (int i = 0; i < 6 && !w->peers[HQ].silent; i++) {
        w->speed[HQ] = 8000;
        pass(w, 2000);
        traffic(w, HQ, (struct replica_input){ .bytes = 1000, .finished = true });
        w->speed[HQ] = 0;
        pass(w, 4000);
    }
    assert_true(w->peers[HQ].silent);
}

static void test_a_request_waits_behind_others(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, FAST_MS, 0);
    claim(w, HQ, 1, ROWS);
    claim(w, HQ, 2, ROWS);
    for (uint64_t i = 1; i < 10; i++) {
        pass(w, 2000);
        chunk(w, 1, i, false);
    }
    assert_int_equal(w->wants, 2);
    /* Short answers to later requests show that the one for feed 2 was lost. */
    for (uint64_t i = 0; i < 6; i++) {
        chunk(w, 1, ROWS, true);
        pass(w, 2000);
    }
    assert_true(w->peers[HQ].pause[2][TIER_FEDERATION].failures > 0);
}

static void test_a_request_waits_behind_other_links_and_uploads(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, SLOW_MS, 8000);
    connect_peer(w, 2, SLOW_MS, 0);
    claim(w, HQ, 1, ROWS);
    claim(w, 2, 2, ROWS);
    pass(w, 70000);
    assert_int_equal(w->wants, 2);
    for (int i = 0; i < 60; i++) {
        traffic(w, 2, (struct replica_input){ .queued = true, .leaving = true });
        pass(w, 1000);
    }
    assert_int_equal(w->wants, 2);
    pass(w, 3000);
    assert_true(w->peers[2].silent);
}

/* --- how much is asked for ---------------------------------------------------------------- */

static void test_a_slow_peer_gets_few_large_requests_and_many_small(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, SLOW_MS, 8000);
    for (uint32_t feed = 0; feed < 6; feed++)
        claim(w, HQ, feed, ROWS);
    pass(w, 10000);
    assert_int_equal(w->wants, 2);
    assert_int_equal(w->last.credit, pace_credit(&w->peers[HQ].pace));
    for (uint32_t feed = 6; feed < NODES; feed++)
        claim(w, HQ, feed, 10);
    pass(w, STEP_MS);
    assert_int_equal(w->wants, PULLS_MAX);
}

static void test_credit_follows_the_speed(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, FAST_MS, 2000);
    claim(w, HQ, 1, ROWS);
    pass(w, 10000);
    chunk(w, 1, 10, false);
    assert_int_equal(replica_grant(&w->replica, pull_of(w, 1)), 0);
    w->speed[HQ] = 10000000;
    pass(w, 1000);
    chunk(w, 1, 20, false);
    assert_int_equal(replica_grant(&w->replica, pull_of(w, 1)), 2);
}

static void test_slow_chapters_leave_slots_for_fast_ones(void **state)
{
    struct world *w = *state;

    for (uint32_t i = 1; i < NODES - 1; i++) {
        connect_peer(w, i, SLOW_MS, 2000);
        claim(w, i, i, ROWS);
    }
    pass(w, STEP_MS);
    assert_int_equal(w->wants, PULLS_MAX);
    pass(w, 3 * WANT_TIMEOUT_MS);
    connect_peer(w, NODES - 1, FAST_MS, 0);
    claim(w, NODES - 1, NODES - 1, ROWS);
    pass(w, STEP_MS);
    assert_int_equal(w->wants, NODES - 1);
    for (uint32_t i = 1; i < NODES; i++)
        cut(w, i);
    assert_int_equal(w->replica.pulls + w->replica.lingering, 0);
}

static void test_hq_is_asked_before_a_slow_origin(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, SLOW_MS, 0);
    connect_peer(w, 1, SLOW_MS, 0);
    claim(w, 1, 1, ROWS);
    claim(w, HQ, 1, ROWS);
    pass(w, STEP_MS);
    assert_true(is_asked(w, HQ, 1));
}

static void test_the_hq_tier_does_not_go_ahead_alone(void **state)
{
    struct world *w = *state;

    w->feeds[1].followed[TIER_HQ] = true;
    connect_peer(w, 1, FAST_MS, 0);
    claim(w, 1, 1, ROWS);
    w->feeds[1].tier[TIER_FEDERATION].retry_at_ms = w->now + GAP_WAIT_MS;
    tell(w, (struct replica_input){ .kind = INPUT_TICK });
    pass(w, STEP_MS);
    assert_int_equal(w->wants, 1);
    assert_int_equal(w->last.tiers, TIERS_BOTH);
    /* Nor is it the peer's fault if this node has to put the request off. */
    tell(w, (struct replica_input){ .kind = INPUT_POSTPONED, .request = w->last.request });
    pass(w, RETRY_MS_MIN);
    assert_int_equal(w->wants, 2);
    assert_int_equal(w->feeds[1].tier[TIER_FEDERATION].failures, 0);
}

static void test_news_of_nothing_needs_no_plan(void **state)
{
    struct world *w = *state;
    const struct replica_input known = claim_of(1, 1, 5);
    const struct replica_input newer = claim_of(1, 1, 6);

    feed_advance(&w->feeds[1].feed, TIERS_FEDERATION, &(struct head){ .epoch = 1, .seq = 5 });
    tell(w, known);
    assert_false(replica_needs_tick(&w->replica, &known));
    tell(w, newer);
    assert_true(replica_needs_tick(&w->replica, &newer));
}

/* --- cuts --------------------------------------------------------------------------------- */

static void test_cuts_are_no_failures(void **state)
{
    struct world *w = *state;

    w->feeds[1].followed[TIER_HQ] = true;
    for (uint64_t i = 1; i <= 20; i++) {
        connect_peer(w, 1, SLOW_MS, 2000);
        claim(w, 1, 1, ROWS);
        pass(w, STEP_MS);
        assert_int_equal(w->wants, i);
        assert_int_equal(w->last.tiers, TIERS_BOTH);
        pass(w, 10000);
        if (i % 4 == 1)
            chunk(w, 1, 100 * i, false);
        if (i % 2 == 0)
            cut(w, 1);
        else
            tell(w, (struct replica_input){ .kind = INPUT_CUT, .peer = 1 });
    }
    assert_int_equal(w->feeds[1].tier[TIER_FEDERATION].failures, 0);
}

/* An older responder abandons an answer after 30 s without credit. */
static void test_an_abandoned_answer_is_resumed_at_once(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, SLOW_MS, 0);
    claim(w, HQ, 1, ROWS);
    pass(w, STEP_MS);
    chunk(w, 1, 100, false);
    pass(w, pace_patience_ms(&w->peers[HQ].pace));
    assert_int_equal(w->wants, 2);
    assert_false(w->peers[HQ].silent);
}

static void test_a_fetch_peer_is_awaited_for_a_while(void **state)
{
    struct world *w = *state;

    connect_peer(w, 2, SLOW_MS, 2000);
    claim(w, 2, 1, ROWS);
    pass(w, 100000);
    chunk(w, 1, 100, false);
    cut(w, 2);
    pass(w, 600000);
    connect_peer(w, HQ, SLOW_MS, 2000);
    claim(w, HQ, 1, ROWS);
    pass(w, 10000);
    connect_peer(w, 2, SLOW_MS, 2000);
    claim(w, 2, 1, ROWS);
    pass(w, STEP_MS);
    assert_true(is_asked(w, 2, 1));
    cut(w, 2);
    pass(w, FETCH_PEER_WAIT_MS_MAX);
    assert_true(is_asked(w, HQ, 1));
}

/* --- peers that trickle ------------------------------------------------------------------- */

/* Return how long it takes until that peer is asked for feed 1. Meanwhile, the peer that is
 * asked sends one tiny chunk a second. */
static int64_t time_until_asked(struct world *w, uint32_t peer)
{
    const int64_t began = w->now;

    while (!is_asked(w, peer, 1) && w->now - began < 3600000) {
        if (pull_of(w, 1)->active)
            chunk(w, 1, (uint64_t)w->now / 1000, false);
        pass(w, 1000);
    }
    return w->now - began;
}

static void test_the_only_fetch_peer_is_never_dropped(void **state)
{
    struct world *w = *state;

    connect_peer(w, 1, SLOW_MS, 600);
    connect_peer(w, HQ, FAST_MS, 0);
    claim(w, 1, 1, ROWS);
    assert_true(time_until_asked(w, HQ) >= 3600000);
    assert_int_equal(w->wants, 1);
}

static void test_peers_on_one_slow_line_are_only_tried(void **state)
{
    struct world *w = *state;
    int64_t tried_ms = 0;

    for (uint32_t peer = 0; peer < 4; peer++) {
        connect_peer(w, peer, SLOW_MS, 1000);
        claim(w, peer, 1, ROWS);
    }
    pass(w, FETCH_PEER_UNTRIED_MS);
    assert_int_equal(w->wants, 1);
    while (w->now < 1500000) {
        pass(w, STEP_MS);
        tried_ms += is_asked(w, HQ, 1) ? 0 : STEP_MS;
    }
    assert_int_equal(tried_ms, 2 * FETCH_PEER_TRIAL_MS);
    assert_int_equal(w->wants, 5);
    assert_true(w->last.apart);
}

/* Let peer 2 become the fetch peer of feed 1 before HQ offers it too. */
static void begin_with_a_chapter(struct world *w, uint64_t speed, uint64_t speed_of_hq)
{
    connect_peer(w, 2, SLOW_MS, speed);
    claim(w, 2, 1, ROWS);
    pass(w, STEP_MS);
    connect_peer(w, HQ, SLOW_MS, speed_of_hq);
    claim(w, HQ, 1, ROWS);
}

static void test_a_fetch_peer_that_leaves_the_line_idle_is_replaced(void **state)
{
    struct world *w = *state;

    begin_with_a_chapter(w, 3500, 8000);
    connect_peer(w, 3, SLOW_MS, 3500); /* an accomplice */
    claim(w, 3, 1, ROWS);
    assert_in_range(time_until_asked(w, HQ), FETCH_PEER_UNTRIED_MS,
                    FETCH_PEER_UNTRIED_MS + 2000);
    pass(w, 3 * FETCH_PEER_UNTRIED_MS);
    assert_true(is_asked(w, HQ, 1));
    assert_int_equal(w->wants, 2);
}

static void test_a_trial_ends_when_its_peer_fails(void **state)
{
    struct world *w = *state;

    begin_with_a_chapter(w, 2000, 8000);
    (void)time_until_asked(w, HQ);
    chunk(w, 1, 5, false);
    cut(w, HQ);
    pass(w, STEP_MS);
    assert_true(is_asked(w, 2, 1));
    assert_true(w->feeds[1].tier[TIER_FEDERATION].fetch_peer.reached > 5);
    connect_peer(w, HQ, SLOW_MS, 8000);
    claim(w, HQ, 1, ROWS);
    (void)time_until_asked(w, HQ);
    tell(w, (struct replica_input){ .kind = INPUT_FAILED, .request = w->last.request });
    pass(w, STEP_MS);
    assert_true(is_asked(w, 2, 1));
}

static void test_a_feed_that_waited_its_turn_is_not_tried_at_once(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, SLOW_MS, 2000);
    connect_peer(w, 2, SLOW_MS, 2000);
    for (uint32_t feed = 3; feed < 6; feed++)
        claim(w, HQ, feed, ROWS);
    claim(w, 2, 5, ROWS);
    pass(w, 2 * FETCH_PEER_UNTRIED_MS);
    chunk(w, 3, ROWS, true);
    feed_advance(&w->feeds[3].feed, TIERS_FEDERATION,
                 &(struct head){ .epoch = 1, .seq = ROWS });
    pass(w, FETCH_PEER_UNTRIED_MS / 2);
    assert_true(is_asked(w, HQ, 5));
    assert_int_equal(w->wants, 3);
}

static void test_tricklers_hand_over(void **state)
{
    struct world *w = *state;

    connect_peer(w, 1, FAST_MS, 0);
    connect_peer(w, 2, FAST_MS, 600);
    connect_peer(w, HQ, SLOW_MS, 8000);
    claim(w, 1, 1, ROWS);
    claim(w, 2, 1, ROWS);
    claim(w, HQ, 1, ROWS);
    assert_in_range(time_until_asked(w, 2), FETCH_PEER_TURN_MS, FETCH_PEER_TURN_MS + 2000);
    assert_true(w->last.apart);
    /* The second is not much slower than the link to HQ seems, so it takes a trial. */
    assert_true(time_until_asked(w, HQ) <= FETCH_PEER_UNTRIED_MS + 2000);
    assert_int_equal(w->wants, 3);
}

static void test_padding_does_not_pass_for_speed(void **state)
{
    struct world *w = *state;

    connect_peer(w, 1, FAST_MS, 100000);
    connect_peer(w, HQ, 10, 0);
    claim(w, 1, 1, UINT64_MAX);
    claim(w, HQ, 1, ROWS);
    assert_in_range(time_until_asked(w, HQ), FETCH_PEER_TURN_MS, 120000);
}

static void test_a_trickler_gains_nothing_by_cuts(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, FAST_MS, 0);
    claim(w, HQ, 1, ROWS);
    while (!is_asked(w, HQ, 1)) {
        assert_true(w->now < 2 * FETCH_PEER_TURN_MS);
        connect_peer(w, 1, FAST_MS, 0);
        claim(w, 1, 1, ROWS);
        pass(w, 2000);
        chunk(w, 1, (uint64_t)w->now, false);
        cut(w, 1);
        pass(w, 1000);
    }
    assert_true(w->wants > 3);
}

static void test_a_trickler_cannot_hold_feeds_that_wait_for_it(void **state)
{
    struct world *w = *state;

    connect_peer(w, HQ, FAST_MS, 600);
    connect_peer(w, 1, FAST_MS, 1000000);
    for (uint32_t feed = 2; feed < 2 + PULLS_MAX; feed++)
        claim(w, HQ, feed, ROWS);
    claim(w, HQ, NODES - 1, ROWS);
    claim(w, 1, NODES - 1, ROWS);
    pass(w, FETCH_PEER_TURN_MS + 2 * WANT_TIMEOUT_MS);
    assert_true(is_asked(w, 1, NODES - 1));
}

static void test_a_slow_origin_goes_on_with_the_hq_tier(void **state)
{
    struct world *w = *state;

    w->feeds[1].followed[TIER_HQ] = true;
    connect_peer(w, 1, SLOW_MS, 2000);
    connect_peer(w, 2, FAST_MS, 0);
    claim(w, 1, 1, ROWS);
    pass(w, 60000);
    claim(w, 2, 1, ROWS);
    assert_true(time_until_asked(w, 2) <= 2000);
    assert_true(w->feeds[1].pull[TIER_HQ].active);
    assert_int_equal(w->feeds[1].pull[TIER_HQ].tiers, TIERS_BOTH); /* as its rows are staged */
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_bytes_of_a_large_chunk_are_progress),
        TEST(test_other_messages_are_no_progress),
        TEST(test_a_request_waits_behind_others),
        TEST(test_a_request_waits_behind_other_links_and_uploads),
        TEST(test_a_slow_peer_gets_few_large_requests_and_many_small),
        TEST(test_credit_follows_the_speed),
        TEST(test_slow_chapters_leave_slots_for_fast_ones),
        TEST(test_hq_is_asked_before_a_slow_origin),
        TEST(test_the_hq_tier_does_not_go_ahead_alone),
        TEST(test_news_of_nothing_needs_no_plan),
        TEST(test_cuts_are_no_failures),
        TEST(test_an_abandoned_answer_is_resumed_at_once),
        TEST(test_a_fetch_peer_is_awaited_for_a_while),
        TEST(test_the_only_fetch_peer_is_never_dropped),
        TEST(test_peers_on_one_slow_line_are_only_tried),
        TEST(test_a_fetch_peer_that_leaves_the_line_idle_is_replaced),
        TEST(test_a_trial_ends_when_its_peer_fails),
        TEST(test_a_feed_that_waited_its_turn_is_not_tried_at_once),
        TEST(test_tricklers_hand_over),
        TEST(test_padding_does_not_pass_for_speed),
        TEST(test_a_trickler_gains_nothing_by_cuts),
        TEST(test_a_trickler_cannot_hold_feeds_that_wait_for_it),
        TEST(test_a_slow_origin_goes_on_with_the_hq_tier),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* summary_test.c - Check which summaries make a feed current at a chapter, and for how long.
 * The fixture's HQ stands in for that chapter. */
#include "daemon/io/clock.h"
#include "daemon/sync/patience.h"
#include "daemon/sync/summary.h"
#include "daemon/sync/vector.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "tests/store/peer_fixture.h"

#define STAMP_BASE_MS (INT64_C(1) << 40)
#define AGE_MS 30000

/* HQ's version vector: fr, hq and lu. It confirms fr and lu. */
static struct wire_hello_entry at_hq[3];
static const uint8_t fr_and_lu = 5;

static int as_chapter(void **state)
{
    struct hq *hq;

    (void)hq_new(state);
    hq = *state;
    (void)enrol(hq, "fr");
    (void)enrol(hq, "lu");
    for (uint32_t i = 0; i < 3; i++)
        if (i != hq->node->feeds->own)
            hq->node->feeds->list[i]->replica.feed.tier[TIER_FEDERATION] =
                (struct feed_mark){ .epoch = 1, .seq = 5 };
    hq->node->pending_work->vector_known = false;
    assert_int_equal(vector_of(hq->node)->count, 3);
    memcpy(at_hq, vector_of(hq->node)->entries, sizeof at_hq);
    hq->node->summary->stamp_base_ms = STAMP_BASE_MS;
    monotonic_ms += 10 * BEAT_FRESH_MS;
    return 0;
}

/* Deliver a summary that lists the first `changed` entries and was sent delay_ms ago. */
static void deliver(struct hq *hq, const char *peer, size_t changed, int64_t delay_ms)
{
    struct link link = { .peer = feeds_make_peer(hq->node, peer),
                         .dialled = true,
                         .greeted = true };
    struct wire_summary summary = { .stamp_ms =
                                        (uint64_t)(STAMP_BASE_MS + clock_boot_ms() - delay_ms),
                                    .group_count = 1,
                                    .groups = { { AGE_MS, { &fr_and_lu, 1 } } } };
    struct mp_writer writer;
    uint8_t bytes[512];

    wire_vector_hash(at_hq, 3, summary.hash);
    mp_writer_init(&writer, bytes, sizeof bytes);
    wire_write_summary_begin(&writer, &summary, changed);
    for (size_t i = 0; i < changed; i++)
        wire_write_entry(&writer, &at_hq[i]);
    wire_write_summary_end(&writer, &summary);
    hq->node->self->is_hq = false;
    summary_on_message(hq->node, &link, mp_writer_bytes(&writer));
    hq->node->self->is_hq = true;
    assert_int_equal(hq->node->turn->counters.messages_malformed, 0);
}

static enum feed_state state_after(struct hq *hq, const char *origin, int64_t after_ms)
{
    return freshness_state(&hq->node->feeds->list[feeds_find(hq->node, origin)]->replica,
                           &hq->node->feeds->hq_beats, false, monotonic_ms + after_ms);
}

static void age_and_delay_count_toward_the_90_seconds(void **state)
{
    const int64_t delay_ms = 20000;
    const int64_t left_ms = BEAT_FRESH_MS - AGE_MS - delay_ms;

    deliver(*state, "hq", 0, delay_ms);
    assert_int_equal(state_after(*state, "fr", left_ms - 1000), STATE_CURRENT);
    assert_int_equal(state_after(*state, "fr", left_ms), STATE_STALE);
}

static void only_hq_confirms(void **state)
{
    deliver(*state, "lu", 0, 0);
    assert_int_equal(state_after(*state, "fr", 0), STATE_STALE);
}

static void a_summary_for_another_run_confirms_nothing(void **state)
{
    deliver(*state, "hq", 0, -STAMP_BASE_MS);
    assert_int_equal(state_after(*state, "fr", 0), STATE_STALE);
}

static void a_summary_about_unknown_heads_confirms_nothing(void **state)
{
    at_hq[0].seq++;
    deliver(*state, "hq", 0, 0);
    assert_int_equal(state_after(*state, "fr", 0), STATE_STALE);
    assert_int_equal(state_after(*state, "lu", 0), STATE_STALE);
}

static void one_feed_that_is_behind_leaves_the_others_current(void **state)
{
    at_hq[0].seq++;
    deliver(*state, "hq", 1, 0);
    monotonic_ms += BEAT_FRESH_MS;
    deliver(*state, "hq", 0, 0);
    assert_int_equal(state_after(*state, "fr", 0), STATE_BEHIND);
    assert_int_equal(state_after(*state, "lu", 0), STATE_CURRENT);
}

/* Check whether differing hashes call for a full hello on a link that came up after_ms ago. */
static bool needs_hello(struct hq *hq, const char *peer, bool dialled, int64_t after_ms)
{
    struct link link = { .peer = feeds_make_peer(hq->node, peer),
                         .dialled = dialled,
                         .since_ms = monotonic_ms,
                         .hello_sent_ms = dialled ? monotonic_ms : 0,
                         .summary.pause_ms = HELLO_RETRY_MS };

    monotonic_ms += after_ms;
    return summary_needs_hello(hq->node, &link);
}

static void a_hello_gets_time_to_cross_a_slow_link(void **state)
{
    struct hq *hq = *state;

    pace_set(&hq->node->feeds->peers[feeds_make_peer(hq->node, "fr")]->pace, 20000, 10000);
    assert_true(needs_hello(hq, "lu", true, HELLO_RETRY_MS));
    assert_false(needs_hello(hq, "fr", true, HELLO_RETRY_MS));
    assert_true(needs_hello(hq, "fr", true, HELLO_RETRY_MS + PATIENCE_EXTRA_MS_MAX));
    assert_true(needs_hello(hq, "lu", false, VECTOR_INTERVAL_MS));
    assert_false(needs_hello(hq, "fr", false, VECTOR_INTERVAL_MS));
    assert_true(needs_hello(hq, "fr", false, VECTOR_INTERVAL_MS + PATIENCE_EXTRA_MS_MAX));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, as_chapter, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(age_and_delay_count_toward_the_90_seconds),
        TEST(only_hq_confirms),
        TEST(a_summary_for_another_run_confirms_nothing),
        TEST(a_summary_about_unknown_heads_confirms_nothing),
        TEST(one_feed_that_is_behind_leaves_the_others_current),
        TEST(a_hello_gets_time_to_cross_a_slow_link),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

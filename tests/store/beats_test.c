/* SPDX-License-Identifier: MPL-2.0 */
/* beats_test.c - at a chapter: when its own beat is due, and which beats of others wait with
 * their signatures until somebody looks.  The fixture's HQ stands in for that chapter. */
#include "daemon/sync/beats.h"
#include "daemon/sync/broadcast_tree.h"
#include "daemon/sync/hello.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "tests/store/peer_fixture.h"

static struct enrolled_peer fr;
static struct enrolled_peer lu;
static struct node_feed *feed; /* of fr */
static struct beat beat;

/* A later beat of fr by way of that peer; how many signatures were checked for it. */
static uint64_t hand_over(struct hq *hq, const char *peer, const struct sign_key *key)
{
    const uint64_t before = hq->node->turn->counters.signatures_checked;
    struct link link = { .peer = feeds_make_peer(hq->node, peer) };
    uint8_t bytes[2 * SIGNED_BEAT_SIZE_MAX];
    struct signed_beat envelope;
    struct mp_writer writer;

    monotonic_ms += BEAT_INTERVAL_MS;
    beat.counter++;
    beat_sign(&beat, key, &envelope);
    mp_writer_init(&writer, bytes, sizeof bytes);
    wire_write_beat(&writer, slice_of(envelope.bytes, envelope.size));
    beats_on_message(hq->node, &link, mp_writer_bytes(&writer));
    return hq->node->turn->counters.signatures_checked - before;
}

static int with_first_beat(void **state)
{
    struct hq *hq;

    (void)hq_new(state);
    hq = *state;
    fr = enrol(hq, "fr");
    lu = enrol(hq, "lu");
    feed = hq->node->feeds->list[feeds_find(hq->node, "fr")];
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        feed->replica.feed.tier[tier] = (struct feed_mark){ .epoch = 2, .seq = 5 };
    beat = (struct beat){ .origin = "fr", .epoch = 2, .seq = 5, .boot = 1 };
    memcpy(beat.federation, hq->node->self->federation, HASH_SIZE);
    assert_int_equal(hand_over(hq, "hq", &fr.key), 1);
    return 0;
}

static int64_t parent_until_ms(struct hq *hq)
{
    return hq->node->broadcast_tree->of[feeds_find(hq->node, "fr")].until_ms;
}

static void the_newest_is_checked_when_somebody_asks(void **state)
{
    struct hq *hq = *state;
    int64_t came_ms;

    for (int i = 0; i < 5; i++)
        assert_int_equal(hand_over(hq, "hq", &fr.key), 0);
    came_ms = monotonic_ms;
    assert_true(parent_until_ms(hq) > came_ms + BEAT_INTERVAL_MS);
    assert_int_equal(feed->replica.beat.counter, 1);
    monotonic_ms += 7000;
    (void)ask_ok(hq, "counts", NULL, NULL, NULL, NULL);
    assert_int_equal(feed->replica.beat.counter, 6);
    assert_int_equal(feed->replica.beat_at_ms, came_ms);
}

static void a_hello_has_the_newest(void **state)
{
    struct hq *hq = *state;

    assert_int_equal(hand_over(hq, "hq", &fr.key), 0);
    hello_send(hq->node, &(struct link){ .handle = NODE_LINK,
                                         .greeted = true,
                                         .summary.peer_flags = WIRE_NEEDS_BEATS });
    assert_int_equal(feed->replica.beat.counter, 2);
}

static void a_forged_one_is_never_shown(void **state)
{
    struct hq *hq = *state;

    assert_int_equal(hand_over(hq, "hq", &lu.key), 0);
    (void)ask_ok(hq, "counts", NULL, NULL, NULL, NULL);
    assert_int_equal(feed->replica.beat.counter, 1);
    assert_int_equal(feed->refused, 1);
    assert_int_equal(parent_until_ms(hq), 0);
}

static void one_that_is_repeated_becomes_no_younger(void **state)
{
    struct hq *hq = *state;
    int64_t came_ms;

    assert_int_equal(hand_over(hq, "hq", &fr.key), 0);
    came_ms = monotonic_ms;
    beat.counter--;
    assert_int_equal(hand_over(hq, "hq", &fr.key), 1);
    assert_int_equal(feed->replica.beat_at_ms, came_ms);
}

static void news_and_what_others_need_do_not_wait(void **state)
{
    struct hq *hq = *state;

    assert_int_equal(hand_over(hq, "lu", &fr.key), 1);
    beat.boot++;
    assert_int_equal(hand_over(hq, "hq", &fr.key), 1);
    hq->node->links->list[0].one_port = true;
    hq->node->links->count = 1;
    assert_int_equal(hand_over(hq, "hq", &fr.key), 1);
    hq->node->links->count = 0;
    beat.head_hash[0] = 1;
    assert_int_equal(hand_over(hq, "hq", &fr.key), 1);
    beat.head_hash[0] = 0;
    beat.seq++;
    assert_int_equal(hand_over(hq, "hq", &fr.key), 1);
}

/* R15.1: else it would send one just before that of HQ, and another in answer. */
static void a_chapter_is_due_after_hq(void **state)
{
    struct hq *hq = *state;

    beats_send_own(hq->node);
    assert_int_equal(hq->node->pending_work->beat_at_ms - monotonic_ms, BEAT_INTERVAL_MS);
    hq->node->self->is_hq = false;
    beats_send_own(hq->node);
    assert_in_range(hq->node->pending_work->beat_at_ms - monotonic_ms, BEAT_INTERVAL_MS + 500,
                    BEAT_INTERVAL_MS + 1000);
}

/* R15.9: A chapter could hold HQ's answer to its hello back, and pass it on much later. */
static void a_greeting_counts_only_from_hq(void **state)
{
    struct hq *hq = *state;
    struct replica_feed *of_hq = &feeds_own(hq->node)->replica;

    beat = (struct beat){ .origin = "hq",
                          .epoch = feeds_own_mark(hq->node)->epoch,
                          .seq = feeds_own_mark(hq->node)->seq,
                          .boot = UINT64_C(1) << 40,
                          .counter = 8,
                          .hq_boot = UINT64_C(1) << 40,
                          .hq_counter = 7 };
    memcpy(beat.federation, hq->node->self->federation, HASH_SIZE);
    of_hq->own = false;
    (void)hand_over(hq, "lu", &hq->node->self->identity.sign);
    assert_int_not_equal(of_hq->beat.boot, beat.boot);
    (void)hand_over(hq, "hq", &hq->node->self->identity.sign);
    assert_int_equal(of_hq->beat.boot, beat.boot);
    assert_int_equal(beats_newest(hq->node, hq->node->feeds->own).size, 0);
    of_hq->own = true;
}

/* R15.15 */
static void a_stated_age_is_corrected_up_to_the_arrival(void **state)
{
    struct node *node = ((struct hq *)*state)->node;
    const uint32_t peer = feeds_make_peer(node, "lu");
    const int64_t first_ms = monotonic_ms;
    struct signed_beat envelope;

    beat.counter++;
    beat_sign(&beat, &fr.key, &envelope);
    const struct slice bytes = slice_of(envelope.bytes, envelope.size);

    monotonic_ms += 60000;
    assert_true(beats_take_polled(node, peer, bytes, first_ms - 500000));
    assert_int_equal(feed->replica.beat_at_ms, first_ms);
    monotonic_ms += 60000;
    assert_false(beats_take_polled(node, peer, bytes, first_ms + 40000));
    assert_int_equal(feed->replica.beat_at_ms, first_ms + 40000);
    assert_false(beats_take_polled(node, peer, bytes, monotonic_ms));
    assert_int_equal(feed->replica.beat_at_ms, first_ms + 60000);
}

int main(void)
{
#define HEARD(test) cmocka_unit_test_setup_teardown(test, with_first_beat, hq_free)
    const struct CMUnitTest tests[] = {
        HEARD(the_newest_is_checked_when_somebody_asks),
        HEARD(a_hello_has_the_newest),
        HEARD(a_forged_one_is_never_shown),
        HEARD(one_that_is_repeated_becomes_no_younger),
        HEARD(news_and_what_others_need_do_not_wait),
        HEARD(a_stated_age_is_corrected_up_to_the_arrival),
        HEARD(a_chapter_is_due_after_hq),
        HEARD(a_greeting_counts_only_from_hq),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

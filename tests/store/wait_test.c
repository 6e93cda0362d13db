/* SPDX-License-Identifier: MPL-2.0 */
/* wait_test.c - `wait` returns when `counts` calls every chapter current, and names those whom
 * it did not wait for.  Real processes: tests/e2e. */
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/server.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "proto/base/text_add.h"
#include "tests/store/known_fixture.h"

/* Asks with {"timeout_ms": 60000}, and lag if it is not 0. */
static uint64_t ask_wait(struct hq *hq, uint64_t lag)
{
    uint8_t buffer[64];
    struct mp_writer writer;

    mp_writer_init(&writer, buffer, sizeof buffer);
    mp_write_map(&writer, lag != 0 ? 2 : 1);
    if (lag != 0)
        mp_write_key_uint(&writer, "lag", lag);
    mp_write_key_uint(&writer, "timeout_ms", 60000);
    return ask_raw(hq, "wait", mp_writer_bytes(&writer));
}

static void assert_waits(struct hq *hq, uint64_t id)
{
    struct reply reply;

    turns(hq, 3);
    assert_false(reply_to(id, &reply));
}

/* Names those that are away, each with a space after it. */
static void assert_answer(struct hq *hq, uint64_t id, bool in_step, const char *away)
{
    const struct reply reply = answer_to(hq, id);
    char names[64] = "";

    assert_int_equal(reply.code, OK);
    assert_int_equal(mp_map_get(reply.result, "in_step").data[0], in_step ? 0xc3 : 0xc2);
    for (size_t i = 0; i < length_of(reply.result, "away"); i++) {
        const struct slice raw = element_of(reply.result, "away", i);

        text_add(names, sizeof names, "%.*s ", (int)raw.size - 1, (const char *)raw.data + 1);
    }
    assert_string_equal(names, away);
}

/* fr and lu are well, and this node has met somebody. */
static struct node_feed *both_well(struct hq *hq)
{
    struct node_feed *fr = healthy(hq);
    struct node_feed *lu = feed_of(hq, "lu");

    lu->replica.feed = (struct feed){ .origin = "lu" };
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        lu->replica.feed.tier[tier] = (struct feed_mark){ .epoch = 1, .seq = 5 };
    lu->replica.beat = fr->replica.beat;
    lu->replica.beat_at_ms = fr->replica.beat_at_ms;
    hq->node->signing->hello_done = true;
    return fr;
}

static uint64_t current(struct hq *hq)
{
    return uint_of(ask_ok(hq, "counts", NULL, NULL, NULL, NULL), "chapters_current");
}

static void test_as_counts_says(void **state)
{
    struct hq *hq = *state;
    struct node_feed *fr = both_well(hq);
    uint64_t id;

    assert_int_equal(current(hq), 2);
    assert_answer(hq, ask_wait(hq, 0), true, "");
    /* it speaks, but what it says is old */
    fr->replica.beat.hq_counter = 0;
    assert_int_equal(current(hq), 1);
    id = ask_wait(hq, 0);
    assert_waits(hq, id);
    fr->replica.beat.hq_counter = hq->node->beats->hq_seen_counter;
    assert_int_equal(current(hq), 2);
    assert_answer(hq, id, true, "");
}

static void test_who_is_silent_holds_nobody_up(void **state)
{
    struct hq *hq = *state;
    struct node_feed *fr = both_well(hq);
    uint64_t id;

    fr->replica.tier[TIER_FEDERATION].proven = (struct replica_claim){ 1, 9 };
    fr->replica.tier[TIER_FEDERATION].proven_ms = monotonic_ms;
    fr->replica.tier[TIER_FEDERATION].target = (struct replica_claim){ 1, 9 };
    assert_answer(hq, ask_wait(hq, 4), true, "");
    id = ask_wait(hq, 3);
    monotonic_ms = fr->replica.beat_at_ms + BEAT_QUIET_MS - 1;
    feed_of(hq, "lu")->replica.beat_at_ms = monotonic_ms;
    assert_waits(hq, id);
    /* the daemon wakes up by itself when the time is over */
    assert_true(server_next_ms(hq->node) <= monotonic_ms + 1);
    monotonic_ms++;
    assert_answer(hq, id, true, "fr ");
}

static void test_a_peer_has_the_changes_of_a_silent_chapter(void **state)
{
    struct hq *hq = *state;
    struct node_feed *fr = both_well(hq);
    struct replica_claim *claim =
        &peer_of(hq, "lu", true)->claim[feeds_find(hq->node, "fr")][TIER_FEDERATION];
    uint64_t id;

    monotonic_ms = fr->replica.beat_at_ms + BEAT_QUIET_MS;
    feed_of(hq, "lu")->replica.beat_at_ms = monotonic_ms;
    fr->replica.tier[TIER_FEDERATION].target = *claim = (struct replica_claim){ 1, 9 };
    fr->replica.tier[TIER_FEDERATION].retry_at_ms = monotonic_ms + 10000;
    id = ask_wait(hq, 0);
    assert_waits(hq, id);
    *claim = (struct replica_claim){ 1, 5 };
    monotonic_ms += 1000;
    assert_answer(hq, id, true, "fr ");
}

static void test_an_end_that_nobody_has_holds_nobody_up(void **state)
{
    struct hq *hq = *state;
    struct node_feed *fr = both_well(hq);
    struct roster_entry entry = roster_find(hq->node, "fr")->entry;
    uint64_t id;

    entry.state = CHAPTER_REVOKED;
    entry.until_epoch = 1;
    entry.until_seq = 5;
    roster_amend(hq->node, &entry);
    assert_answer(hq, ask_wait(hq, 0), true, "");
    fr->replica.feed.tier[TIER_FEDERATION].seq = 4;
    id = ask_wait(hq, 0);
    assert_waits(hq, id);
    monotonic_ms += BEAT_QUIET_MS;
    feed_of(hq, "lu")->replica.beat_at_ms = monotonic_ms;
    assert_answer(hq, id, true, "fr ");
}

static void test_silence_counts_from_the_start(void **state)
{
    struct hq *hq = *state;
    struct node_feed *fr = both_well(hq);
    uint64_t id;

    fr->replica.beat.boot = 0;
    hq->node->self->started_ms = monotonic_ms - BEAT_QUIET_MS + 1;
    id = ask_wait(hq, 0);
    assert_waits(hq, id);
    monotonic_ms++;
    assert_answer(hq, id, true, "fr ");
}

static void test_alone_is_not_in_step(void **state)
{
    struct hq *hq = *state;
    uint64_t id;

    (void)both_well(hq);
    (void)peer_of(hq, "lu", false);
    id = ask_wait(hq, 0);
    assert_waits(hq, id);
    monotonic_ms += 60000;
    assert_answer(hq, id, false, "fr lu ");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, hq_new, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_as_counts_says),
        TEST(test_who_is_silent_holds_nobody_up),
        TEST(test_a_peer_has_the_changes_of_a_silent_chapter),
        TEST(test_an_end_that_nobody_has_holds_nobody_up),
        TEST(test_silence_counts_from_the_start),
        TEST(test_alone_is_not_in_step),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

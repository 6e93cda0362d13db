/* SPDX-License-Identifier: MPL-2.0 */
/* parked_test.c - Check that a node that is catching up keeps only a peer's newest hint. */
#include "tests/store/peer_fixture.h"

#include "daemon/sync/events.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"

static void send_hint(struct hq *hq, const char *peer, const struct sign_key *key, uint64_t seq)
{
    struct link link = { .peer = feeds_make_peer(hq->node, peer) };
    struct head head = { .origin = "fr", .seq = seq, .prev_seq = seq - 1, .prev_hash = { 1 } };
    uint8_t bytes[2 * SIGNED_HEAD_SIZE_MAX];
    struct signed_head envelope;
    struct mp_writer writer;
    struct feed_term term;

    roster_term_of(hq->node, "fr", &term);
    head.epoch = term.epoch;
    head.instance = term.instance;
    memcpy(head.federation, hq->node->self->federation, HASH_SIZE);
    head_sign(&head, key, &envelope);
    mp_writer_init(&writer, bytes, sizeof bytes);
    wire_write_event_begin(&writer, TIERS_FEDERATION, seq, signed_head_bytes(&envelope), 0);
    events_on_message(hq->node, &link, mp_writer_bytes(&writer));
}

static void test_only_the_newest_hint_of_each_peer_is_verified_again(void **state)
{
    struct hq *hq = *state;
    const struct enrolled_peer fr = enrol(hq, "fr");
    const uint32_t index = feeds_find(hq->node, "fr");
    const struct parked_event *parked;

    (void)enrol(hq, "lu");
    send_hint(hq, "lu", &fr.key, 500);
    for (uint64_t seq = 1000; seq <= 30000; seq += 1000)
        send_hint(hq, "fr", &fr.key, seq);
    hq->node->turn->counters.signatures_checked = 0;
    events_unpark(hq->node, index);
    assert_int_equal(hq->node->turn->counters.signatures_checked, 2);
    parked = hq->node->feeds->list[index]->parked;
    assert_int_equal(parked->seq, 500);
    assert_int_equal(parked->next->seq, 30000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_only_the_newest_hint_of_each_peer_is_verified_again, hq_new, hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

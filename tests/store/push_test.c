/* SPDX-License-Identifier: MPL-2.0 */
/* push_test.c - Check when a fast link gets hints in place of events (R11.4). */
#include "daemon/messages.h"
#include "daemon/sync/push.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "tests/store/peer_fixture.h"

#define EVENT "\xa4news" /* any MessagePack will do */

static void connect_peer(struct hq *hq)
{
    const struct enrolled_peer peer = enrol(hq, "fr");
    struct transport_message hello = { .kind = TRANSPORT_PEER, .link = NODE_LINK };
    struct mp_writer writer;
    uint8_t bytes[64];

    mp_writer_init(&writer, bytes, sizeof bytes);
    wire_write_credit(&writer, &(struct wire_credit){ 1, 1 }); /* any message makes a link */
    hello.data = mp_writer_bytes(&writer);
    memcpy(hello.key, peer.curve_key, KEY_SIZE);
    messages_on_peer(hq->node, &hello);
    links_find(hq->node, NODE_LINK)->greeted = true;
}

struct sent {
    unsigned events, hints;
};

static struct sent offer(struct hq *hq, unsigned count, int64_t spacing_ms)
{
    struct sent sent = { 0 };

    while (count-- > 0) {
        fake_clear();
        push_send(hq->node, links_find(hq->node, NODE_LINK), hq->node->feeds->own,
                  slice_of_text(EVENT));
        monotonic_ms += spacing_ms;
        turns(hq, 1);
        for (size_t i = 0; i < fake.out_count; i++) {
            const struct slice message = slice_of(fake.outbox[i].bytes, fake.outbox[i].size);

            sent.events += slice_is_text(message, EVENT);
            sent.hints += wire_type_of(message) == WIRE_EVENT;
        }
    }
    return sent;
}

static void a_stream_becomes_hints_until_it_slows_down(void **state)
{
    struct hq *hq = *state;
    struct sent sent;

    connect_peer(hq);
    assert_int_equal(offer(hq, 1500, 5).events, 1500);
    assert_in_range(offer(hq, 1500, 1).events, 1024, 1300);
    sent = offer(hq, 500, 1);
    assert_int_equal(sent.events, 0);
    assert_int_equal(sent.hints, 10);
    /* This writer waits until each change has arrived. */
    assert_int_equal(offer(hq, 2, 50).hints, 2);
    assert_int_equal(offer(hq, 500, 1).events, 500);
}

/* A writer that waits for each change can be fast enough to use up the allowance too. */
static void a_waiting_writer_is_held_up_only_briefly(void **state)
{
    struct hq *hq = *state;

    connect_peer(hq);
    assert_int_equal(offer(hq, 1024, 0).events, 1024);
    const struct sent sent = offer(hq, 1, 5);

    assert_int_equal(sent.events, 0);
    assert_int_equal(sent.hints, 1);
    assert_int_equal(offer(hq, 500, 1).events, 500);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_stream_becomes_hints_until_it_slows_down, hq_new,
                                        hq_free),
        cmocka_unit_test_setup_teardown(a_waiting_writer_is_held_up_only_briefly, hq_new,
                                        hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

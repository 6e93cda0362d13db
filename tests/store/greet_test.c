/* SPDX-License-Identifier: MPL-2.0 */
/* greet_test.c - Test what follows from a hello: HQ sends its heartbeat on the link, and
 * a node that has just started may sign. */
#include "daemon/messages.h"
#include "daemon/sync/beats.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/self.h"
#include "tests/store/peer_fixture.h"

static void hello_with(struct hq *hq, const struct enrolled_peer *peer, bool reply,
                       const struct wire_hello_entry *entry)
{
    struct transport_message message = { .kind = TRANSPORT_PEER, .link = NODE_LINK };
    struct wire_hello hello = { .version = PROTOCOL_VERSION,
                                .capabilities = WIRE_REQUIRED,
                                .reply = reply };
    uint8_t bytes[256];
    struct mp_writer writer;

    memcpy(hello.federation, hq->node->self->federation, HASH_SIZE);
    (void)snprintf(hello.code, sizeof hello.code, "%s", peer->code);
    mp_writer_init(&writer, bytes, sizeof bytes);
    wire_write_hello_begin(&writer, &hello, entry != NULL);
    if (entry != NULL)
        wire_write_entry(&writer, entry);
    assert_ok(writer.status);
    message.data = mp_writer_bytes(&writer);
    memcpy(message.key, peer->curve_key, KEY_SIZE);
    messages_on_peer(hq->node, &message);
}

static void hello(struct hq *hq, const struct enrolled_peer *peer, bool reply)
{
    hello_with(hq, peer, reply, NULL);
}

/* How many beats went to the link; the last one's counter in *out_counter. */
static size_t beats_sent(uint64_t *out_counter)
{
    size_t count = 0;

    for (size_t i = 0; i < fake.out_count; i++) {
        const struct slice bytes = slice_of(fake.outbox[i].bytes, fake.outbox[i].size);
        struct wire_summary summary;
        struct wire_beat wire = { SLICE_NONE };
        struct beat beat;

        if (wire_type_of(bytes) == WIRE_BEAT)
            assert_ok(wire_read_beat(bytes, &wire));
        if (wire_read_summary(bytes, &summary) == OK)
            wire.beat = summary.beat;
        if (wire.beat.size == 0)
            continue;
        assert_ok(beat_read(wire.beat, &beat));
        *out_counter = beat.counter;
        count++;
    }
    fake_clear();
    return count;
}

static size_t beats_after(struct hq *hq, int64_t ms, uint64_t *out_counter)
{
    monotonic_ms += ms;
    turns(hq, 1);
    return beats_sent(out_counter);
}

static void test_a_new_link_gets_the_beat(void **state)
{
    struct hq *hq = *state;
    const struct enrolled_peer fr = enrol(hq, "fr");
    uint64_t counter = 0;
    uint64_t before;

    (void)beats_after(hq, 1000, &counter); /* of the new head of HQ */
    before = hq->node->beats->counter;
    hello(hq, &fr, false);
    hello(hq, &fr, false);
    assert_int_equal(beats_after(hq, 1000, &counter), 1);
    assert_true(counter > before && counter == hq->node->beats->counter);
    /* A hello that answers asks for none, so the next one is the round's. */
    hello(hq, &fr, true);
    assert_int_equal(beats_after(hq, 1000, &counter), 0);
    assert_int_equal(beats_after(hq, BEAT_INTERVAL_MS, &counter), 1);
}

/* Neither of two daemons with one key subscribes to what the other says. */
static void test_a_beat_goes_to_the_other_links_of_its_origin(void **state)
{
    struct hq *hq = *state;
    const struct enrolled_peer fr = enrol(hq, "fr");
    struct transport_message message = { .kind = TRANSPORT_PEER };
    struct beat beat = { .origin = "fr", .epoch = 2, .seq = 1, .boot = 1 };
    struct signed_beat envelope;
    struct mp_writer writer;
    uint8_t bytes[2 * SIGNED_BEAT_SIZE_MAX];
    uint64_t counter = 0;

    memcpy(beat.federation, hq->node->self->federation, HASH_SIZE);
    memcpy(message.key, fr.curve_key, KEY_SIZE);
    hello(hq, &fr, true);
    (void)beats_after(hq, 1000, &counter); /* HQ's own */
    /* The first names a head that HQ lacks, so it goes to all.  The last takes another link. */
    for (unsigned i = 0; i < 3; i++) {
        beat.counter = 100 + i;
        beat_sign(&beat, &fr.key, &envelope);
        mp_writer_init(&writer, bytes, sizeof bytes);
        wire_write_beat(&writer, slice_of(envelope.bytes, envelope.size));
        message.data = mp_writer_bytes(&writer);
        message.link = NODE_LINK + (i == 2);
        messages_on_peer(hq->node, &message);
        assert_int_equal(beats_after(hq, 0, &counter), i != 1);
    }
    assert_int_equal(counter, beat.counter);
}

static enum status may_sign(struct hq *hq)
{
    const char *error;
    const char *remedy;

    return signing_ready(hq->node, &error, &remedy);
}

static void test_a_newer_claim_delays_signing_in_any_order(void **state)
{
    struct hq *hq = *state;
    const struct enrolled_peer fr = enrol(hq, "fr");
    const struct enrolled_peer lu = enrol(hq, "lu");
    const struct wire_hello_entry claims[] = {
        { .origin = "hq", .epoch = 1, .seq = 99 },
        { .origin = "hq", .epoch = 1, .seq = 1, .hq_epoch = 1, .hq_seq = 99 },
    };

    for (size_t i = 0; i < 4; i++) {
        const bool claim_first = i % 2 == 0;

        node_close(&hq->node);
        hq_start(hq);
        assert_int_equal(may_sign(hq), AGAIN);
        if (!claim_first) {
            hello(hq, &fr, true);
            assert_ok(may_sign(hq));
        }
        hello_with(hq, &lu, true, &claims[i / 2]);
        if (claim_first)
            hello(hq, &fr, true);
        assert_int_equal(may_sign(hq), AGAIN);
        monotonic_ms += SIGN_WAIT_MS;
        assert_ok(may_sign(hq));
        turns(hq, 1);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_new_link_gets_the_beat, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_a_beat_goes_to_the_other_links_of_its_origin,
                                        hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_a_newer_claim_delays_signing_in_any_order, hq_new,
                                        hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

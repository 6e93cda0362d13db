/* SPDX-License-Identifier: MPL-2.0 */
/* transport_many_test.c - Test the transport's queues and tables with the most chapters. */
#include "tests/store/transport_harness.h"

#include "daemon/io/transport/state.h"

#include <sys/resource.h>

#define PUMP_UNTIL(world, condition)                                                           \
    for (const int64_t until_ms = now_ms() + PATIENCE_MS; !(condition); pump(world))           \
    assert_true(now_ms() < until_ms)

static void test_a_beat_of_every_chapter_fits_every_queue(void **state)
{
    enum { BURST = ORIGINS_MAX + 100, ROUNDS = 6 };
    static struct transport_topics topics;
    struct world *world = *state;
    struct end *hq = &world->end[0];
    struct end *fr = &world->end[1];
    const transport_link link = connect_two(world);

    for (; topics.count <= ORIGINS_MAX; topics.count++)
        (void)snprintf(topics.list[topics.count], CODE_SIZE, "c%03u",
                       (unsigned)topics.count % 1000);
    transport_subscribe(fr->transport, link, &topics);
    send_text(fr, link, "hello");
    await(world, hq, TRANSPORT_PEER, 1);
    /* The subscription to everything is canceled last. */
    PUMP_UNTIL(world, transport_has_subscriber(hq->transport, "c000") &&
                          !transport_has_subscriber(hq->transport, ""));
    for (int round = 1; round <= ROUNDS; round++) {
        for (size_t i = 0; i < BURST; i++)
            publish_text(hq, topics.list[i % topics.count], "beat");
        for (size_t i = 0; i < BURST; i++)
            send_text(hq, hq->last[TRANSPORT_PEER].link, "beat");
        for (size_t i = 0; i < BURST; i++)
            send_text(fr, link, "beat");
        await(world, fr, TRANSPORT_PUBLISHED, round * BURST);
        await(world, fr, TRANSPORT_PEER, round * BURST);
        await(world, hq, TRANSPORT_PEER, 1 + round * BURST);
    }
    assert_int_equal(hq->count[TRANSPORT_FLOOD], 0);
}

/* Open a socket of end 2 that reads next to nothing. */
static struct stranger open_stalled(struct world *world, int type)
{
    struct end *hq = &world->end[0];
    struct stranger stalled =
        stranger_open(type, &world->end[2].config, hq->config.curve_public);
    const int one = 1;

    admit_key(hq, world->end[2].config.curve_public);
    assert_int_equal(zmq_setsockopt(stalled.socket, ZMQ_RCVHWM, &one, sizeof one), 0);
    stranger_connect(&stalled, (uint16_t)(hq->config.listen_port + (type == ZMQ_SUB)));
    return stalled;
}

static void test_a_peer_that_does_not_read_holds_bounded_memory(void **state)
{
    static uint8_t bytes[MESSAGE_SIZE_MAX];
    struct world *world = *state;
    struct end *hq = &world->end[0];
    struct transport_traffic traffic;
    struct stranger stalled;
    size_t sent = 0;

    open_listening(hq);
    stalled = open_stalled(world, ZMQ_DEALER);
    assert_int_equal(zmq_send(stalled.socket, "x", 1, 0), 1);
    await(world, hq, TRANSPORT_PEER, 1);
    while (transport_send(hq->transport, hq->last[TRANSPORT_PEER].link,
                          slice_of(bytes, sizeof bytes)) == OK)
        assert_true((sent += sizeof bytes) < 2 * QUEUE_BYTES_MAX);
    assert_true(
        transport_traffic(hq->transport, hq->last[TRANSPORT_PEER].link, false, &traffic));
    assert_true(traffic.unsent > QUEUE_BYTES_MAX / 2);
    stranger_close(&stalled);
}

static void test_the_connections_of_a_key_share_one_limit(void **state)
{
    static uint8_t bytes[MESSAGE_SIZE_MAX];
    struct world *world = *state;
    struct end *hq = &world->end[0];
    struct stranger stalled[CONNECTIONS_OF_KEY_MAX];
    transport_link links[CONNECTIONS_OF_KEY_MAX];
    size_t queued = 0;

    open_listening(hq);
    for (int i = 0; i < CONNECTIONS_OF_KEY_MAX; i++) {
        size_t sent = 0;

        stalled[i] = open_stalled(world, ZMQ_DEALER);
        assert_int_equal(zmq_send(stalled[i].socket, "x", 1, 0), 1);
        await(world, hq, TRANSPORT_PEER, i + 1);
        links[i] = hq->last[TRANSPORT_PEER].link;
        while (transport_send(hq->transport, links[i], slice_of(bytes, sizeof bytes)) == OK)
            assert_true((sent += sizeof bytes) < 2 * QUEUE_BYTES_MAX);
        assert_true(sent >= QUEUE_BYTES_ASSURED);
    }
    for (int i = 0; i < CONNECTIONS_OF_KEY_MAX; i++)
        queued += transport_queued(hq->transport, links[i]);
    assert_in_range(queued, QUEUE_BYTES_MAX / 2,
                    QUEUE_BYTES_MAX + (CONNECTIONS_OF_KEY_MAX - 1) * QUEUE_BYTES_ASSURED);
    for (int i = 0; i < CONNECTIONS_OF_KEY_MAX; i++)
        stranger_close(&stalled[i]);
}

static void test_only_the_subscriber_that_lags_is_disconnected(void **state)
{
    static uint8_t bytes[MESSAGE_SIZE_MAX];
    struct world *world = *state;
    struct end *hq = &world->end[0];
    struct end *fr = &world->end[1];
    struct transport_counters counters = { 0 };
    struct stranger stalled;

    (void)connect_two(world);
    stalled = open_stalled(world, ZMQ_SUB);
    assert_int_equal(zmq_setsockopt(stalled.socket, ZMQ_SUBSCRIBE, "", 0), 0);
    PUMP_UNTIL(world, hq->transport->guard.subscribers_met >= 2);
    for (int sent = 1; counters.cut_connections == 0; sent++) {
        assert_true((size_t)sent * sizeof bytes < 2 * QUEUE_BYTES_MAX);
        assert_int_equal(transport_publish(hq->transport, "hq", slice_of(bytes, sizeof bytes)),
                         OK);
        await(world, fr, TRANSPORT_PUBLISHED, sent);
        transport_counters(hq->transport, &counters);
    }
    assert_int_equal(counters.cut_connections, 1);
    PUMP_UNTIL(world, queue_bytes(hq->transport->guard.published) == 0);
    stranger_close(&stalled);
}

static bool admit_all(void *context, enum transport_port port, const uint8_t key[KEY_SIZE])
{
    (void)context;
    (void)port;
    (void)key;
    return true;
}

/* Connect to both of HQ's ports with that key, and send a message or a subscription. */
static void connect_chapter(void *context, const struct end *hq, uint8_t secret[KEY_SIZE],
                            void *out_sockets[2])
{
    const int zero = 0;
    const int never = -1;
    uint8_t public[KEY_SIZE];

    assert_int_equal(crypto_scalarmult_base(public, secret), 0);
    for (int port = PORT_ROUTER; port <= PORT_XPUB; port++) {
        struct stranger chapter = {
            context, zmq_socket(context, port == PORT_XPUB ? ZMQ_XSUB : ZMQ_DEALER)
        };

        assert_non_null(chapter.socket);
        zmq_setsockopt(chapter.socket, ZMQ_LINGER, &zero, sizeof zero);
        zmq_setsockopt(chapter.socket, ZMQ_RECONNECT_IVL, &never, sizeof never);
        zmq_setsockopt(chapter.socket, ZMQ_CURVE_SERVERKEY, hq->config.curve_public, KEY_SIZE);
        zmq_setsockopt(chapter.socket, ZMQ_CURVE_PUBLICKEY, public, KEY_SIZE);
        zmq_setsockopt(chapter.socket, ZMQ_CURVE_SECRETKEY, secret, KEY_SIZE);
        stranger_connect(&chapter, (uint16_t)(hq->config.listen_port + port));
        assert_int_equal(zmq_send(chapter.socket, "\1", 1, 0), 1);
        out_sockets[port] = chapter.socket;
    }
}

/* Every chapter leaves connections behind, more than HQ's tables hold. The one chapter that
 * has been connected and quiet all along keeps its link. */
static void test_leftovers_of_all_chapters_displace_nobody(void **state)
{
    enum { CHAPTERS = ORIGINS_MAX - 1, COUNT = LINKS_MAX + 32, AT_ONCE = 32 };
    static uint8_t secrets[CHAPTERS][KEY_SIZE];
    static void *sockets[COUNT][2];
    struct world *world = *state;
    struct end *hq = &world->end[0];
    struct end *fr = &world->end[1];
    struct rlimit limit;
    transport_link back;
    void *context;

    assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
    if (limit.rlim_max < DESCRIPTORS_MAX)
        skip();
    limit.rlim_cur = DESCRIPTORS_MAX;
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
    context = zmq_ctx_new();
    assert_int_equal(zmq_ctx_set(context, ZMQ_MAX_SOCKETS, 2 * COUNT), 0);
    randombytes_buf(secrets, sizeof secrets);
    hq->config.admit = admit_all;
    send_text(fr, connect_two(world), "hello");
    await(world, hq, TRANSPORT_PEER, 1);
    back = hq->last[TRANSPORT_PEER].link;
    publish_until(world, hq, fr, "hq", "before");
    for (int i = 0; i < COUNT; i++) {
        connect_chapter(context, hq, secrets[i % CHAPTERS], sockets[i]);
        if (i % AT_ONCE == AT_ONCE - 1)
            await(world, hq, TRANSPORT_PEER, 2 + i);
    }
    PUMP_UNTIL(world, hq->transport->guard.subscribers_met > COUNT);
    assert_false(transport_is_gone(hq->transport, back));
    assert_int_equal(hq->transport->guard.subscriber[0].since, 1);
    publish_text(hq, "hq", "after");
    await_published(world, fr, "after");
    for (int i = 0; i < 2 * COUNT; i++)
        zmq_close(sockets[i / 2][i % 2]);
    zmq_ctx_term(context);
}

int main(void)
{
#define LINKED(test) cmocka_unit_test_setup_teardown(test, world_open, world_close)
    const struct CMUnitTest tests[] = {
        LINKED(test_a_beat_of_every_chapter_fits_every_queue),
        LINKED(test_a_peer_that_does_not_read_holds_bounded_memory),
        LINKED(test_the_connections_of_a_key_share_one_limit),
        LINKED(test_only_the_subscriber_that_lags_is_disconnected),
        LINKED(test_leftovers_of_all_chapters_displace_nobody),
    };

    if (sodium_init() < 0)
        return 1;
    return cmocka_run_group_tests(tests, NULL, NULL);
}

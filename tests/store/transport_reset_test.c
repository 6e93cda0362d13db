/* SPDX-License-Identifier: MPL-2.0 */
/* transport_reset_test.c - Test connections that end while their receive queue is full.
 *
 * Without the epoll_wait() in daemon/io/transport/socket.c, libzmq aborts the process. */
#include "daemon/io/transport.h"
#include "tests/store/transport_harness.h"

#include <poll.h>

#define BACKLOG_MESSAGES 100 /* several times what the ROUTER queues for one peer */

static void sleep_ms(int ms)
{
    (void)poll(NULL, 0, ms);
}

/* Connect a peer that sends keep-alives very often.  *out_fd is its TCP socket. */
static struct stranger connect_peer(struct world *world, int *out_fd)
{
    static const int interval_ms = 5;
    static const int timeout_ms = 60000;
    struct end *hq = &world->end[0];
    struct stranger peer;
    zmq_msg_t reply;

    admit_key(hq, world->end[1].config.curve_public);
    open_listening(hq);
    peer = stranger_open(ZMQ_DEALER, &world->end[1].config, hq->config.curve_public);
    assert_int_equal(zmq_setsockopt(peer.socket, ZMQ_HEARTBEAT_IVL, &interval_ms, sizeof(int)),
                     0);
    assert_int_equal(
        zmq_setsockopt(peer.socket, ZMQ_HEARTBEAT_TIMEOUT, &timeout_ms, sizeof(int)), 0);
    stranger_connect(&peer, hq->config.listen_port);
    assert_int_equal(zmq_send(peer.socket, "hello", 5, 0), 5);
    await(world, hq, TRANSPORT_PEER, 1);
    send_text(hq, hq->last[TRANSPORT_PEER].link, "hello");
    zmq_msg_init(&reply);
    assert_int_equal(zmq_msg_recv(&reply, peer.socket, 0), 5);
    *out_fd = zmq_msg_get(&reply, ZMQ_SRCFD);
    zmq_msg_close(&reply);
    return peer;
}

/* Leave HQ with a full queue, and with keep-alives among the bytes that libzmq has read but not
 * yet processed. */
static void build_backlog(struct end *hq, struct stranger *peer)
{
    const int64_t until = now_ms() + PATIENCE_MS;
    struct transport_message message;

    for (int i = 0; i < BACKLOG_MESSAGES; i++) {
        assert_int_equal(zmq_send(peer->socket, "x", 1, 0), 1);
        sleep_ms(2);
    }
    for (int taken = 0; taken < BACKLOG_MESSAGES / 4;) {
        assert_true(now_ms() < until);
        taken += transport_receive(hq->transport, &message) == OK;
    }
    sleep_ms(SILENCE_MS);
}

static void assert_still_serves(struct world *world)
{
    struct end *hq = &world->end[0];
    struct end *other = &world->end[2];
    transport_link link;
    int received;

    sleep_ms(SILENCE_MS); /* libzmq sees the end of the connection before the queue drains */
    pump_for(world, SILENCE_MS);
    admit_key(hq, other->config.curve_public);
    open_again(other);
    link = dial(other, hq);
    await(world, other, TRANSPORT_UP, 1);
    received = hq->count[TRANSPORT_PEER];
    send_text(other, link, "still there?");
    await(world, hq, TRANSPORT_PEER, received + 1);
    assert_true(slice_is_text(hq->last[TRANSPORT_PEER].data, "still there?"));
}

static void test_the_peer_resets_the_connection(void **state)
{
    static const struct linger reset = { .l_onoff = 1, .l_linger = 0 };
    struct world *world = *state;
    int fd = -1;
    struct stranger peer = connect_peer(world, &fd);

    build_backlog(&world->end[0], &peer);
    assert_int_equal(setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset), 0);
    stranger_close(&peer);
    assert_still_serves(world);
}

static void test_this_node_disconnects_the_peer(void **state)
{
    struct world *world = *state;
    int fd = -1;
    struct stranger peer = connect_peer(world, &fd);

    build_backlog(&world->end[0], &peer);
    transport_cut(world->end[0].transport, world->end[1].config.curve_public, 60000);
    assert_still_serves(world);
    stranger_close(&peer);
}

static void test_a_disconnected_peers_backlog_is_discarded(void **state)
{
    static const char large[4096] = "";
    struct world *world = *state;
    struct end *hq = &world->end[0];
    int fd = -1;
    struct stranger peer = connect_peer(world, &fd);

    for (int i = 0; i < BACKLOG_MESSAGES; i++)
        assert_int_equal(zmq_send(peer.socket, large, sizeof large, 0), sizeof large);
    sleep_ms(SILENCE_MS);
    transport_cut(hq->transport, world->end[1].config.curve_public, 60000);
    pump_for(world, SILENCE_MS);
    /* Only the 16 messages in libzmq's queue, and the few that it has buffered, arrive. */
    assert_in_range(hq->count[TRANSPORT_PEER], 1, 22);
    stranger_close(&peer);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_the_peer_resets_the_connection, world_open,
                                        world_close),
        cmocka_unit_test_setup_teardown(test_this_node_disconnects_the_peer, world_open,
                                        world_close),
        cmocka_unit_test_setup_teardown(test_a_disconnected_peers_backlog_is_discarded,
                                        world_open, world_close),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* transport_line_test.c - Test links over a slow or silent line.
 *
 * The chapter (end 1) reaches HQ (end 0) through a relay, which passes a limited number of
 * bytes to each port at each step. */
#include "tests/store/transport_harness.h"

#include "daemon/io/transport/state.h"

#include <arpa/inet.h>
#include <asm/socket.h>
#include <linux/filter.h>
#include <netinet/tcp.h>
#include <sys/resource.h>

#define RELAY_HOST "127.0.0.5"
#define PAIRS_MAX 64
#define STEP_MS 20
#define FAST 65536
#define QUIET_MS 2000 /* the silence that the tests allow */
#define LINE_PATIENCE_MS 60000

struct pair {
    int fd[2]; /* the chapter's side and HQ's; -1 once closed */
    enum transport_port port;
    bool dead; /* it carries nothing, and neither side is told */
};
static struct {
    struct world *world;
    struct end *hq, *fr;
    transport_link link;
    int listener[2];
    size_t step_size[2]; /* by port */
    int accepted[2];
    struct pair pair[PAIRS_MAX];
    size_t count;
} line;

static struct sockaddr_in address_of(const char *host, int port)
{
    return (struct sockaddr_in){ .sin_family = AF_INET,
                                 .sin_addr.s_addr = inet_addr(host),
                                 .sin_port =
                                     htons((uint16_t)(line.hq->config.listen_port + port)) };
}

static int line_open(void **state)
{
    const int yes = 1;

    (void)world_open(state);
    memset(&line, 0, sizeof line);
    line.world = *state;
    line.hq = &line.world->end[0];
    line.fr = &line.world->end[1];
    admit_key(line.hq, line.fr->config.curve_public);
    open_listening(line.hq);
    open_again(line.fr);
    for (int port = PORT_ROUTER; port <= PORT_XPUB; port++) {
        struct sockaddr_in address = address_of(RELAY_HOST, port);
        const int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);

        assert_int_equal(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes), 0);
        assert_int_equal(bind(fd, (struct sockaddr *)&address, sizeof address), 0);
        assert_int_equal(listen(fd, 8), 0);
        line.listener[port] = fd;
        line.step_size[port] = FAST;
    }
    assert_int_equal(transport_dial(line.fr->transport, line.hq->config.curve_public,
                                    RELAY_HOST, line.hq->config.listen_port, &line.link),
                     OK);
    return 0;
}

static void close_pair(struct pair *pair)
{
    for (int side = 0; side < 2 && pair->fd[side] >= 0; side++) {
        close(pair->fd[side]);
        pair->fd[side] = -1;
    }
}

static int line_close(void **state)
{
    for (size_t i = 0; i < line.count; i++)
        close_pair(&line.pair[i]);
    close(line.listener[PORT_ROUTER]);
    close(line.listener[PORT_XPUB]);
    return world_close(state);
}

static void accept_pair(enum transport_port port)
{
    struct sockaddr_in address = address_of(HOST, (int)port);
    const int near = accept(line.listener[port], NULL, NULL);
    int far;

    if (near < 0)
        return;
    far = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(connect(far, (struct sockaddr *)&address, sizeof address), 0);
    assert_true(line.count < PAIRS_MAX);
    line.pair[line.count++] = (struct pair){ .fd = { near, far }, .port = port };
    line.accepted[port]++;
}

static void carry(struct pair *pair, int from)
{
    static char bytes[FAST];
    ssize_t size;

    if (pair->dead || pair->fd[from] < 0 || line.step_size[pair->port] == 0)
        return;
    size = recv(pair->fd[from], bytes, line.step_size[pair->port], MSG_DONTWAIT);
    if (size == 0 || (size > 0 && send(pair->fd[!from], bytes, (size_t)size, MSG_NOSIGNAL) < 0))
        close_pair(pair);
}

static void step(void)
{
    accept_pair(PORT_ROUTER);
    accept_pair(PORT_XPUB);
    for (size_t i = 0; i < 2 * line.count; i++)
        carry(&line.pair[i / 2], (int)(i % 2));
    pump(line.world);
    (void)zmq_poll(NULL, 0, STEP_MS);
}

/* Run `action` before each step, until the condition holds. */
#define STEP_UNTIL(condition, action)                                                          \
    for (const int64_t until_ms = now_ms() + LINE_PATIENCE_MS; !(condition); step()) {         \
        assert_true(now_ms() < until_ms);                                                      \
        action;                                                                                \
    }

static void cut_silently(enum transport_port port)
{
    for (size_t i = 0; i < line.count; i++)
        line.pair[i].dead |= line.pair[i].port == port;
}

/* Wait until both connections work, and return the link as HQ knows it. */
static transport_link await_both(void)
{
    const int heard = line.hq->count[TRANSPORT_PEER];
    const int published = line.fr->count[TRANSPORT_PUBLISHED];

    STEP_UNTIL(line.fr->count[TRANSPORT_UP] > line.fr->count[TRANSPORT_DOWN], (void)0);
    send_text(line.fr, line.link, "hello");
    STEP_UNTIL(line.hq->count[TRANSPORT_PEER] > heard, (void)0);
    STEP_UNTIL(line.fr->count[TRANSPORT_PUBLISHED] > published,
               publish_text(line.hq, "hq", "round"));
    return line.hq->last[TRANSPORT_PEER].link;
}

/* --- silence ------------------------------------------------------------------------------ */

static void test_a_silent_link_is_dialed_again(void **state)
{
    (void)state;
    (void)await_both();
    /* HQ is left with more dead connections than a key may have. */
    for (int cuts = 1; cuts <= CONNECTIONS_OF_KEY_MAX + 1; cuts++) {
        cut_silently(PORT_ROUTER);
        cut_silently(PORT_XPUB);
        transport_expect(line.fr->transport, line.link, 100, false);
        STEP_UNTIL(line.fr->count[TRANSPORT_DOWN] == cuts, (void)0);
        transport_expect(line.fr->transport, line.link, 0, false);
        (void)await_both();
    }
}

static void test_a_subscription_may_be_silent(void **state)
{
    const transport_link back = await_both();
    const int accepted = line.accepted[PORT_XPUB];
    const int64_t began_ms = now_ms();

    (void)state;
    transport_expect(line.fr->transport, line.link, QUIET_MS, false);
    STEP_UNTIL(now_ms() > began_ms + QUIET_MS * 3 / 2, send_text(line.hq, back, "direct"));
    assert_int_equal(line.accepted[PORT_XPUB], accepted);
    assert_int_equal(line.fr->count[TRANSPORT_DOWN], 0);
}

static void test_one_long_message_is_a_sign_of_life(void **state)
{
    enum { STEP_SIZE = 100 };
    static uint8_t bytes[STEP_SIZE * 2 * QUIET_MS / STEP_MS];
    struct transport_traffic before;
    struct transport_traffic after;

    (void)state;
    (void)await_both();
    assert_true(transport_traffic(line.fr->transport, line.link, true, &before));
    line.step_size[PORT_XPUB] = STEP_SIZE;
    assert_int_equal(transport_publish(line.hq->transport, "hq", slice_of(bytes, sizeof bytes)),
                     OK);
    transport_expect(line.fr->transport, line.link, QUIET_MS, false);
    STEP_UNTIL(line.fr->last[TRANSPORT_PUBLISHED].data.size == sizeof bytes, (void)0);
    assert_int_equal(line.fr->count[TRANSPORT_DOWN], 0);
    assert_true(transport_traffic(line.fr->transport, line.link, true, &after));
    assert_true(after.received >= before.received + sizeof bytes);
}

/* --- handshakes --------------------------------------------------------------------------- */

/* The second port's handshake stalls after HQ has welcomed the key, and takes over 6 s. */
static void test_a_slow_handshake_is_no_trouble(void **state)
{
    const int64_t began_ms = now_ms();

    (void)state;
    line.step_size[PORT_ROUTER] = line.step_size[PORT_XPUB] = 10;
    STEP_UNTIL(line.accepted[PORT_XPUB] > 0 &&
                   dialled_find(line.fr->transport, line.link)->sub.connected,
               (void)0);
    for (struct connection_state sub = { 0 }; sub.traffic.received <= 64; step())
        assert_true(connection_state(
            &dialled_find(line.fr->transport, line.link)->sub.connection, &sub));
    line.step_size[PORT_XPUB] = 0;
    STEP_UNTIL(now_ms() > began_ms + 7000, (void)0);
    line.step_size[PORT_XPUB] = FAST;
    (void)await_both();
    assert_int_equal(line.accepted[PORT_XPUB], 1);
    assert_int_equal(line.fr->count[TRANSPORT_TROUBLE], 0);
}

/* --- an idle link ------------------------------------------------------------------------- */

static int tcp_option(int fd, int level, int name)
{
    int value = -1;
    socklen_t size = sizeof value;

    assert_int_equal(getsockopt(fd, level, name, &value, &size), 0);
    return value;
}

/* Return the seconds between keep-alives. Losing two of them must not end the connection. */
static int keepalive_s(const struct connection *connection)
{
    const int fd = connection->fd;
    const int idle_s = tcp_option(fd, IPPROTO_TCP, TCP_KEEPIDLE);

    assert_int_equal(tcp_option(fd, SOL_SOCKET, SO_KEEPALIVE), 1);
    assert_true(tcp_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT) >
                1000 * (idle_s + 2 * tcp_option(fd, IPPROTO_TCP, TCP_KEEPINTVL)));
    return idle_s;
}

static int timeout_s(const struct dial *dial)
{
    return tcp_option(dial->connection.fd, IPPROTO_TCP, TCP_USER_TIMEOUT) / 1000;
}

/* A chapter has one link to HQ, whose direct connection is busy, and three quiet links. */
static void test_keepalives_are_cheap_and_timely(void **state)
{
    enum { DAY_S = 86400, PROBE_SIZE = 2 * 52, ROUND_S = 30 };
    const struct peer *peer = peers_find(&line.hq->transport->peers, await_both());
    struct dialled *dialled = dialled_find(line.fr->transport, line.link);
    static uint8_t chunk[2048];
    int probes = 7 * DAY_S / keepalive_s(&peer->connection);

    (void)state;
    /* Pretend that the connection is no longer new. */
    STEP_UNTIL(dialled->watchdog.transfer_until_ms == 0,
               dialled->watchdog.transfer_until_ms = dialled->watchdog.look_at_ms = 1);
    assert_true(keepalive_s(&dialled->dealer.connection) > ROUND_S);
    assert_true(ROUND_S + timeout_s(&dialled->dealer) < 90);
    assert_true(timeout_s(&dialled->sub) < 90);
    probes += DAY_S / keepalive_s(&dialled->sub.connection);
    transport_expect(line.fr->transport, line.link, 0, true);
    assert_true(keepalive_s(&dialled->dealer.connection) < 120);
    assert_true(keepalive_s(&dialled->sub.connection) < 120);
    probes += 3 * DAY_S / keepalive_s(&dialled->dealer.connection);
    probes += 3 * DAY_S / keepalive_s(&dialled->sub.connection);
    assert_true(probes * PROBE_SIZE < 1000000);
    assert_int_equal(
        transport_send(line.hq->transport, peer->link, slice_of(chunk, sizeof chunk)), OK);
    STEP_UNTIL(line.fr->count[TRANSPORT_PEER] > 0, (void)0);
    assert_true(keepalive_s(&dialled->dealer.connection) < 10);
    assert_true(timeout_s(&dialled->dealer) < 30);
}

static void test_a_full_queue_gets_more_time(void **state)
{
    static uint8_t bytes[MESSAGE_SIZE_MAX];
    struct dialled *dialled = dialled_find(line.fr->transport, line.link);

    (void)state;
    (void)await_both();
    line.step_size[PORT_ROUTER] = 0;
    for (int i = 0; i < 16; i++)
        assert_int_equal(
            transport_send(line.fr->transport, line.link, slice_of(bytes, sizeof bytes)), OK);
    STEP_UNTIL(timeout_s(&dialled->dealer) >= 120, dialled->watchdog.look_at_ms = 0);
}

/* Make the relay drop the packets of the direct connection, so that none is acknowledged. */
static void lose_packets(bool lose)
{
    struct sock_filter keep = BPF_STMT(BPF_RET | BPF_K, lose ? 0 : UINT32_MAX);
    const struct sock_fprog filter = { .len = 1, .filter = &keep };

    for (size_t i = 0; i < line.count; i++)
        if (line.pair[i].port == PORT_ROUTER && line.pair[i].fd[0] >= 0)
            assert_int_equal(setsockopt(line.pair[i].fd[0], SOL_SOCKET, SO_ATTACH_FILTER,
                                        &filter, sizeof filter),
                             0);
}

static struct connection_state state_of(const struct dial *dial)
{
    struct connection_state state;

    assert_true(connection_state(&dial->connection, &state));
    return state;
}

/* Let the watchdog look at the transfer once, and then no more. */
static void look_once(struct watchdog *watchdog)
{
    watchdog->look_at_ms = 0;
    step();
    step();
    watchdog->look_at_ms = INT64_MAX;
}

static void upload_in_vain(struct dialled *dialled)
{
    static uint8_t chunk[2048];

    STEP_UNTIL(state_of(&dialled->dealer).traffic.unsent == 0, (void)0);
    lose_packets(true);
    assert_int_equal(
        transport_send(line.fr->transport, line.link, slice_of(chunk, sizeof chunk)), OK);
    STEP_UNTIL(state_of(&dialled->dealer).traffic.unsent > 0, (void)0);
    look_once(&dialled->watchdog);
}

static void test_a_stalled_upload_is_ended_but_a_paused_one_is_not(void **state)
{
    struct dialled *dialled = dialled_find(line.fr->transport, line.link);
    const struct dial *dealer = &dialled->dealer;

    (void)state;
    (void)await_both();
    transport_expect(line.fr->transport, line.link, 0, false);
    upload_in_vain(dialled);
    lose_packets(false);
    /* The data arrives while the daemon is too busy to look. */
    STEP_UNTIL(state_of(dealer).ack_age_ms > 20000 + 4 * state_of(dealer).traffic.round_trip_ms,
               (void)0);
    upload_in_vain(dialled);
    assert_int_equal(line.fr->count[TRANSPORT_DOWN], 0);
    STEP_UNTIL(line.fr->count[TRANSPORT_DOWN] == 1, dialled->watchdog.look_at_ms = 0);
    (void)await_both();
}

static void test_an_idle_listener_sleeps(void **state)
{
    struct rusage before;
    struct rusage after;

    (void)state;
    assert_int_equal(transport_wait(line.hq->transport, 0), TIMEOUT);
    assert_int_equal(getrusage(RUSAGE_THREAD, &before), 0);
    assert_int_equal(transport_wait(line.hq->transport, 3500), TIMEOUT);
    assert_int_equal(getrusage(RUSAGE_THREAD, &after), 0);
    assert_in_range(after.ru_nvcsw - before.ru_nvcsw, 0, 3);
}

/* --- spare links -------------------------------------------------------------------------- */

static void test_a_link_that_is_needed_again_is_dialed_at_once(void **state)
{
    struct dial *dealer = &dialled_find(line.fr->transport, line.link)->dealer;

    (void)state;
    (void)await_both();
    transport_expect(line.fr->transport, line.link, 0, true);
    dealer->backoff.pause_ms = 10 * LINE_PATIENCE_MS; /* it has been flapping */
    for (size_t i = 0; i < line.count; i++)
        close_pair(&line.pair[i]);
    STEP_UNTIL(line.fr->count[TRANSPORT_DOWN] == 1, (void)0);
    line.accepted[PORT_ROUTER] = 0;
    for (int i = 0; i < SILENCE_MS / STEP_MS; i++)
        step();
    assert_int_equal(line.accepted[PORT_ROUTER], 0);
    transport_expect(line.fr->transport, line.link, 0, false);
    (void)await_both();
}

int main(void)
{
#define LINE(test) cmocka_unit_test_setup_teardown(test, line_open, line_close)
    const struct CMUnitTest tests[] = {
        LINE(test_a_silent_link_is_dialed_again),
        LINE(test_a_subscription_may_be_silent),
        LINE(test_one_long_message_is_a_sign_of_life),
        LINE(test_a_slow_handshake_is_no_trouble),
        LINE(test_keepalives_are_cheap_and_timely),
        LINE(test_a_full_queue_gets_more_time),
        LINE(test_a_stalled_upload_is_ended_but_a_paused_one_is_not),
        LINE(test_an_idle_listener_sleeps),
        LINE(test_a_link_that_is_needed_again_is_dialed_at_once),
    };

    if (sodium_init() < 0)
        return 1;
    return cmocka_run_group_tests(tests, NULL, NULL);
}

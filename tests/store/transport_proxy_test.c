/* SPDX-License-Identifier: MPL-2.0 */
/* transport_proxy_test.c - Test links through a proxy that closes tunnels or lets them die.
 *
 * The chapter (end 1) reaches HQ (end 0) through an HTTP proxy that runs in step(). */
#include "tests/store/transport_harness.h"

#include "daemon/io/transport/proxy.h"
#include "daemon/io/transport/state.h"

#include <arpa/inet.h>

#define TUNNEL_PATIENCE_MS 60000

static struct {
    struct world *world;
    struct end *hq, *fr;
    transport_link link;
    int listener;
    struct {
        int fd[2]; /* the chapter's side and HQ's; -1 if closed */
        bool dead; /* it carries nothing, and neither side is told */
        int count; /* of the requests for this port */
    } tunnel[2];   /* the latest to each port */
} net;

static void close_tunnel(int port)
{
    for (int side = 0; side < 2 && net.tunnel[port].fd[side] >= 0; side++) {
        close(net.tunnel[port].fd[side]);
        net.tunnel[port].fd[side] = -1;
    }
}

static void accept_tunnel(void)
{
    static const char done[] = "HTTP/1.1 200 OK\r\n\r\n";
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = inet_addr(HOST) };
    const int near = accept(net.listener, NULL, NULL);
    char request[256] = "";
    int port;

    if (near < 0)
        return;
    for (size_t size = 0; strstr(request, "\r\n\r\n") == NULL; size++)
        assert_true(size + 1 < sizeof request && recv(near, request + size, 1, 0) == 1);
    address.sin_port = htons((uint16_t)strtoul(strchr(request, ':') + 1, NULL, 10));
    port = ntohs(address.sin_port) - net.hq->config.listen_port;
    assert_in_range(port, PORT_ROUTER, PORT_XPUB);
    close_tunnel(port);
    net.tunnel[port].fd[0] = near;
    net.tunnel[port].fd[1] = socket(AF_INET, SOCK_STREAM, 0);
    net.tunnel[port].dead = false;
    net.tunnel[port].count++;
    assert_int_equal(
        connect(net.tunnel[port].fd[1], (struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(send(near, done, sizeof done - 1, MSG_NOSIGNAL), sizeof done - 1);
}

static void carry(int port, int from)
{
    const int *fd = net.tunnel[port].fd;
    char bytes[4096];
    ssize_t size;

    if (net.tunnel[port].dead || fd[from] < 0)
        return;
    size = recv(fd[from], bytes, sizeof bytes, MSG_DONTWAIT);
    if (size == 0 || (size > 0 && send(fd[!from], bytes, (size_t)size, MSG_NOSIGNAL) < 0))
        close_tunnel(port);
}

/* HQ publishes all the time. */
static void step(void)
{
    accept_tunnel();
    for (int i = 0; i < 4; i++)
        carry(i / 2, i % 2);
    publish_text(net.hq, "hq", "news");
    pump(net.world);
}

#define STEP_UNTIL(condition)                                                                  \
    for (const int64_t until_ms = now_ms() + TUNNEL_PATIENCE_MS; !(condition); step()) {       \
        assert_true(now_ms() < until_ms);                                                      \
    }

static const struct dialled *dialled(void)
{
    return dialled_find(net.fr->transport, net.link);
}

static int net_open(void **state)
{
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = inet_addr(HOST) };
    static struct proxy_config proxy = { .address = { .kind = PROXY_HTTP, .host = HOST } };
    socklen_t size = sizeof address;

    (void)world_open(state);
    net.world = *state;
    net.hq = &net.world->end[0];
    net.fr = &net.world->end[1];
    net.tunnel[PORT_ROUTER].fd[0] = net.tunnel[PORT_XPUB].fd[0] = -1;
    net.tunnel[PORT_ROUTER].fd[1] = net.tunnel[PORT_XPUB].fd[1] = -1;
    net.listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    assert_int_equal(bind(net.listener, (struct sockaddr *)&address, size), 0);
    assert_int_equal(listen(net.listener, 8), 0);
    assert_int_equal(getsockname(net.listener, (struct sockaddr *)&address, &size), 0);
    proxy.address.port = ntohs(address.sin_port);
    proxy_use(&proxy);
    admit_key(net.hq, net.fr->config.curve_public);
    open_listening(net.hq);
    open_again(net.fr);
    net.link = dial(net.fr, net.hq);
    STEP_UNTIL(dialled()->up_told && dialled()->sub.up);
    return 0;
}

static int net_close(void **state)
{
    close_tunnel(PORT_ROUTER);
    close_tunnel(PORT_XPUB);
    close(net.listener);
    return world_close(state);
}

static void test_a_dead_tunnel_is_replaced_although_the_other_is_busy(void **state)
{
    const int count = net.tunnel[PORT_ROUTER].count;

    (void)state;
    net.tunnel[PORT_ROUTER].dead = true;
    transport_expect(net.fr->transport, net.link, 1000, false);
    STEP_UNTIL(net.fr->count[TRANSPORT_DOWN] > 0);
    transport_expect(net.fr->transport, net.link, 0, false);
    STEP_UNTIL(net.tunnel[PORT_ROUTER].count > count && dialled()->up_told &&
               dialled()->sub.up);
}

static void test_a_second_tunnel_that_keeps_closing_is_given_up(void **state)
{
    const int count = net.tunnel[PORT_XPUB].count;
    const int downs = net.fr->count[TRANSPORT_DOWN];
    const struct transport_message *told = &net.fr->last[TRANSPORT_TROUBLE];

    (void)state;
    close_tunnel(PORT_XPUB);
    STEP_UNTIL(net.tunnel[PORT_XPUB].count > count && dialled()->sub.up);
    close_tunnel(PORT_XPUB);
    STEP_UNTIL(told->port == PORT_XPUB && told->trouble == TROUBLE_PROXY_FORBIDS);
    assert_int_equal(net.tunnel[PORT_XPUB].count, count + 1);
    assert_int_equal(net.fr->count[TRANSPORT_DOWN], downs);
    /* A new link tries both ports again. */
    close_tunnel(PORT_ROUTER);
    STEP_UNTIL(dialled()->sub.up);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_dead_tunnel_is_replaced_although_the_other_is_busy),
        cmocka_unit_test(test_a_second_tunnel_that_keeps_closing_is_given_up),
    };

    return cmocka_run_group_tests(tests, net_open, net_close);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* listen.c - Bind the ROUTER and XPUB sockets, protected by CURVE and the ZAP handler. */
#include "daemon/io/transport/listen.h"

#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/status.h"
#include "daemon/io/transport/zap.h"

#include <czmq.h>
#include <errno.h>
#include <string.h>

#ifndef ZMQ_ZAP_ENFORCE_DOMAIN /* some distributions' headers hide it with the draft API */
#define ZMQ_ZAP_ENFORCE_DOMAIN 93
#endif

#define ROUTER_RCVHWM 16 /* when the queue is full, the peer waits */
/* libzmq accepts subscriptions until this queue is empty, before any can be counted. The limit
 * is therefore small. No subscription is lost, because the subscriber waits. */
#define XPUB_RCVHWM 96
#define XPUB_SIZE_MAX 512 /* XPUB receives only handshakes and subscriptions */
#define REBIND_WAIT_MS 2000
#define REBIND_POLL_MS 5

/* CURVE admits every key unless a ZAP handler is consulted, so enforce the ZAP domain. */
static enum status guard(const struct transport *transport, void *socket, const char *domain)
{
    const int server = 1;
    const int enforce = 1;
    int enforced = 0;
    size_t size = sizeof enforced;

    if (zmq_setsockopt(socket, ZMQ_CURVE_SERVER, &server, sizeof server) != 0 ||
        zmq_setsockopt(socket, ZMQ_CURVE_SECRETKEY, transport->curve_secret, KEY_SIZE) != 0 ||
        zmq_setsockopt(socket, ZMQ_ZAP_DOMAIN, domain, strlen(domain)) != 0 ||
        zmq_setsockopt(socket, ZMQ_ZAP_ENFORCE_DOMAIN, &enforce, sizeof enforce) != 0 ||
        zmq_getsockopt(socket, ZMQ_ZAP_ENFORCE_DOMAIN, &enforced, &size) != 0 || enforced != 1)
        return UNSUPPORTED;
    return OK;
}

static enum status bind_port(struct transport *transport, void *socket,
                             enum transport_port port)
{
    char endpoint[ENDPOINT_SIZE];

    socket_endpoint(endpoint, transport->listen_host,
                    (uint16_t)(transport->listen_port + (port == PORT_XPUB)));
    transport->accepted[port] = socket_monitor(transport, socket, ZMQ_EVENT_ACCEPTED);
    if (transport->accepted[port] == NULL || socket_bind(socket, endpoint) != 0)
        return status_of_zmq(errno);
    return OK;
}

static enum status open_router(struct transport *transport)
{
    const struct socket_option options[] = {
        TCP_OPTIONS,
        { ZMQ_BACKLOG, BACKLOG },
        { ZMQ_SNDHWM, QUEUE_MESSAGES_MAX },
        { ZMQ_RCVHWM, ROUTER_RCVHWM },
        { ZMQ_ROUTER_MANDATORY, 1 },
        { ZMQ_ROUTER_HANDOVER, 0 },
    };
    enum status status;

    transport->router = socket_open(transport, ZMQ_ROUTER, options, COUNT_OF(options));
    if (transport->router == NULL ||
        !socket_limit(transport->router, MESSAGE_SIZE_MAX + CURVE_OVERHEAD))
        return status_of_zmq(errno);
    if ((status = guard(transport, transport->router, ZAP_DOMAIN_ROUTER)) != OK)
        return status;
    return bind_port(transport, transport->router, PORT_ROUTER);
}

static enum status open_xpub(struct transport *transport)
{
    const struct socket_option options[] = {
        TCP_OPTIONS,
        { ZMQ_BACKLOG, BACKLOG },
        { ZMQ_SNDHWM, QUEUE_MESSAGES_MAX }, /* a subscriber fetches what was dropped */
        { ZMQ_RCVHWM, XPUB_RCVHWM },
        { ZMQ_XPUB_VERBOSER, 1 }, /* report each connection's subscriptions, even duplicates */
        { ZMQ_XPUB_NODROP, 0 },   /* one slow subscriber must not block the others */
    };
    enum status status;

    transport->xpub = socket_open(transport, ZMQ_XPUB, options, COUNT_OF(options));
    if (transport->xpub == NULL || !socket_limit(transport->xpub, XPUB_SIZE_MAX))
        return status_of_zmq(errno);
    if ((status = guard(transport, transport->xpub, ZAP_DOMAIN_XPUB)) != OK)
        return status;
    return bind_port(transport, transport->xpub, PORT_XPUB);
}

enum status listen_open(struct transport *transport)
{
    enum status status;

    transport->poll_set_old = true;
    if ((status = open_router(transport)) != OK || (status = open_xpub(transport)) != OK)
        listen_close(transport, 0);
    return status;
}

void listen_close(struct transport *transport, int linger_ms)
{
    socket_close_monitored(&transport->router, &transport->accepted[PORT_ROUTER], linger_ms);
    socket_close_monitored(&transport->xpub, &transport->accepted[PORT_XPUB], linger_ms);
    peers_forget_all(&transport->peers);
    guard_forget_all(transport);
    transport->poll_set_old = true;
}

enum status transport_cut_all(struct transport *transport)
{
    enum status status;

    if (transport->listen_host == NULL)
        return OK;
    listen_close(transport, 0);
    /* A closed socket's port is free only after libzmq's thread has also closed it, so
     * retry. */
    for (int waited_ms = 0;; waited_ms += REBIND_POLL_MS) {
        if ((status = listen_open(transport)) != ADDRESS_IN_USE || waited_ms >= REBIND_WAIT_MS)
            break;
        zmq_poll(NULL, 0, REBIND_POLL_MS);
    }
    transport->listen_again_ms = status == OK ? 0 : zclock_mono() + BIND_RETRY_MS;
    return status;
}

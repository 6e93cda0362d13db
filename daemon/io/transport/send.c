/* SPDX-License-Identifier: MPL-2.0 */
/* send.c - Send and publish messages, and open and close links. */
#include "daemon/io/transport.h"

#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/status.h"

#include <errno.h>
#include <string.h>

static int send_routed(void *socket, const struct peer *peer, struct slice data)
{
    if (socket_send(socket, slice_of(peer->routing_id, peer->routing_id_size), true) < 0)
        return zmq_errno();
    return socket_send(socket, data, false) < 0 ? zmq_errno() : 0;
}

/* Return 0 or an errno. EHOSTUNREACH means that the link is closed. */
static int send_to(struct transport *transport, transport_link link, struct slice data)
{
    const enum link_kind kind = link_kind_of(link);
    const bool local = kind == LINK_CLIENT;
    struct peers *peers = local ? &transport->clients : &transport->peers;
    void *router = local ? transport->control : transport->router;
    struct dialled *dialled;
    struct peer *peer;
    int error;

    if (kind == LINK_DIALLED) {
        dialled = dialled_find(transport, link);
        if (dialled == NULL || !dialled->dealer.up)
            return EHOSTUNREACH;
        socket_mark_dirty(transport, dialled->dealer.socket);
        return socket_send(dialled->dealer.socket, data, false) < 0 ? zmq_errno() : 0;
    }
    if ((peer = peers_find(peers, link)) == NULL)
        return EHOSTUNREACH;
    socket_mark_dirty(transport, router);
    error = send_routed(router, peer, data);
    if (error == EHOSTUNREACH)
        peers_forget(peers, peer);
    return error;
}

enum status transport_send(struct transport *transport, transport_link link, struct slice data)
{
    const bool local = link_kind_of(link) == LINK_CLIENT;
    int error;

    if (data.size > (local ? CONTROL_SIZE_MAX : MESSAGE_SIZE_MAX)) {
        transport->counters.dropped_messages++;
        return TOO_LARGE;
    }
    if ((error = send_to(transport, link, data)) != 0) {
        transport->counters.dropped_messages++;
        return error == EAGAIN ? AGAIN : OK;
    }
    transport->counters.sent_messages++;
    transport->counters.sent_bytes += data.size;
    return OK;
}

enum status transport_publish(struct transport *transport, const char *topic, struct slice data)
{
    if (transport->xpub == NULL)
        return OK;
    if (data.size > MESSAGE_SIZE_MAX || strlen(topic) >= CODE_SIZE) {
        transport->counters.dropped_messages++;
        return TOO_LARGE;
    }
    socket_mark_dirty(transport, transport->xpub);
    /* Include the topic's NUL, so that a subscription to "f" does not match "fr". */
    if (socket_send(transport->xpub, slice_of(topic, strlen(topic) + 1), true) < 0 ||
        socket_send(transport->xpub, data, false) < 0) {
        transport->counters.dropped_messages++;
        return zmq_errno() == EAGAIN ? AGAIN : status_of_zmq(zmq_errno());
    }
    transport->counters.sent_messages++;
    transport->counters.sent_bytes += data.size;
    return OK;
}

enum status transport_dial(struct transport *transport, const uint8_t key[KEY_SIZE],
                           const char *host, uint16_t port, transport_link *out_link)
{
    return dialled_open(transport, key, host, port, out_link);
}

void transport_hang_up(struct transport *transport, transport_link link)
{
    struct dialled *dialled = dialled_find(transport, link);
    struct peers *peers =
        link_kind_of(link) == LINK_CLIENT ? &transport->clients : &transport->peers;
    struct peer *peer;

    if (dialled != NULL) {
        dialled_close(transport, dialled, LINGER_MS);
    } else if ((peer = peers_find(peers, link)) != NULL) {
        if (peers == &transport->peers)
            connection_end(transport, &peer->connection);
        peers_forget(peers, peer);
    }
}

bool transport_is_gone(struct transport *transport, transport_link link)
{
    const struct peer *peer = peers_find(&transport->peers, link);

    return peer == NULL ||
           (peer->connection.port != 0 && !connection_is_open(&peer->connection));
}

bool transport_traffic(struct transport *transport, transport_link link, bool published,
                       struct transport_traffic *out)
{
    const struct peer *peer = peers_find(&transport->peers, link);
    const struct dialled *dialled;
    const struct dial *dial;

    if (peer != NULL)
        return !published && connection_traffic(&peer->connection, out);
    if ((dialled = dialled_find(transport, link)) == NULL)
        return false;
    dial = published ? &dialled->sub : &dialled->dealer;
    return dial->up && connection_traffic(&dial->connection, out);
}

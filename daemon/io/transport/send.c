/* SPDX-License-Identifier: MPL-2.0 */
/* send.c - Send and publish messages, and open and close links. */
#include "daemon/io/transport.h"

#include "daemon/io/transport/control.h"
#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/status.h"

#include <errno.h>
#include <string.h>

/* Send a message of one frame, or two if there is a prefix. Return 0 or an errno. */
static int send_queued(void *socket, struct queue **queue, struct slice prefix,
                       struct slice data)
{
    zmq_msg_t frame;
    int error = 0;

    if (!queue_frame(queue, data, &frame))
        return EAGAIN;
    if ((prefix.size > 0 && socket_send(socket, prefix, true) < 0) ||
        socket_send_last(socket, &frame) < 0)
        error = zmq_errno();
    zmq_msg_close(&frame);
    return error;
}

static bool is_full(const struct queue *queue, struct slice data)
{
    return queue_bytes(queue) + data.size > QUEUE_BYTES_MAX;
}

/* The incoming connections of a key share one limit. Each may always queue a little, so that a
 * dead connection does not block the one that replaces it. */
static bool is_key_full(const struct peers *peers, const struct peer *peer, struct slice data)
{
    return queue_bytes(peer->queue) + data.size > QUEUE_BYTES_ASSURED &&
           peers_queued(peers, peer->key) + data.size > QUEUE_BYTES_MAX;
}

/* Return 0 or an errno. EHOSTUNREACH means that the link is closed. */
static int send_to(struct transport *transport, transport_link link, struct slice data)
{
    const enum link_kind kind = link_kind_of(link);
    struct peers *peers = &transport->peers;
    void *router = transport->router;
    struct dialled *dialled;
    struct peer *peer;
    int error;

    if (kind == LINK_CLIENT)
        return control_send(transport->control, link, data);
    if (kind == LINK_DIALLED) {
        dialled = dialled_find(transport, link);
        if (dialled == NULL || !dialled->dealer.up)
            return EHOSTUNREACH;
        socket_mark_dirty(transport, dialled->dealer.socket);
        if (is_full(dialled->dealer.queue, data))
            return EAGAIN;
        watchdog_carried(&dialled->watchdog, data.size);
        return send_queued(dialled->dealer.socket, &dialled->dealer.queue, SLICE_NONE, data);
    }
    if ((peer = peers_find(peers, link)) == NULL)
        return EHOSTUNREACH;
    if (is_key_full(peers, peer, data))
        return EAGAIN;
    socket_mark_dirty(transport, router);
    error = send_queued(router, &peer->queue, slice_of(peer->routing_id, peer->routing_id_size),
                        data);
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
    int error;

    if (transport->xpub == NULL)
        return OK;
    if (data.size > MESSAGE_SIZE_MAX || strlen(topic) >= CODE_SIZE) {
        transport->counters.dropped_messages++;
        return TOO_LARGE;
    }
    socket_mark_dirty(transport, transport->xpub);
    socket_pause_io();
    /* Include the topic's NUL, so that a subscription to "f" does not match "fr". */
    error = send_queued(transport->xpub, &transport->guard.published,
                        slice_of(topic, strlen(topic) + 1), data);
    socket_resume_io();
    guard_subscriptions(transport); /* libzmq also accepts subscriptions during a send */
    if (error != 0) {
        transport->counters.dropped_messages++;
        return error == EAGAIN ? AGAIN : status_of_zmq(error);
    }
    guard_published(transport, data.size);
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
    struct peers *peers = &transport->peers;
    struct peer *peer;

    if (dialled != NULL) {
        dialled_close(transport, dialled, LINGER_MS);
    } else if (link_kind_of(link) == LINK_CLIENT) {
        control_hang_up(transport->control, link);
    } else if ((peer = peers_find(peers, link)) != NULL) {
        connection_end(transport, &peer->connection);
        peers_forget(peers, peer);
    }
}

bool transport_is_gone(struct transport *transport, transport_link link)
{
    const struct peer *peer = peers_find(&transport->peers, link);

    if (link_kind_of(link) == LINK_CLIENT)
        return control_is_gone(transport->control, link);
    return peer == NULL ||
           (peer->connection.port != 0 && !connection_is_open(&peer->connection));
}

size_t transport_queued(struct transport *transport, transport_link link)
{
    const struct peer *peer = peers_find(&transport->peers, link);
    const struct dialled *dialled = dialled_find(transport, link);

    if (dialled != NULL)
        return queue_bytes(dialled->dealer.queue);
    return peer != NULL ? queue_bytes(peer->queue) : 0;
}

bool transport_traffic(struct transport *transport, transport_link link, bool published,
                       struct transport_traffic *out)
{
    const struct peer *peer = peers_find(&transport->peers, link);
    const struct dialled *dialled = dialled_find(transport, link);
    const struct connection *connection = NULL;
    const struct queue *queue = NULL;
    struct connection_state state;

    if (dialled != NULL) {
        const struct dial *dial = published ? &dialled->sub : &dialled->dealer;

        connection = dial->up ? &dial->connection : NULL;
        queue = dial->queue;
    } else if (peer != NULL && !published) {
        connection = &peer->connection;
        queue = peer->queue;
    }
    if (connection == NULL || !connection_state(connection, &state))
        return false;
    *out = state.traffic;
    out->unsent += queue_bytes(queue);
    return true;
}

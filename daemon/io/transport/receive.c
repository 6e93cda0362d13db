/* SPDX-License-Identifier: MPL-2.0 */
/* receive.c - Receive messages from the sockets, round robin. */
#include "daemon/io/transport.h"

#include "daemon/io/transport/accept_limit.h"
#include "daemon/io/transport/control.h"
#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"

#include <string.h>

enum taken { TAKEN, TAKEN_NOTHING, TAKEN_RUBBISH };

static enum taken receive_frame(void *socket, zmq_msg_t *frame)
{
    return socket_receive(socket, frame) < 0 ? TAKEN_NOTHING : TAKEN;
}

/* Read and drop any extra frames, which make the message malformed. */
static enum taken finish(struct transport *transport, void *socket, bool well_formed)
{
    while (zmq_msg_more(&transport->held) != 0) {
        well_formed = false;
        if (receive_frame(socket, &transport->held) != TAKEN)
            break;
    }
    return well_formed ? TAKEN : TAKEN_RUBBISH;
}

/* Return the sender's IP address, without the IPv6 prefix of an IPv4 address. Return NULL if it
 * is unknown. */
static const char *address_of(zmq_msg_t *frame)
{
    const char *address = zmq_msg_gets(frame, "Peer-Address");

    return address != NULL && strncmp(address, "::ffff:", 7) == 0 ? address + 7 : address;
}

static enum taken take_routed(struct transport *transport, struct transport_message *out)
{
    void *socket = transport->router;
    enum taken taken;
    bool is_new;
    zmq_msg_t routing_id;

    zmq_msg_init(&routing_id);
    if ((taken = receive_frame(socket, &routing_id)) == TAKEN) {
        taken = TAKEN_RUBBISH;
        if (zmq_msg_more(&routing_id) != 0 && receive_frame(socket, &transport->held) == TAKEN)
            taken = finish(transport, socket, true);
    }
    if (taken == TAKEN && !connection_key(&transport->held, out->key))
        taken = TAKEN_RUBBISH;
    if (taken == TAKEN) {
        const struct slice id = slice_of(zmq_msg_data(&routing_id), zmq_msg_size(&routing_id));

        struct peer *peer =
            peers_meet(&transport->peers, id, out->key, &transport->serial, &is_new);

        out->link = peer->link;
        if (is_new) {
            peer->connection = connection_of(&transport->held);
            accept_limit_trust(transport, &peer->connection);
            peers_end_surplus(transport, peer);
        }
        out->kind = TRANSPORT_PEER;
        out->from = address_of(&transport->held);
    }
    zmq_msg_close(&routing_id);
    return taken;
}

static enum taken take_dialled(struct transport *transport, const struct poll_entry *entry,
                               struct transport_message *out)
{
    void *socket = entry->dial->socket;
    bool well_formed = true;

    if (receive_frame(socket, &transport->held) != TAKEN)
        return TAKEN_NOTHING;
    if (entry->kind == POLLED_SUB) /* the first frame is the topic */
        well_formed = zmq_msg_more(&transport->held) != 0 &&
                      receive_frame(socket, &transport->held) == TAKEN;
    else
        watchdog_carried(&entry->dialled->watchdog, zmq_msg_size(&transport->held));
    out->kind = entry->kind == POLLED_SUB ? TRANSPORT_PUBLISHED : TRANSPORT_PEER;
    out->link = entry->dialled->link;
    out->dialled = true;
    memcpy(out->key, entry->dialled->key, KEY_SIZE);
    return finish(transport, socket, well_formed);
}

static enum taken take(struct transport *transport, const struct poll_entry *entry,
                       struct transport_message *out)
{
    enum taken taken;

    memset(out, 0, sizeof *out);
    out->uid = -1;
    if (entry->kind == POLLED_ROUTER)
        taken = take_routed(transport, out);
    else if (entry->kind == POLLED_CONTROL)
        taken = control_take(transport, out) ? TAKEN : TAKEN_NOTHING;
    else
        taken = take_dialled(transport, entry, out);
    if (taken == TAKEN) {
        out->data = slice_of(zmq_msg_data(&transport->held), zmq_msg_size(&transport->held));
        transport->counters.received_messages++;
        transport->counters.received_bytes += out->data.size;
    }
    return taken;
}

/* Receive from the next socket that is marked as ready. */
static bool take_next(struct transport *transport, struct transport_message *out)
{
    for (size_t tried = 0; tried < transport->poll_set.count; tried++) {
        size_t i;
        enum taken taken;

        if (transport->poll_set.cursor >= transport->poll_set.count)
            transport->poll_set.cursor = 0;
        i = transport->poll_set.cursor++;
        if (transport->poll_set.entry[i].kind >= POLLED_INNER ||
            !transport->poll_set.entry[i].ready)
            continue;
        if ((taken = take(transport, &transport->poll_set.entry[i], out)) == TAKEN)
            return true;
        if (taken == TAKEN_NOTHING)
            transport->poll_set.entry[i].ready = false;
    }
    return false;
}

enum status transport_receive(struct transport *transport, struct transport_message *out)
{
    struct transport_message message = { .uid = -1, .dialled = true };
    enum status status;

    zmq_msg_close(&transport->held);
    zmq_msg_init(&transport->held);
    if (transport->guard.flood) {
        transport->guard.flood = false;
        message.kind = TRANSPORT_FLOOD;
        memcpy(message.key, transport->guard.flood_key, KEY_SIZE);
        *out = message;
        return OK;
    }
    if (!dialled_tell(transport, &message) &&
        (transport->poll_set_old || !take_next(transport, &message))) {
        if ((status = poll_set_wait(transport, 0)) != OK)
            return status;
        message = (struct transport_message){ .uid = -1, .dialled = true };
        if (!dialled_tell(transport, &message) &&
            (poll_set_rebuild(transport) != OK || !take_next(transport, &message)))
            return AGAIN;
    }
    *out = message;
    return OK;
}

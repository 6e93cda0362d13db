/* SPDX-License-Identifier: MPL-2.0 */
/* zap.c - Implement the ZAP handler (RFC 27), which libzmq consults at each handshake. */
#include "daemon/io/transport/zap.h"

#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/status.h"

#include <errno.h>

#define ZAP_ENDPOINT "inproc://zeromq.zap.01"
#define Z85_KEY_SIZE 41
#define ZAP_AT_ONCE 64 /* handshakes answered before the other sockets are served */

enum {
    ZAP_VERSION,
    ZAP_REQUEST,
    ZAP_DOMAIN,
    ZAP_ADDRESS,
    ZAP_IDENTITY,
    ZAP_MECHANISM,
    ZAP_KEY,
    ZAP_FRAMES
};

enum status zap_open(struct transport *transport)
{
    const struct socket_option options[] = { { ZMQ_LINGER, 0 } };

    transport->zap = socket_open(transport, ZMQ_REP, options, COUNT_OF(options));
    if (transport->zap == NULL || socket_bind(transport->zap, ZAP_ENDPOINT) != 0)
        return status_of_zmq(errno);
    return OK;
}

static struct slice frame_bytes(zmq_msg_t *frame)
{
    return slice_of(zmq_msg_data(frame), zmq_msg_size(frame));
}

static bool zap_admits(struct transport *transport, zmq_msg_t frame[ZAP_FRAMES], size_t count)
{
    enum transport_port port;

    if (count != ZAP_FRAMES || transport->admit == NULL ||
        !slice_is_text(frame_bytes(&frame[ZAP_MECHANISM]), "CURVE") ||
        zmq_msg_size(&frame[ZAP_KEY]) != KEY_SIZE)
        return false;
    if (slice_is_text(frame_bytes(&frame[ZAP_DOMAIN]), ZAP_DOMAIN_ROUTER))
        port = PORT_ROUTER;
    else if (slice_is_text(frame_bytes(&frame[ZAP_DOMAIN]), ZAP_DOMAIN_XPUB))
        port = PORT_XPUB;
    else
        return false;
    return bans_admit(&transport->bans, zmq_msg_data(&frame[ZAP_KEY])) &&
           transport->admit(transport->admit_context, port, zmq_msg_data(&frame[ZAP_KEY]));
}

static void zap_reply(struct transport *transport, zmq_msg_t frame[ZAP_FRAMES], bool admitted)
{
    char user[Z85_KEY_SIZE] = "";
    struct slice part[] = {
        slice_of_text("1.0"),
        frame_bytes(&frame[ZAP_REQUEST]),
        slice_of_text(admitted ? "200" : "400"),
        slice_of_text(admitted ? "" : "not admitted"),
        SLICE_NONE, /* User-Id */
        SLICE_NONE, /* metadata */
    };
    const size_t count = COUNT_OF(part);

    if (admitted) {
        zmq_z85_encode(user, zmq_msg_data(&frame[ZAP_KEY]), KEY_SIZE);
        part[4] = slice_of_text(user);
    }
    /* If the reply cannot be sent, the waiting handshake times out by itself. */
    for (size_t i = 0; i < count; i++)
        if (socket_send(transport->zap, part[i], i + 1 < count) < 0)
            return;
}

static bool zap_answer_one(struct transport *transport)
{
    zmq_msg_t frame[ZAP_FRAMES];
    size_t count = 0; /* frames received; only the first ZAP_FRAMES are kept */
    bool more = true;
    bool admitted;

    for (size_t i = 0; i < ZAP_FRAMES; i++)
        zmq_msg_init(&frame[i]);
    for (; more; count++) {
        zmq_msg_t *into = &frame[count < ZAP_FRAMES ? count : ZAP_FRAMES - 1];

        if (socket_receive(transport->zap, into) < 0)
            break;
        more = zmq_msg_more(into) != 0;
    }
    if (count > 0) {
        admitted = zap_admits(transport, frame, count);
        transport->counters.refused_handshakes += !admitted;
        zap_reply(transport, frame, admitted);
    }
    for (size_t i = 0; i < ZAP_FRAMES; i++)
        zmq_msg_close(&frame[i]);
    return count > 0;
}

void zap_answer(struct transport *transport)
{
    for (int i = 0; i < ZAP_AT_ONCE && zap_answer_one(transport); i++)
        continue;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* dial.c - Connect one socket to an IP address, and schedule retries with backoff.
 *
 * libzmq can reconnect by itself, but it always uses the same address and does not report why
 * it fails. It gives up after some failures, such as a rejected key. It does not back off after
 * others, such as a handshake that never finishes. This file therefore closes the socket
 * whenever its monitor reports trouble, and schedules its own retry. */
#include "daemon/io/transport/dial.h"

#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/status.h"

#include <czmq.h>
#include <errno.h>
#include <sodium.h>

#define STRANGE_MIN 3 /* a peer's restart may break one or two handshakes */

/* When a receive queue is full, the peer waits. */
#define DEALER_RCVHWM 256
#define SUB_RCVHWM 512

#define EVENTS                                                                                 \
    (ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL | ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL |              \
     ZMQ_EVENT_HANDSHAKE_FAILED_AUTH | ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_CONNECT_RETRIED |    \
     ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED)

static int connect_timeout_ms(const struct dial *dial)
{
    return dial->patient ? DIAL_PATIENT_MS : REACH_CONNECT_MS;
}

static void *dial_socket(struct transport *transport, const struct dial *dial,
                         const uint8_t key[KEY_SIZE])
{
    const int type = dial->type;
    const struct socket_option options[] = {
        TCP_OPTIONS,
        { ZMQ_CONNECT_TIMEOUT, connect_timeout_ms(dial) },
        /* With a limit, a SUB would silently drop subscriptions. SUBSCRIPTIONS_MAX bounds
         * them. */
        { ZMQ_SNDHWM, type == ZMQ_SUB ? 0 : QUEUE_MESSAGES_MAX },
        { ZMQ_RCVHWM, type == ZMQ_SUB ? SUB_RCVHWM : DEALER_RCVHWM },
    };
    void *socket = socket_open(transport, type, options, COUNT_OF(options));

    if (socket == NULL)
        return NULL;
    if (!socket_limit(socket, MESSAGE_SIZE_MAX + CURVE_OVERHEAD) ||
        zmq_setsockopt(socket, ZMQ_CURVE_SERVERKEY, key, KEY_SIZE) != 0 ||
        zmq_setsockopt(socket, ZMQ_CURVE_PUBLICKEY, transport->curve_public, KEY_SIZE) != 0 ||
        zmq_setsockopt(socket, ZMQ_CURVE_SECRETKEY, transport->curve_secret, KEY_SIZE) != 0 ||
        (type == ZMQ_SUB && !topics_subscribe(dial->topics, socket)))
        socket_close(&socket, 0);
    return socket;
}

void dial_close(struct transport *transport, struct dial *dial, int linger_ms)
{
    socket_close_monitored(&dial->socket, &dial->monitor, linger_ms);
    queue_forget(&dial->queue);
    reach_forget(&dial->search);
    tunnel_withdraw(&dial->tunnel);
    dial->connected = false;
    dial->up = false;
    dial->ended = false;
    transport->poll_set_old = true;
}

enum status dial_open(struct transport *transport, struct dial *dial,
                      const uint8_t key[KEY_SIZE], const char *address)
{
    char endpoint[ENDPOINT_SIZE];
    int error;

    socket_endpoint(endpoint, address, dial->port);
    transport->poll_set_old = true;
    dial->opened_ms = zclock_mono();
    dial->socket = dial_socket(transport, dial, key);
    if (dial->socket != NULL)
        dial->monitor = socket_monitor(transport, dial->socket, EVENTS);
    if (dial->monitor != NULL && socket_connect(dial->socket, endpoint) == 0)
        return OK;
    error = zmq_errno();
    dial_close(transport, dial, 0);
    return status_of_zmq(error);
}

void dial_pause(struct dial *dial, enum backoff_cause cause)
{
    const int64_t now_ms = zclock_mono();
    const int64_t pause_ms = backoff_failed(&dial->backoff, cause, dial->need, now_ms);

    /* The jitter keeps chapters that lost HQ together from returning together. */
    dial->redial_at_ms = now_ms + pause_ms + randombytes_uniform((uint32_t)pause_ms / 4 + 1);
}

void dial_hurry(struct dial *dial, int64_t now_ms)
{
    dial->backoff = (struct backoff){ 0 };
    dial->redial_at_ms = now_ms;
}

bool dial_next_event(struct dial *dial, unsigned *out_event)
{
    int fd;

    if (!socket_next_event(dial->monitor, out_event, &fd))
        return false;
    /* If libzmq has reused the descriptor already, a later event ends this connection. */
    if (*out_event == ZMQ_EVENT_CONNECTED)
        dial->connection = connection_at(fd);
    return true;
}

bool dial_has_messages(const struct dial *dial)
{
    return (socket_events(dial->socket) & ZMQ_POLLIN) != 0;
}

/* --- failures ----------------------------------------------------------------------------- */

static void set_trouble(struct dial *dial, enum trouble trouble, const char *address)
{
    dial->trouble = trouble;
    (void)snprintf(dial->trouble_at, sizeof dial->trouble_at, "%s", address);
}

int64_t dial_watch_handshake(struct dial *dial, const char *address, int64_t now_ms)
{
    struct connection_state state;

    if (now_ms < dial->look_at_ms)
        return dial->look_at_ms;
    dial->look_at_ms = now_ms + DIAL_MUTE_MS;
    if (connection_state(&dial->connection, &state)) {
        const int64_t left_ms = DIAL_MUTE_MS +
                                DIAL_MUTE_ROUND_TRIPS * state.traffic.round_trip_ms -
                                state.data_age_ms;

        if (left_ms > 0)
            dial->look_at_ms = now_ms + left_ms;
        else /* Bytes that the peer's machine has not acknowledged were lost on the way. */
            set_trouble(dial, state.traffic.unsent == 0 ? TROUBLE_MUTE : TROUBLE_SILENT,
                        address);
    }
    return dial->look_at_ms;
}

/* The TCP connection failed. The elapsed time reveals a timeout, and a search (reach.h) finds
 * any other cause. */
static void not_connected(struct dial *dial, const char *address)
{
    if (zclock_mono() - dial->opened_ms >= connect_timeout_ms(dial)) {
        set_trouble(dial, TROUBLE_SILENT, address);
        dial->patient = true;
    }
    dial_pause(dial, BACKOFF_AWAY);
}

/* A handshake that fails soon was rejected. One that fails later was cut or timed out. */
static void no_handshake(struct dial *dial, const char *address)
{
    if (zclock_mono() - dial->connected_ms < DIAL_MUTE_MS && ++dial->strange >= STRANGE_MIN)
        set_trouble(dial, TROUBLE_OTHER_KEY, address);
    dial_pause(dial, BACKOFF_HANDSHAKE);
}

void dial_failed(struct transport *transport, struct dial *dial, unsigned event,
                 const char *address)
{
    const bool was_up = dial->up || dial->ended;
    const bool connected = dial->connected;

    dial->refused = event == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH;
    dial->lost_address = !was_up && !dial->refused;
    dial_close(transport, dial, 0);
    if (dial->refused) {
        set_trouble(dial, TROUBLE_REFUSED, address);
        dial_pause(dial, BACKOFF_REFUSED);
    } else if (was_up) {
        backoff_worked(&dial->backoff, dial->need, zclock_mono() - dial->connected_ms);
        dial_pause(dial, BACKOFF_HANDSHAKE);
    } else if (connected) {
        no_handshake(dial, address);
    } else {
        not_connected(dial, address);
    }
}

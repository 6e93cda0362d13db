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
#include <string.h>

#define CONNECT_TIMEOUT_MS 5000
/* The delay doubles from the first value to the second, plus up to 25% of jitter. */
#define LOST_PAUSE_MS 50
#define FAILED_PAUSE_MS_MAX 5000
#define MUTE_MS 4000  /* a handshake that fails sooner was rejected, not ignored */
#define STRANGE_MIN 3 /* a peer's restart may break one or two handshakes */

#define DEALER_HWM 256
#define SUB_HWM 512

#define EVENTS                                                                                 \
    (ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL | ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL |              \
     ZMQ_EVENT_HANDSHAKE_FAILED_AUTH | ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_CONNECT_RETRIED |    \
     ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED)

static void *dial_socket(struct transport *transport, const struct dial *dial,
                         const uint8_t key[KEY_SIZE])
{
    const int type = dial->type;
    const struct socket_option options[] = {
        TCP_OPTIONS,
        { ZMQ_HEARTBEAT_IVL, type == ZMQ_SUB ? SUB_HEARTBEAT_MS : HEARTBEAT_MS },
        { ZMQ_CONNECT_TIMEOUT, CONNECT_TIMEOUT_MS },
        /* With a limit, a SUB would silently drop subscriptions. SUBSCRIPTIONS_MAX bounds
         * them. */
        { ZMQ_SNDHWM, type == ZMQ_SUB ? 0 : DEALER_HWM },
        { ZMQ_RCVHWM, type == ZMQ_SUB ? SUB_HWM : DEALER_HWM },
    };
    void *socket = socket_open(transport, type, options, sizeof options / sizeof options[0]);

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

static void *dial_monitor(struct transport *transport, void *socket)
{
    /* Set no queue limit, because libzmq's thread would block on a full queue. */
    const struct socket_option options[] = { { ZMQ_LINGER, 0 }, { ZMQ_RCVHWM, 0 } };
    char endpoint[ENDPOINT_SIZE];
    void *monitor;
    int code;

    do { /* use a new name each time, since an interrupted call may have taken the last one */
        (void)snprintf(endpoint, sizeof endpoint, "inproc://monitor-%llu",
                       (unsigned long long)++transport->serial);
        code = zmq_socket_monitor(socket, endpoint, EVENTS);
    } while (code != 0 && zmq_errno() == EINTR);
    if (code != 0)
        return NULL;
    monitor = socket_open(transport, ZMQ_PAIR, options, sizeof options / sizeof options[0]);
    if (monitor != NULL && socket_connect(monitor, endpoint) != 0)
        socket_close(&monitor, 0);
    return monitor;
}

void dial_close(struct transport *transport, struct dial *dial, int linger_ms)
{
    /* Stop the events first. libzmq's thread would block forever on a closed monitor. */
    if (dial->socket != NULL && dial->monitor != NULL)
        (void)zmq_socket_monitor(dial->socket, NULL, 0);
    socket_close(&dial->socket, linger_ms);
    socket_close(&dial->monitor, 0);
    reach_forget(&dial->search);
    dial->connected = false;
    dial->up = false;
    dial->ended = false;
    transport->sources_old = true;
}

enum status dial_open(struct transport *transport, struct dial *dial,
                      const uint8_t key[KEY_SIZE], const char *address)
{
    char endpoint[ENDPOINT_SIZE];
    int error;

    socket_endpoint(endpoint, address, dial->port);
    transport->sources_old = true;
    dial->opened_ms = zclock_mono();
    dial->socket = dial_socket(transport, dial, key);
    if (dial->socket != NULL)
        dial->monitor = dial_monitor(transport, dial->socket);
    if (dial->monitor != NULL && socket_connect(dial->socket, endpoint) == 0)
        return OK;
    error = zmq_errno();
    dial_close(transport, dial, 0);
    return status_of_zmq(error);
}

void dial_pause(struct dial *dial, int64_t pause_ms_min, int64_t pause_ms_max)
{
    dial->pause_ms *= 2;
    if (dial->pause_ms < pause_ms_min)
        dial->pause_ms = pause_ms_min;
    if (dial->pause_ms > pause_ms_max)
        dial->pause_ms = pause_ms_max;
    dial->redial_at_ms =
        zclock_mono() + dial->pause_ms + randombytes_uniform((uint32_t)dial->pause_ms / 4 + 1);
}

bool dial_next_event(struct dial *dial, unsigned *out_event)
{
    zmq_msg_t frame;
    uint16_t event = 0;
    int32_t value = -1;

    if (dial->monitor == NULL)
        return false;
    zmq_msg_init(&frame);
    if (socket_receive(dial->monitor, &frame) < 0) {
        zmq_msg_close(&frame);
        return false;
    }
    if (zmq_msg_size(&frame) >= sizeof event + sizeof value) {
        memcpy(&event, zmq_msg_data(&frame), sizeof event);
        memcpy(&value, (const char *)zmq_msg_data(&frame) + sizeof event, sizeof value);
    }
    /* If libzmq has reused the descriptor already, a later event ends this connection. */
    if (event == ZMQ_EVENT_CONNECTED)
        dial->connection = connection_at(value);
    while (zmq_msg_more(&frame) != 0)
        if (socket_receive(dial->monitor, &frame) < 0)
            break;
    zmq_msg_close(&frame);
    *out_event = event;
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

/* The TCP connection failed. The elapsed time reveals a timeout, and a search (reach.h) finds
 * any other cause. */
static void not_connected(struct dial *dial, const char *address)
{
    if (zclock_mono() - dial->opened_ms >= CONNECT_TIMEOUT_MS)
        set_trouble(dial, TROUBLE_SILENT, address);
    dial_pause(dial, DIAL_AWAY_PAUSE_MS, DIAL_AWAY_PAUSE_MS_MAX);
}

static void no_handshake(struct dial *dial, const char *address)
{
    if (zclock_mono() - dial->connected_ms >= MUTE_MS)
        set_trouble(dial, TROUBLE_MUTE, address);
    else if (++dial->strange >= STRANGE_MIN)
        set_trouble(dial, TROUBLE_OTHER_KEY, address);
    dial_pause(dial, LOST_PAUSE_MS, FAILED_PAUSE_MS_MAX);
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
        dial_pause(dial, DIAL_REFUSED_PAUSE_MS, DIAL_REFUSED_PAUSE_MS_MAX);
    } else if (was_up) {
        dial_pause(dial, LOST_PAUSE_MS, FAILED_PAUSE_MS_MAX);
    } else if (connected) {
        no_handshake(dial, address);
    } else {
        not_connected(dial, address);
    }
}

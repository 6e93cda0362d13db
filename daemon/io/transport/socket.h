/* SPDX-License-Identifier: MPL-2.0 */
/* socket.h - Provide the options and the libzmq wrappers that all the transport's sockets
 * share.
 *
 * Only files in io/transport/ use this header. */
#ifndef CHAPTERD_TRANSPORT_SOCKET_H
#define CHAPTERD_TRANSPORT_SOCKET_H

#include "daemon/io/transport.h"

#include <zmq.h>

#define LINGER_MS 200 /* the time allowed for unsent messages when a socket closes */
#define BACKLOG 1024

struct socket_option {
    int name;
    int value;
};
/* Open a socket with these options. On failure, return NULL and set errno. */
void *socket_open(struct transport *transport, int type, const struct socket_option *options,
                  size_t count);
void socket_close(void **socket, int linger_ms);
/* Open a socket that reports these ZMQ_EVENT_* bits of another. Return NULL on failure. */
void *socket_monitor(struct transport *transport, void *socket, int events);
/* Read one event from a monitor, which may be NULL. Return false if there is none. The value of
 * ZMQ_EVENT_CONNECTED and ZMQ_EVENT_ACCEPTED is the descriptor. */
bool socket_next_event(void *monitor, unsigned *out_event, int *out_value);
void socket_close_monitored(void **socket, void **monitor, int linger_ms);
/* Call after sending on a socket.  Sending can consume the wake-up of its descriptor, so the
 * next poll must ask the socket itself for events. */
void socket_mark_dirty(struct transport *transport, const void *socket);
/* Make libzmq's threads wait before their next poll.  Surround each use of XPUB with these.
 * Any call on XPUB stores subscriptions until the receive queues are empty.  If libzmq kept
 * refilling them during a flood, the call would not return, and guard.c could not end it. */
void socket_pause_io(void);
void socket_resume_io(void);
/* Non-blocking wrappers for zmq_send(), zmq_msg_recv(), zmq_bind(), zmq_connect() and
 * ZMQ_EVENTS that retry on EINTR. A signal between two frames of a message would otherwise
 * break the socket's framing permanently. */
int socket_send(void *socket, struct slice frame, bool more);
int socket_send_last(void *socket, zmq_msg_t *frame);
int socket_receive(void *socket, zmq_msg_t *frame);
int socket_bind(void *socket, const char *endpoint);
int socket_connect(void *socket, const char *endpoint);
int socket_events(void *socket); /* 0 on error */
/* Set ZMQ_MAXMSGSIZE, which takes an int64_t. */
bool socket_limit(void *socket, int64_t size_max);
/* Format "tcp://host:port", with an IPv6 address in brackets. The host must be shorter than
 * ADDRESS_SIZE. */
#define ENDPOINT_SIZE (ADDRESS_SIZE + 16)
void socket_endpoint(char out[ENDPOINT_SIZE], const char *host, uint16_t port);

#define CURVE_OVERHEAD 33 /* command name, nonce, MAC and flags around each frame */
/* A handshake takes four round trips. On a slow line with a full modem, each takes seconds. */
#define HANDSHAKE_MS_MAX 60000
/* The options of every TCP socket. keepalive.h says why there are no ZeroMQ pings. */
/* clang-format off */
#define TCP_OPTIONS              \
    { ZMQ_IPV6, 1 },             \
    { ZMQ_LINGER, LINGER_MS },   \
    { ZMQ_HANDSHAKE_IVL, HANDSHAKE_MS_MAX }
/* clang-format on */

#endif

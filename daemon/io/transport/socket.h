/* SPDX-License-Identifier: MPL-2.0 */
/* socket.h - Provide the options and the libzmq wrappers that all the transport's sockets
 * share.
 *
 * Only files in io/transport/ use this header. The HEARTBEAT settings here control ZeroMQ's
 * keep-alives, not the protocol's signed heartbeats. */
#ifndef CHAPTERD_TRANSPORT_SOCKET_H
#define CHAPTERD_TRANSPORT_SOCKET_H

#include "daemon/io/transport.h"

#include <zmq.h>

#define LINGER_MS 200 /* the time allowed for unsent messages when a socket closes */
#define BACKLOG 1024
#define HEARTBEAT_MS 10000
/* A network failure breaks both connections of a link, and the DEALER notices it. This slower
 * keep-alive is for the case where only the SUB's connection dies. */
#define SUB_HEARTBEAT_MS 30000

struct socket_option {
    int name;
    int value;
};
/* Open a socket with these options. On failure, return NULL and set errno. */
void *socket_open(struct transport *transport, int type, const struct socket_option *options,
                  size_t count);
void socket_close(void **socket, int linger_ms);
/* Call after sending on a socket.  Sending can consume the wake-up of its descriptor, so the
 * next poll must ask the socket itself for events. */
void socket_mark_dirty(struct transport *transport, const void *socket);
/* Non-blocking wrappers for zmq_send(), zmq_msg_recv(), zmq_bind(), zmq_connect() and
 * ZMQ_EVENTS that retry on EINTR. A signal between two frames of a message would otherwise
 * break the socket's framing permanently. */
int socket_send(void *socket, struct slice frame, bool more);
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
/* The options of every TCP socket. HEARTBEAT_TIMEOUT closes connections to hosts that have
 * vanished, and TCP_MAXRT those to peers that have stopped reading. The keep-alive interval is
 * shorter than the timeout. On a slow connection, a DEALER's own keep-alive can be stuck behind
 * its data, and the ROUTER's keep-alives then keep the connection open. */
/* clang-format off */
#define TCP_OPTIONS              \
    { ZMQ_IPV6, 1 },             \
    { ZMQ_LINGER, LINGER_MS },   \
    { ZMQ_HANDSHAKE_IVL, 5000 }, \
    { ZMQ_HEARTBEAT_IVL, HEARTBEAT_MS }, \
    { ZMQ_HEARTBEAT_TIMEOUT, 15000 }, \
    { ZMQ_TCP_MAXRT, 30000 }
/* clang-format on */

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* socket.h - what all sockets of the transport have in common. */
#ifndef CHAPTERD_TRANSPORT_SOCKET_H
#define CHAPTERD_TRANSPORT_SOCKET_H

#include "daemon/io/transport.h"

#include <zmq.h>

#define LINGER_MS 200 /* for what is unsent when a socket is closed */
#define BACKLOG 1024
#define HEARTBEAT_MS 10000
/* A line that fails takes both connections, and the DEALER notices.  This is for a SUB whose
 * connection dies alone. */
#define SUB_HEARTBEAT_MS 30000

struct socket_option {
    int name;
    int value;
};
/* Opens a socket with these options.  NULL, with errno, if that failed. */
void *socket_open(struct transport *transport, int type, const struct socket_option *options,
                  size_t count);
void socket_close(void **socket, int linger_ms);
/* Call after sending on a socket.  Sending can consume the wake-up of its descriptor, so the
 * next poll must ask the socket itself for events. */
void socket_mark_dirty(struct transport *transport, const void *socket);
/* As zmq_send, zmq_msg_recv, zmq_bind, zmq_connect and ZMQ_EVENTS, none of which waits here.
 * A signal can interrupt each of them, even between two frames of a message: then the socket
 * would be out of step for ever.  So they are repeated. */
int socket_send(void *socket, struct slice frame, bool more);
int socket_receive(void *socket, zmq_msg_t *frame);
int socket_bind(void *socket, const char *endpoint);
int socket_connect(void *socket, const char *endpoint);
int socket_events(void *socket); /* 0 if that cannot be told */
/* Sets ZMQ_MAXMSGSIZE, an int64_t. */
bool socket_limit(void *socket, int64_t size_max);
/* "tcp://host:port", IPv6 in brackets; host is shorter than ADDRESS_SIZE. */
#define ENDPOINT_SIZE (ADDRESS_SIZE + 16)
void socket_endpoint(char out[ENDPOINT_SIZE], const char *host, uint16_t port);

#define CURVE_OVERHEAD 33 /* command name, nonce, MAC and flags around each frame */
/* Options of every TCP socket.  HEARTBEAT_TIMEOUT ends links to hosts that vanished, TCP_MAXRT
 * ends those to peers that read nothing any more.  The interval is the shorter time: a DEALER
 * whose own heartbeat waits behind its data on a slow line lives on that of the ROUTER. */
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

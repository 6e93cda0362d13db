/* SPDX-License-Identifier: MPL-2.0 */
/* connection.h - Identify, measure and close a single TCP connection.
 *
 * libzmq has no calls for one connection of a socket, so this module works on the file
 * descriptor. That belongs to libzmq's thread, which may close and reuse it at any time. */
#ifndef CHAPTERD_TRANSPORT_CONNECTION_H
#define CHAPTERD_TRANSPORT_CONNECTION_H

#include "daemon/io/transport.h"

#include <sys/socket.h>
#include <zmq.h>

struct connection {
    int fd;
    uint16_t port; /* the remote port; 0 if unknown */
    uint16_t local_port;
};
/* Return the connection on which the frame arrived. Its fd is -1 if libzmq does not report
 * it. */
struct connection connection_of(zmq_msg_t *frame);
/* Get the key that the frame's connection authenticated with. Return false if the frame carries
 * none, which can happen for the first frame of a message. */
bool connection_key(zmq_msg_t *frame, uint8_t out_key[KEY_SIZE]);
/* Return the port at one end in network byte order, or 0 if fd is not a TCP connection. Pass
 * getpeername for the remote end or getsockname for the local end. */
typedef int connection_end_name(int fd, struct sockaddr *address, socklen_t *size);
uint16_t connection_port(int fd, connection_end_name *name);
/* Return the connection that the descriptor has at present. */
struct connection connection_at(int fd);
bool connection_is_same(const struct connection *a, const struct connection *b);
bool connection_is_open(const struct connection *connection);
/* Return a copy of the descriptor, which the caller must close, or -1 if the connection has
 * closed. */
int connection_hold(const struct connection *connection);
struct connection_state {
    struct transport_traffic traffic;
    bool held_up;        /* data waits because the peer, or a proxy, has no room for it */
    int64_t data_age_ms; /* since the last byte arrived, or else since the connection opened */
    int64_t ack_age_ms;  /* since the peer's machine last acknowledged anything */
};
/* Get the kernel's counters. Return false if the connection has closed. */
bool connection_state(const struct connection *connection, struct connection_state *out);
/* Shut the connection down. Do nothing if its descriptor has been reused for another
 * connection. */
void connection_end(struct transport *transport, const struct connection *connection);

#endif

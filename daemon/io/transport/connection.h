/* SPDX-License-Identifier: MPL-2.0 */
/* connection.h - Identify and close a single incoming TCP connection.
 *
 * libzmq cannot close one connection of a socket, so this module works on the file descriptor.
 * peers.c, guard.c and accept_limit.c use it to disconnect individual peers. */
#ifndef CHAPTERD_TRANSPORT_CONNECTION_H
#define CHAPTERD_TRANSPORT_CONNECTION_H

#include "daemon/io/transport.h"

#include <sys/socket.h>
#include <zmq.h>

struct connection {
    int fd;
    uint16_t port; /* the remote port; 0 if unknown */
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
bool connection_is_open(const struct connection *connection);
/* Get the kernel's counters. Return false if the connection has closed. */
bool connection_traffic(const struct connection *connection, struct transport_traffic *out);
/* Shut the connection down. Do nothing if its descriptor has been reused for another
 * connection. */
void connection_end(struct transport *transport, const struct connection *connection);

#endif

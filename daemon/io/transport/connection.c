/* SPDX-License-Identifier: MPL-2.0 */
/* connection.c - Find the TCP connection of a frame, read its counters, and shut it down.
 *
 * libzmq reports the descriptor of each message (ZMQ_SRCFD) and of each new connection.
 * Shutting that descriptor down looks to libzmq as if the peer had disconnected. The descriptor
 * may have been reused by then, so both ports are compared. If they match by chance, the other
 * peer only has to reconnect. */
#include "daemon/io/transport/connection.h"

#include "daemon/io/transport/state.h"

#include <fcntl.h>
#include <linux/sockios.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

uint16_t connection_port(int fd, connection_end_name *name)
{
    struct sockaddr_storage address;
    socklen_t size = sizeof address;
    uint16_t port = 0;

    if (name(fd, (struct sockaddr *)&address, &size) != 0)
        return 0;
    if (address.ss_family == AF_INET)
        port = ((const struct sockaddr_in *)&address)->sin_port;
    else if (address.ss_family == AF_INET6)
        port = ((const struct sockaddr_in6 *)&address)->sin6_port;
    return port;
}

struct connection connection_at(int fd)
{
    if (fd < 0)
        return (struct connection){ .fd = -1 };
    return (struct connection){ .fd = fd,
                                .port = connection_port(fd, getpeername),
                                .local_port = connection_port(fd, getsockname) };
}

struct connection connection_of(zmq_msg_t *frame)
{
    return connection_at(zmq_msg_get(frame, ZMQ_SRCFD));
}

bool connection_key(zmq_msg_t *frame, uint8_t out_key[KEY_SIZE])
{
    const char *user = zmq_msg_gets(frame, "User-Id");

    return user != NULL && strlen(user) == 40 && zmq_z85_decode(out_key, user) != NULL;
}

bool connection_is_same(const struct connection *a, const struct connection *b)
{
    return a->fd == b->fd && a->port == b->port && a->local_port == b->local_port;
}

bool connection_is_open(const struct connection *connection)
{
    return connection->port != 0 &&
           connection_port(connection->fd, getpeername) == connection->port &&
           connection_port(connection->fd, getsockname) == connection->local_port;
}

int connection_hold(const struct connection *connection)
{
    struct connection copy = *connection;

    /* Check the original too, because closing a copy of a file would release its locks. */
    if (!connection_is_open(connection) ||
        (copy.fd = fcntl(connection->fd, F_DUPFD_CLOEXEC, 0)) < 0)
        return -1;
    if (connection_is_open(&copy))
        return copy.fd;
    close(copy.fd);
    return -1;
}

bool connection_state(const struct connection *connection, struct connection_state *out)
{
    struct tcp_info info = { 0 };
    socklen_t size = sizeof info;
    int unsent = 0;

    /* Check the descriptor last, because libzmq may reuse it at any time. */
    if (connection->port == 0 ||
        getsockopt(connection->fd, IPPROTO_TCP, TCP_INFO, &info, &size) != 0 ||
        size < offsetof(struct tcp_info, tcpi_segs_out) ||
        ioctl(connection->fd, SIOCOUTQ, &unsent) != 0 || !connection_is_open(connection))
        return false;
    out->traffic = (struct transport_traffic){ .received = info.tcpi_bytes_received,
                                               .acknowledged = info.tcpi_bytes_acked,
                                               .unsent = (uint64_t)unsent,
                                               .round_trip_ms = info.tcpi_rtt / 1000 };
    out->held_up = unsent > 0 && info.tcpi_unacked == 0;
    out->data_age_ms = info.tcpi_last_data_recv;
    out->ack_age_ms = info.tcpi_last_ack_recv;
    return true;
}

/* Discard what the peer has sent already.  Otherwise libzmq would still process it, and it
 * may be megabytes of a flood. */
static void discard_input(int fd)
{
    char buffer[16384];

    while (recv(fd, buffer, sizeof buffer, MSG_DONTWAIT) > 0)
        continue;
}

void connection_end(struct transport *transport, const struct connection *connection)
{
    const int copy = connection_hold(connection);

    if (copy >= 0) {
        (void)shutdown(copy, SHUT_RDWR);
        discard_input(copy);
        close(copy);
    } else if (connection_is_open(connection)) { /* no descriptor is left for a copy */
        (void)shutdown(connection->fd, SHUT_RDWR);
    } else {
        return;
    }
    transport->counters.cut_connections++;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* connection.c - Find the TCP connection of a frame, and shut down a single connection.
 *
 * libzmq has no call to close one connection, but it reports each message's descriptor
 * (ZMQ_SRCFD). Shutting that descriptor down looks to libzmq as if the peer had disconnected.
 * The descriptor may have been reused by then, so the remote port is compared first. If the
 * ports match by chance, the other peer only has to reconnect. */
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
    return fd < 0 ? (struct connection){ .fd = -1 }
                  : (struct connection){ .fd = fd, .port = connection_port(fd, getpeername) };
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

bool connection_is_open(const struct connection *connection)
{
    return connection_port(connection->fd, getpeername) == connection->port;
}

bool connection_traffic(const struct connection *connection, struct transport_traffic *out)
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
    *out = (struct transport_traffic){ .received = info.tcpi_bytes_received,
                                       .acknowledged = info.tcpi_bytes_acked,
                                       .unsent = (uint64_t)unsent,
                                       .round_trip_ms = info.tcpi_rtt / 1000 };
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
    int copy;

    if (connection->port == 0 || !connection_is_open(connection))
        return;
    /* After the shutdown, libzmq may close the descriptor and reuse its number at any time. */
    copy = fcntl(connection->fd, F_DUPFD_CLOEXEC, 0);
    (void)shutdown(connection->fd, SHUT_RDWR);
    if (copy >= 0) {
        discard_input(copy);
        close(copy);
    }
    transport->counters.cut_connections++;
}

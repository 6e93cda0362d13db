/* SPDX-License-Identifier: MPL-2.0 */
/* idle.c - Tell a silent client from one that waits for the server, by asking the kernel. */
#include "client/http/idle.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stddef.h>
#include <sys/socket.h>

#include "client/base/time.h"

/* A proxy with a slow client fills its buffers, and then takes nothing for minutes. */
#define STREAM_PATIENCE 40

struct idle_connection *idle_add(struct idle *idle, int socket)
{
    for (size_t i = 0; i < IDLE_CONNECTIONS_MAX; i++) {
        struct idle_connection *connection = &idle->connections[i];

        if (!connection->is_open) {
            *connection =
                (struct idle_connection){ true, IDLE_RECEIVING, socket, time_monotonic_ms() };
            return connection;
        }
    }
    (void)shutdown(socket, SHUT_RDWR);
    return NULL;
}

void idle_touch(struct idle_connection *connection, enum idle_stage stage)
{
    if (connection == NULL)
        return;
    connection->stage = stage;
    connection->active_ms = time_monotonic_ms();
}

void idle_remove(struct idle_connection *connection)
{
    if (connection != NULL)
        connection->is_open = false;
}

/* Check whether the client has sent something, or has room for more of its answer. */
static bool is_waiting(const struct idle_connection *connection)
{
    struct pollfd socket = { .fd = connection->socket,
                             .events = connection->stage == IDLE_RECEIVING ? POLLIN : POLLOUT };

    return poll(&socket, 1, 0) != 0;
}

/* Check whether the client is still taking a long answer, however slowly. */
static bool is_downloading(const struct idle_connection *connection, int64_t limit_ms)
{
    struct tcp_info info;
    socklen_t size = sizeof info;

    return connection->stage != IDLE_RECEIVING &&
           getsockopt(connection->socket, IPPROTO_TCP, TCP_INFO, &info, &size) == 0 &&
           info.tcpi_last_data_sent <
               limit_ms * (connection->stage == IDLE_STREAMING ? STREAM_PATIENCE : 1);
}

void idle_close_expired(struct idle *idle, int64_t limit_ms)
{
    const int64_t now = time_monotonic_ms();

    for (size_t i = 0; i < IDLE_CONNECTIONS_MAX; i++) {
        struct idle_connection *connection = &idle->connections[i];

        if (!connection->is_open || now - connection->active_ms < limit_ms)
            continue;
        if (!is_waiting(connection) && !is_downloading(connection, limit_ms))
            (void)shutdown(connection->socket, SHUT_RDWR); /* the library then closes it */
        connection->active_ms = now;
    }
}

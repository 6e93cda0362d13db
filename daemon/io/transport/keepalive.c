/* SPDX-License-Identifier: MPL-2.0 */
/* keepalive.c - Set the TCP options that detect a dead connection. */
#include "daemon/io/transport/keepalive.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <unistd.h>

/* Data that TCP cannot send yet stays in libzmq's queue, where the answer to an older node's
 * ping can overtake it. */
#define UNSENT_MAX 8192

/* A keep-alive and its answer take 104 bytes, or 144 over IPv6. The connection is closed when
 * data or keep-alives have gone unanswered and timeout_s have passed without an answer. */
static const struct {
    int idle_s;
    int retry_s;
    int timeout_s;
} timers[] = {
    /* A line that is cut every few minutes must not spend them on a dead connection. */
    [KEEPALIVE_TRANSFER] = { 8, 4, 25 },
    /* The regular traffic leaves no time for a keep-alive. A message that is sent 30 s after
     * the connection has died fails 50 s later. */
    [KEEPALIVE_BUSY] = { 35, 5, 50 },
    [KEEPALIVE_WATCHED] = { 60, 5, 80 },
    /* Many NAT routers forget a connection after two minutes of silence. */
    [KEEPALIVE_QUIET] = { 110, 10, 180 },
    /* The dialing side keeps the path open, and pays for these keep-alives too. */
    [KEEPALIVE_ACCEPTED] = { 300, 15, 360 },
};

static void set(int fd, int level, int name, int value)
{
    (void)setsockopt(fd, level, name, &value, sizeof value);
}

void keepalive_set(const struct connection *connection, enum keepalive kind)
{
    const int fd = connection_hold(connection);

    if (fd < 0)
        return;
    set(fd, IPPROTO_TCP, TCP_KEEPIDLE, timers[kind].idle_s);
    set(fd, IPPROTO_TCP, TCP_KEEPINTVL, timers[kind].retry_s);
    set(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, timers[kind].timeout_s * 1000);
    set(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
    set(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, UNSENT_MAX);
    close(fd);
}

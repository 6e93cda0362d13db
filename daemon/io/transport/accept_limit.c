/* SPDX-License-Identifier: MPL-2.0 */
/* accept_limit.c - Limit unauthenticated connections to half of the file descriptors.
 *
 * Above that limit the oldest are closed, because peers, local programs and files also need
 * descriptors. A connection is unauthenticated (a `stranger` in this file) from when one of the
 * two ports accepts it until its first message arrives. libzmq does not report such
 * connections, so they are found by scanning the descriptors.
 *
 * libzmq aborts the process if accepting a connection fails with an error that it does not
 * expect. That can happen when no descriptor is left for a local program, a network goes down
 * or a firewall refuses. To prevent the abort, this file defines accept4(), which takes
 * precedence over the C library's. */
#include "daemon/io/transport/accept_limit.h"

#include "daemon/io/transport/state.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#define LOOK_IDLE_MS 1000
#define LOOK_BUSY_MS 100
#define HANDSHAKE_MS 1000
#define WAIT_MS 1

/* What the last scans found at one descriptor. */
struct stranger {
    uint16_t port; /* the remote port; 0 if there is no such connection */
    int64_t since_ms;
};
struct candidate {
    struct connection connection;
    int64_t since_ms;
};
struct accept_limit {
    bool known[DESCRIPTORS_MAX];
    struct stranger stranger[DESCRIPTORS_MAX];
    struct candidate candidate[DESCRIPTORS_MAX];
};

static int descriptors_max(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur > DESCRIPTORS_MAX)
        return DESCRIPTORS_MAX;
    return (int)limit.rlim_cur;
}

/* Return the lowest free descriptor. All lower ones are in use. */
static int lowest_free(int most)
{
    const int fd = eventfd(0, EFD_CLOEXEC);

    if (fd < 0)
        return most;
    close(fd);
    return fd;
}

/* --- accepting ---------------------------------------------------------------------------- */

int transport_accept(int listener, struct sockaddr *address, socklen_t *size,
                     int flags) __asm__("accept4");

/* TCP connections must leave descriptors for local programs, which must leave some for
 * files. */
static int accepted_max(int listener, int most)
{
    int family = AF_INET;
    socklen_t size = sizeof family;

    (void)getsockopt(listener, SOL_SOCKET, SO_DOMAIN, &family, &size);
    return family == AF_UNIX ? most - most / 16 : most - most / 4;
}

/* When descriptors are short, leave the connection in the kernel's queue instead of refusing
 * it. Connected peers are still served in the meantime. */
int transport_accept(int listener, struct sockaddr *address, socklen_t *size, int flags)
{
    const int most = descriptors_max();
    int fd;

    if (lowest_free(most) >= accepted_max(listener, most)) {
        (void)poll(NULL, 0, WAIT_MS); /* libzmq retries at once */
        errno = EAGAIN;
        return -1;
    }
    fd = (int)syscall(SYS_accept4, listener, address, size, flags);
    if (fd < 0 && errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) {
        (void)poll(NULL, 0, WAIT_MS);
        errno = ENFILE; /* libzmq treats this as temporary for every kind of socket */
    }
    return fd;
}

/* --- closing the oldest ------------------------------------------------------------------- */

static bool is_accepted(const struct transport *transport, int fd)
{
    const uint16_t port = connection_port(fd, getsockname);

    return port == htons(transport->listen_port) ||
           port == htons((uint16_t)(transport->listen_port + 1));
}

static void note_known(struct accept_limit *accept_limit, const struct connection *connection)
{
    if (connection->port != 0 && connection->fd < DESCRIPTORS_MAX &&
        connection_port(connection->fd, getpeername) == connection->port)
        accept_limit->known[connection->fd] = true;
}

static void note_all_known(struct transport *transport)
{
    struct accept_limit *accept_limit = transport->accept_limit;

    memset(accept_limit->known, 0, sizeof accept_limit->known);
    for (size_t i = 0; i < transport->peers.high; i++)
        if (transport->peers.peer[i].link != 0)
            note_known(accept_limit, &transport->peers.peer[i].connection);
    for (size_t i = 0; i < LINKS_MAX; i++)
        if (transport->guard.subscriber[i].since != 0)
            note_known(accept_limit, &transport->guard.subscriber[i].connection);
}

static int older(const void *a, const void *b)
{
    const int64_t first = ((const struct candidate *)a)->since_ms;
    const int64_t second = ((const struct candidate *)b)->since_ms;

    return (first > second) - (first < second);
}

static size_t list_strangers(const struct transport *transport, int most, int64_t now_ms)
{
    struct accept_limit *accept_limit = transport->accept_limit;
    size_t count = 0;

    for (int fd = 0; fd < most; fd++) {
        struct stranger *stranger = &accept_limit->stranger[fd];
        const uint16_t port = accept_limit->known[fd] || !is_accepted(transport, fd)
                                  ? 0
                                  : connection_port(fd, getpeername);

        if (port != stranger->port)
            *stranger = (struct stranger){ port, now_ms };
        if (port != 0)
            accept_limit->candidate[count++] =
                (struct candidate){ { .fd = fd, .port = port }, stranger->since_ms };
    }
    return count;
}

/* Spare connections younger than HANDSHAKE_MS, because a handshake takes time. */
static void end_oldest(struct transport *transport, size_t count, size_t kept, int64_t now_ms)
{
    struct candidate *candidate = transport->accept_limit->candidate;

    qsort(candidate, count, sizeof *candidate, older);
    for (size_t i = 0; i + kept < count; i++)
        if (candidate[i].since_ms + HANDSHAKE_MS <= now_ms)
            connection_end(transport, &candidate[i].connection);
}

int64_t accept_limit_timer(struct transport *transport, int64_t now_ms)
{
    const int most = descriptors_max();

    if (transport->router == NULL)
        return INT64_MAX;
    if (now_ms < transport->accept_limit_at_ms)
        return transport->accept_limit_at_ms;
    transport->accept_limit_at_ms = now_ms + LOOK_IDLE_MS;
    if (lowest_free(most) < most / 2)
        return transport->accept_limit_at_ms;
    if (transport->accept_limit == NULL &&
        (transport->accept_limit = calloc(1, sizeof *transport->accept_limit)) == NULL)
        return transport->accept_limit_at_ms;
    transport->accept_limit_at_ms = now_ms + LOOK_BUSY_MS;
    note_all_known(transport);
    end_oldest(transport, list_strangers(transport, most, now_ms), (size_t)most / 2, now_ms);
    return transport->accept_limit_at_ms;
}

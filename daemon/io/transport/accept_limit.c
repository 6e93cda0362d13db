/* SPDX-License-Identifier: MPL-2.0 */
/* accept_limit.c - Limit unauthenticated connections to half of the file descriptors.
 *
 * Above that limit the oldest are closed, because peers, local programs and files also need
 * descriptors. A connection is unauthenticated (a `stranger` in this file) from when one of the
 * two ports accepts it until its first message arrives. libzmq gives every handshake
 * HANDSHAKE_MS_MAX, which a slow line needs. A stranger that does not know this node's public
 * key is closed much sooner.
 *
 * libzmq aborts the process if accepting a connection fails with an error that it does not
 * expect. That can happen when no descriptor is left for a local program, a network goes down
 * or a firewall refuses. To prevent the abort, this file defines accept4(), which takes
 * precedence over the C library's. */
#include "daemon/io/transport/accept_limit.h"

#include "daemon/io/transport/keepalive.h"
#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"

#include <czmq.h>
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
#define YOUNG_MS 1000 /* spared even in a crowd, because a handshake takes time */
/* A stranger must show that it knows the key within HELLO_MS plus this many round trips. */
#define HELLO_MS 5000
#define HELLO_ROUND_TRIPS 8
/* ZMTP's greeting and CURVE's WELCOME, which only a HELLO made for this node's key is sent. */
#define WELCOMED_SIZE (64 + 170)
#define ACCEPTED_AT_ONCE 256 /* read before the other sockets are served */
#define WAIT_MS 1

enum standing { STANDING_NONE, STANDING_UNKNOWN, STANDING_WELCOMED, STANDING_TRUSTED };
/* The last connection that was accepted at one descriptor. It may have closed since. */
struct stranger {
    struct connection connection;
    enum standing standing;
    int64_t since_ms;
};
struct accept_limit {
    int64_t look_at_ms;
    size_t high;  /* descriptors from this one on have never been accepted */
    size_t count; /* of those that are unknown or welcomed */
    struct stranger stranger[DESCRIPTORS_MAX];
    struct stranger *candidate[DESCRIPTORS_MAX];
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
    } else if (fd >= 0) {
        const struct connection connection = connection_at(fd);

        keepalive_set(&connection, KEEPALIVE_ACCEPTED);
    }
    return fd;
}

/* --- tracking strangers ------------------------------------------------------------------- */

struct accept_limit *accept_limit_new(void)
{
    struct accept_limit *limit = calloc(1, sizeof *limit);

    if (limit != NULL)
        limit->look_at_ms = INT64_MAX;
    return limit;
}

static bool is_strange(enum standing standing)
{
    return standing == STANDING_UNKNOWN || standing == STANDING_WELCOMED;
}

static void set_standing(struct accept_limit *limit, struct stranger *stranger,
                         enum standing standing)
{
    limit->count -= is_strange(stranger->standing);
    limit->count += is_strange(standing);
    stranger->standing = standing;
}

/* A connection's first message may be read before its monitor's event. */
static void note(struct accept_limit *limit, const struct connection *connection,
                 enum standing standing)
{
    struct stranger *stranger;

    if (connection->port == 0 || connection->fd >= DESCRIPTORS_MAX)
        return;
    stranger = &limit->stranger[connection->fd];
    if (stranger->standing == STANDING_TRUSTED &&
        connection_is_same(&stranger->connection, connection))
        return;
    stranger->connection = *connection;
    stranger->since_ms = zclock_mono();
    set_standing(limit, stranger, standing);
    if ((size_t)connection->fd >= limit->high)
        limit->high = (size_t)connection->fd + 1;
}

static void look_by(struct accept_limit *limit, int64_t at_ms)
{
    if (at_ms < limit->look_at_ms)
        limit->look_at_ms = at_ms;
}

static size_t strangers_max(void)
{
    return (size_t)descriptors_max() / 2;
}

void accept_limit_watch(struct transport *transport, void *monitor)
{
    struct accept_limit *limit = transport->accept_limit;
    unsigned event;
    int fd;

    for (int i = 0; i < ACCEPTED_AT_ONCE && socket_next_event(monitor, &event, &fd); i++) {
        const struct connection connection = connection_at(fd);
        const uint16_t port = ntohs(connection.local_port);

        /* The descriptor may belong to another connection by now. */
        if (port == transport->listen_port || port == transport->listen_port + 1)
            note(limit, &connection, STANDING_UNKNOWN);
    }
    look_by(limit, zclock_mono() + (limit->count > strangers_max() ? LOOK_BUSY_MS : HELLO_MS));
}

void accept_limit_trust(struct transport *transport, const struct connection *connection)
{
    note(transport->accept_limit, connection, STANDING_TRUSTED);
}

/* --- closing them ------------------------------------------------------------------------- */

static void end(struct transport *transport, struct stranger *stranger)
{
    connection_end(transport, &stranger->connection);
    set_standing(transport->accept_limit, stranger, STANDING_NONE);
}

/* Check how far an unknown stranger has come, and close it if its time is over. It cannot go on
 * while this node's last bytes have not reached it. */
static void examine(struct transport *transport, struct stranger *stranger, int64_t now_ms)
{
    struct connection_state state;
    const struct transport_traffic *traffic = &state.traffic;

    if (!connection_state(&stranger->connection, &state))
        set_standing(transport->accept_limit, stranger, STANDING_NONE);
    else if (traffic->acknowledged + traffic->unsent >= WELCOMED_SIZE)
        set_standing(transport->accept_limit, stranger, STANDING_WELCOMED);
    else if (traffic->unsent == 0 && now_ms - stranger->since_ms >=
                                         HELLO_MS + HELLO_ROUND_TRIPS * traffic->round_trip_ms)
        end(transport, stranger);
}

static int older(const void *a, const void *b)
{
    const int64_t first = (*(struct stranger *const *)a)->since_ms;
    const int64_t second = (*(struct stranger *const *)b)->since_ms;

    return (first > second) - (first < second);
}

/* Close the oldest strangers of one standing until at most `kept` of any standing are left. */
static void end_oldest(struct transport *transport, enum standing standing, size_t kept,
                       int64_t now_ms)
{
    struct accept_limit *limit = transport->accept_limit;
    size_t count = 0;

    if (limit->count <= kept)
        return;
    for (size_t fd = 0; fd < limit->high; fd++)
        if (limit->stranger[fd].standing == standing &&
            limit->stranger[fd].since_ms + YOUNG_MS <= now_ms)
            limit->candidate[count++] = &limit->stranger[fd];
    qsort(limit->candidate, count, sizeof(struct stranger *), older);
    for (size_t i = 0; i < count && limit->count > kept; i++) {
        if (standing == STANDING_UNKNOWN)
            examine(transport, limit->candidate[i], now_ms);
        if (limit->candidate[i]->standing == standing)
            end(transport, limit->candidate[i]);
    }
}

int64_t accept_limit_timer(struct transport *transport, int64_t now_ms)
{
    struct accept_limit *limit = transport->accept_limit;
    size_t welcomed = 0;
    size_t kept;

    if (limit == NULL)
        return INT64_MAX;
    if (now_ms < limit->look_at_ms)
        return limit->look_at_ms;
    limit->look_at_ms = INT64_MAX;
    for (size_t fd = 0; fd < limit->high; fd++) {
        struct stranger *stranger = &limit->stranger[fd];

        if (stranger->standing == STANDING_UNKNOWN && now_ms - stranger->since_ms >= HELLO_MS)
            examine(transport, stranger, now_ms);
        if (stranger->standing == STANDING_UNKNOWN)
            look_by(limit, now_ms + LOOK_IDLE_MS);
        welcomed += stranger->standing == STANDING_WELCOMED;
    }
    /* The key is no secret, so those who know it get preference only while they are few. */
    kept = strangers_max();
    if (welcomed > kept / 2)
        end_oldest(transport, STANDING_WELCOMED, kept, now_ms);
    end_oldest(transport, STANDING_UNKNOWN, kept, now_ms);
    if (limit->count > kept)
        look_by(limit, now_ms + LOOK_BUSY_MS);
    return limit->look_at_ms;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* linger.c - Read and drop one block per socket and round, so that other clients go on. */
#include "client/http/linger.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "client/base/time.h"

#define LINGER_MS 30000

void linger_add(struct linger_set *linger, int socket)
{
    const int fd = linger->count < LINGER_SOCKETS_MAX ? fcntl(socket, F_DUPFD_CLOEXEC, 0) : -1;

    if (fd >= FD_SETSIZE)
        (void)close(fd);
    else if (fd >= 0)
        linger->sockets[linger->count++] =
            (struct linger_socket){ fd, time_monotonic_ms() + LINGER_MS };
}

void linger_watch(const struct linger_set *linger, fd_set *reading, int *last)
{
    for (size_t i = 0; i < linger->count; i++) {
        FD_SET(linger->sockets[i].fd, reading);
        if (linger->sockets[i].fd > *last)
            *last = linger->sockets[i].fd;
    }
}

void linger_discard(struct linger_set *linger)
{
    char block[64 * 1024];

    for (size_t i = linger->count; i-- > 0;) {
        struct linger_socket *socket = &linger->sockets[i];
        const ssize_t size = read(socket->fd, block, sizeof block);

        if (size == 0 || (size < 0 && errno != EAGAIN) ||
            time_monotonic_ms() > socket->until_ms) {
            (void)close(socket->fd);
            *socket = linger->sockets[--linger->count];
        }
    }
}

void linger_done(struct linger_set *linger)
{
    while (linger->count > 0)
        (void)close(linger->sockets[--linger->count].fd);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* linger.h - Discard the rest of a request that was refused before its body arrived.
 *
 * Closing a socket with unread data resets the connection.  A client that is still sending then
 * never sees the refusal, and nginx reports 502 instead.  So http.c answers at once, but keeps
 * the socket open here for a while (RFC 9112, section 9.6). */
#ifndef CHAPTERCTL_LINGER_H
#define CHAPTERCTL_LINGER_H

#include <stddef.h>
#include <stdint.h>
#include <sys/select.h>

#define LINGER_SOCKETS_MAX 64

/* A zeroed struct is empty. */
struct linger_set {
    struct linger_socket {
        int fd;
        int64_t until_ms;
    } sockets[LINGER_SOCKETS_MAX];
    size_t count;
};

/* Keep a duplicate of a non-blocking socket, if there is room. */
void linger_add(struct linger_set *linger, int socket);
/* Add the sockets to a set for select(), and raise *last to the highest. */
void linger_watch(const struct linger_set *linger, fd_set *reading, int *last);
/* Discard what has arrived.  Close the sockets whose client has left or whose time is up. */
void linger_discard(struct linger_set *linger);
void linger_done(struct linger_set *linger);

#endif

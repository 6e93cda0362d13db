/* SPDX-License-Identifier: MPL-2.0 */
/* idle.h - Close the HTTP server's idle connections.
 *
 * libmicrohttpd's own timeout is not used, because after a slow request it also closes the
 * connections that were only waiting for their turn.  http.c reports each connection's activity
 * here, and calls idle_close_expired() between two rounds of serving. */
#ifndef CHAPTERCTL_IDLE_H
#define CHAPTERCTL_IDLE_H

#include <stdbool.h>
#include <stdint.h>

#define IDLE_CONNECTIONS_MAX 256

enum idle_stage { IDLE_RECEIVING, IDLE_ANSWERING, IDLE_STREAMING };

struct idle_connection {
    bool is_open; /* false: this entry is free */
    enum idle_stage stage;
    int socket;
    int64_t active_ms; /* on the monotonic clock */
};

/* A zeroed struct is empty. */
struct idle {
    struct idle_connection connections[IDLE_CONNECTIONS_MAX];
};

/* Start watching a socket.  If there is no room, shut the socket down and return NULL. */
struct idle_connection *idle_add(struct idle *idle, int socket);
/* Record activity, and what the connection does next.  connection may be NULL. */
void idle_touch(struct idle_connection *connection, enum idle_stage stage);
/* Stop watching a socket before it is closed.  connection may be NULL. */
void idle_remove(struct idle_connection *connection);
/* Shut down the sockets whose clients have done nothing for this long. */
void idle_close_expired(struct idle *idle, int64_t limit_ms);

#endif

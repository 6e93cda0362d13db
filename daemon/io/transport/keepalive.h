/* SPDX-License-Identifier: MPL-2.0 */
/* keepalive.h - Let TCP keep idle connections open and close dead ones.
 *
 * ZeroMQ's own pings are not used. They wait behind queued data, time out during one long
 * message, and are sent however busy the connection is. TCP sends a keep-alive only on an idle
 * connection, and counts any acknowledged byte as a sign of life. It cannot see that the peer's
 * process has stopped, so watchdog.c also watches for silence. */
#ifndef CHAPTERD_TRANSPORT_KEEPALIVE_H
#define CHAPTERD_TRANSPORT_KEEPALIVE_H

#include "daemon/io/transport/connection.h"

enum keepalive {
    KEEPALIVE_TRANSFER, /* dialled, and it is new or has just carried a large message */
    KEEPALIVE_BUSY,     /* dialled, and it carries something every 30 s */
    KEEPALIVE_WATCHED,  /* dialled and often silent, but its death must show within 90 s */
    KEEPALIVE_QUIET,    /* dialled, and the peer may be silent for minutes */
    KEEPALIVE_ACCEPTED  /* the peer dialled this node */
};
/* Set a connection's keep-alives and timeout, and keep its queue in the kernel short. */
void keepalive_set(const struct connection *connection, enum keepalive kind);

#endif

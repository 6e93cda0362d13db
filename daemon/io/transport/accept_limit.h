/* SPDX-License-Identifier: MPL-2.0 */
/* accept_limit.h - Keep unauthenticated connections from using up the file descriptors.
 *
 * Those that do not begin a handshake are closed after a few seconds. When they hold more than
 * half of the descriptors, the oldest are closed. poll_set.c passes on the accepted connections
 * and runs the timer. accept_limit.c also overrides accept4(), so that a failed accept cannot
 * make libzmq abort. */
#ifndef CHAPTERD_TRANSPORT_ACCEPT_LIMIT_H
#define CHAPTERD_TRANSPORT_ACCEPT_LIMIT_H

#include "daemon/io/transport/connection.h"

/* Return the state of a listening transport, or NULL if memory is short. free() releases it. */
struct accept_limit *accept_limit_new(void);
/* Read the connections that a port has accepted from its monitor. */
void accept_limit_watch(struct transport *transport, void *monitor);
/* Note that a message has arrived on the connection, so that it is never closed here. */
void accept_limit_trust(struct transport *transport, const struct connection *connection);
/* Close excess connections. Return the time at which to call this again, or INT64_MAX. */
int64_t accept_limit_timer(struct transport *transport, int64_t now_ms);

#endif

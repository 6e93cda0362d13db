/* SPDX-License-Identifier: MPL-2.0 */
/* accept_limit.h - Keep unauthenticated connections from using up the file descriptors.
 *
 * When they hold more than half of the descriptors, the oldest are closed. sources.c runs the
 * timer on each poll. accept_limit.c also overrides accept4(), so that a failed accept cannot
 * make libzmq abort. */
#ifndef CHAPTERD_TRANSPORT_ACCEPT_LIMIT_H
#define CHAPTERD_TRANSPORT_ACCEPT_LIMIT_H

#include "daemon/io/transport.h"

/* Close excess connections. Return the time at which to call this again. */
int64_t accept_limit_timer(struct transport *transport, int64_t now_ms);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* accept_limit.h - ends connections of strangers when they have too many. */
#ifndef CHAPTERD_TRANSPORT_ACCEPT_LIMIT_H
#define CHAPTERD_TRANSPORT_ACCEPT_LIMIT_H

#include "daemon/io/transport.h"

/* Returns when to be called again. */
int64_t accept_limit_timer(struct transport *transport, int64_t now_ms);

#endif

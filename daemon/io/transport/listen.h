/* SPDX-License-Identifier: MPL-2.0 */
/* listen.h - Bind the ROUTER and XPUB sockets to which peers connect.
 *
 * open.c binds them at startup. They are closed and bound again to disconnect all incoming
 * peers. */
#ifndef CHAPTERD_TRANSPORT_LISTEN_H
#define CHAPTERD_TRANSPORT_LISTEN_H

#include "daemon/io/transport.h"

#define BIND_RETRY_MS 1000
/* Bind both sockets. On failure, neither stays open. */
enum status listen_open(struct transport *transport) MUST_CHECK;
void listen_close(struct transport *transport, int linger_ms);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* zap.h - Authorize incoming connections through ZeroMQ's authentication protocol (ZAP, RFC
 * 27).
 *
 * libzmq sends this handler the peer's public key at each handshake. poll_set.c calls
 * zap_answer(), which checks the temporary bans and then asks the node's `admit` callback. */
#ifndef CHAPTERD_TRANSPORT_ZAP_H
#define CHAPTERD_TRANSPORT_ZAP_H

#include "daemon/io/transport.h"

/* Each listening socket has its own domain, which tells the handler which port the peer
 * connects to. */
#define ZAP_DOMAIN_ROUTER "router"
#define ZAP_DOMAIN_XPUB "xpub"

enum status zap_open(struct transport *transport) MUST_CHECK;
void zap_answer(struct transport *transport); /* answers up to ZAP_AT_ONCE requests */

#endif

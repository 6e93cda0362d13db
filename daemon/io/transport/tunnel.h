/* SPDX-License-Identifier: MPL-2.0 */
/* tunnel.h - Make libzmq use a TCP connection that is already open.
 *
 * libzmq cannot speak HTTP CONNECT, does not report why a SOCKS5 proxy refuses, and has no call
 * that adopts a connected socket. So dial.c tells libzmq to connect to a placeholder address,
 * and this module's connect() replaces libzmq's new socket with the tunnel. libzmq then works
 * on a real TCP socket. Nothing is copied, and no local port is opened. */
#ifndef CHAPTERD_TRANSPORT_TUNNEL_H
#define CHAPTERD_TRANSPORT_TUNNEL_H

#include "daemon/io/transport/reach.h"

/* The owner must not move this struct while the offer stands. All zeros mean no offer. */
struct tunnel {
    uint32_t placeholder; /* an IPv4 address in network byte order; 0 if there is no offer */
    int fd;               /* -1 once libzmq has it */
    struct tunnel *next;
};

/* Take over a connected, non-blocking socket. The first connect() to out_address receives it,
 * whatever the port. Any later one fails. */
void tunnel_offer(struct tunnel *tunnel, int fd, char out_address[NUMERIC_SIZE]);
/* End the offer, if there is one. Close the socket unless libzmq has it. */
void tunnel_withdraw(struct tunnel *tunnel);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* proxy.h - Decide which connections go through the proxy, and log in to it with care.
 *
 * A process has one proxy, which `chapterd run` and `chapterd join` set before they dial. A
 * search (reach.h) then connects to the proxy instead of the peer and opens a tunnel, and
 * tunnel.h hands the tunnel to libzmq.
 *
 * A few wrong passwords lock an account, and a node opens many connections at once. So one
 * connection tries the password while the others wait. A rejected password is tried again after
 * 5 minutes, after 30 minutes and then every hour. The credentials file is read for every
 * attempt, and a changed password is tried at once. */
#ifndef CHAPTERD_TRANSPORT_PROXY_H
#define CHAPTERD_TRANSPORT_PROXY_H

#include "chapterd/control.h"
#include "daemon/io/proxy/address.h"
#include "daemon/io/transport/backoff.h"

struct proxy_config {
    struct proxy_address address;
    char bypass[ADDRESS_SIZE];            /* the hosts to dial directly (proxy_bypass.h) */
    char credentials_file[PATH_MAX];      /* "" if there is none */
    struct proxy_credentials credentials; /* used if there is no file */
};

/* Set the proxy of this process. No search may be running. */
void proxy_use(const struct proxy_config *given);
/* Return the proxy through which the host is dialled, or NULL if it is dialled directly. */
const struct proxy_address *proxy_for(const char *host);
/* Write the proxy's address for a report of trouble, or "" if it does not fit. */
void proxy_name(char *out_text, size_t size);

/* Return why connecting to the proxy is pointless at present, or TROUBLE_NONE. */
enum trouble proxy_check_credentials(void);
/* Open a tunnel on a socket that is connected to the proxy. This blocks. */
enum trouble proxy_open_tunnel(int fd, const char *host, uint16_t port);
/* Translate a failure of the connection to the proxy, or of the handshake in a tunnel. */
enum trouble proxy_trouble(enum trouble trouble);
/* Return how to back off after the proxy has provided no tunnel for this reason. */
enum backoff_cause proxy_backoff(enum trouble trouble);

#endif

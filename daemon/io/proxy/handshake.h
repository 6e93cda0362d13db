/* SPDX-License-Identifier: MPL-2.0 */
/* handshake.h - Ask a proxy for a tunnel, with HTTP CONNECT (RFC 9110) or SOCKS5 (RFC 1928).
 *
 * The call blocks, so it runs in the thread of a search (transport/reach.h). The answer is
 * reduced to an `enum trouble`. No text from the proxy is kept or shown. */
#ifndef CHAPTERD_PROXY_HANDSHAKE_H
#define CHAPTERD_PROXY_HANDSHAKE_H

#include "chapterd/control.h"
#include "daemon/io/proxy/address.h"

#define PROXY_ANSWER_MS 30000  /* for the whole handshake */
#define PROXY_HEADER_MAX 32768 /* the bytes of an HTTP answer that are read at most */

struct proxy_request {
    enum proxy_kind kind;
    const struct proxy_credentials *credentials;
    const char *host; /* the proxy resolves a name */
    uint16_t port;
    int64_t timeout_ms;
};

/* Do the handshake on a socket that is connected to the proxy. After TROUBLE_NONE, the next
 * byte on the socket comes from the host. */
enum trouble proxy_handshake(int fd, const struct proxy_request *request);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* address.h - Parse the address of a proxy, in the forms that curl accepts.
 *
 * The `proxy` setting, `chapterd join --proxy` and variables such as https_proxy all use this
 * parser. An address may contain a password, so no message may repeat it as it was given. */
#ifndef CHAPTERD_PROXY_ADDRESS_H
#define CHAPTERD_PROXY_ADDRESS_H

#include "daemon/io/proxy/credentials.h"

#define PROXY_HOST_SIZE 240 /* the whole address fits into ADDRESS_SIZE */

enum proxy_kind { PROXY_HTTP, PROXY_SOCKS5 };

struct proxy_address {
    enum proxy_kind kind;
    char host[PROXY_HOST_SIZE]; /* an IPv6 address has no brackets */
    uint16_t port;
};

/* Parse [SCHEME://][USER[:PASSWORD]@]HOST[:PORT][/]. The user name in *out_credentials is empty
 * if the text has none. Return NULL, or a clause that says what is wrong. */
const char *proxy_address_parse(const char *text, struct proxy_address *out_address,
                                struct proxy_credentials *out_credentials);
/* Format the address as SCHEME://HOST:PORT. */
void proxy_address_format(const struct proxy_address *address, char out_text[ADDRESS_SIZE]);

#endif

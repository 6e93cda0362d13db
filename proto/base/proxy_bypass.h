/* SPDX-License-Identifier: MPL-2.0 */
/* proxy_bypass.h - Decide whether a no_proxy list names a host, much as curl does.
 *
 * Commas or spaces separate the entries. A name matches itself and its subdomains, with or
 * without "." or "*." in front. An IP address may be followed by /BITS. A list that consists of
 * "*" matches every host. Names are never resolved for the comparison. An entry has no port,
 * because a peer is reached on two. The daemon and chapterd-fetch both use this module. */
#ifndef CHAPTERD_PROTO_PROXY_BYPASS_H
#define CHAPTERD_PROTO_PROXY_BYPASS_H

#include <stdbool.h>
#include <stddef.h>

#define PROXY_BYPASS_SEPARATORS ", \t"
#define PROXY_BYPASS_CHARACTERS                                                                \
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_:/[]"
#define PROXY_BYPASS_LOOPBACK "localhost,127.0.0.0/8,::1"

/* An IPv6 address in `host` has no brackets. */
bool proxy_bypass_matches(const char *list, const char *host);
/* Check that an entry of `size` bytes is a name, an address or a network, without wildcards. */
bool proxy_bypass_is_entry(const char *text, size_t size);

#endif

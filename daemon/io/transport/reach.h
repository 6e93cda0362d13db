/* SPDX-License-Identifier: MPL-2.0 */
/* reach.h - Resolve a host and find an address that accepts connections, or the reason for
 * failure.
 *
 * dialled.c starts a search when a peer stops answering or has no known address yet. An
 * unresponsive name server can block getaddrinfo() for over 30 seconds, so each search has its
 * own thread. A search can be abandoned at any time. Nothing waits for its thread, not even the
 * exit of the process.
 *
 * If the host is behind the proxy (proxy.h), the search connects to the proxy instead and
 * opens a tunnel. */
#ifndef CHAPTERD_TRANSPORT_REACH_H
#define CHAPTERD_TRANSPORT_REACH_H

#include "chapterd/control.h"
#include "chapterd/limits.h"
#include "chapterd/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct addrinfo;

#define NUMERIC_SIZE 64       /* fits an IPv6 address with its zone */
#define REACH_CONNECT_MS 5000 /* the timeout for each address */
#define REACH_NAME_MS 4000    /* a slower name server counts as not answering */

struct reach_answer {
    enum trouble trouble;       /* TROUBLE_NONE if the address accepts connections */
    char address[NUMERIC_SIZE]; /* the address that worked or failed; "" if none */
};

struct reach;
/* Start a search for an address of the host that accepts connections on the port. The addresses
 * are tried in the order of RFC 8305, starting at index `turn`. Each further attempt starts 250
 * ms after the previous one, or as soon as one fails. Return NULL if too many searches are
 * running, in which case the caller should retry later. */
struct reach *reach_ask(const char *host, uint16_t port, unsigned turn);
/* Do the same, but allow timeout_ms for the name and for each address. */
struct reach *reach_ask_within(const char *host, uint16_t port, unsigned turn, int timeout_ms);
/* Return a descriptor that becomes readable when the answer is ready. The search owns it. */
int reach_fd(const struct reach *reach);
bool reach_is_answered(const struct reach *reach, struct reach_answer *out);
/* Take over the tunnel of a search that has succeeded through the proxy. */
int reach_take_tunnel(struct reach *reach);
/* Return when the name lookup counts as failed, or INT64_MAX if it has finished. */
int64_t reach_name_due_ms(const struct reach *reach);
/* Block until the answer is ready. This is for programs without an event loop. Return false
 * after timeout_ms. *out then says whether the name server or the host failed to answer. */
bool reach_wait(const struct reach *reach, int64_t timeout_ms, struct reach_answer *out);
void reach_forget(struct reach **reach);

/* Check whether the host is an IP address rather than a name. */
bool reach_is_numeric(const char *host);
/* Order the addresses as in RFC 8305, section 4: alternate between the address families, and
 * keep the order within each family. Return the number of addresses. */
size_t reach_order(const struct addrinfo *list, const struct addrinfo **out, size_t size);

#endif

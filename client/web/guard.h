/* SPDX-License-Identifier: MPL-2.0 */
/* guard.h - Check the token, cookie, Host and Origin of requests to the web UI.
 *
 * A user signs in by opening a link that contains a token, which is exchanged for a cookie.
 * The Host and Origin checks stop other websites from using that cookie.  web.c and visitor.c
 * call this module for each request.  It does no I/O, except that guard_init() needs random
 * bytes. */
#ifndef CHAPTERCTL_GUARD_H
#define CHAPTERCTL_GUARD_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/status.h"

#define GUARD_SECRET_SIZE 44 /* 32 random bytes in URL-safe base64, and a NUL */
#define GUARD_ORIGIN_SIZE 272
#define GUARD_ADDRESS_SIZE (GUARD_ORIGIN_SIZE + 8) /* an origin, or http://HOST:PORT */
#define GUARD_LINK_SIZE (GUARD_ADDRESS_SIZE + 16 + GUARD_SECRET_SIZE)

struct guard {
    uint16_t port;
    char origin[GUARD_ORIGIN_SIZE]; /* the address of a reverse proxy, or "" */
    char token[GUARD_SECRET_SIZE];  /* part of the address that the server prints */
    char secret[GUARD_SECRET_SIZE]; /* the cookie value for that token */
    char cookie_name[24]; /* has the port, because servers on one host share cookies */
    char cookie[160];     /* the last Set-Cookie */
};

/* Create a new token.  origin is NULL or looks like "https://members.example.org".  Return
 * INVALID for any other origin. */
enum status guard_init(struct guard *guard, uint16_t port, const char *origin) MUST_CHECK;

/* Create a token, and the secret under which the daemon stores its link. */
void guard_new_token(char out_token[GUARD_SECRET_SIZE], char out_secret[GUARD_SECRET_SIZE]);
/* Build the link for a token, from an address such as "https://members.example.org".  The token
 * comes after "#", which browsers do not send, so it never reaches a proxy's log.  A link
 * straight to this machine has no "#", because scripts sign in by fetching it. */
void guard_link(const char *address, const char *token, char out_link[GUARD_LINK_SIZE]);
/* Derive the cookie's secret from a token.  The token cannot be recovered from the secret. */
void guard_exchange(const char *token, char out_secret[GUARD_SECRET_SIZE]);

/* The functions below take values from the request, or NULL for a missing value. */

/* Check whether the Host header names this server.  This stops DNS rebinding. */
bool guard_knows_host(const struct guard *guard, const char *host);
/* Check whether the request comes from a page of this server.  host must have passed
 * guard_knows_host(). */
bool guard_knows_origin(const struct guard *guard, const char *host, const char *origin);
/* Check whether text has the format of a secret. */
bool guard_is_secret(const char *text);
/* Check whether secret belongs to the address that this server printed. */
bool guard_is_own(const struct guard *guard, const char *secret);
/* Check whether the Host header names the reverse proxy. */
bool guard_is_proxy(const struct guard *guard, const char *host);
/* Return the Set-Cookie value, which is valid until the next call.  If the origin uses HTTPS,
 * the cookie is Secure, unless the client is known to connect directly. */
const char *guard_cookie(struct guard *guard, const char *secret, bool is_direct);

#endif

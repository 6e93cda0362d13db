/* SPDX-License-Identifier: MPL-2.0 */
/* guard.h - who may use the page: whoever has the address with its token, in a browser that
 * shows this very page.  Pure, but for the randomness of guard_init. */
#ifndef CHAPTERCTL_GUARD_H
#define CHAPTERCTL_GUARD_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/status.h"

#define GUARD_SECRET_SIZE 44 /* 32 random bytes in base64 for addresses, and a NUL */
#define GUARD_ORIGIN_SIZE 272

struct guard {
    uint16_t port;
    char origin[GUARD_ORIGIN_SIZE]; /* where a proxy serves the page; "" if there is none */
    char token[GUARD_SECRET_SIZE];  /* in the address that is opened */
    char secret[GUARD_SECRET_SIZE]; /* in the cookie that it is exchanged for */
    char cookie_name[24];           /* two servers on one machine share the browser's cookies */
    char cookie[160];               /* the last Set-Cookie */
};

/* origin: "https://members.example.org", or NULL.  INVALID if it is anything else. */
enum status guard_init(struct guard *guard, uint16_t port, const char *origin) MUST_CHECK;

/* The secret that a token is exchanged for; the token cannot be told from it. */
void guard_exchange(const char *token, char out_secret[GUARD_SECRET_SIZE]);

/* The functions below take what the request says, or NULL if it says nothing. */

/* Does the request mean this server?  A name from elsewhere may have been made to lead here. */
bool guard_knows_host(const struct guard *guard, const char *host);
/* Was the request made by a page of this server?  host: one that the guard knows. */
bool guard_knows_origin(const struct guard *guard, const char *host, const char *origin);
/* Has it the form of a secret? */
bool guard_is_secret(const char *text);
/* Is it that of the address that this server printed? */
bool guard_is_own(const struct guard *guard, const char *secret);
/* Set-Cookie for a browser that asked for that host; it stays until the next call. */
const char *guard_cookie(struct guard *guard, const char *host, const char *secret);

#endif

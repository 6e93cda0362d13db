/* SPDX-License-Identifier: MPL-2.0 */
/* visitor.h - Identify the user of a web UI request from its cookie.
 *
 * The user is either the person who started the server, or someone who signed in with a
 * personal URL that is registered with the daemon.  web.c calls this module at sign-in and
 * before it serves any data. */
#ifndef CHAPTERCTL_VISITOR_H
#define CHAPTERCTL_VISITOR_H

#include "client/web/guard.h"
#include "client/web/reply.h"

struct visitor {
    char name[64]; /* "" for the user who started the server */
    bool read_only;
    const char *address; /* where browsers reach this server, for guard_link() */
    bool local_only;     /* only this computer can open that address */
};

/* Find the user for a cookie's secret, which may be NULL.  Return false, with the response in
 * out, if the secret is unknown or the daemon does not respond. */
bool visitor_find(const struct guard *guard, const struct options *options, const char *secret,
                  struct visitor *out_visitor, struct http_answer *out) MUST_CHECK;

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* visitor.h - who is at the page: who started its server, or who has a personal link. */
#ifndef CHAPTERCTL_VISITOR_H
#define CHAPTERCTL_VISITOR_H

#include "client/web/guard.h"
#include "client/web/reply.h"

struct visitor {
    char name[64]; /* "": who started the server */
    bool read_only;
};

/* secret: of the cookie, or NULL.  False: it is nobody's, or the daemon cannot say; out has the
 * answer then. */
bool visitor_find(const struct guard *guard, const struct options *options, const char *secret,
                  struct visitor *out_visitor, struct http_answer *out) MUST_CHECK;

#endif

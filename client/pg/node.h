/* SPDX-License-Identifier: MPL-2.0 */
/* node.h - Send requests from chapterd-pg to the local daemon.
 *
 * These functions wrap the client library, and record its errors with pg_fail(). */
#ifndef CHAPTERD_PG_NODE_H
#define CHAPTERD_PG_NODE_H

#include <jansson.h>

#include "client/pg/pg.h"

/* Send a request.  Takes ownership of arguments, which may be NULL after a failed allocation.
 * The result is valid until the next request. */
bool node_ask(struct pg *pg, const char *command, json_t *arguments, struct slice *out_result);
/* Do the same, but return the result as JSON that the caller owns. */
json_t *node_ask_json(struct pg *pg, const char *command, json_t *arguments);
/* Ask whether HQ has revoked the chapter. */
bool node_is_revoked(struct pg *pg, const char *chapter, bool *out_revoked);
bool node_malformed(struct pg *pg);

#endif

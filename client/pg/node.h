/* SPDX-License-Identifier: MPL-2.0 */
/* node.h - questions to the daemon. */
#ifndef CHAPTERD_PG_NODE_H
#define CHAPTERD_PG_NODE_H

#include <jansson.h>

#include "client/pg/pg.h"

/* Takes the arguments, which may be NULL for want of memory.  The result stays until the next
 * question. */
bool node_ask(struct pg *pg, const char *command, json_t *arguments, struct slice *out_result);
/* The same with a result that is the caller's. */
json_t *node_ask_json(struct pg *pg, const char *command, json_t *arguments);
bool node_malformed(struct pg *pg);

#endif

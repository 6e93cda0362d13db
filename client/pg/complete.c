/* SPDX-License-Identifier: MPL-2.0 */
/* complete.c - Find the feeds that the node lacks, and store why the views must not answer. */
#include "client/pg/complete.h"

#include "client/output/json.h"
#include "client/pg/node.h"
#include "client/pg/sql.h"
#include "proto/base/words.h"

/* Return whether the node lacks a part of the feed that it can still get. */
static bool is_lacking(const json_t *node, const json_t *feed)
{
    const bool own = json_has_text(feed, "chapter", json_text(node, "chapter"));
    const json_int_t seq = json_count(feed, "seq");

    if (json_has_text(feed, "state", "revoked") || json_has_text(feed, "state", "forked"))
        return false;
    if (json_has_text(feed, "state", "behind"))
        return true;
    /* A chapter may never have published anything, but only a peer can confirm that. */
    if (seq == 0)
        return !own &&
               (!json_has_text(node, "state", "ok") || json_has_text(feed, "chapter", "hq"));
    /* The e-mail addresses are in tier hq, which is fetched separately. */
    return (own || json_has_text(node, "role", "hq")) && json_count(feed, "hq_seq") < seq;
}

bool complete_ask_node(struct pg *pg, char out_reason[PG_TEXT_SIZE])
{
    json_auto_t *status = node_ask_json(pg, "status", json_object());
    const json_t *node = json_object_get(status, "node");
    const json_t *feeds = json_object_get(status, "feeds");
    const char *first = NULL;
    size_t count = 0;

    if (status == NULL)
        return false;
    JSON_FOR_EACH (feed, feeds)
        if (is_lacking(node, feed) && count++ == 0)
            first = json_text(feed, "chapter");
    out_reason[0] = '\0';
    if (json_has_text(node, "state", "recovering"))
        (void)snprintf(out_reason, PG_TEXT_SIZE, "The node is still recovering its own data.");
    else if (count == 1)
        (void)snprintf(out_reason, PG_TEXT_SIZE, "The node lacks data from %s.", first);
    else if (count > 1)
        (void)snprintf(out_reason, PG_TEXT_SIZE,
                       "The node lacks data from %s and %zu other %s.", first, count - 1,
                       words_plural(count - 1, "chapter", "chapters"));
    return true;
}

bool complete_set(struct pg *pg, const char *reason)
{
    return sql_do(pg, "UPDATE chapterd.about SET incomplete = nullif($1, '')", WITH(reason));
}

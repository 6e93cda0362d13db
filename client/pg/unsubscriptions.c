/* SPDX-License-Identifier: MPL-2.0 */
/* unsubscriptions.c - Maintain the table `kept_unsubscription`. */
#include "client/pg/unsubscriptions.h"

#include "client/pg/node.h"
#include "client/pg/sql.h"

bool unsubscriptions_keep(struct pg *pg, const char *chapter)
{
    CLEANUP(sql_clear) PGresult *any = NULL;
    bool revoked = false;

    any =
        sql_query(pg, "SELECT FROM chapterd.member WHERE chapter = $1 AND unsubscribed LIMIT 1",
                  WITH(chapter));
    /* Ask the node, because the table `chapter` may not have the revocation yet. */
    if (any == NULL || (PQntuples(any) != 0 && !node_is_revoked(pg, chapter, &revoked)))
        return false;
    return !revoked ||
           sql_do(pg,
                  "INSERT INTO chapterd.kept_unsubscription SELECT DISTINCT chapter, mailbox"
                  " FROM chapterd.member WHERE chapter <> $1 AND mailbox IN (SELECT mailbox"
                  "  FROM chapterd.member WHERE chapter = $1 AND unsubscribed)"
                  " ON CONFLICT DO NOTHING",
                  WITH(chapter));
}

/* Citus joins two tables only by chapter, so each step is materialized. */
bool unsubscriptions_prune(struct pg *pg)
{
    return sql_script(pg, "WITH kept AS MATERIALIZED (TABLE chapterd.kept_unsubscription),"
                          " needed AS MATERIALIZED (SELECT mailbox FROM chapterd.member"
                          "  JOIN kept USING (mailbox) GROUP BY mailbox"
                          "  HAVING NOT bool_or(unsubscribed))"
                          " DELETE FROM chapterd.kept_unsubscription"
                          " WHERE mailbox NOT IN (TABLE needed)");
}

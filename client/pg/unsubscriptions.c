/* SPDX-License-Identifier: MPL-2.0 */
/* unsubscriptions.c - Maintain the table `kept_unsubscription`. */
#include "client/pg/unsubscriptions.h"

#include "client/pg/node.h"
#include "client/pg/sql.h"
#include "client/pg/tables.h"

bool unsubscriptions_keep(struct pg *pg, const char *chapter)
{
    CLEANUP(sql_clear) PGresult *any = NULL;
    bool revoked = false;

    if (pg->schema < SCHEMA_WITH_REGIONS)
        return true;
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

bool unsubscriptions_prune(struct pg *pg)
{
    return pg->schema < SCHEMA_WITH_REGIONS ||
           sql_script(pg, "DELETE FROM chapterd.kept_unsubscription WHERE mailbox IN"
                          " (SELECT mailbox FROM chapterd.kept_unsubscription"
                          "  LEFT JOIN chapterd.member USING (mailbox) GROUP BY mailbox"
                          "  HAVING bool_or(unsubscribed) IS NOT FALSE)");
}

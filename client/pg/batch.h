/* SPDX-License-Identifier: MPL-2.0 */
/* batch.h - Write a few thousand changes of one chapter to PostgreSQL at once.
 *
 * feed.c calls this repeatedly within one transaction.  Each call updates the table of encoded
 * records and the tables that users query.  It also updates a running hash of the records,
 * which is later compared with the hash that the chapter signed. */
#ifndef CHAPTERD_PG_BATCH_H
#define CHAPTERD_PG_BATCH_H

#include "client/pg/pg.h"
#include "proto/digest.h"

#define BATCH_MAX (TIERS_PUBLISHED * EVENT_CHANGES_MAX)

struct batch_entry {
    uint8_t id[ID_SIZE];
    struct change tiers[TIERS_PUBLISHED]; /* seq is 0 in a tier that does not change */
    bool is_new;                          /* the database is known not to have this id */
};

/* Write the entries and update sums, the feed's digest sums.  An id may have one change per
 * tier, in one entry or in two.  The entries are overwritten. */
bool batch_write(struct pg *pg, const char *chapter, struct batch_entry *entries, size_t count,
                 struct digest_sum sums[TIERS_PUBLISHED]);
/* Delete the tombstones up to horizon, and subtract them from sum. */
bool batch_forget(struct pg *pg, const char *chapter, enum tier tier, uint64_t horizon,
                  struct digest_sum *sum);

#endif

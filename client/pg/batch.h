/* SPDX-License-Identifier: MPL-2.0 */
/* batch.h - some thousand changes of one feed, written together within its transaction. */
#ifndef CHAPTERD_PG_BATCH_H
#define CHAPTERD_PG_BATCH_H

#include "client/pg/pg.h"
#include "proto/digest.h"

#define BATCH_MAX (TIERS_PUBLISHED * EVENT_CHANGES_MAX)

struct batch_entry {
    uint8_t id[ID_SIZE];
    struct change tiers[TIERS_PUBLISHED]; /* seq 0: that tier does not change */
    bool is_new;                          /* the database is known to have nothing of that id */
};

/* An id may have one change in each tier, in one entry or in two.  The entries are used up.
 * sums: of the feed's rows, before and after. */
bool batch_write(struct pg *pg, const char *chapter, struct batch_entry *entries, size_t count,
                 struct digest_sum sums[TIERS_PUBLISHED]);
/* Deletes the removals that a horizon has passed. */
bool batch_forget(struct pg *pg, const char *chapter, enum tier tier, uint64_t horizon,
                  struct digest_sum *sum);

#endif

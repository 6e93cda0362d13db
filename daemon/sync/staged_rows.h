/* SPDX-License-Identifier: MPL-2.0 */
/* staged_rows.h - Write the rows and the sums of a generation that readers do not see yet.
 *
 * staging.c stores a peer's chunks this way, and feed_copy.c adds the unchanged local rows. */
#ifndef CHAPTERD_SYNC_STAGED_ROWS_H
#define CHAPTERD_SYNC_STAGED_ROWS_H

#include "daemon/io/leaves.h"
#include "daemon/io/store.h"

struct node;

/* Tells whether a series of rows comes in the order of their ids.  Zero it at the start. */
struct id_order {
    uint8_t last[ID_SIZE];
    unsigned doubts; /* so many more ids must ascend before the rows count as sorted */
};

/* Store a row, and subtract the leaves of the version that it replaces.  The caller accounts
 * for the new version.  Returns EXISTS if the staged version is at least as new. */
enum status staged_rows_put(struct node *node, struct store_staging *staging,
                            struct leaves *leaves, struct id_order *order,
                            const struct change *change) MUST_CHECK;
/* Add (sign 1) or subtract (sign -1) the leaves of all tiers of a row. */
void staged_rows_count(struct leaves *leaves, const struct change *change, int sign);
/* Read or write the sums of the staged tiers. */
enum status staged_rows_get_sums(struct node *node, const struct store_staging *staging,
                                 struct digest_sum sums[TIERS_PUBLISHED]) MUST_CHECK;
enum status staged_rows_put_sums(struct node *node, const struct store_staging *staging,
                                 const struct digest_sum sums[TIERS_PUBLISHED]) MUST_CHECK;

#endif

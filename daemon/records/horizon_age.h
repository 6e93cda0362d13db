/* SPDX-License-Identifier: MPL-2.0 */
/* horizon_age.h - Tell a horizon that moved because tombstones expired from one that moved for
 * an erasure.
 *
 * A head does not say why its horizon moved. But an erasure moves the horizon to a change that
 * was just made, and expiry to one that is a month old. This module therefore remembers how far
 * each feed had got some weeks ago. In doubt, a horizon counts as an erasure's. */
#ifndef CHAPTERD_RECORDS_HORIZON_AGE_H
#define CHAPTERD_RECORDS_HORIZON_AGE_H

#include "daemon/io/store.h"

struct node;

/* A horizon that is not this old counts as an erasure's. */
#define HORIZON_AGE_DAYS (REMOVALS_KEPT_DAYS / 3)

/* Note how far each feed has got. Call this once a day, in a turn that is writing. */
enum status horizon_age_mark_day(struct node *node) MUST_CHECK;
/* Check whether this node has long held every change up to the horizon. */
bool horizon_age_is_old(struct store_txn *txn, const char *origin, uint64_t epoch,
                        uint64_t horizon);

#endif

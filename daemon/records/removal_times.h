/* SPDX-License-Identifier: MPL-2.0 */
/* removal_times.h - Remember when this node received other nodes' removals.
 *
 * A tombstone carries no time, and neither does a head.  records/apply.c therefore notes when a
 * list of changes with tombstones arrives, and `chapterctl log` shows that time.  The notes
 * hold no personal data and never leave this node. */
#ifndef CHAPTERD_RECORDS_REMOVAL_TIMES_H
#define CHAPTERD_RECORDS_REMOVAL_TIMES_H

#include "daemon/io/store.h"

/* Note that the origin's changes after the sequence number `after` and up to the head have just
 * arrived. */
enum status removal_times_note(struct store_txn *txn, const struct head *head,
                               uint64_t after) MUST_CHECK;
/* Get the time at which a tombstone arrived.  Returns NOT_FOUND if it was not noted. */
enum status removal_times_find(struct store_txn *txn, const char *origin, uint64_t seq,
                               uint64_t *out_time_s) MUST_CHECK;

#endif

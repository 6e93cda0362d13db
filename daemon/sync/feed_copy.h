/* SPDX-License-Identifier: MPL-2.0 */
/* feed_copy.h - Complete a staged long delta with the feed's unchanged rows, in slices.
 *
 * staging.c calls this once per turn, and then compares the generation's sums with the signed
 * head.  Hashing every copied row would take a third of the time.  So the sums are first
 * derived as for a short delta: the feed's sums, plus the delta, minus the rows that are left
 * behind.  All rows are hashed only if that does not give the head, if the feed's rows have
 * changed meanwhile, or if the copy was interrupted.
 *
 * Until the last slice, the stored sums of the staged generation leave out the copied rows. */
#ifndef CHAPTERD_SYNC_FEED_COPY_H
#define CHAPTERD_SYNC_FEED_COPY_H

#include "daemon/io/store.h"

struct node;
struct node_feed;

/* Do one slice of the work in the turn's write transaction.  Returns AGAIN if more remains, and
 * OK once the generation has all its rows and sums.  Returns MISMATCH if a staged record has
 * the same sequence number as a different local one (R13.8, step 1). */
enum status feed_copy_slice(struct node *node, struct node_feed *feed,
                            struct store_staging *staging, const struct head *head) MUST_CHECK;

#endif

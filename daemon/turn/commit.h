/* SPDX-License-Identifier: MPL-2.0 */
/* commit.h - Commit the writes of each event loop iteration, and schedule checkpoints.
 *
 * One iteration (a turn) is one transaction. At its end, node.c commits it, usually to the redo
 * log (a write-ahead log), and only then sends the turn's messages. A checkpoint moves the
 * logged turns into LMDB's data file about a second later. */
#ifndef CHAPTERD_TURN_COMMIT_H
#define CHAPTERD_TURN_COMMIT_H

#include "daemon/io/store.h"

struct node;

/* Check whether this turn wrote only events from other nodes, which can be fetched again after
 * a power loss. Call this before storing the counters that are derived from the turn's rows. */
bool commit_only_copies(const struct node *node);
/* Commit the turn, with the statuses of store_commit_turn(). If only_copies is true, the flush
 * is deferred until the next checkpoint or the next message that needs it. */
enum status commit_turn(struct node *node, bool only_copies) MUST_CHECK;
/* Send the turn's messages. Flush the store first, unless the messages only forward events and
 * answer local programs. Any status other than OK is fatal. */
enum status commit_send(struct node *node) MUST_CHECK;
/* Run store_checkpoint() for a caller that needs an up-to-date snapshot. This ends the turn's
 * read transaction and invalidates the slices that were read in it. */
enum status commit_checkpoint(struct node *node) MUST_CHECK;
/* Run a checkpoint or merge deferred writes, if that is due. Call this between turns. Any
 * status other than OK is fatal. */
enum status commit_checkpoint_if_due(struct node *node) MUST_CHECK;
/* Return timeout_ms (-1 for no timeout) or the time until the next checkpoint or merge,
 * whichever is shorter. */
int64_t commit_wait_ms(const struct node *node, int64_t timeout_ms);

#endif

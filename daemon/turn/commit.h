/* SPDX-License-Identifier: MPL-2.0 */
/* commit.h - how a turn becomes durable, and when the redo log goes into the data file. */
#ifndef CHAPTERD_TURN_COMMIT_H
#define CHAPTERD_TURN_COMMIT_H

#include "daemon/io/store.h"

struct node;

/* Has this turn only taken over other nodes' events?  What a loss of power takes of those comes
 * again.  To be asked before the counts that follow from the turn's rows are put. */
bool commit_only_copies(const struct node *node);
/* As store_commit_turn.  only_copies: its flush is left to the next promise or checkpoint. */
enum status commit_turn(struct node *node, bool only_copies) MUST_CHECK;
/* The turn's messages leave: after a flush, unless they only pass events on and answer local
 * programs.  Other than OK is fatal. */
enum status commit_send(struct node *node) MUST_CHECK;
/* As store_checkpoint, for whoever needs a snapshot.  It ends the turn's transaction for
 * reading, and the slices read in it. */
enum status commit_checkpoint(struct node *node) MUST_CHECK;
/* Between two turns: a checkpoint, if its time has come.  Other than OK is fatal. */
enum status commit_checkpoint_if_due(struct node *node) MUST_CHECK;
/* timeout_ms (-1: none), or the time until then if that is shorter. */
int64_t commit_wait_ms(const struct node *node, int64_t timeout_ms);

#endif

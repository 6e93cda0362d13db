/* SPDX-License-Identifier: MPL-2.0 */
/* damage.h - Keep the event loop running after a read has failed.
 *
 * A failed read fails its turn (turn.h). This module decides what follows. A damaged copy of
 * another node's feed is fetched again, and any other damage raises an alarm. The step of the
 * event loop that made the read is paused, so that it does not fail every later turn too. */
#ifndef CHAPTERD_TURN_DAMAGE_H
#define CHAPTERD_TURN_DAMAGE_H

#include <stdbool.h>
#include <stdint.h>

struct node;

#define DAMAGE_JOBS "jobs" /* the step that runs jobs; only the job that fails is paused */

/* Begin a step of the event loop.  Return false if the step is paused, or if a read has already
 * failed this turn.  `name` must be a literal. */
bool damage_begin_step(struct node *node, const char *name);
/* Act on the reads that failed in this turn.  Call this after the turn has ended. */
void damage_settle(struct node *node);
/* Check whether the step has failed lately.  NULL stands for any step. */
bool damage_holds(const struct node *node, const char *name);
/* Check whether a step has failed that a count date needs. */
bool damage_holds_count(const struct node *node);
/* R13.11: stop serving these tiers of another node's feed, and fetch them again. */
void damage_note_copy(struct node *node, uint32_t feed, unsigned tiers);
/* Check whether this is a damaged copy of another node's feed.  `feed` may be NO_PEER. */
bool damage_in_copy(const struct node *node, uint32_t feed);
/* Return the code of a chapter whose copy is damaged, or NULL. */
const char *damage_of_copies(const struct node *node);

#endif

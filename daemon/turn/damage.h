/* SPDX-License-Identifier: MPL-2.0 */
/* damage.h - Keep the event loop running after a read has failed.
 *
 * A failed read fails its turn (turn.h). This module decides what follows. A damaged copy of
 * another node's feed is fetched again, and any other damage raises an alarm. The step of the
 * event loop that made the read is paused, so that it does not fail every later turn too. */
#ifndef CHAPTERD_TURN_DAMAGE_H
#define CHAPTERD_TURN_DAMAGE_H

#include "chapterd/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct node;

#define DAMAGE_STEPS_MAX 64 /* more than node_turn() has */
#define DAMAGE_JOBS "jobs"  /* the step that runs jobs; only the job that fails is paused */

struct paused_step {
    const char *name;
    int64_t pause_ms; /* doubles while the step keeps failing */
    int64_t until_ms;
};

struct turn_damage {
    const char *step; /* the one that is running; NULL between steps */
    bool is_taken;    /* the running code handles failed reads itself */
    unsigned failed_reads;
    /* The first failed read that damage_settle() has not seen yet. */
    enum status status;
    uint32_t generation;
    /* The step in which a failed read has failed this turn. */
    bool has_failed_turn;
    const char *failed_step;
    /* Damage that no fetch repairs.  It counts until the next start. */
    bool is_local;
    struct paused_step paused[DAMAGE_STEPS_MAX];
    size_t paused_count;
};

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

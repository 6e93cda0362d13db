/* SPDX-License-Identifier: MPL-2.0 */
/* sim_dissolutions.h - Simulate HQ's dissolving of chapters and its erasures in revoked ones.
 *
 * These runs are a kind of their own, which the option --dissolutions selects.  They follow
 * the members of sim_residents.h from chapter to chapter. */
#ifndef CHAPTERD_SIM_SIM_DISSOLUTIONS_H
#define CHAPTERD_SIM_SIM_DISSOLUTIONS_H

#include "tests/sim/sim_plan.h"

#define SIM_DISSOLUTION_NODES_MAX 8

/* Return the faults that the rest of such a plan may have, and choose its number of nodes. */
uint64_t sim_dissolutions_restrict(uint64_t seed, uint64_t allowed, int *nodes);
/* Add dissolutions to a plan, with outages and restores around them. */
void sim_dissolutions_draw(struct sim_plan *plan);
/* Add an outage, a crash or a restore of one node, around that time.  If `severe`, it may
 * also be a rollback, a lost disk or a change of keys. */
void sim_dissolutions_draw_mishap(struct sim_plan *plan, uint64_t seed, int64_t at_ms, int node,
                                  bool severe);
/* Add one restore, rollback or lost disk.  Half of them are HQ's. */
void sim_dissolutions_draw_loss(struct sim_plan *plan);

bool sim_has_dissolutions(void);
void sim_dissolutions_forget(void); /* a new run */
void sim_dissolutions_act(const struct sim_action *action);
/* Let the operators read their replies and ask again.  Call this after each instant. */
void sim_dissolutions_operate(void);
int64_t sim_dissolutions_next_ms(void);
bool sim_is_gone(int index); /* its machine does not start again */
/* Describe what is unfinished, or return NULL. */
const char *sim_dissolutions_unsettled(void);

#endif

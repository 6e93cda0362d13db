/* SPDX-License-Identifier: MPL-2.0 */
/* sim_days.h - Simulate midnights, when chapters sign their member counts.
 *
 * The simulator keeps its own record of the true counts.  During a run and at its end, it
 * compares them with what the nodes have signed. */
#ifndef CHAPTERD_SIM_SIM_DAYS_H
#define CHAPTERD_SIM_SIM_DAYS_H

#include "tests/sim/sim_plan.h"

extern bool sim_days_always; /* in every plan, not in one of three */

/* Adds days to a plan that is drawn otherwise, by dice of their own (sim_days_plan.c). */
void sim_days_draw(struct sim_plan *plan, uint64_t allowed);
void sim_days_forget(void); /* a new run */
void sim_days_act(const struct sim_action *action);
/* When the member that a writer's value stands for expires; NULL: never. */
const char *sim_days_expires(uint32_t value);
void sim_days_check(int index); /* after each turn, and each start */
void sim_days_help(void);       /* HQ's operator, once the faults are over */
bool sim_days_settled(void);
void sim_days_check_final(void);

#endif

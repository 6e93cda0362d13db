/* SPDX-License-Identifier: MPL-2.0 */
/* sim_clocks.h - Simulate wrong clocks, and machines that are switched off for months.
 *
 * The simulator knows the true time, and checks that nothing happens before it is due.  When
 * the faults stop, every clock is set right, and the nodes must catch up without help. */
#ifndef CHAPTERD_SIM_SIM_CLOCKS_H
#define CHAPTERD_SIM_SIM_CLOCKS_H

#include "tests/sim/sim_plan.h"

#define SIM_CLOCK_RIGHT (1u << 31) /* an action's value for an error of 0 seconds */

extern bool sim_clocks_always; /* in every plan that allows them, not in one of seven */

/* Add clock faults to a plan whose other actions are drawn (sim_clocks_plan.c). */
void sim_clocks_draw(struct sim_plan *plan, uint64_t allowed);
void sim_clocks_forget(void); /* a new run */
void sim_clocks_act(const struct sim_action *action);
/* Return the expiry date of the member that a writer's value stands for, or NULL. */
const char *sim_clocks_expires(uint32_t value);
void sim_clocks_check(int index); /* after each turn, and each start */
void sim_clocks_heal(void);
/* Return what has not caught up with the true time, or NULL. */
const char *sim_clocks_unsettled(void);
void sim_clocks_check_final(void);

#endif

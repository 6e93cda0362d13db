/* SPDX-License-Identifier: MPL-2.0 */
/* sim_applications.h - Simulate people who join at HQ and apply to chapters.
 *
 * These runs are a kind of their own, which the option --applications selects.  They follow the
 * people of sim_applicants.h.  In the value of each of their actions, the last decimal digit is
 * the person, and the digits before it are the action's argument. */
#ifndef CHAPTERD_SIM_SIM_APPLICATIONS_H
#define CHAPTERD_SIM_SIM_APPLICATIONS_H

#include "tests/sim/sim_dissolutions.h"

#define SIM_APPLICATION_NODES_MAX SIM_DISSOLUTION_NODES_MAX
#define SIM_APPLICANTS_MAX 10

/* Return the faults that the rest of such a plan may have, and choose its number of nodes. */
uint64_t sim_applications_restrict(uint64_t seed, uint64_t allowed, int *nodes);
/* Add applications to a plan, with midnights, outages and restores around their changes. */
void sim_applications_draw(struct sim_plan *plan, bool with_dissolutions);

bool sim_has_applications(void);
void sim_applications_forget(void); /* a new run */
void sim_applications_act(const struct sim_action *action);
/* Once the faults are over, answer reviews, confirm endings and repeat forgotten commands. */
void sim_applications_help(void);

#endif

/* SPDX-License-Identifier: MPL-2.0 */
/* sim_restores.h - Add a restore of HQ to a plan, with operators' actions around it.
 *
 * A restored HQ forgets what it decided after the backup, unless a chapter brings it back.
 * Actions that are drawn independently seldom fall into that window. */
#ifndef CHAPTERD_SIM_SIM_RESTORES_H
#define CHAPTERD_SIM_SIM_RESTORES_H

#include "tests/sim/sim_plan.h"

extern bool sim_restores_always; /* in every plan, not in one of ten */

void sim_restores_draw(struct sim_plan *plan, uint64_t allowed);

#endif

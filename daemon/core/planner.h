/* SPDX-License-Identifier: MPL-2.0 */
/* planner.h - Start the fetch requests that are due, and say when to look again.
 *
 * replica_step() runs the planner for each INPUT_TICK.
 * This is a part of the state machine in replica.h, and only its parts use it. */
#ifndef CHAPTERD_CORE_PLANNER_H
#define CHAPTERD_CORE_PLANNER_H

#include "daemon/core/replica.h"

void planner_emit(struct replica_effects *effects, struct replica_effect effect);
void planner_run(struct replica *replica, int64_t now_ms, struct replica_effects *effects);

#endif

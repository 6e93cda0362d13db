/* SPDX-License-Identifier: MPL-2.0 */
/* sim_batches.h - Simulate transfers of several members with one command.
 *
 * sim_transfers.c passes its calls on to these functions.  A batch is an action "transfer"
 * whose value is at least SIM_BATCH_FIRST. */
#ifndef CHAPTERD_TESTS_SIM_SIM_BATCHES_H
#define CHAPTERD_TESTS_SIM_SIM_BATCHES_H

#include "tests/sim/sim_plan.h"

#define SIM_BATCH_FIRST 100

void sim_batches_draw(struct sim_plan *plan, uint64_t allowed, uint64_t *dice);
void sim_batches_forget(void);
void sim_batches_begin(const struct sim_action *action);
void sim_batches_operate(void);
void sim_batches_check(int index);
bool sim_batches_settled(void);
/* Fail if the new chapter has been down for longer than its answer is good. */
void sim_batches_check_release(const char *name, int old, int new);

#endif

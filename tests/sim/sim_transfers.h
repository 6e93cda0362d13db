/* SPDX-License-Identifier: MPL-2.0 */
/* sim_transfers.h - Simulate transfers of members between chapters.
 *
 * The simulator calls these functions to plan and perform transfers, and to check that no
 * member is lost or counted twice. */
#ifndef CHAPTERD_TESTS_SIM_SIM_TRANSFERS_H
#define CHAPTERD_TESTS_SIM_SIM_TRANSFERS_H

#include "tests/sim/sim_plan.h"

/* Adds some to a plan that is drawn otherwise, by dice of their own. */
void sim_transfers_draw(struct sim_plan *plan, uint64_t allowed);
void sim_transfers_forget(void); /* a new run */
void sim_transfers_begin(const struct sim_action *action);
void sim_transfers_operate(void);    /* after each instant */
void sim_transfers_check(int index); /* after each turn, and each start */
bool sim_transfers_settled(void);
/* Around the midnight of a day that counts they rest, for up to so long. */
int64_t sim_transfers_patience_ms(void);

#endif

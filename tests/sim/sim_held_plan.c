/* SPDX-License-Identifier: MPL-2.0 */
/* sim_held_plan.c - Add lost disks and shared machines to a plan. */
#include "tests/sim/sim_held.h"

/* The models of these faults expect no loss but their own. */
#define FAULTS_WITH_OWN_LOSSES                                                                 \
    (FAULTS_ON_REQUEST | 1ull << FAULT_TRANSFER | 1ull << FAULT_WRONG_CLOCK |                  \
     1ull << FAULT_MONTHS_OFF)

bool sim_held_always;

static uint32_t below(uint64_t *dice, int64_t limit)
{
    return (uint32_t)(sim_dice(dice) % (uint64_t)limit);
}

/* Replacing a restore costs no time, and reaches every kind of run. */
static void replace_restores(struct sim_plan *plan, uint64_t *dice)
{
    for (size_t i = 0; i < plan->action_count; i++) {
        struct sim_action *action = &plan->actions[i];

        if (action->kind != ACTION_RESTORE || action->b != 0 || below(dice, 3) == 0)
            continue;
        action->kind = ACTION_LOSE;
        action->b = 1;
        plan->faults |= 1ull << FAULT_HELD_FILE;
    }
}

static void add_loss(struct sim_plan *plan, uint64_t *dice)
{
    const int node = below(dice, 3) == 0 ? 0 : 1 + (int)below(dice, plan->nodes - 1);
    const int64_t at_ms = 4000 + below(dice, plan->load_ms);

    if (node != 0 && node == plan->liar)
        return;
    plan->faults |=
        1ull << FAULT_HELD_FILE | 1ull << (node == 0 ? FAULT_HQ_COPY : FAULT_OLD_COPY);
    sim_plan_add(plan,
                 (struct sim_action){ at_ms, ACTION_LOSE, node, 0, 50 + below(dice, 3000) });
    for (int i = 0; i < 2; i++) {
        const int64_t before_ms = below(dice, 4000);

        sim_plan_add(plan, (struct sim_action){ at_ms - before_ms, ACTION_WRITE, node, 0,
                                                below(dice, UINT32_MAX) });
    }
}

/* The file must have a member before it is erased. */
static void add_erasure(struct sim_plan *plan, uint64_t *dice)
{
    const int node = (int)below(dice, plan->nodes);
    const int64_t at_ms = plan->load_ms + below(dice, 3000);

    plan->faults |= 1ull << FAULT_ERASE;
    sim_plan_add(plan,
                 (struct sim_action){ at_ms, ACTION_ERASE, node, 0, below(dice, UINT32_MAX) });
}

void sim_held_draw(struct sim_plan *plan, uint64_t allowed)
{
    uint64_t dice = sim_mix(plan->seed, 61);
    const bool is_drawn = sim_held_always || below(&dice, 8) == 0;

    if (plan->compress != 0) /* a trial measures the traffic with the real pause */
        return;
    plan->without_held = !is_drawn; /* held files multiply the cost of a seed */
    if (!is_drawn)
        return;
    plan->held_quiet_s = 1;
    if (below(&dice, 5) == 0)
        plan->with_hq = sim_dice(&dice) & ~1ull;
    if (below(&dice, 2) == 0 && !(plan->faults >> FAULT_MAP_FULL & 1))
        plan->ballast = 40000;
    if (!(plan->faults & (FAULTS_OF_REPLACEMENTS | 1ull << FAULT_TRANSFER)))
        replace_restores(plan, &dice);
    if ((plan->faults | allowed) & FAULTS_ON_REQUEST || plan->faults & FAULTS_WITH_OWN_LOSSES)
        return;
    if (!(plan->faults >> FAULT_HELD_FILE & 1) && below(&dice, 4) != 0)
        add_loss(plan, &dice);
    if (below(&dice, 2) == 0)
        add_erasure(plan, &dice);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* sim_days_plan.c - drawing midnights, and what seldom meets one by itself. */
#include "tests/sim/sim_days.h"

bool sim_days_always;

struct drawing {
    struct sim_plan *plan;
    uint64_t dice;
    int64_t midnight_ms;
    int chapter, other;
};

static uint32_t below(struct drawing *drawing, int64_t limit)
{
    return (uint32_t)(sim_dice(&drawing->dice) % (uint64_t)limit);
}

static void add(struct drawing *drawing, int64_t after_ms, enum sim_action_kind kind, int a,
                int b, uint32_t value)
{
    struct sim_plan *plan = drawing->plan;
    const int64_t at_ms = drawing->midnight_ms + after_ms;

    if (plan->action_count < SIM_ACTIONS_MAX)
        plan->actions[plan->action_count++] =
            (struct sim_action){ at_ms > 0 ? at_ms : 0, kind, a, b, value };
    if (at_ms >= plan->load_ms)
        plan->load_ms = at_ms + 1;
}

/* A chapter starts with a wrong clock, and is used before it hears HQ.  Large errors differ by
 * chapter, because nodes that agree on a wrong time cannot know better. */
static void draw_wrong_clock(struct drawing *drawing)
{
    static const int32_t seconds[] = { -86400, -20, 5, 40, 3600, 12 * 86400, 50 * 86400 };
    int32_t error = seconds[below(drawing, 7)];

    if (error <= -86400 || error >= 86400)
        error += (error < 0 ? -1 : 1) * (drawing->chapter - 1) * 4 * 3600;
    add(drawing, -2500, ACTION_CLOCK, drawing->chapter, 0, (1u << 31) + (uint32_t)error);
    add(drawing, -2500, ACTION_STOP, drawing->chapter, 0, 50);
    add(drawing, -2440, ACTION_WRITE, drawing->chapter, 0, below(drawing, UINT32_MAX));
}

/* Somebody of the tally is erased before another node sees it. */
static void draw_erasure(struct drawing *drawing)
{
    drawing->plan->faults |= 1ull << FAULT_ERASE;
    add(drawing, -10, ACTION_STOP, drawing->other, 0, 6000);
    add(drawing, 300, ACTION_ERASE, drawing->chapter, 0, below(drawing, UINT32_MAX));
}

/* The tally reaches all but HQ, and its keys are lost. */
static void draw_lost_keys(struct drawing *drawing)
{
    drawing->plan->faults |= 1ull << FAULT_ONE_WAY | 1ull << FAULT_REKEY;
    for (int i = 1; i < drawing->plan->nodes; i++)
        add(drawing, -10, ACTION_CUT, i, 0, 0);
    add(drawing, 300, ACTION_REKEY, drawing->chapter, 0, 0);
    add(drawing, 400, ACTION_MEND, 0, 0, 0);
}

static void draw_midnight(struct drawing *drawing, int64_t from_ms, int64_t span_ms)
{
    const struct sim_plan *plan = drawing->plan;
    const uint32_t evening_ms = 1 + below(drawing, span_ms / 2);
    const uint32_t what = below(drawing, 16);

    drawing->midnight_ms = from_ms + evening_ms + below(drawing, span_ms / 2);
    drawing->chapter = 1 + (int)below(drawing, plan->nodes - 1);
    drawing->other = 1 + drawing->chapter % (plan->nodes - 1);
    add(drawing, -(int64_t)evening_ms, ACTION_EVENING, 0, 0, evening_ms);
    add(drawing, 1, ACTION_WRITE, drawing->chapter, 0, below(drawing, UINT32_MAX));
    if (what < 3)
        draw_wrong_clock(drawing);
    else if (what < 5)
        add(drawing, -100, ACTION_STOP, 0, 0, 200 + below(drawing, 5000));
    else if (what < 7)
        add(drawing, below(drawing, 1000), ACTION_CLOSE, 0, 0, 0);
    else if (what == 7)
        add(drawing, 500, ACTION_TALLY, drawing->chapter, 0, 0);
    else if (what == 8)
        draw_erasure(drawing);
    else if (what == 9 && !(plan->faults >> FAULT_TRANSFER & 1))
        draw_lost_keys(drawing);
}

void sim_days_draw(struct sim_plan *plan, uint64_t allowed)
{
    struct drawing drawing = { .plan = plan, .dice = sim_mix(plan->seed, 23) };
    const bool drawn = below(&drawing, 3) == 0;
    const int days = below(&drawing, 4) == 0 ? 2 : 1;
    const int64_t span_ms = plan->load_ms / days;

    if (!(allowed >> FAULT_MIDNIGHT & 1) || !(drawn || sim_days_always))
        return;
    plan->faults |= 1ull << FAULT_MIDNIGHT;
    if (below(&drawing, 2) == 0)
        add(&drawing, 0, ACTION_DECLARE, 0, 0, 0);
    for (int day = 0; day < days; day++)
        draw_midnight(&drawing, day * span_ms, span_ms);
}

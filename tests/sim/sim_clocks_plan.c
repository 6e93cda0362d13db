/* SPDX-License-Identifier: MPL-2.0 */
/* sim_clocks_plan.c - Draw wrong clocks and long outages. */
#include "tests/sim/sim_clocks.h"

#define DAY_S 86400
#define SINCE_1970_S 1790000000 /* at the start of a run */

bool sim_clocks_always;

struct drawing {
    struct sim_plan *plan;
    uint64_t dice;
    int errors; /* drawn so far */
};

static uint32_t below(struct drawing *drawing, int64_t limit)
{
    return (uint32_t)(sim_dice(&drawing->dice) % (uint64_t)limit);
}

static void add(struct drawing *drawing, int64_t at_ms, enum sim_action_kind kind, int a,
                uint32_t value)
{
    sim_plan_add(drawing->plan, (struct sim_action){ at_ms, kind, a, 0, value });
}

static bool has_action(const struct sim_plan *plan, enum sim_action_kind kind)
{
    for (size_t i = 0; i < plan->action_count; i++)
        if (plan->actions[i].kind == kind)
            return true;
    return false;
}

/* No two errors are alike, because nodes that agree on a wrong time cannot know better. */
static uint32_t draw_error(struct drawing *drawing)
{
    static const int32_t days[] = { 2, 11, 22, 35, 100, 420, 1500, -2, -35, -420, -1500, 0, 0 };
    const int32_t drawn = days[below(drawing, sizeof days / sizeof days[0])];

    if (drawn == 0)
        return SIM_CLOCK_RIGHT - SINCE_1970_S;
    return SIM_CLOCK_RIGHT + (uint32_t)(drawn * DAY_S + ++drawing->errors * 4 * 3600);
}

/* An HQ without an enrolled chapter has no clock to compare with. */
static int draw_node(struct drawing *drawing)
{
    const struct sim_plan *plan = drawing->plan;
    const bool may_be_alone =
        has_action(plan, ACTION_SUSPEND) || has_action(plan, ACTION_REVOKE);

    if (below(drawing, 5) < 2 && !may_be_alone)
        return 0;
    return 1 + (int)below(drawing, plan->nodes - 1);
}

static void draw_isolation(struct drawing *drawing, int node, int64_t from_ms, int64_t to_ms)
{
    drawing->plan->faults |= 1ull << FAULT_PARTITION;
    for (int i = 0; i < drawing->plan->nodes; i++) {
        if (i == node)
            continue;
        sim_plan_add(drawing->plan, (struct sim_action){ from_ms, ACTION_CUT, node, i, 0 });
        sim_plan_add(drawing->plan, (struct sim_action){ from_ms, ACTION_CUT, i, node, 0 });
    }
    add(drawing, to_ms, ACTION_MEND, 0, 0);
}

/* The node is used before and while its clock is wrong. */
static void draw_wrong_clock(struct drawing *drawing)
{
    const int node = draw_node(drawing);
    const int64_t from_ms = 500 + below(drawing, drawing->plan->load_ms);
    const int64_t span_ms = 500 + below(drawing, below(drawing, 8) == 0 ? 70000 : 7000);
    const uint32_t end = below(drawing, 4);

    drawing->plan->faults |= 1ull << FAULT_WRONG_CLOCK;
    for (int i = 0; i < 4; i++) {
        const int64_t at_ms =
            i < 3 ? below(drawing, from_ms) : from_ms + below(drawing, span_ms);

        add(drawing, at_ms, ACTION_WRITE, node, below(drawing, UINT32_MAX));
    }
    add(drawing, below(drawing, from_ms), ACTION_PROMISE, node, 0);
    add(drawing, from_ms + below(drawing, span_ms), ACTION_PROMISE, node, 0);
    {
        const enum sim_action_kind kind = below(drawing, 3) == 0 ? ACTION_STEP : ACTION_BOOT;

        add(drawing, from_ms, kind, node, draw_error(drawing));
    }
    if (below(drawing, 3) == 0) /* the daemon alone is restarted */
        add(drawing, from_ms + below(drawing, span_ms), ACTION_STOP, node, 50);
    if (below(drawing, 3) == 0)
        draw_isolation(drawing, node, from_ms - 1, from_ms + below(drawing, span_ms));
    if (end != 0) /* otherwise the clock is set right when the faults stop */
        add(drawing, from_ms + span_ms, end == 1 ? ACTION_BOOT : ACTION_STEP, node,
            SIM_CLOCK_RIGHT);
}

static void draw_months(struct drawing *drawing)
{
    struct sim_plan *plan = drawing->plan;
    const int64_t at_ms = 500 + below(drawing, plan->load_ms);
    const uint32_t days = 20 + below(drawing, below(drawing, 6) == 0 ? 360 : 100);
    const int node = (int)below(drawing, plan->nodes);

    plan->faults |= 1ull << FAULT_MONTHS_OFF;
    add(drawing, below(drawing, at_ms), ACTION_PROMISE, node, 0);
    sim_plan_add(
        plan, (struct sim_action){ at_ms, ACTION_MONTHS, node, below(drawing, 3) == 0, days });
}

void sim_clocks_draw(struct sim_plan *plan, uint64_t allowed)
{
    struct drawing drawing = { .plan = plan, .dice = sim_mix(plan->seed, 37) };
    const bool drawn = below(&drawing, 7) == 0;
    /* sim_days.c has a calendar of its own, and a transfer expires within months. */
    const bool months = (allowed >> FAULT_MONTHS_OFF & 1) && below(&drawing, 2) == 0 &&
                        !(plan->faults & (1ull << FAULT_MIDNIGHT | 1ull << FAULT_TRANSFER));

    /* The clocks that `clock` moves are never set right. */
    if (!(allowed >> FAULT_WRONG_CLOCK & 1) || !(drawn || sim_clocks_always) ||
        has_action(plan, ACTION_CLOCK))
        return;
    if (months)
        draw_months(&drawing);
    for (uint32_t i = below(&drawing, 2) + !months; i > 0; i--)
        draw_wrong_clock(&drawing);
}

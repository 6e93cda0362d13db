/* SPDX-License-Identifier: MPL-2.0 */
/* sim_lines_plan.c - Draw slow lines among the other faults, or a trial that replaces them.
 *
 * A trial has no faults besides its own, so that its time and its bytes can be bounded. */
#include <string.h>

#include "tests/sim/sim_clocks.h"
#include "tests/sim/sim_days.h"
#include "tests/sim/sim_lines.h"
#include "tests/sim/sim_restores.h"

#define DRAWN_NODES_MAX 12
#define SETTLED_MS 8000 /* by then, a new federation is in sync */

bool sim_lines_always;
bool sim_trials_always;

struct drawing {
    struct sim_plan *plan;
    uint64_t dice;
};

static uint32_t below(struct drawing *drawing, int64_t limit)
{
    return (uint32_t)(sim_dice(&drawing->dice) % (uint64_t)limit);
}

static void add(struct drawing *drawing, int64_t at_ms, enum sim_action_kind kind, int a, int b,
                uint32_t value)
{
    sim_plan_add(drawing->plan, (struct sim_action){ at_ms, kind, a, b, value });
}

static bool has(const struct sim_plan *plan, enum sim_fault fault)
{
    return plan->faults >> fault & 1;
}

static void draw_line(struct drawing *drawing, int node, int64_t at_ms)
{
    static const uint32_t rates[] = { 16, 16, 32, 64, 256 };
    const uint32_t rate = rates[below(drawing, 5)];

    drawing->plan->faults |= 1ull << FAULT_SLOW;
    add(drawing, at_ms, ACTION_LINE, node, below(drawing, 4) == 0, rate);
}

/* --- among other faults ------------------------------------------------------------------- */

static void draw_slow_line(struct drawing *drawing)
{
    const int64_t load_ms = drawing->plan->load_ms;
    const int node = (int)below(drawing, drawing->plan->nodes);
    const int importer = (int)below(drawing, drawing->plan->nodes);
    const int64_t import_ms = below(drawing, load_ms);

    draw_line(drawing, node, below(drawing, load_ms / 2));
    if (below(drawing, 2) == 0)
        add(drawing, 0, ACTION_FLAP, node, 0, 4000 + below(drawing, 8000));
    add(drawing, import_ms, ACTION_IMPORT, importer, 0, 10 + below(drawing, 50));
    drawing->plan->load_ms += below(drawing, 15000);
}

/* --- trials ------------------------------------------------------------------------------- */

static void begin_trial(struct drawing *drawing, int nodes)
{
    struct sim_plan *plan = drawing->plan;
    const uint64_t seed = plan->seed;
    const uint64_t listening = plan->listening;

    memset(plan, 0, sizeof *plan);
    plan->seed = seed;
    plan->listening = listening;
    plan->nodes = nodes;
    plan->compress = 1;
    plan->faults = 1ull << FAULT_SILENT;
    for (int i = 0; i < nodes; i++)
        add(drawing, SETTLED_MS / 2, ACTION_WRITE, i, 0, below(drawing, UINT32_MAX));
}

static void add_liar(struct sim_plan *plan, enum sim_fault fault)
{
    plan->liar = plan->nodes - 1;
    plan->listening |= 1ull << plan->liar;
    plan->faults |= 1ull << fault;
}

/* Chapter 1 has the slow line.  It sends or receives an import, at once or after an outage. */
static void draw_transfer(struct drawing *drawing)
{
    const uint32_t kind = below(drawing, 5);
    const int origin = kind < 2 ? 1 : 0;

    begin_trial(drawing, kind == 4 ? 3 : 2 + (int)below(drawing, 3));
    draw_line(drawing, 1, SETTLED_MS);
    if (below(drawing, 2) == 0)
        add(drawing, SETTLED_MS, ACTION_FLAP, 1, 0, 20000 + below(drawing, 30000));
    add(drawing, SETTLED_MS + 100, ACTION_IMPORT, origin, 0, 500 + below(drawing, 2500));
    if (kind != 0 && kind != 2)
        add(drawing, SETTLED_MS, ACTION_STOP, !origin, 0, 3000);
    if (kind == 3 && below(drawing, 2) == 0) /* after an erasure, only a snapshot will do */
        add(drawing, SETTLED_MS + 200, ACTION_ERASE, origin, 0, below(drawing, UINT32_MAX));
    if (kind == 4) { /* at first, only a chapter that trickles has the import */
        add_liar(drawing->plan, FAULT_TRICKLE);
        add(drawing, SETTLED_MS + 2000, ACTION_STOP, 0, 0, 8000);
    }
    add(drawing, SETTLED_MS + (kind == 4 ? 10001 : 3001), ACTION_ARRIVE, origin, 1, 0);
}

static void draw_idleness(struct drawing *drawing)
{
    begin_trial(drawing, 3 + (int)below(drawing, 5));
    add(drawing, 100000, ACTION_IDLE, 0, (int)below(drawing, 2), 600000);
}

/* Chapter 1 stops, or is cut off and writes.  Chapter 2 may hear only the relay, or HQ late. */
static void draw_staleness(struct drawing *drawing)
{
    struct sim_plan *plan = drawing->plan;
    const int64_t at_ms = 100000 + below(drawing, 60000);
    const uint32_t kind = below(drawing, 4);

    begin_trial(drawing, 4 + (int)below(drawing, 2));
    add_liar(plan, FAULT_RELAY);
    if (below(drawing, 2) == 0) {
        add(drawing, at_ms, ACTION_STOP, 1, 0, 600000);
    } else {
        for (int i = 0; i < plan->nodes; i++)
            add(drawing, at_ms, ACTION_CUT, 1, i, 0);
        add(drawing, at_ms + 1, ACTION_WRITE, 1, 0, below(drawing, UINT32_MAX));
    }
    for (int i = 0; i < plan->liar && kind == 0; i++) {
        add(drawing, at_ms + 2, ACTION_CUT, i, 2, 0);
        add(drawing, at_ms + 2, ACTION_CUT, 2, i, 0);
    }
    if (kind == 1)
        add(drawing, at_ms + 2, ACTION_STOP, 0, 0, 600000);
    if (kind == 2)
        add(drawing, at_ms + 2, ACTION_LAG, 0, 2, SIM_RELAY_DELAY_MS);
    add(drawing, at_ms + 3, ACTION_WATCH, 0, 0, 300000);
}

/* While HQ is down, the chapters keep each other current. */
static void draw_outage(struct drawing *drawing)
{
    const int64_t at_ms = 20000 + below(drawing, 400000);

    begin_trial(drawing, 3 + (int)below(drawing, 4));
    drawing->plan->listening |= 2;
    add(drawing, at_ms, ACTION_STOP, 0, 0, 600000);
    add(drawing, at_ms + 100000, ACTION_CURRENT, 0, 0, 200000);
}

/* An option that asks for another kind of run, or for many nodes, rules a trial out. */
static bool is_drawn_as_trial(const struct sim_plan *plan)
{
    return sim_mix(plan->seed, 42) % 25 == 0 && plan->nodes <= DRAWN_NODES_MAX &&
           !sim_lines_always && !sim_clocks_always && !sim_days_always && !sim_restores_always;
}

void sim_lines_draw(struct sim_plan *plan, uint64_t allowed)
{
    static void (*const trials[])(struct drawing *) = { draw_transfer,  draw_transfer,
                                                        draw_idleness,  draw_staleness,
                                                        draw_staleness, draw_outage };
    struct drawing drawing = { plan, sim_mix(plan->seed, 41) };

    if ((allowed & FAULTS_OF_LINES) != FAULTS_OF_LINES)
        return;
    if (sim_trials_always || is_drawn_as_trial(plan)) {
        trials[below(&drawing, sizeof trials / sizeof trials[0])](&drawing);
        return;
    }
    if (below(&drawing, 12) == 0 || sim_lines_always)
        draw_slow_line(&drawing);
    if (below(&drawing, 2) == 0 && (has(plan, FAULT_PARTITION) || has(plan, FAULT_ONE_WAY)))
        plan->faults |= 1ull << FAULT_SILENT;
    if (below(&drawing, 8) == 0 && plan->liar != 0)
        plan->faults |= 1ull << FAULT_TRICKLE;
    if (below(&drawing, 8) == 0 && plan->liar != 0)
        plan->faults |= 1ull << FAULT_RELAY;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* sim_dissolutions_plan.c - Draw dissolutions, and what happens to each party meanwhile. */
#include "tests/sim/sim_dissolutions.h"

#define RECOVERY_MS 9000 /* by then, HQ's operator has usually used the recovery key */
#define NOBODY (-1)
/* This file draws the restores and revocations itself. */
#define FAULTS_LEFT_OUT                                                                        \
    (FAULTS_OF_LIAR | FAULTS_OF_COPIES | FAULTS_OF_LINES | 1ull << FAULT_ROT |                 \
     1ull << FAULT_ROLLBACK | 1ull << FAULT_HQ_COPY | 1ull << FAULT_HQ_TWICE |                 \
     1ull << FAULT_OLD_KEY | 1ull << FAULT_REKEY | 1ull << FAULT_REVOKE |                      \
     1ull << FAULT_TRANSFER | 1ull << FAULT_WRONG_CLOCK | 1ull << FAULT_MONTHS_OFF |           \
     1ull << FAULT_CLOCK)

struct drawing {
    struct sim_plan *plan;
    uint64_t dice;
    int64_t at_ms; /* when HQ's operator dissolves the chapter */
    int chapter, receiver;
};

static uint32_t below(struct drawing *drawing, int64_t limit)
{
    return (uint32_t)(sim_dice(&drawing->dice) % (uint64_t)limit);
}

static bool chance(struct drawing *drawing, uint32_t percent)
{
    return below(drawing, 100) < percent;
}

/* Draw a time within `span_ms` after `from_ms`.  Half of them are in the first tenth. */
static int64_t around(struct drawing *drawing, int64_t from_ms, int64_t span_ms)
{
    const int64_t limit_ms = chance(drawing, 50) ? span_ms / 10 : span_ms;

    return drawing->at_ms + from_ms + below(drawing, limit_ms);
}

static int other_than(struct drawing *drawing, int node)
{
    return (node + 1 + (int)below(drawing, drawing->plan->nodes - 1)) % drawing->plan->nodes;
}

static void add(struct drawing *drawing, int64_t at_ms, enum sim_action_kind kind, int a, int b)
{
    sim_plan_add(drawing->plan,
                 (struct sim_action){ at_ms, kind, a, b, below(drawing, UINT32_MAX) });
}

static void add_for(struct drawing *drawing, int64_t at_ms, enum sim_action_kind kind, int a,
                    uint32_t limit)
{
    sim_plan_add(drawing->plan,
                 (struct sim_action){ at_ms, kind, a, 0, 1 + below(drawing, limit) });
}

/* --- the operators ------------------------------------------------------------------------ */

static int draw_dissolution(struct drawing *drawing, int64_t at_ms, int chapter)
{
    const int receiver = chance(drawing, 25) ? NOBODY : other_than(drawing, chapter);

    if (receiver == NOBODY)
        add(drawing, at_ms, ACTION_DISBAND, chapter, 0);
    else
        add(drawing, at_ms, ACTION_DISSOLVE, chapter, receiver);
    return receiver;
}

static void draw_erasures(struct drawing *drawing, int64_t from_ms, int chapter)
{
    for (uint32_t i = 1 + below(drawing, 2); i > 0; i--)
        add(drawing, around(drawing, from_ms, 4000), ACTION_FORGET, chapter, 0);
}

static void draw_chapter(struct drawing *drawing, bool revoked)
{
    const int64_t before_ms = 1 + below(drawing, 3000);

    if (revoked || chance(drawing, 20))
        add(drawing, drawing->at_ms - before_ms, revoked ? ACTION_REVOKE : ACTION_SUSPEND,
            drawing->chapter, 0);
    if (chance(drawing, 40))
        add(drawing, around(drawing, -3000, 4000), ACTION_GONE, drawing->chapter, 0);
    if (chance(drawing, 50))
        add(drawing, around(drawing, -50, 500), ACTION_WRITE, drawing->chapter, 0);
    if (chance(drawing, revoked ? 60 : 20))
        draw_erasures(drawing, revoked ? 100 - before_ms : 0, drawing->chapter);
}

/* A transfer takes about a second, so the dissolution meets it in any of its steps. */
static void draw_transfers(struct drawing *drawing)
{
    for (uint32_t i = 1 + below(drawing, 3); i > 0; i--) {
        const int other = other_than(drawing, drawing->chapter);
        const int64_t at_ms = drawing->at_ms - below(drawing, 1500);

        if (chance(drawing, 60))
            add(drawing, at_ms, ACTION_RELOCATE, drawing->chapter, other);
        else
            add(drawing, at_ms, ACTION_RELOCATE, other, drawing->chapter);
    }
}

static void draw_receiver(struct drawing *drawing)
{
    const int receiver = drawing->receiver;

    if (chance(drawing, 20))
        add_for(drawing, drawing->at_ms, ACTION_DECLINE, receiver, 3);
    if (chance(drawing, 40))
        add_for(drawing, drawing->at_ms, ACTION_HESITATE, receiver, 6000);
    if (chance(drawing, 15))
        (void)draw_dissolution(drawing, around(drawing, 1, 5000), drawing->chapter);
    if (chance(drawing, 20))
        draw_erasures(drawing, 1000, receiver);
    if (receiver != 0 && chance(drawing, 10))
        add(drawing, around(drawing, 0, 5000), ACTION_REVOKE, receiver, 0);
    if (receiver != 0 && chance(drawing, 15))
        (void)draw_dissolution(drawing, around(drawing, 0, 5000), receiver);
}

/* --- the machines ------------------------------------------------------------------------- */

static void draw_older_state(struct drawing *drawing, int node, enum sim_action_kind kind)
{
    struct sim_plan *plan = drawing->plan;
    const int64_t backup_ms = around(drawing, chance(drawing, 50) ? -4000 : 0, 3000);
    const int64_t later_ms = around(drawing, 1, 8000);
    const int64_t at_ms = later_ms > backup_ms ? later_ms : backup_ms + 1;
    const uint32_t absent = below(drawing, 3) * 40;

    plan->faults |= 1ull << (kind == ACTION_ROLLBACK ? FAULT_ROLLBACK
                             : node == 0             ? FAULT_HQ_COPY
                                                     : FAULT_OLD_COPY);
    add(drawing, backup_ms, ACTION_BACKUP, node, 0);
    add_for(drawing, at_ms, kind, node, 2000);
    if (node != 0)
        return;
    /* The operators look at the nodes only after an action. */
    for (int64_t after_ms = 2100; after_ms < RECOVERY_MS + 3000; after_ms += 2600)
        add(drawing, at_ms + after_ms, ACTION_WRITE, other_than(drawing, 0), 0);
    /* HQ forgets for a while what only the absent chapters know. */
    for (int i = 1; i < plan->nodes; i++)
        if (chance(drawing, absent))
            add_for(drawing, at_ms - 1, ACTION_STOP, i, 3 * RECOVERY_MS);
}

static void draw_isolation(struct drawing *drawing, int node)
{
    const int64_t at_ms = around(drawing, -100, 3000);
    const bool from_all = chance(drawing, 50);

    drawing->plan->faults |= 1ull << FAULT_PARTITION;
    for (int i = 0; i < (from_all ? drawing->plan->nodes : 1); i++) {
        if (i == node)
            continue;
        add(drawing, at_ms, ACTION_CUT, node, i);
        add(drawing, at_ms, ACTION_CUT, i, node);
    }
    add(drawing, at_ms + below(drawing, 10000), ACTION_MEND, 0, 0);
}

static void draw_mishap(struct drawing *drawing, int node, bool severe)
{
    const uint32_t what = below(drawing, severe ? 16 : 13);

    if (what < 4) {
        add_for(drawing, around(drawing, -100, 3000), ACTION_STOP, node, 12000);
    } else if (what < 6) {
        const int64_t at_ms = around(drawing, -1, 3000);

        sim_plan_add(drawing->plan, (struct sim_action){ at_ms, ACTION_CRASH, node, 0,
                                                         2 + below(drawing, 10) });
    } else if (what < 9) {
        draw_isolation(drawing, node);
    } else if (what < 13) {
        draw_older_state(drawing, node, ACTION_RESTORE);
    } else if (what < 15) {
        draw_older_state(drawing, node, ACTION_ROLLBACK);
    } else if (node != 0 && chance(drawing, 70)) {
        drawing->plan->faults |= 1ull << FAULT_REKEY;
        add(drawing, around(drawing, 0, 3000), ACTION_REKEY, node, 0);
    } else {
        add(drawing, around(drawing, -100, 3000), ACTION_ROTATE, node, 0);
    }
}

void sim_dissolutions_draw_mishap(struct sim_plan *plan, uint64_t seed, int64_t at_ms, int node,
                                  bool severe)
{
    draw_mishap(&(struct drawing){ .plan = plan, .dice = seed, .at_ms = at_ms }, node, severe);
}

void sim_dissolutions_draw_loss(struct sim_plan *plan)
{
    struct drawing drawing = { .plan = plan, .dice = sim_mix(plan->seed, 53) };
    const int node = chance(&drawing, 50) ? 0 : other_than(&drawing, 0);

    drawing.at_ms = 4000 + below(&drawing, 6000);
    if (node != 0 && chance(&drawing, 25)) {
        plan->faults |= 1ull << FAULT_REKEY;
        add(&drawing, drawing.at_ms, ACTION_REKEY, node, 0);
    } else {
        draw_older_state(&drawing, node,
                         chance(&drawing, 67) ? ACTION_RESTORE : ACTION_ROLLBACK);
    }
}

/* --- the plan ----------------------------------------------------------------------------- */

uint64_t sim_dissolutions_restrict(uint64_t seed, uint64_t allowed, int *nodes)
{
    if (*nodes < 3 || *nodes > SIM_DISSOLUTION_NODES_MAX)
        *nodes = 3 + (int)(sim_mix(seed, 52) % 3);
    return allowed & ~FAULTS_LEFT_OUT;
}

void sim_dissolutions_draw(struct sim_plan *plan)
{
    struct drawing drawing = { .plan = plan, .dice = sim_mix(plan->seed, 51) };
    const bool only_revoked = chance(&drawing, 15);

    plan->faults |= 1ull << FAULT_DISSOLVE;
    drawing.at_ms = 4000 + below(&drawing, 6000);
    drawing.chapter = other_than(&drawing, 0);
    drawing.receiver =
        only_revoked ? NOBODY : draw_dissolution(&drawing, drawing.at_ms, drawing.chapter);
    draw_chapter(&drawing, only_revoked || chance(&drawing, 30));
    if (only_revoked)
        draw_erasures(&drawing, 0, drawing.chapter);
    if (chance(&drawing, 30))
        draw_transfers(&drawing);
    if (drawing.receiver != NOBODY)
        draw_receiver(&drawing);
    for (uint32_t i = below(&drawing, 4); i > 0; i--) {
        const int parties[] = { 0, drawing.receiver, (int)below(&drawing, plan->nodes) };
        const int node = parties[below(&drawing, 3)];

        draw_mishap(&drawing, node != NOBODY ? node : 0, true);
    }
    plan->load_ms += 3000;
}

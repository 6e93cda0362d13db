/* SPDX-License-Identifier: MPL-2.0 */
/* sim_replacements_plan.c - Draw a theft of HQ's directory, the replacement of HQ's keys, and
 * what happens to each party meanwhile. */
#include "tests/sim/sim_dissolutions.h"
#include "tests/sim/sim_replacements.h"

#define LOAD_MS 12000
#define BEYOND_MS 30000 /* after a replacement, by then HQ has given up its former key */
#define ACCEPTED 4      /* the course of a transfer; lower ones end otherwise */
#define FAULTS_KEPT                                                                            \
    (1ull << FAULT_LOSS | 1ull << FAULT_DUPLICATE | 1ull << FAULT_DELAY |                      \
     1ull << FAULT_REORDER | 1ull << FAULT_DROP | 1ull << FAULT_PARTITION |                    \
     1ull << FAULT_ONE_WAY | 1ull << FAULT_RECONNECT | 1ull << FAULT_CRASH_BEFORE |            \
     1ull << FAULT_CRASH_AFTER | 1ull << FAULT_RESTART | 1ull << FAULT_PAUSE |                 \
     1ull << FAULT_DISK_FULL | 1ull << FAULT_NO_MEMORY | 1ull << FAULT_LATE_JOIN |             \
     1ull << FAULT_EAGER | 1ull << FAULT_SUSPEND)

struct drawing {
    struct sim_plan *plan;
    uint64_t dice;
    int64_t copy_ms, replace_ms, end_ms;
    bool backs_up; /* after each replacement, as the recovery guide says */
};

static uint32_t below(struct drawing *drawing, int64_t limit)
{
    return (uint32_t)(sim_dice(&drawing->dice) % (uint64_t)limit);
}

static int any_chapter(struct drawing *drawing)
{
    return 1 + (int)below(drawing, drawing->plan->nodes - 1);
}

/* Draw a time after the theft.  Half of them are within a second of the replacement. */
static int64_t draw_time(struct drawing *drawing)
{
    if (below(drawing, 2) == 0)
        return drawing->replace_ms - 500 + below(drawing, 1500);
    return drawing->copy_ms + 1 + below(drawing, drawing->end_ms - drawing->copy_ms);
}

static void add(struct drawing *drawing, int64_t at_ms, enum sim_action_kind kind, int a, int b,
                uint32_t value)
{
    sim_plan_add(drawing->plan, (struct sim_action){ at_ms, kind, a, b, value });
}

/* HQ may die at one of the next commits, or its disk or its memory may be full. */
static void draw_replacement(struct drawing *drawing, int64_t at_ms)
{
    const uint32_t trouble = below(drawing, 10);
    const int rekeyed = below(drawing, 3) == 0 ? any_chapter(drawing) : 0;

    if (below(drawing, 2) == 0)
        add(drawing, at_ms - below(drawing, 900), ACTION_INVITE, rekeyed, 0, 0);
    add(drawing, at_ms, ACTION_REPLACE, 0, 0, drawing->backs_up);
    if (trouble < 3)
        add(drawing, at_ms, ACTION_CRASH, 0, 0, 2 + below(drawing, 8));
    else if (trouble == 3)
        add(drawing, at_ms, ACTION_DISK, 0, 0, 1 + below(drawing, 3000));
    else if (trouble == 4)
        add(drawing, at_ms, ACTION_STARVE, 0, 0, 1 + below(drawing, 40));
    else if (trouble == 5) {
        const int64_t stop_ms = at_ms + below(drawing, 30);

        add(drawing, stop_ms, ACTION_STOP, 0, 0, 50 + below(drawing, 5000));
    }
}

/* A chapter may be offline or meet the thief, for a while or until the faults stop. */
static void draw_chapter(struct drawing *drawing, int chapter)
{
    const int64_t leaves_ms = drawing->replace_ms - below(drawing, 1000);
    const int64_t meets_ms = draw_time(drawing);

    if (below(drawing, 4) == 0)
        add(drawing, leaves_ms, ACTION_STOP, chapter, 0, 1000 + below(drawing, BEYOND_MS));
    if (below(drawing, 2) == 0)
        add(drawing, meets_ms, ACTION_DIVERT, chapter, 0, 1);
    if (below(drawing, 4) == 0)
        add(drawing, meets_ms + below(drawing, 10000), ACTION_DIVERT, chapter, 0, 0);
    if (below(drawing, 3) == 0)
        add(drawing, draw_time(drawing), ACTION_TELL, chapter, 0, 0);
}

static void draw_forgery(struct drawing *drawing)
{
    const int64_t at_ms = draw_time(drawing);
    const int subject = any_chapter(drawing);
    const int receiver = any_chapter(drawing);

    add(drawing, at_ms, ACTION_FORGE, subject, receiver, below(drawing, FORGERY_COUNT));
}

static void draw_transfer(struct drawing *drawing)
{
    const int64_t at_ms = drawing->replace_ms - 300 + below(drawing, 400);
    const int chapter = any_chapter(drawing);
    const bool to_hq = below(drawing, 3) != 0;
    const uint32_t course = below(drawing, 3) != 0 ? ACCEPTED : below(drawing, ACCEPTED);

    drawing->plan->faults |= 1ull << FAULT_TRANSFER;
    add(drawing, at_ms, ACTION_TRANSFER, to_hq ? chapter : 0, to_hq ? 0 : chapter, course);
}

/* HQ's only backup is the stolen one. */
static void draw_restore(struct drawing *drawing)
{
    const int64_t at_ms = drawing->replace_ms + 3000 + below(drawing, 3000);

    drawing->plan->faults |= 1ull << FAULT_HQ_COPY;
    add(drawing, drawing->copy_ms, ACTION_BACKUP, 0, 0, 0);
    add(drawing, at_ms, ACTION_RESTORE, 0, 0, 50 + below(drawing, 1000));
    if (below(drawing, 2) == 0)
        return;
    /* Only a suspended chapter learns the forgotten keys, so HQ does not wait for it. */
    const int witness = any_chapter(drawing);

    drawing->plan->faults |= 1ull << FAULT_SUSPEND;
    add(drawing, drawing->copy_ms / 2, ACTION_SUSPEND, witness, 0, 0);
    add(drawing, at_ms - 500, ACTION_TELL, witness, 0, 0);
    for (int i = 1; i < drawing->plan->nodes; i++)
        if (i != witness)
            add(drawing, drawing->replace_ms - 500, ACTION_DIVERT, i, 0, 1);
}

uint64_t sim_replacements_restrict(uint64_t seed, uint64_t allowed, int *nodes)
{
    static const int usual[] = { 2, 3, 3, 3, 3, 4, 4, 5 };

    if (*nodes < 2 || *nodes > SIM_DISSOLUTION_NODES_MAX)
        *nodes = usual[sim_mix(seed, 72) % 8];
    return allowed & FAULTS_KEPT;
}

void sim_replacements_draw(struct sim_plan *plan)
{
    struct drawing drawing = { .plan = plan, .dice = sim_mix(plan->seed, 71) };
    const bool alone =
        !(plan->faults & FAULTS_ON_REQUEST) && sim_plan_count_losses(plan, -1) == 0;
    const int64_t load_ms = LOAD_MS + (below(&drawing, 3) == 0 ? BEYOND_MS : 0);

    for (size_t i = 0; i < plan->action_count && alone; i++)
        plan->actions[i].at_ms = plan->actions[i].at_ms * load_ms / plan->load_ms;
    if (alone || plan->load_ms < load_ms)
        plan->load_ms = load_ms;
    drawing.end_ms = load_ms;
    drawing.backs_up = !alone;
    plan->faults |= FAULTS_OF_REPLACEMENTS;
    if (below(&drawing, 4) == 0)
        plan->listening = 1;
    drawing.copy_ms = below(&drawing, alone ? 3000 : 9000);
    drawing.replace_ms = drawing.copy_ms + 1000 + below(&drawing, 5000);
    add(&drawing, drawing.copy_ms, ACTION_COPY, 0, 0, 0);
    draw_replacement(&drawing, drawing.replace_ms);
    if (below(&drawing, 4) == 0)
        draw_replacement(&drawing, draw_time(&drawing));
    /* An open invitation makes HQ listen to strangers, so the old ones get their chance. */
    if (below(&drawing, 2) == 0)
        add(&drawing, drawing.replace_ms + below(&drawing, 3000), ACTION_INVITE, 0, 0, 0);
    for (int i = 1; i < plan->nodes; i++)
        draw_chapter(&drawing, i);
    /* A restored HQ cannot tell a thief's changes from its own. */
    if (sim_plan_count_losses(plan, 0) != 0)
        return;
    /* A transfer can lose its member in a restore, or to a thief who signs in HQ's name. */
    if (below(&drawing, 6) == 0 && alone)
        draw_restore(&drawing);
    else if (below(&drawing, 2) == 0)
        for (uint32_t i = 1 + below(&drawing, 4); i > 0; i--)
            draw_forgery(&drawing);
    else if (alone)
        for (uint32_t i = below(&drawing, 3); i > 0; i--)
            draw_transfer(&drawing);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* sim_restores.c - Draw changes of keys, states and epochs around HQ's backup and restore. */
#include "tests/sim/sim_restores.h"

#define RECOVERY_MS 9000 /* by then, HQ's operator has usually used the recovery key */
#define FAULTS_NEEDED                                                                          \
    (1ull << FAULT_HQ_COPY | 1ull << FAULT_REKEY | 1ull << FAULT_SUSPEND |                     \
     1ull << FAULT_REVOKE | 1ull << FAULT_ROTATE | 1ull << FAULT_OLD_COPY |                    \
     1ull << FAULT_RESTART)

bool sim_restores_always;

struct drawing {
    struct sim_plan *plan;
    uint64_t dice;
    int64_t backup_ms, restore_ms;
    int chapter; /* the subject of most actions */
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

static void add_write(struct drawing *drawing, int64_t at_ms, int node)
{
    add(drawing, at_ms, ACTION_WRITE, node, below(drawing, UINT32_MAX));
}

/* Draw a time before the backup, in the forgotten window, at the restore or after it. */
static int64_t draw_time(struct drawing *drawing)
{
    const uint32_t when = below(drawing, 10);

    if (when == 0)
        return below(drawing, drawing->backup_ms);
    if (when < 6)
        return drawing->backup_ms + below(drawing, drawing->restore_ms - drawing->backup_ms);
    if (when < 8)
        return drawing->restore_ms - 500 + below(drawing, 3000);
    return drawing->restore_ms + RECOVERY_MS - 2000 + below(drawing, 6000);
}

static void draw_action(struct drawing *drawing, int chapter)
{
    struct sim_plan *plan = drawing->plan;
    const int64_t at_ms = draw_time(drawing);
    const uint32_t what = below(drawing, 16);

    if (what < 7) {
        plan->faults |= 1ull << FAULT_REKEY;
        add(drawing, at_ms, ACTION_REKEY, chapter, 0);
    } else if (what < 10) {
        plan->faults |= 1ull << FAULT_OLD_COPY;
        add(drawing, below(drawing, at_ms + 1), ACTION_BACKUP, chapter, 0);
        add(drawing, at_ms, ACTION_RESTORE, chapter, 50 + below(drawing, 1000));
    } else if (what < 13) {
        plan->faults |= 1ull << FAULT_SUSPEND;
        add(drawing, at_ms, ACTION_SUSPEND, chapter, 0);
        if (below(drawing, 3) != 0)
            add(drawing, at_ms + below(drawing, 5000), ACTION_RESUME, chapter, 0);
    } else if (what < 15) {
        plan->faults |= 1ull << FAULT_ROTATE;
        add(drawing, at_ms, ACTION_ROTATE, chapter, 0);
    } else if (plan->nodes > 2) {
        plan->faults |= 1ull << FAULT_REVOKE;
        add(drawing, at_ms, ACTION_REVOKE, chapter, 0);
    }
    add_write(drawing, at_ms + below(drawing, 2000), chapter);
}

/* Keep chapters offline while HQ recovers, so that HQ learns only later what it forgot. */
static void draw_absences(struct drawing *drawing)
{
    const uint32_t percent = below(drawing, 3) * 50;

    for (int i = 1; i < drawing->plan->nodes; i++) {
        const uint32_t before_ms = below(drawing, 1000);

        if (below(drawing, 100) >= percent)
            continue;
        drawing->plan->faults |= 1ull << FAULT_RESTART;
        add(drawing, drawing->restore_ms - before_ms, ACTION_STOP, i,
            before_ms + RECOVERY_MS + below(drawing, 6000));
    }
}

static void draw_restore(struct drawing *drawing)
{
    const struct sim_plan *plan = drawing->plan;

    add(drawing, drawing->restore_ms, ACTION_RESTORE, 0, 50 + below(drawing, 1000));
    /* The operators look at the nodes only after an action. */
    for (int64_t after_ms = 1100; after_ms < RECOVERY_MS + 3000; after_ms += 2600)
        add_write(drawing, drawing->restore_ms + after_ms, (int)below(drawing, plan->nodes));
    draw_absences(drawing);
    for (uint32_t i = 2 + below(drawing, 4); i > 0; i--) {
        const int chapter = below(drawing, 4) != 0 ? drawing->chapter
                                                   : 1 + (int)below(drawing, plan->nodes - 1);

        if (chapter != plan->liar)
            draw_action(drawing, chapter);
    }
}

void sim_restores_draw(struct sim_plan *plan, uint64_t allowed)
{
    struct drawing drawing = { .plan = plan, .dice = sim_mix(plan->seed, 31) };
    const bool drawn = below(&drawing, 10) == 0;

    if ((allowed & FAULTS_NEEDED) != FAULTS_NEEDED || !(drawn || sim_restores_always))
        return;
    plan->faults |= 1ull << FAULT_HQ_COPY;
    drawing.chapter = 1 + (int)below(&drawing, plan->nodes - 1);
    drawing.backup_ms = 1 + below(&drawing, 3000);
    drawing.restore_ms = drawing.backup_ms + 1000 + below(&drawing, 5000);
    add(&drawing, drawing.backup_ms, ACTION_BACKUP, 0, 0);
    draw_restore(&drawing);
    if (below(&drawing, 8) != 0)
        return;
    drawing.restore_ms += RECOVERY_MS + below(&drawing, 6000); /* from the same backup */
    draw_restore(&drawing);
}

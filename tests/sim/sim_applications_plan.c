/* SPDX-License-Identifier: MPL-2.0 */
/* sim_applications_plan.c - Draw applications, their later changes, and what happens to each
 * party meanwhile. */
#include "proto/record.h"
#include "tests/sim/sim_applications.h"
#include "tests/sim/sim_days.h"
#include "tests/sim/sim_dissolutions.h"
#include "tests/sim/sim_restores.h"

#define CROWD 7       /* so many erasures in one chapter wait for its secretary */
#define WRITES_KEPT 3 /* of ordinary members, which only cost time here */
#define LOAD_MS 14000
/* This file draws the restores, revocations and midnights itself. */
#define FAULTS_KEPT                                                                            \
    (1ull << FAULT_LOSS | 1ull << FAULT_DUPLICATE | 1ull << FAULT_DELAY |                      \
     1ull << FAULT_REORDER | 1ull << FAULT_DROP | 1ull << FAULT_PARTITION |                    \
     1ull << FAULT_ONE_WAY | 1ull << FAULT_RECONNECT | 1ull << FAULT_CRASH_BEFORE |            \
     1ull << FAULT_CRASH_AFTER | 1ull << FAULT_RESTART | 1ull << FAULT_PAUSE |                 \
     1ull << FAULT_DISK_FULL | 1ull << FAULT_NO_MEMORY | 1ull << FAULT_SUSPEND)

struct drawing {
    struct sim_plan *plan;
    uint64_t dice;
    int64_t at_ms; /* when the first person's application changes */
    uint32_t people;
    uint32_t lists[SIM_APPLICANTS_MAX]; /* the chapters that each names, one digit for each */
};

static uint32_t below(struct drawing *drawing, int64_t limit)
{
    return (uint32_t)(sim_dice(&drawing->dice) % (uint64_t)limit);
}

static bool chance(struct drawing *drawing, uint32_t percent)
{
    return below(drawing, 100) < percent;
}

/* Draw a delay.  Half of them are in the first tenth of the span. */
static int64_t within(struct drawing *drawing, int64_t span_ms)
{
    return 1 + below(drawing, chance(drawing, 50) ? span_ms / 10 : span_ms);
}

static int any_chapter(struct drawing *drawing)
{
    return 1 + (int)below(drawing, drawing->plan->nodes - 1);
}

static int first_of(struct drawing *drawing, uint32_t list)
{
    while (list >= 10)
        list /= 10;
    return list != 0 ? (int)list : any_chapter(drawing);
}

static void add(struct drawing *drawing, int64_t at_ms, enum sim_action_kind kind, int node,
                uint32_t argument, uint32_t person)
{
    sim_plan_add(drawing->plan,
                 (struct sim_action){ at_ms, kind, node, 0, 10 * argument + person });
}

/* --- the operators ------------------------------------------------------------------------ */

static uint32_t draw_list(struct drawing *drawing, int tries)
{
    unsigned named = 0;
    uint32_t list = 0;

    for (; tries > 0; tries--) {
        const int chapter = any_chapter(drawing);

        if (!(named >> chapter & 1))
            list = 10 * list + (uint32_t)chapter;
        named |= 1u << chapter;
    }
    return list;
}

static uint32_t reversed(uint32_t list)
{
    uint32_t result = 0;

    for (; list != 0; list /= 10)
        result = 10 * result + list % 10;
    return result;
}

/* Name the chapters at HQ, and let most of their secretaries approve. */
static void draw_application(struct drawing *drawing, int64_t at_ms, uint32_t person,
                             uint32_t list)
{
    drawing->lists[person] = list;
    add(drawing, at_ms, ACTION_APPLY, 0, list, person);
    for (; list != 0; list /= 10)
        if (chance(drawing, 85))
            add(drawing, at_ms + 1200 + within(drawing, 3000), ACTION_STATUS, (int)(list % 10),
                MEMBER_ACTIVE, person);
}

static void draw_sign_up(struct drawing *drawing, uint32_t person, uint32_t list)
{
    const int64_t at_ms = 600 + below(drawing, 1000);

    if (person % 2 == 0 && chance(drawing, 30)) {
        const int chapter = chance(drawing, 50) ? first_of(drawing, list) : (int)(list % 10);
        const int64_t span_ms = chance(drawing, 50) ? 400 : 10000;

        add(drawing, 100 + below(drawing, span_ms), ACTION_ENTER, chapter, 0, person);
        add(drawing, at_ms + 1200 + within(drawing, 8000), ACTION_REVIEW, chapter, 0, person);
    }
    draw_application(drawing, at_ms, person, list);
    if (chance(drawing, 20))
        add(drawing, at_ms + within(drawing, 8000), ACTION_TERM, 0, 0, person);
    if (chance(drawing, 25)) {
        const int chapter = first_of(drawing, list);

        add(drawing, at_ms + 1200 + within(drawing, 2000), ACTION_TERM, chapter, 0, person);
    }
}

/* Do one thing to a person's record, and often take it back later. */
static void draw_change_at(struct drawing *drawing, int64_t at_ms, int node, uint32_t person)
{
    const int64_t later_ms = at_ms + within(drawing, 6000);
    const bool returns = chance(drawing, 60);
    const uint32_t what = below(drawing, 8);

    if (what < 4) {
        add(drawing, at_ms, ACTION_STATUS, node, MEMBER_PENDING + what, person);
        if (returns)
            add(drawing, later_ms, ACTION_STATUS, node, MEMBER_ACTIVE, person);
    } else {
        add(drawing, at_ms, what < 6 ? ACTION_REMOVE : ACTION_EXPUNGE, node, 0, person);
        if (returns)
            add(drawing, later_ms, ACTION_RETURN, node, 0, person);
    }
}

static void draw_change(struct drawing *drawing, int64_t at_ms, uint32_t person)
{
    const uint32_t list = drawing->lists[person];
    const uint32_t what = below(drawing, 16);

    if (what < 4) {
        draw_application(drawing, at_ms, person, reversed(list));
    } else if (what < 6) {
        draw_application(drawing, at_ms, person, draw_list(drawing, 2));
    } else if (what < 8) { /* drop the first chapter, and perhaps name it again */
        draw_application(drawing, at_ms, person, reversed(reversed(list) / 10));
        if (chance(drawing, 50))
            draw_application(drawing, at_ms + within(drawing, 6000), person, list);
    } else if (what < 9) {
        add(drawing, at_ms, ACTION_EDIT, 0, 0, person);
    } else if (what < 13) {
        draw_change_at(drawing, at_ms, 0, person);
    } else {
        draw_change_at(drawing, at_ms, first_of(drawing, list), person);
    }
    if (chance(drawing, 15)) { /* a secretary restores a member whom the change has ended */
        const int chapter = first_of(drawing, list);

        add(drawing, at_ms - within(drawing, 1000), ACTION_REMOVE, chapter, 0, person);
        add(drawing, at_ms + within(drawing, 6000), ACTION_RETURN, chapter, 0, person);
    }
}

/* A bad list at HQ ends or erases everybody. */
static void draw_bad_list(struct drawing *drawing, int chapter)
{
    static const struct {
        enum sim_action_kind kind;
        uint32_t argument;
    } mistakes[] = { { ACTION_APPLY, 0 },
                     { ACTION_STATUS, MEMBER_LAPSED },
                     { ACTION_REMOVE, 0 },
                     { ACTION_EXPUNGE, 0 } };
    const uint32_t what = below(drawing, 4);

    for (uint32_t person = 0; person < drawing->people; person++)
        add(drawing, drawing->at_ms, mistakes[what].kind, 0, mistakes[what].argument, person);
    if (chance(drawing, 50))
        add(drawing, drawing->at_ms + 2000 + within(drawing, 6000), ACTION_CONFIRM, chapter, 0,
            0);
}

static void draw_dissolution(struct drawing *drawing, int chapter)
{
    const int64_t at_ms = drawing->at_ms - 200 + within(drawing, 4000);
    const int receiver = (int)below(drawing, drawing->plan->nodes);

    drawing->plan->faults |= 1ull << FAULT_DISSOLVE;
    if (receiver == chapter)
        add(drawing, at_ms, ACTION_DISBAND, chapter, 0, 0);
    else
        sim_plan_add(drawing->plan,
                     (struct sim_action){ at_ms, ACTION_DISSOLVE, chapter, receiver, 0 });
    for (uint32_t person = 0; person < drawing->people && receiver != 0; person++)
        if (chance(drawing, 50))
            add(drawing, at_ms + 2000 + within(drawing, 4000), ACTION_STATUS, receiver,
                MEMBER_ACTIVE, person);
}

/* A change of home takes from a few milliseconds to a few seconds. */
static void draw_midnight(struct drawing *drawing)
{
    const int64_t midnight_ms = drawing->at_ms + within(drawing, 4000);
    const uint32_t evening_ms = 1 + below(drawing, 3000);

    drawing->plan->faults |= 1ull << FAULT_MIDNIGHT;
    add(drawing, 20, ACTION_CLASSES, 0, 0, 0);
    add(drawing, 50, ACTION_DECLARE, 0, 0, 0);
    sim_plan_add(drawing->plan, (struct sim_action){ midnight_ms - evening_ms, ACTION_EVENING,
                                                     0, 0, evening_ms });
    if (chance(drawing, 15))
        add(drawing, midnight_ms + within(drawing, 4000), ACTION_CLOSE, 0, 0, 0);
}

/* --- the plan ----------------------------------------------------------------------------- */

uint64_t sim_applications_restrict(uint64_t seed, uint64_t allowed, int *nodes)
{
    static const int usual[] = { 3, 3, 3, 3, 3, 4, 4, 5 };

    if (*nodes < 3 || *nodes > SIM_APPLICATION_NODES_MAX)
        *nodes = usual[sim_mix(seed, 62) % 8];
    return allowed & FAULTS_KEPT;
}

/* Fit the ordinary plan's faults into the time of the applications. */
static void shorten(struct sim_plan *plan)
{
    size_t kept = 0;
    size_t writes = 0;

    for (size_t i = 0; i < plan->action_count; i++) {
        plan->actions[i].at_ms = plan->actions[i].at_ms * LOAD_MS / plan->load_ms;
        if (plan->actions[i].kind != ACTION_WRITE || writes++ < WRITES_KEPT)
            plan->actions[kept++] = plan->actions[i];
    }
    plan->action_count = kept;
    plan->load_ms = LOAD_MS;
}

void sim_applications_draw(struct sim_plan *plan, bool with_dissolutions)
{
    struct drawing drawing = { .plan = plan, .dice = sim_mix(plan->seed, 61) };
    const bool crowded = chance(&drawing, 6);
    const uint32_t list = draw_list(&drawing, 4);
    const int parties[] = { 0, 0, first_of(&drawing, list), (int)(list % 10) };

    shorten(plan);
    plan->faults |= 1ull << FAULT_APPLY;
    drawing.at_ms = 4000 + below(&drawing, 3000);
    drawing.people = crowded ? CROWD : 1 + below(&drawing, 3);
    for (uint32_t person = 0; person < drawing.people; person++)
        draw_sign_up(&drawing, person, person == 0 || crowded ? list : draw_list(&drawing, 3));
    if (crowded)
        draw_bad_list(&drawing, parties[2]);
    else
        draw_change(&drawing, drawing.at_ms, 0);
    for (uint32_t i = below(&drawing, 4); i > 0; i--) {
        const int64_t at_ms = drawing.at_ms + within(&drawing, 16000);

        draw_change(&drawing, at_ms, below(&drawing, drawing.people));
    }
    if (with_dissolutions) { /* they bring their own mishaps */
        if (chance(&drawing, 60) || sim_days_always)
            draw_midnight(&drawing);
        return;
    }
    if (chance(&drawing, 15))
        draw_dissolution(&drawing, parties[2]);
    else if (chance(&drawing, 15)) /* a group cannot be dissolved into a chapter */
        add(&drawing, 0, ACTION_GROUP, any_chapter(&drawing), 0, 0);
    if (chance(&drawing, 60) || sim_days_always)
        draw_midnight(&drawing);
    for (uint32_t i = below(&drawing, 4); i > 0; i--)
        sim_dissolutions_draw_mishap(plan, sim_mix(plan->seed, 6400 + i), drawing.at_ms,
                                     parties[below(&drawing, 4)], sim_restores_always);
    plan->load_ms += 2000;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* sim_large.c - Run a federation of several hundred nodes, and report what each phase costs.
 *
 * The nodes join, write, idle, lose HQ and get it back.  One chapter in eight listens. */
#include <sys/resource.h>
#include <time.h>

#include "daemon/turn/feeds.h"
#include "tests/sim/sim_lines.h"

#define LISTENING 0x0101010101010101ull
#define SETTLE_MS 180000
#define IDLE_MS 300000
#define LOOK_EVERY_MS 5000
#define OUTAGE_MS 120000
#define OUTAGE_IDLE_MS 180000
#define OUTAGE_WRITERS 5

static struct cost {
    int64_t now_ms;
    clock_t processor;
    uint64_t turns, messages, dropped;
} reported;

static void report(const char *phase)
{
    struct cost cost = { world.now_ms, clock(), 0, world.messages, world.hits[FAULT_DROP] };

    for (int i = 0; i < world.plan.nodes; i++)
        cost.turns += world.nodes[i].turns;
    printf("%-12s %4lld s simulated, %6.1f s of processor time, %8llu turns, %8llu messages, "
           "%llu dropped\n",
           phase, (long long)(cost.now_ms - reported.now_ms) / 1000,
           (double)(cost.processor - reported.processor) / CLOCKS_PER_SEC,
           (unsigned long long)(cost.turns - reported.turns),
           (unsigned long long)(cost.messages - reported.messages),
           (unsigned long long)(cost.dropped - reported.dropped));
    fflush(stdout);
    reported = cost;
}

static void settle(void)
{
    const int64_t until_ms = world.now_ms + SETTLE_MS;

    do
        sim_run_until(world.now_ms + LOOK_EVERY_MS);
    while (!sim_failed() && !sim_settled() && world.now_ms < until_ms);
    if (!sim_failed() && !sim_settled())
        sim_check_final(false); /* says what is missing */
}

static void join(void)
{
    sim_found();
    settle();
}

static void write_everywhere(void)
{
    for (int i = 0; i < world.plan.nodes && !sim_failed(); i++) {
        sim_write(i, (uint32_t)i);
        sim_run_until(world.now_ms + 20);
    }
    settle();
}

static void wait_for_quiet(void)
{
    sim_run_until(world.now_ms + BEAT_FRESH_MS);
}

static void idle(void)
{
    sim_traffic_idle(IDLE_MS, 0);
    printf("a day: HQ moves %.1f MB, and a chapter that only dials out %.1f MB\n",
           (double)sim_traffic_per_day(0, IDLE_MS, 0) / 1e6,
           (double)sim_traffic_per_day(1, IDLE_MS, 0) / 1e6);
}

/* Changes still reach every chapter. */
static void lose_hq(void)
{
    const int writers =
        world.plan.nodes > OUTAGE_WRITERS ? OUTAGE_WRITERS : world.plan.nodes - 1;

    sim_stop(0);
    for (int i = 1; i <= writers; i++)
        sim_write(i, (uint32_t)(world.plan.nodes + i));
    sim_run_until(world.now_ms + LOOK_EVERY_MS);
    for (int i = 1; i < world.plan.nodes && !sim_failed(); i++)
        for (int origin = 1; origin <= writers; origin++) {
            struct node *node = world.nodes[i].node;

            if (feeds_mark(node, feeds_find(node, world.nodes[origin].code), TIER_FEDERATION)
                    ->seq != feeds_own_mark(world.nodes[origin].node)->seq)
                sim_fail("%s lacks a change of %s while HQ is down", world.nodes[i].code,
                         world.nodes[origin].code);
        }
    sim_stay_current(OUTAGE_MS - LOOK_EVERY_MS, -1);
}

/* These are the third to fifth minute of the outage. */
static void idle_without_hq(void)
{
    sim_traffic_idle(OUTAGE_IDLE_MS, 0);
    printf("a day without HQ: a chapter that only dials out moves %.1f MB\n",
           (double)sim_traffic_per_day(1, OUTAGE_IDLE_MS, 0) / 1e6);
}

static void regain_hq(void)
{
    sim_start(0);
    settle();
}

static void check_stores(void)
{
    sim_check_final(false);
}

/* The simulator's own tables grow with the square of the nodes, and are not the nodes'. */
static void report_memory(void)
{
    const double tables_kb = (double)world.plan.nodes * sizeof(struct sim_seen) / 1024;
    struct rusage usage;

    if (!sim_failed() && getrusage(RUSAGE_SELF, &usage) == 0)
        printf(
            "a node: %.1f MB of memory, including the mapped pages of its store of %.1f MB\n",
            ((double)usage.ru_maxrss / world.plan.nodes - tables_kb) / 1024,
            (double)store_used_bytes(world.nodes[1].node->turn->store) / (1 << 20));
}

void sim_run_large(int nodes, bool trace)
{
    static const struct {
        const char *name;
        void (*run)(void);
    } phases[] = {
        { "join", join },
        { "write", write_everywhere },
        { "calm down", wait_for_quiet },
        { "idle", idle },
        { "lose HQ", lose_hq },
        { "without HQ", idle_without_hq },
        { "regain HQ", regain_hq },
        { "recount", check_stores },
    };
    static struct sim_plan plan = { .seed = 1,
                                    .listening = LISTENING,
                                    .faults = 1ull << FAULT_SILENT };

    plan.nodes = nodes;
    sim_begin(&plan, trace);
    world.sampled = true;
    for (size_t i = 0; i < sizeof phases / sizeof phases[0] && !sim_failed(); i++) {
        phases[i].run();
        report(phases[i].name);
    }
    report_memory();
    sim_end();
}

/* SPDX-License-Identifier: MPL-2.0 */
/* sim_world.c - the world: its clock, its dice, and a plan carried out from start to end. */
#include <sodium.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "daemon/io/clock.h"
#include "proto/base/text_key.h"
#include "tests/sim/sim.h"
#include "tests/sim/sim_applications.h"
#include "tests/sim/sim_clocks.h"
#include "tests/sim/sim_days.h"
#include "tests/sim/sim_held.h"
#include "tests/sim/sim_lines.h"
#include "tests/sim/sim_replacements.h"
#include "tests/sim/sim_residents.h"
#include "tests/sim/sim_transfers.h"
#include "tests/sim/sim_wrap.h"

#define HEAL_MS 180000 /* by then all agree, without faults */
#define QUIET_MS 20000 /* then nothing but beats and vectors moves */
#define TURNS_AT_ONCE_MAX 3000

struct world world;
struct counters sim_counters;

/* --- dice, clock, trace ------------------------------------------------------------------- */

int64_t clock_monotonic_ms(void)
{
    return world.now_ms;
}

int64_t clock_boot_ms(void)
{
    return world.now_ms + world.slept_ms - world.nodes[world.active].booted_ms;
}

int64_t clock_wall_ms(void)
{
    return SIM_BEGINS_MS + world.now_ms + world.slept_ms +
           world.nodes[world.active].wall_offset_ms;
}

static const char *entropy_name(void)
{
    return "sim";
}

static uint32_t entropy_random(void)
{
    return (uint32_t)sim_dice(&world.nodes[world.active].entropy);
}

static void entropy_buf(void *const buffer, const size_t size)
{
    uint8_t *bytes = buffer;
    uint64_t word = 0;

    for (size_t i = 0; i < size; i++) {
        if (i % 8 == 0)
            word = sim_dice(&world.nodes[world.active].entropy);
        bytes[i] = (uint8_t)(word >> 8 * (i % 8));
    }
}

static randombytes_implementation entropy = {
    .implementation_name = entropy_name,
    .random = entropy_random,
    .buf = entropy_buf,
};

void sim_trace(const char *format, ...)
{
    char line[512];
    va_list arguments;
    int size;

    va_start(arguments, format);
    size = vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    for (int i = 0; i < size && i < (int)sizeof line - 1; i++)
        world.trace_hash = (world.trace_hash ^ (uint8_t)line[i]) * 1099511628211ull;
    if (world.trace)
        printf("t=%lld.%03d %s\n", (long long)(world.now_ms / 1000), (int)(world.now_ms % 1000),
               line);
}

void sim_fail(const char *format, ...)
{
    va_list arguments;

    if (world.failure[0] != '\0')
        return;
    world.failure_kind = format;
    va_start(arguments, format);
    (void)vsnprintf(world.failure, sizeof world.failure, format, arguments);
    va_end(arguments);
    sim_trace("FAILED %s", world.failure);
}

bool sim_failed(void)
{
    return world.failure[0] != '\0';
}

bool sim_has(enum sim_fault fault)
{
    return !world.healing && (world.plan.faults >> fault & 1);
}

bool sim_is_with_hq(int index)
{
    return index == 0 ||
           (index < 64 && index < world.plan.nodes && (world.plan.with_hq >> index & 1));
}

bool sim_lies(int index)
{
    return world.plan.liar != 0 && index == world.plan.liar;
}

struct sim_pair *sim_pair(int from, int to)
{
    return &world.pairs[from * (world.plan.nodes + 1) + to];
}

void sim_forget_seen(int index)
{
    memset(world.nodes[index].seen, 0, (size_t)world.plan.nodes * sizeof(struct sim_seen));
    sim_replacements_forget_node(index);
}

int sim_node_of(const char *code)
{
    const long number = code[0] == 'c' ? strtol(code + 1, NULL, 10) : 0;

    if (number > 0 && number < world.plan.nodes && strcmp(world.nodes[number].code, code) == 0)
        return (int)number;
    for (int i = 0; i < world.plan.nodes; i++)
        if (strcmp(world.nodes[i].code, code) == 0)
            return i;
    return -1;
}

void sim_must(enum status status, const char *what)
{
    if (status != OK)
        sim_fail("%s: %s", what, status_name(status));
}

/* --- time --------------------------------------------------------------------------------- */

static void take_turns(int index)
{
    struct sim_node *sim = &world.nodes[index];
    int turns = 0;

    if (sim->paused_until_ms > world.now_ms)
        return;
    while (sim->node != NULL && (sim->inbox != NULL || sim->wake_at_ms <= world.now_ms)) {
        enum status status;

        if (++turns > TURNS_AT_ONCE_MAX) {
            sim_fail("%s never rests", sim->code);
            return;
        }
        world.active = index;
        status = sim_turn(sim);
        sim->turns++;
        sim->ran_ms = world.now_ms;
        if (status != OK) {
            if (!sim->crashed)
                sim_fail("%s stops: %s", sim->code, status_name(status));
            sim_stop(index);
            sim->restart_at_ms = world.now_ms + 50 + (int64_t)(sim->turns * 997 % 5000);
            return;
        }
        sim_check_turn(index);
        if (sim_failed())
            return;
    }
}

static int64_t next_instant(int64_t until_ms)
{
    int64_t next = until_ms;

    for (int i = 0; i < world.node_count; i++) {
        const struct sim_node *sim = &world.nodes[i];
        int64_t due = sim->node != NULL ? sim->wake_at_ms : sim->restart_at_ms;

        if (sim->node == NULL && sim->restart_at_ms == 0)
            continue;
        if (sim->node != NULL && sim->inbox != NULL)
            due = world.now_ms;
        if (due < sim->paused_until_ms)
            due = sim->paused_until_ms;
        if (due < next)
            next = due;
    }
    if (sim_dissolutions_next_ms() < next)
        next = sim_dissolutions_next_ms();
    if (sim_replacements_next_ms() < next)
        next = sim_replacements_next_ms();
    return sim_network_next_ms() < next ? sim_network_next_ms() : next;
}

bool sim_step(int64_t until_ms)
{
    const int64_t next = next_instant(until_ms);

    if (next > world.now_ms)
        world.now_ms = next;
    sim_network_step();
    sim_relay_step();
    for (int i = 0; i < world.node_count && !sim_failed(); i++) {
        struct sim_node *sim = &world.nodes[i];

        if (sim->node == NULL && sim->restart_at_ms != 0 &&
            sim->restart_at_ms <= world.now_ms && sim->paused_until_ms <= world.now_ms)
            sim_start(i);
        take_turns(i);
    }
    sim_take_replies();
    sim_transfers_operate();
    sim_dissolutions_operate();
    sim_replacements_operate();
    return !sim_failed();
}

void sim_run_until(int64_t until_ms)
{
    while (world.now_ms < until_ms && sim_step(until_ms))
        ;
}

/* --- actions ------------------------------------------------------------------------------ */

static void stop_for(int index, int64_t pause_ms)
{
    if (world.nodes[index].node == NULL)
        return;
    sim_stop(index);
    world.nodes[index].restart_at_ms = world.now_ms + pause_ms;
}

static void cut(int a, int b)
{
    world.hits[sim_pair(b, a)->cut ? FAULT_PARTITION : FAULT_ONE_WAY]++;
    sim_network_cut(a, b);
}

static void act(const struct sim_action *action)
{
    struct sim_node *sim = &world.nodes[action->a];
    const uint32_t value = action->value;

    if ((action->kind == ACTION_RESTORE || action->kind == ACTION_ROLLBACK) && action->a == 0 &&
        sim_backup_is_outdated())
        return;
    switch (action->kind) {
    case ACTION_WRITE:
        sim_write(action->a, value);
        /* A second daemon with the same keys is used, too. */
        if (world.nodes[world.plan.nodes].clone && !world.nodes[world.plan.nodes].impostor &&
            value % 3 == 0 && strcmp(sim->code, world.nodes[world.plan.nodes].code) == 0)
            sim_write(world.plan.nodes, value + 1);
        break;
    case ACTION_CUT:
        cut(action->a, action->b);
        break;
    case ACTION_MEND:
        sim_network_mend();
        break;
    case ACTION_BREAK:
        sim_network_break(action->a, action->b);
        break;
    case ACTION_CRASH:
        sim->crash_in = (int)(value / 2);
        sim->crash_after = value & 1;
        break;
    case ACTION_STOP:
        world.hits[value > BEAT_FRESH_MS ? FAULT_ABSENT : FAULT_RESTART] += sim->node != NULL;
        stop_for(action->a, value);
        break;
    case ACTION_PAUSE:
        sim->paused_until_ms = world.now_ms + value;
        world.hits[FAULT_PAUSE]++;
        break;
    case ACTION_CLOCK:
        sim->wall_offset_ms += ((int64_t)value - (1ll << 31)) * 1000;
        sim->clock_moved = true;
        world.hits[FAULT_CLOCK]++;
        break;
    case ACTION_DISK:
        sim->full_until_ms = world.now_ms + value;
        break;
    case ACTION_MAP:
        world.hits[FAULT_MAP_FULL]++;
        sim->store_size = value * 1024ull;
        stop_for(action->a, 1);
        break;
    case ACTION_STARVE:
        sim->starve_in = value;
        break;
    case ACTION_ROT:
        sim_damage(action->a, action->b);
        break;
    case ACTION_JOIN:
        if (sim->node == NULL && sim->turns == 0)
            sim_start(action->a);
        break;
    case ACTION_BACKUP:
        sim_back_up(action->a);
        break;
    case ACTION_RESTORE:
        sim_restore(action->a, action->b == 1, value);
        break;
    case ACTION_LOSE:
        sim_held_lose(action);
        break;
    case ACTION_CLONE:
        sim_start_clone(action->a);
        break;
    case ACTION_ROLLBACK:
        sim_roll_back(action->a, value);
        break;
    case ACTION_MOVE:
        if (action->b == 1)
            sim_move_back();
        else
            sim_move_hq();
        break;
    case ACTION_EVENING:
    case ACTION_DECLARE:
    case ACTION_CLOSE:
    case ACTION_TALLY:
        sim_days_act(action);
        break;
    case ACTION_BOOT:
    case ACTION_STEP:
    case ACTION_MONTHS:
    case ACTION_PROMISE:
        sim_clocks_act(action);
        break;
    case ACTION_TRANSFER:
        sim_transfers_begin(action);
        break;
    case ACTION_DISSOLVE:
    case ACTION_DISBAND:
    case ACTION_FORGET:
    case ACTION_RELOCATE:
    case ACTION_DECLINE:
    case ACTION_HESITATE:
    case ACTION_GONE:
        sim_dissolutions_act(action);
        break;
    case ACTION_GROUP:
    case ACTION_CLASSES:
    case ACTION_ENTER:
    case ACTION_APPLY:
    case ACTION_EDIT:
    case ACTION_STATUS:
    case ACTION_TERM:
    case ACTION_REMOVE:
    case ACTION_RETURN:
    case ACTION_EXPUNGE:
    case ACTION_REVIEW:
    case ACTION_CONFIRM:
        sim_applications_act(action);
        break;
    case ACTION_INVITE:
    case ACTION_REPLACE:
    case ACTION_TELL:
        sim_replacements_act(action);
        break;
    case ACTION_COPY:
    case ACTION_DIVERT:
    case ACTION_FORGE:
        sim_impostor_act(action);
        break;
    case ACTION_ADDRESS:
        sim_move(action->a, value);
        break;
    case ACTION_LINE:
        sim_line_slow_down(action->a, value, action->b == 1);
        break;
    case ACTION_FLAP:
        sim->line.flap_every_ms = value;
        sim->line.flap_at_ms = value != 0 ? world.now_ms + value : 0;
        world.connections_due_ms = world.now_ms;
        break;
    case ACTION_IMPORT:
        sim_import(action->a, value);
        break;
    case ACTION_ARRIVE:
        sim_traffic_await(action->a, action->b);
        break;
    case ACTION_IDLE:
        sim_traffic_idle(value, action->b);
        break;
    case ACTION_LAG:
        sim_pair(action->a, action->b)->lag_ms = value;
        break;
    case ACTION_CURRENT:
        sim_stay_current(value, action->b == 1 ? 0 : -1);
        break;
    case ACTION_WATCH:
        sim_watch_freshness(value);
        break;
    default:
        sim_operate(action);
        break;
    }
}

/* --- a run -------------------------------------------------------------------------------- */

/* The faults are over; the operator gives room, starts what is down, and stops the clone. */
static void heal(void)
{
    world.healing = true;
    sim_network_mend();
    sim_move_back();
    for (int i = 0; i < world.plan.nodes; i++) {
        struct sim_node *sim = &world.nodes[i];

        sim->line = (struct sim_line){ 0 };
        sim->crash_in = 0;
        sim->starve_in = 0;
        sim->full_until_ms = 0;
        sim->paused_until_ms = 0;
        if (sim->store_size != SIM_STORE_SIZE) {
            sim->store_size = SIM_STORE_SIZE;
            stop_for(i, 1);
        }
        if (sim->node == NULL && !world.disk_is_gone[i])
            sim->restart_at_ms = world.now_ms + 1;
    }
    sim_clocks_heal();
    sim_trace("healing");
}

/* Everybody changes something once more: a feed that goes on must arrive, damage be noticed. */
static void write_once_more(void)
{
    for (int i = 0; i < world.plan.nodes; i++)
        if (world.nodes[i].node != NULL)
            sim_write(i, 1000003u * (uint32_t)(i + 1));
}

static void run_load(void)
{
    const struct sim_plan *plan = &world.plan;

    world.founded_ms = world.now_ms;
    for (size_t i = 0; i < plan->action_count && !sim_failed(); i++) {
        sim_run_until(world.founded_ms + plan->actions[i].at_ms);
        sim_trace("action %d %d %d %u", (int)plan->actions[i].kind, plan->actions[i].a,
                  plan->actions[i].b, plan->actions[i].value);
        if (!sim_failed())
            act(&plan->actions[i]);
        sim_operators_help();
    }
    sim_run_until(world.founded_ms + plan->load_ms);
}

/* What neither lies nor damages, loses or restores anything. */
#define HARMLESS_FAULTS                                                                        \
    (1ull << FAULT_LOSS | 1ull << FAULT_DUPLICATE | 1ull << FAULT_DELAY |                      \
     1ull << FAULT_REORDER | 1ull << FAULT_PARTITION | 1ull << FAULT_ONE_WAY |                 \
     1ull << FAULT_RECONNECT | 1ull << FAULT_LATE_JOIN | 1ull << FAULT_RESTART |               \
     1ull << FAULT_PAUSE | 1ull << FAULT_ABSENT | 1ull << FAULT_ERASE | 1ull << FAULT_TIERS |  \
     1ull << FAULT_ADDRESS | 1ull << FAULT_MIDNIGHT | 1ull << FAULT_SILENT |                   \
     1ull << FAULT_SLOW)
#define HARMLESS_ACTIONS                                                                       \
    (1u << ACTION_WRITE | 1u << ACTION_CUT | 1u << ACTION_MEND | 1u << ACTION_BREAK |          \
     1u << ACTION_STOP | 1u << ACTION_PAUSE | 1u << ACTION_JOIN | 1u << ACTION_ERASE |         \
     1u << ACTION_TIERS | 1u << ACTION_ADDRESS | 1u << ACTION_EVENING | 1u << ACTION_DECLARE | \
     1u << ACTION_CLOSE | 1ull << ACTION_LINE | 1ull << ACTION_FLAP | 1ull << ACTION_IMPORT |  \
     1ull << ACTION_ARRIVE | 1ull << ACTION_IDLE | 1ull << ACTION_LAG |                        \
     1ull << ACTION_CURRENT | 1ull << ACTION_WATCH)

static bool is_harmless(const struct sim_plan *plan)
{
    for (size_t i = 0; i < plan->action_count; i++)
        if (plan->actions[i].kind >= 64 ||
            !(HARMLESS_ACTIONS & (1ull << plan->actions[i].kind)))
            return false;
    return plan->liar == 0 && (plan->faults & ~HARMLESS_FAULTS) == 0;
}

/* No list of an honest node may be found wrong: its sender would be held to blame. */
static void check_blame(void)
{
    for (int i = 0; i < world.plan.nodes; i++)
        if (world.nodes[i].node != NULL && world.nodes[i].node->turn->counters.mismatches != 0)
            sim_fail("%s found a list of an honest node wrong", world.nodes[i].code);
}

/* Of honest nodes none sends more than any other lets it. */
static uint64_t messages_too_many(void)
{
    uint64_t count = 0;

    for (int i = 0; i < world.plan.nodes; i++)
        if (world.nodes[i].node != NULL)
            count += world.nodes[i].node->turn->counters.messages_too_many;
    return count;
}

static uint64_t reissued_by_hq(void)
{
    return world.nodes[0].node != NULL ? world.nodes[0].node->turn->counters.reissued : 0;
}

/* Wait until all agree, and check that they then stay quiet.  Returns false if HQ took up
 * surplus in that time.  sim_settled() does not wait for the surplus of an HQ that may have
 * forked, but a roster entry in it gives the operators more to do.
 * It also returns false if a forked node has recovered in that time and owes a tally. */
static bool come_to_rest(int64_t heal_until)
{
    uint64_t messages;
    uint64_t too_many;
    uint64_t reissued;

    while (world.now_ms < heal_until && !sim_failed() && !sim_settled()) {
        sim_operators_help();
        sim_run_until(world.now_ms + 500);
    }
    if (sim_failed())
        return true;
    sim_check_final(false);
    reissued = reissued_by_hq();
    sim_run_until(world.now_ms + 2000);
    sim_held_begin_rest();
    messages = world.messages;
    too_many = messages_too_many();
    sim_run_until(world.now_ms + QUIET_MS);
    if (world.now_ms < heal_until &&
        ((world.tainted[0] && reissued_by_hq() != reissued) || sim_fork_owes_tally()))
        return false;
    sim_held_check_rest();
    messages = world.messages - messages;
    /* A beat of each origin, two vectors of each node, over every link; where a feed is frozen
     * at two heads, vectors differ for ever and lead to hellos. */
    if (messages > 30ull * (uint64_t)(world.plan.nodes * world.plan.nodes))
        sim_fail("%llu messages in %d quiet seconds", (unsigned long long)messages,
                 QUIET_MS / 1000);
    if (messages_too_many() > too_many)
        sim_fail("%llu messages of honest nodes were too many",
                 (unsigned long long)(messages_too_many() - too_many));
    return true;
}

static void run(void)
{
    int64_t heal_until;

    world.healing = sim_has_dissolutions(); /* no faults until all nodes have the residents */
    sim_found();
    if (!sim_failed())
        sim_residents_settle();
    world.healing = false;
    if (!sim_failed())
        run_load();
    if (sim_failed())
        return;
    if (is_harmless(&world.plan))
        check_blame();
    heal();
    const int64_t healed_ms = world.now_ms;

    heal_until = healed_ms + HEAL_MS + sim_transfers_patience_ms();
    /* The minute of R25.1 begins only once a forgotten revocation has come back as surplus. */
    if (sim_has_dissolutions() && world.restored[0])
        heal_until += 60000;
    sim_run_until(world.now_ms + 4000); /* a start may wait 3 s before it signs */
    write_once_more();
    sim_run_until(world.now_ms + 1000);
    /* The faults are not over before the messages that a relay has held back have arrived. */
    if (world.plan.faults >> FAULT_RELAY & 1)
        sim_run_until(healed_ms + SIM_RELAY_DELAY_MS / 2);
    while (!come_to_rest(heal_until))
        ;
    sim_check_final(true);
}

/* Allocate what grows with the square of the nodes.  The last node is a second daemon. */
static void make_tables(void)
{
    const size_t count = (size_t)world.plan.nodes + 1;

    world.pairs = calloc(count * count, sizeof *world.pairs);
    ASSERT(world.pairs != NULL);
    for (int i = 0; i <= world.plan.nodes; i++) {
        struct sim_node *sim = &world.nodes[i];

        sim->seen = calloc(count, sizeof *sim->seen);
        sim->held_of_me = calloc(count, sizeof *sim->held_of_me);
        ASSERT(sim->seen != NULL && sim->held_of_me != NULL);
        for (int k = 0; k <= world.plan.nodes; k++)
            sim_pair(i, k)->dice =
                sim_mix(world.plan.seed, 10000 + 200 * (uint64_t)i + (uint64_t)k);
    }
}

void sim_begin(const struct sim_plan *plan, bool trace)
{
    const char *tmp = getenv("TMPDIR");
    struct stat shm;

    memset(&world, 0, sizeof world);
    sim_liar_forget();
    sim_transfers_forget();
    sim_dissolutions_forget();
    world.plan = *plan;
    sim_applications_forget();
    sim_replacements_forget();
    sim_days_forget();
    sim_clocks_forget();
    sim_held_forget();
    sim_inodes_forget();
    world.node_count = plan->nodes;
    world.trace = trace;
    randombytes_set_implementation(&entropy);
    if (sodium_init() < 0)
        sim_fail("libsodium");
    (void)text_key_of(slice_of_text("")); /* draw its secret now, and not only in a first run */
    for (int i = 0; i < SIM_NODES_MAX; i++)
        world.nodes[i].entropy = sim_mix(plan->seed, 100 + (uint64_t)i);
    world.nodes[SIM_NODES_MAX].entropy = sim_mix(plan->seed, 188); /* the simulator's own */
    make_tables();
    world.trace_hash = 1469598103934665603ull;
    world.now_ms = 1000;
    if (tmp == NULL)
        tmp = stat("/dev/shm", &shm) == 0 ? "/dev/shm" : "/tmp";
    (void)snprintf(world.root, sizeof world.root, "%.150s/chapterd-sim-XXXXXX", tmp);
    if (mkdtemp(world.root) == NULL)
        sim_fail("no temporary directory");
    sim_trace("seed %llu nodes %d faults %llx", (unsigned long long)plan->seed, plan->nodes,
              (unsigned long long)plan->faults);
}

void sim_run_plan(const struct sim_plan *plan, bool trace)
{
    sim_begin(plan, trace);
    if (!sim_failed())
        run();
    sim_end();
}

void sim_end(void)
{
    world.healing = true;
    for (int i = 0; i < world.node_count; i++)
        sim_stop(i);
    sim_network_free();
    sim_relay_forget();
    for (int i = 0; i < SIM_NODES_MAX; i++)
        free(world.history[i].list);
    for (int i = 0; i <= world.plan.nodes; i++) {
        free(world.nodes[i].seen);
        free(world.nodes[i].held_of_me);
    }
    free(world.pairs);
    sim_remove_tree(world.root);
}

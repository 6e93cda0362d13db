/* SPDX-License-Identifier: MPL-2.0 */
/* sim_freshness.c - Check that no stale feed is shown as current.
 *
 * The check compares what a node shows with what the simulator knows: when the origin last ran,
 * and when it signed each head.  It reads no heartbeat and no summary. */
#include "daemon/core/freshness.h"
#include "daemon/sync/beats.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "tests/sim/sim.h"

#define FRESH_MS 91000        /* the promised 90 s, and a second for the way */
#define PUBLISHED_AGE_MS 6000 /* of a heartbeat that is published, and a second for the way */
#define WATCH_EVERY_MS 500
#define LOOK_EVERY_MS 5000

/* Check whether the chapter has received HQ's messages promptly for FRESH_MS.  Otherwise it
 * cannot tell how long a message was under way. */
static bool hears_hq(int index)
{
    static const enum sim_fault hindrances[] = {
        FAULT_LOSS,      FAULT_DELAY,   FAULT_DROP,  FAULT_TRUNCATE, FAULT_FLIP,
        FAULT_PARTITION, FAULT_ONE_WAY, FAULT_PAUSE, FAULT_SLOW,     FAULT_DISK_FULL,
    };

    if (world.now_ms - world.nodes[index].started_ms < FRESH_MS || world.restored[0] ||
        !freshness_hq_heard(&world.nodes[index].node->feeds->hq_beats, world.now_ms))
        return false;
    for (size_t i = 0; i < sizeof hindrances / sizeof hindrances[0]; i++)
        if (world.hits[hindrances[i]] != 0)
            return false;
    for (int i = 0; i < world.connection_count; i++) {
        const struct sim_connection *connection = &world.connections[i];

        if (connection->up && connection->dialler == index && connection->listener == 0)
            return world.now_ms - connection->up_since_ms > FRESH_MS;
    }
    return false;
}

/* R15.16, without the daemon's own functions. */
static int64_t outage_window_ms(void)
{
    const int64_t nodes = world.plan.nodes < 10 ? 10 : world.plan.nodes;

    return 1000 * (nodes < 30 ? 9 * nodes : nodes < 300 ? 3 * nodes + 180 : 1080);
}

/* Return how old the node's information may be, or 0 if nothing is promised. */
static int64_t allowed_age_ms(int index)
{
    const bool had_hq =
        world.watched && !sim_pair(0, index)->cut && world.nodes[0].node != NULL;

    if (world.nodes[index].node->self->is_hq || had_hq || hears_hq(index))
        return FRESH_MS;
    if (!world.watched)
        return 0;
    return outage_window_ms() +
           (sim_has(FAULT_RELAY) ? SIM_RELAY_DELAY_MS + 1000 : PUBLISHED_AGE_MS);
}

static void check_feed(const struct sim_node *sim, const struct node_feed *held, int64_t age_ms)
{
    const struct node *node = sim->node;
    const int origin = sim_node_of(held->replica.feed.origin);
    const struct sim_history *history = &world.history[origin];

    if (held->replica.own || world.tainted[origin] ||
        (!node->self->is_hq && world.restored[origin]) ||
        freshness_state(&held->replica, &node->feeds->hq_beats, node->self->is_hq,
                        world.now_ms) != STATE_CURRENT)
        return;
    if (!world.nodes[world.plan.nodes].clone &&
        world.now_ms - world.nodes[origin].ran_ms > age_ms)
        sim_fail("%s calls %s current, which has not run for %lld s", sim->code,
                 held->replica.feed.origin,
                 (long long)(world.now_ms - world.nodes[origin].ran_ms) / 1000);
    for (size_t i = history->count; i > 0; i--) {
        const struct sim_signed *head = &history->list[i - 1];

        if (head->mark.seq <= held->replica.feed.tier[0].seq)
            return;
        /* A daemon that is cut off still signs after its clone has begun a new epoch. */
        if (world.nodes[world.plan.nodes].clone &&
            head->mark.epoch < held->replica.feed.tier[0].epoch)
            continue;
        /* A restored HQ cannot know of the heads that it signed for a feed in its custody. */
        if (world.now_ms - head->at_ms > age_ms && !(head->by_hq && world.restored[0]))
            sim_fail("%s calls %s current, and lacks %llu, %lld s old", sim->code,
                     held->replica.feed.origin, (unsigned long long)head->mark.seq,
                     (long long)(world.now_ms - head->at_ms) / 1000);
    }
}

void sim_check_freshness(int index)
{
    const struct sim_node *sim = &world.nodes[index];
    const int64_t age_ms = allowed_age_ms(index);

    for (size_t i = 0; age_ms != 0 && i < sim->node->feeds->replica.feed_count; i++)
        check_feed(sim, sim->node->feeds->list[i], age_ms);
}

/* An idle node takes few turns, but a user may ask it at any time. */
void sim_watch_freshness(int64_t for_ms)
{
    world.watched = true;
    world.watched_ms = world.now_ms;
    while (world.now_ms < world.watched_ms + for_ms && !sim_failed()) {
        sim_run_until(world.now_ms + WATCH_EVERY_MS);
        for (int i = 0; i < world.plan.nodes; i++) {
            if (world.nodes[i].node == NULL)
                continue;
            world.active = i;
            beats_take_all_waiting(world.nodes[i].node); /* as a request does */
            sim_check_freshness(i);
        }
    }
    world.watched = false;
}

static void check_all_current(int index, int exempt)
{
    struct node *node = world.nodes[index].node;

    world.active = index;
    beats_take_all_waiting(node);
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct replica_feed *feed = &node->feeds->list[i]->replica;
        const int origin = sim_node_of(feed->feed.origin);
        const enum feed_state state =
            freshness_state(feed, &node->feeds->hq_beats, node->self->is_hq, world.now_ms);

        if (state != STATE_CURRENT && origin != exempt && world.nodes[origin].node != NULL)
            sim_fail("%s calls %s %s, though both have long been running", node->self->code,
                     feed->feed.origin, freshness_state_name(state));
    }
}

void sim_stay_current(int64_t for_ms, int exempt)
{
    for (int64_t ms = 0; ms < for_ms && !sim_failed(); ms += LOOK_EVERY_MS) {
        sim_run_until(world.now_ms + LOOK_EVERY_MS);
        for (int i = 0; i < world.plan.nodes; i++)
            if (i != exempt && world.nodes[i].node != NULL)
                check_all_current(i, exempt);
    }
}

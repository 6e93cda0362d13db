/* SPDX-License-Identifier: MPL-2.0 */
/* sim_traffic.c - Check how long a transfer takes, and how much an idle federation sends. */
#include <stdlib.h>
#include <string.h>
#include <zstd.h>

#include "daemon/turn/feeds.h"
#include "tests/sim/sim_lines.h"

#define SLACK_MS 20000         /* to connect, greet and measure the line */
#define TRICKLE_SLACK_MS 60000 /* to give up on a peer that trickles */
#define RESTART_EVERY_MS 10000
#define DAY_MS 86400000
/* Bytes per day, with headers. */
#define CHAPTER_BUDGET 8000000
#define HQ_BUDGET_PER_CHAPTER (600000000 / 85)
#define INCOMING_LINK_BUDGET 1000000
#define OUTAGE_BUDGET 15000000
#define OUTAGE_INCOMING_LINK_BUDGET 13000000

/* --- transfers ---------------------------------------------------------------------------- */

static const struct node_feed *feed_at(int index, int origin)
{
    const struct node *node = world.nodes[index].node;
    const uint32_t feed = node != NULL ? feeds_find(node, world.nodes[origin].code) : NO_PEER;

    return feed != NO_PEER ? node->feeds->list[feed] : NULL;
}

/* Return the size of these tiers of the origin's feed, compressed as a whole. */
static size_t compressed_size(int origin, unsigned tiers)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct mp_writer writer;
    struct change change;
    uint8_t *compressed;
    size_t size;

    if (store_begin_read(world.nodes[origin].node->turn->store, &txn) != OK ||
        store_cursor_open(&txn, feed_at(origin, origin)->stored.tier[0].generation, tiers, 0,
                          &cursor) != OK)
        return 0;
    mp_writer_init_heap(&writer, SIM_STORE_SIZE);
    while (store_cursor_next(&cursor, &change) == OK)
        change_write(&writer, &change, tiers);
    size = ZSTD_compressBound(writer.size);
    compressed = malloc(size);
    ASSERT(compressed != NULL && writer.status == OK);
    size = ZSTD_compress(compressed, size, writer.data, writer.size, 1);
    free(compressed);
    mp_writer_done(&writer);
    return size;
}

/* A slow origin sends both tiers to HQ, and every other chapter may ask it directly. */
static int64_t needed_ms(int origin, int slow)
{
    const uint32_t *rates = world.nodes[slow].line.bytes_per_s;
    size_t size = compressed_size(origin, TIERS_FEDERATION);

    if (rates[SIM_UP] == 0)
        return 0;
    if (origin == slow)
        size = size * (size_t)(world.plan.nodes - 2) + compressed_size(origin, TIERS_BOTH);
    return (int64_t)size * 1000 / rates[origin == slow ? SIM_UP : SIM_DOWN];
}

static bool has_arrived(int origin)
{
    const struct node_feed *own = feed_at(origin, origin);

    for (int i = 0; i < world.plan.nodes; i++) {
        const struct node_feed *copy = feed_at(i, origin);

        for (int tier = 0; tier < (i == 0 ? TIERS_PUBLISHED : 1); tier++)
            if (own == NULL || copy == NULL ||
                memcmp(copy->replica.feed.tier[tier].hash, own->replica.feed.tier[0].hash,
                       HASH_SIZE) != 0)
                return false;
    }
    return true;
}

void sim_traffic_await(int origin, int slow)
{
    const int64_t began_ms = world.now_ms;
    int64_t needed;
    int64_t allowed;

    sim_run_until(world.now_ms + 100);
    if (feed_at(origin, origin) == NULL)
        return;
    needed = needed_ms(origin, slow);
    allowed = 2 * needed + SLACK_MS + (sim_has(FAULT_TRICKLE) ? TRICKLE_SLACK_MS : 0);
    if (world.nodes[slow].line.flap_every_ms != 0) /* each cut loses a handshake and a chunk */
        allowed += allowed / 2;
    while (!has_arrived(origin) && !sim_failed()) {
        if (world.now_ms - began_ms > allowed)
            sim_fail("the feed of %s has not arrived after %lld s, and its bytes need %lld s",
                     world.nodes[origin].code, (long long)allowed / 1000,
                     (long long)needed / 1000);
        sim_run_until(world.now_ms + 500);
    }
    sim_trace("arrived after %lld ms, and its bytes need %lld ms",
              (long long)(world.now_ms - began_ms), (long long)needed);
}

/* --- idleness ----------------------------------------------------------------------------- */

static bool lacks_hq(int index)
{
    return world.nodes[0].node == NULL || sim_pair(0, index)->cut;
}

/* A chapter that HQ reaches also fetches the heartbeats for those that dial it and lack HQ. */
static uint64_t budget_of(int index)
{
    uint64_t budget = lacks_hq(index) ? OUTAGE_BUDGET : CHAPTER_BUDGET;

    if (index == 0)
        return HQ_BUDGET_PER_CHAPTER * (uint64_t)(world.plan.nodes - 1);
    for (int i = 0; i < world.connection_count; i++)
        if (world.connections[i].used && world.connections[i].listener == index)
            budget += lacks_hq(world.connections[i].dialler) ? OUTAGE_INCOMING_LINK_BUDGET
                                                             : INCOMING_LINK_BUDGET;
    return budget;
}

/* A peer of the restarting chapter must greet it each time, so their link does not count. */
uint64_t sim_traffic_per_day(int index, int64_t for_ms, int restarting)
{
    uint64_t bytes = 0;

    for (int peer = 0; peer < world.plan.nodes; peer++)
        if (restarting == 0 || peer != restarting)
            bytes += sim_pair(index, peer)->bytes + sim_pair(peer, index)->bytes;
    return bytes * DAY_MS / (uint64_t)for_ms;
}

static void measure(int64_t for_ms, int restarting)
{
    for (int from = 0; from < world.plan.nodes; from++)
        for (int to = 0; to < world.plan.nodes; to++)
            sim_pair(from, to)->bytes = 0;
    for (int64_t ms = 0; ms < for_ms && !sim_failed(); ms += RESTART_EVERY_MS) {
        if (restarting != 0) {
            sim_stop(restarting);
            world.nodes[restarting].restart_at_ms = world.now_ms + 500;
        }
        sim_stay_current(RESTART_EVERY_MS, restarting != 0 ? restarting : -1);
    }
    sim_line_count_keep_alives(for_ms);
}

static void check_budget(int index, unsigned long long bytes, unsigned long long budget,
                         const char *when)
{
    sim_trace("%s moves %llu bytes a day %s", world.nodes[index].code, bytes, when);
    if (bytes > budget)
        sim_fail("%s moves %llu bytes a day %s, and may move %llu", world.nodes[index].code,
                 bytes, when, budget);
}

void sim_traffic_idle(int64_t for_ms, int restarting)
{
    uint64_t before[SIM_NODES_MAX];

    if (for_ms < RESTART_EVERY_MS)
        return;
    measure(for_ms, 0);
    for (int i = 0; i < world.plan.nodes; i++) {
        check_budget(i, sim_traffic_per_day(i, for_ms, 0), budget_of(i), "while idle");
        before[i] = sim_traffic_per_day(i, for_ms, restarting);
    }
    if (restarting == 0)
        return;
    measure(for_ms, restarting);
    for (int i = 0; i < world.plan.nodes; i++)
        if (i != restarting)
            check_budget(i, sim_traffic_per_day(i, for_ms, restarting),
                         before[i] + before[i] / 5, "beside a chapter that keeps restarting");
}

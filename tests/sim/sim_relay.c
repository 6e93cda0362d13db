/* SPDX-License-Identifier: MPL-2.0 */
/* sim_relay.c - Let the dishonest chapter replay the proofs of freshness that it has received.
 *
 * It sends them on all its connections, also where its own node stays quiet.  sim_network.c
 * delays each of its messages by up to half of SIM_RELAY_DELAY_MS. */
#include "proto/wire.h"
#include "tests/sim/sim.h"

#define KEPT_MAX 64
#define REPLAY_EVERY_MS 2000

static struct {
    struct sim_packet *kept[KEPT_MAX];
    size_t count;
    int64_t replay_at_ms;
} relay;

static bool proves_freshness(struct slice message)
{
    const unsigned type = wire_type_of(message);

    return type == WIRE_BEAT || type == WIRE_BEATS || type == WIRE_SUMMARY;
}

void sim_relay_keep(const struct sim_packet *packet)
{
    const int liar = world.plan.liar;
    size_t at;

    if (!sim_has(FAULT_RELAY) || packet->connection < 0 ||
        !proves_freshness(packet->message.data))
        return;
    if (relay.count < KEPT_MAX) {
        at = relay.count++;
    } else {
        at = sim_link_random(liar, liar, KEPT_MAX);
        sim_packet_free(relay.kept[at]);
    }
    relay.kept[at] = sim_packet_make(liar, packet->message.kind, 0, packet->message.data);
}

/* A chapter that is cut off from HQ cannot tell the age of a proof that HQ made after the cut.
 * While sim_freshness.c watches such a chapter, the relay keeps to the delay that it allows. */
static bool may_replay(const struct sim_packet *kept, int to)
{
    return !world.watched || !sim_pair(0, to)->cut || kept->at_ms < world.watched_ms ||
           world.now_ms - kept->at_ms < SIM_RELAY_DELAY_MS / 2;
}

static void replay(int index, int stream, int to)
{
    const int liar = world.plan.liar;
    const struct sim_packet *kept = relay.kept[sim_link_random(liar, to, relay.count)];

    if (!may_replay(kept, to))
        return;
    world.hits[FAULT_RELAY]++;
    sim_send_raw(index, stream, liar, kept->message.data);
}

void sim_relay_step(void)
{
    if (!sim_has(FAULT_RELAY) || relay.count == 0 || world.now_ms < relay.replay_at_ms)
        return;
    relay.replay_at_ms = world.now_ms + REPLAY_EVERY_MS;
    for (int i = 0; i < world.connection_count; i++) {
        const struct sim_connection *connection = &world.connections[i];

        if (connection->up && sim_lies(connection->dialler))
            replay(i, 0, connection->listener);
        for (int stream = 1;
             connection->up && sim_lies(connection->listener) && stream < SIM_STREAMS; stream++)
            replay(i, stream, connection->dialler);
    }
}

void sim_relay_forget(void)
{
    while (relay.count > 0)
        sim_packet_free(relay.kept[--relay.count]);
    relay.replay_at_ms = 0;
}

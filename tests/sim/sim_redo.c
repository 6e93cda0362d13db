/* SPDX-License-Identifier: MPL-2.0 */
/* sim_redo.c - the nodes' redo logs: who has one, and what may leave before it is flushed. */
#include <string.h>

#include "daemon/io/store/state.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "proto/wire.h"
#include "tests/sim/sim.h"

/* Small, so that logs fill up.  A node may have another size at its next start, or none. */
uint32_t sim_log_size(int index)
{
    static const uint32_t blocks[] = { 0, 6, 16, 32 };
    const uint64_t drawn = sim_mix(world.plan.seed, world.nodes[index].starts * 100 + index);

    return blocks[drawn % 4] * REDO_BLOCK;
}

void sim_check_flushed(int from, struct slice message)
{
    const struct sim_node *sim = &world.nodes[from];
    struct wire_event event;
    struct head head;

    if (sim->node == NULL || store_is_flushed(sim->node->turn->store))
        return;
    if (wire_read_event(message, &event) != OK || head_read(event.head, &head) != OK ||
        event.since == head.seq || strcmp(head.origin, sim->code) == 0 ||
        strcmp(head.origin, "hq") == 0)
        sim_fail("%s sends a message of type %u before its log is flushed", sim->code,
                 wire_type_of(message));
}

uint64_t sim_seqs_to_flush(struct node *node)
{
    const uint32_t hq = feeds_find(node, "hq");

    return feeds_own_mark(node)->seq +
           (hq != NO_PEER ? feeds_mark(node, hq, TIER_FEDERATION)->seq : 0);
}

/* Events of other chapters may wait for a flush, if one is planned. */
void sim_check_logged(const struct sim_node *sim, uint64_t seqs_before)
{
    const struct store *store = sim->node->turn->store;
    const bool may_wait =
        sim_seqs_to_flush(sim->node) == seqs_before && sim->node->turn->checkpoint_at_ms != 0;

    if ((!store_is_flushed(store) && !may_wait) ||
        (store->writer.handle != NULL && !store_checkpoint_is_due(store)))
        sim_fail("%s ends a turn with something that is not durable", sim->code);
}

void sim_check_log_missed(struct sim_node *sim)
{
    if (sim->log_spoiled && feeds_own_mark(sim->node)->seq != 0 &&
        sim->node->signing->own_epoch.wanted == 0)
        sim_fail("%s goes on signing without its log", sim->code);
    sim->log_spoiled = false;
}

/* Else its next start would recover without need. */
void sim_check_log_whole(const struct sim_node *sim)
{
    struct store *store = sim->node->turn->store;
    bool whole = false;

    if (store == NULL || store->redo.state == REDO_NONE)
        return;
    redo_file_close(&store->redo.file);
    if (redo_file_open(&store->redo.file, &whole) != 0 || !whole)
        sim_fail("%s leaves a log that looks lost", sim->code);
}

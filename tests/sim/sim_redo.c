/* SPDX-License-Identifier: MPL-2.0 */
/* sim_redo.c - the nodes' redo logs: who has one, and what may leave before it is flushed. */
#include <string.h>

#include "daemon/io/store/state.h"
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

    if (sim->node == NULL || !sim->node->turn->store->redo.unflushed)
        return;
    if (wire_peek_event(message, &event) != OK || head_read(event.head, &head) != OK ||
        strcmp(head.origin, sim->code) == 0 || strcmp(head.origin, "hq") == 0)
        sim_fail("%s sends a message of type %u before its log is flushed", sim->code,
                 wire_type_of(message));
}

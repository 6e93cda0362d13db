/* SPDX-License-Identifier: MPL-2.0 */
/* agenda.c - what one room asks another to do: notes and times, looked at in each turn. */
#include "daemon/turn/agenda.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define COMPACT_AFTER_MS 1000 /* horizons that move together are one compaction */

void agenda_compact(struct node *node)
{
    struct agenda *agenda = node->agenda;
    const int64_t at = turn_now(node) + COMPACT_AFTER_MS;

    if (agenda->compact_at_ms == 0)
        agenda->compact_at_ms =
            at > agenda->compact_not_before_ms ? at : agenda->compact_not_before_ms;
}

void agenda_beat(struct node *node, int64_t spacing_ms)
{
    const int64_t at = node->agenda->last_beat_ms + spacing_ms;
    const int64_t now = turn_now(node);
    const int64_t due = at > now ? at : now;

    if (due < node->agenda->beat_at_ms)
        node->agenda->beat_at_ms = due;
}

void agenda_recount(struct node *node, uint32_t feed, unsigned tiers)
{
    node->agenda->recount[feed] |= tiers;
    node->agenda->recount_due = true;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* full.c - Log a full or damaged store once, and pause background work. */
#include "daemon/turn/full.h"

#include "daemon/io/store.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#define FULL_OVER_MS 600000 /* the time without a failed commit that counts as recovery */

void full_note(struct node *node, enum status status)
{
    const enum full_cause cause =
        status == STORE_DAMAGED ? FULL_DAMAGED : store_full_cause(node->turn->store);

    node->turn->full_cause = cause;
    /* Small commits may succeed between large ones that fail. Log that as one incident. */
    if (node->turn->full_told_ms == 0)
        log_event(LOG_ERROR, "event=%s used=%llu dir=\"%s\" error=\"%s\" remedy=\"%s\"",
                  status == STORE_DAMAGED ? "store_damaged" : "store_full",
                  (unsigned long long)store_used_bytes(node->turn->store), node->self->dir,
                  full_text(cause), full_remedy(cause));
    node->turn->full_since_ms = node->turn->full_told_ms = turn_now(node);
}

void full_note_room(struct node *node)
{
    if (node->turn->full_told_ms == 0 ||
        turn_now(node) - node->turn->full_told_ms < FULL_OVER_MS)
        return;
    node->turn->full_told_ms = 0;
    log_event(LOG_NOTICE, "event=store_has_room used=%llu",
              (unsigned long long)store_used_bytes(node->turn->store));
}

bool full_has_paused(const struct node *node)
{
    return node->turn->full_since_ms == 0 ||
           turn_now(node) >= node->turn->full_since_ms + FULL_PAUSE_MS;
}

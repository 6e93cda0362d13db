/* SPDX-License-Identifier: MPL-2.0 */
/* full.c - Track whether the store is full or damaged, and pause background work. */
#include "daemon/turn/full.h"

#include "daemon/io/store.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#define FULL_OVER_MS 600000 /* the time without a failed commit that counts as recovery */

/* Damage persists until a restart, which checks the whole store. */
static void check_cause(struct node *node)
{
    struct turn *turn = node->turn;

    turn->full_persists =
        turn->full_damaged || store_is_gone(turn->store) || !store_has_space(turn->store);
    turn->full_checked_ms = turn_now(node);
}

void full_note(struct node *node, enum status status)
{
    const enum full_cause cause = store_is_gone(node->turn->store) ? FULL_DELETED
                                  : status == STORE_DAMAGED
                                      ? FULL_DAMAGED
                                      : store_full_cause(node->turn->store);
    const bool new_damage = cause == FULL_DAMAGED && !node->turn->full_damaged;

    node->turn->full_cause = cause;
    node->turn->full_damaged |= new_damage;
    /* Small commits may succeed between large ones that fail. Log that as one incident. */
    if (node->turn->full_last_failure_ms == 0 || new_damage)
        log_event(LOG_ERROR, "event=%s used=%llu dir=\"%s\" error=\"%s\" remedy=\"%s\"",
                  status == STORE_DAMAGED ? "store_damaged" : "store_full",
                  (unsigned long long)store_used_bytes(node->turn->store), node->self->dir,
                  full_text(cause), full_remedy(cause));
    node->turn->full_since_ms = node->turn->full_last_failure_ms = turn_now(node);
    check_cause(node);
}

void full_note_commit(struct node *node)
{
    node->turn->full_since_ms = 0;
    if (node->turn->full_persists)
        check_cause(node);
    if (node->turn->full_persists || node->turn->full_last_failure_ms == 0 ||
        turn_now(node) - node->turn->full_last_failure_ms < FULL_OVER_MS)
        return;
    node->turn->full_last_failure_ms = 0;
    log_event(LOG_NOTICE, "event=store_has_space used=%llu",
              (unsigned long long)store_used_bytes(node->turn->store));
}

void full_turn(struct node *node)
{
    struct turn *turn = node->turn;

    if (!turn->full_persists)
        return;
    if (turn->full_cause == FULL_STORE) {
        store_abort(&turn->txn);
        if (store_release_freed(turn->store) != OK)
            return; /* a later turn tries again */
    }
    if (turn_now(node) < turn->full_checked_ms + FULL_PAUSE_MS)
        return;
    check_cause(node);
    if (!turn->full_persists)
        turn->full_since_ms = 0;
}

enum full_cause full_worst_cause(const struct node *node)
{
    if (store_is_gone(node->turn->store))
        return FULL_DELETED;
    return node->turn->full_damaged ? FULL_DAMAGED : node->turn->full_cause;
}

const char *full_effect(const struct node *node)
{
    if (node->turn->full_since_ms != 0 || store_is_gone(node->turn->store))
        return "This node cannot save any changes, including those from other nodes";
    if (node->turn->full_persists)
        return "This node can save only some of its own and other nodes' changes";
    return NULL;
}

bool full_has_paused(const struct node *node)
{
    return node->turn->full_since_ms == 0 ||
           turn_now(node) >= node->turn->full_since_ms + FULL_PAUSE_MS;
}

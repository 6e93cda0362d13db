/* SPDX-License-Identifier: MPL-2.0 */
/* held.c - Run the modules of held/ when something has happened, and about once a second while
 * the node is busy. */
#include "daemon/held/held.h"

#include "daemon/held/holders.h"
#include "daemon/held/holding.h"
#include "daemon/held/job.h"
#include "daemon/held/making.h"
#include "daemon/held/sending.h"
#include "daemon/records/today.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#include <sys/param.h>

#define LOOK_MS 1000

enum status held_open(struct node *node)
{
    const enum status status = held_state_load(node);

    node->held->changed_ms = turn_now(node);
    if (status == OK)
        holding_follow_roster(node);
    return status;
}

void held_close(struct node *node)
{
    held_job_drop(node);
    held_state_done(node);
}

/* A restored owner offers nothing until it has recovered, but should know what is held. */
void held_greet(struct node *node, const struct link *link)
{
    const char *code = link->peer == NO_PEER ? "" : held_code_of(node, link);
    struct held_owner *owner = held_find_owner(node, code);

    if (owner != NULL && owner->shelf.slots[SHELF_NEWEST] != NULL &&
        (node->self->is_hq || strcmp(code, "hq") == 0)) {
        sending_check(node, owner);
        holding_report(node, owner);
    }
    if (strcmp(code, "hq") != 0)
        return;
    holders_announce(node);
    sending_ask_again(node, 0);
}

/* A guest learns from HQ's receipt that its file has reached another machine.  A chapter that
 * reports a file which is not its to hold may have missed the list. */
void held_on_receipt(struct node *node, struct link *link, struct slice message)
{
    struct held_owner *owner = sending_take_receipt(node, link, message);

    if (owner != NULL && owner != held_own(node))
        holding_report(node, owner);
    if (owner == NULL && node->held->peers[link->peer].is_known) {
        node->held->peers[link->peer].awaits_list = true;
        held_due_now(node);
    }
}

void held_note_write(struct node *node)
{
    node->held->has_written = true;
    if (node->held->stored.waiting_s == 0)
        held_due_now(node);
}

static void note_unheld(struct node *node)
{
    struct held_stored *stored = &node->held->stored;

    for (int i = 0; i < HELD_HOLDERS_MAX; i++) {
        const struct held_holder *holder = &stored->holders[i];

        if (holder->is_current && held_is_elsewhere(holder)) {
            stored->unheld_s = stored->waiting_s;
            return;
        }
    }
    if (stored->unheld_s == 0 || stored->unheld_s > today_stamp_s(node) + HELD_BEHIND_S)
        stored->unheld_s = today_stamp_s(node);
}

void held_turn(struct node *node)
{
    struct held *held = node->held;
    const int64_t now_ms = turn_now(node);

    if (now_ms < held->due_ms && now_ms < held->looked_ms + LOOK_MS)
        return;
    held->looked_ms = now_ms;
    held->looked_turns = node->turn->counters.turns;
    held->due_ms = INT64_MAX;
    holders_turn(node);
    making_turn(node);
    sending_turn(node);
    holding_turn(node);
    note_unheld(node);
    held_state_store(node);
}

int64_t held_next_ms(const struct node *node)
{
    const struct held *held = node->held;

    return held->looked_turns == node->turn->counters.turns
               ? held->due_ms
               : MIN(held->due_ms, held->looked_ms + LOOK_MS);
}

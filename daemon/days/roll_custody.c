/* SPDX-License-Identifier: MPL-2.0 */
/* roll_custody.c - Compare the rolls in the store with the tallies that this node signed. */
#include "daemon/days/roll_custody.h"
#include "daemon/days/ledger.h"
#include "daemon/days/rolls.h"
#include "daemon/records/calendar.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

#include <string.h>

/* Get this node's tally that counts for the date.  Returns false if there is none. */
static bool get_own_tally(struct node *node, const struct day *day, struct ledger_entry *out)
{
    const size_t index = ledger_index_of(day, node->self->code);
    enum ledger_slot slot;

    return index < day->result.count && ledger_get_counting(node, day, index, out, &slot) == OK;
}

bool roll_custody_is_lost(struct node *node, const struct calendar_day *day)
{
    const int32_t date = day->date;
    struct ledger_entry own;
    struct ledger_day held;

    if (day->purpose != FOR_ELECTION || date <= node->calendar->newest - ROLL_KEPT_DAYS ||
        ledger_get_day(node, date, &held) != OK || !get_own_tally(node, &held.day, &own) ||
        !own.record.tally.has_roll || kinds_sum(own.record.tally.active) == 0)
        return false;
    const enum status status = rolls_has(node, &own.record, &held.day.result.terms);

    return status == MISMATCH || status == STORE_DAMAGED;
}

bool roll_custody_in_doubt(struct node *node, const struct tally *tally)
{
    const struct calendar_day *day = calendar_find(node->calendar, tally->date);
    const struct roster_node *place = roster_find(node, tally->code);

    if (day == NULL || !tally->has_roll || kinds_sum(tally->active) == 0)
        return false;
    if (strcmp(tally->code, node->self->code) == 0)
        return roll_custody_is_lost(node, day);
    /* R25.2: the epochs of HQ's custody are no recoveries of the chapter's node. */
    return place != NULL && (place->entry.custody ? place->entry.former_epoch
                                                  : place->entry.epoch) > tally->epoch;
}

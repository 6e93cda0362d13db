/* SPDX-License-Identifier: MPL-2.0 */
/* policy.c - List what each source of a change may do. */
#include "daemon/gate/policy.h"

#define ROW(source, number, mover, status, facts, dates, member_class, link, notes)            \
    [FROM_##                                                                                   \
        source] = { NUMBER_##number, MOVER_##mover,        STATUS_##status, FACTS_##facts,     \
                    DATES_##dates,   CLASS_##member_class, LINK_##link,     NOTES_##notes }

/* clang-format off */
static const struct policy policies[WRITE_SOURCES] = {
    /*  source      number   mover    status   facts     dates   class    link      notes */
    ROW(HAND,       SHARED,  REJOINS, CHOSEN,  REPLACED, FILLED, REFUSED, REFUSED,  EDITED),
    ROW(RESENT,     SHARED,  REJOINS, CHANGED, REPLACED, FILLED, REFUSED, IGNORED,  EDITED),
    ROW(RENEWAL,    SHARED,  REJOINS, RENEWED, REPLACED, GIVEN,  REFUSED, REFUSED,  EDITED),
    ROW(PUT,        MOVES,   REFUSED, CHOSEN,  KEPT,     FILLED, REFUSED, IGNORED,  EDITED),
    ROW(PUT_RESENT, MOVES,   REFUSED, CHANGED, KEPT,     FILLED, REFUSED, IGNORED,  EDITED),
    ROW(LIST,       MOVES,   REFUSED, CHOSEN,  KEPT,     GIVEN,  REFUSED, IGNORED,  LISTED),
    ROW(SCREENING,  MOVES,   REFUSED, CHOSEN,  KEPT,     GIVEN,  REFUSED, IGNORED,  NONE),
    ROW(MIRROR,     TAKEN,   REFUSED, CHOSEN,  MIRRORED, GIVEN,  REFUSED, IGNORED,  NONE),
    ROW(REVIEW,     MOVES,   REFUSED, CHANGED, KEPT,     GIVEN,  REFUSED, IGNORED,  LISTED),
    ROW(ANSWER,     MOVES,   REFUSED, CHOSEN,  REPLACED, GIVEN,  REFUSED, IGNORED,  LISTED),
    ROW(HQ,         MOVES,   REJOINS, CHOSEN,  KEPT,     GIVEN,  CARRIED, SET,      NONE),
    ROW(LINK,       STAYS,   REJOINS, EXACT,   RESTORED, GIVEN,  CARRIED, SET,      NONE),
    ROW(UPKEEP,     STAYS,   CHECKED, EXACT,   RESTORED, GIVEN,  CARRIED, RESTORED, NONE),
    ROW(UNDO,       STAYS,   CHECKED, EXACT,   RESTORED, GIVEN,  CARRIED, RESTORED, UNDONE),
    ROW(MERGE,      ANY,     REJOINS, CHOSEN,  REPLACED, GIVEN,  CARRIED, RESTORED, EDITED),
    ROW(TRANSFER,   DROPPED, ARRIVES, CHOSEN,  REPLACED, GIVEN,  CARRIED, REFILLED, EDITED),
    ROW(REFILL,     DROPPED, ARRIVES, EXACT,   RESTORED, GIVEN,  CARRIED, REFILLED, NONE),
    ROW(ERASURE,    ANY,     REJOINS, EXACT,   REPLACED, GIVEN,  CARRIED, IGNORED,  NONE),
    ROW(RECOVERY,   ANY,     REJOINS, EXACT,   RESTORED, GIVEN,  CARRIED, RESTORED, NONE),
};
/* clang-format on */

const struct policy *policy_of(const struct write_op *op)
{
    return &policies[op->source];
}

enum policy_death policy_of_death(const struct write_op *op)
{
    static const enum policy_death exceptions[WRITE_SOURCES] = {
        [FROM_HAND] = DEATH_CORRECTED, [FROM_RESENT] = DEATH_DENIED,
        [FROM_UNDO] = DEATH_DELETED,   [FROM_HQ] = DEATH_NEWER,
        [FROM_UPKEEP] = DEATH_NEWER,   [FROM_REFILL] = DEATH_NEWER,
    };

    if (op->by_program && op->source == FROM_HAND)
        return DEATH_DENIED;
    return exceptions[op->source];
}

bool policy_is_listed(const struct write_op *op)
{
    return policy_of(op)->facts == FACTS_KEPT || policy_of(op)->facts == FACTS_MIRRORED;
}

bool policy_may_link(const struct write_op *op)
{
    return policy_of(op)->link != LINK_REFUSED && policy_of(op)->link != LINK_IGNORED;
}

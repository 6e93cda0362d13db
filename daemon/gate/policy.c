/* SPDX-License-Identifier: MPL-2.0 */
/* policy.c - List what each source of a change may do. */
#include "daemon/gate/policy.h"

#define ROW(source, number, mover, status, facts, dates, member_class, link)                   \
    [FROM_##source] = { NUMBER_##number, MOVER_##mover,        STATUS_##status, FACTS_##facts, \
                        DATES_##dates,   CLASS_##member_class, LINK_##link }

/* clang-format off */
static const struct policy policies[WRITE_SOURCES] = {
    /*  source      number   mover    status   facts     dates   class    link */
    ROW(HAND,       SHARED,  REJOINS, CHOSEN,  REPLACED, FILLED, REFUSED, REFUSED),
    ROW(RESENT,     SHARED,  REJOINS, CHANGED, REPLACED, FILLED, REFUSED, IGNORED),
    ROW(RENEWAL,    SHARED,  REJOINS, RENEWED, REPLACED, GIVEN,  REFUSED, REFUSED),
    ROW(PUT,        MOVES,   REFUSED, CHOSEN,  KEPT,     FILLED, REFUSED, IGNORED),
    ROW(PUT_RESENT, MOVES,   REFUSED, CHANGED, KEPT,     FILLED, REFUSED, IGNORED),
    ROW(LIST,       MOVES,   REFUSED, CHOSEN,  KEPT,     GIVEN,  REFUSED, IGNORED),
    ROW(SCREENING,  MOVES,   REFUSED, CHOSEN,  KEPT,     GIVEN,  REFUSED, IGNORED),
    ROW(MIRROR,     TAKEN,   REFUSED, CHOSEN,  MIRRORED, GIVEN,  REFUSED, IGNORED),
    ROW(REVIEW,     MOVES,   REFUSED, CHANGED, KEPT,     GIVEN,  REFUSED, IGNORED),
    ROW(HQ,         MOVES,   REJOINS, CHOSEN,  KEPT,     GIVEN,  CARRIED, SET),
    ROW(LINK,       STAYS,   REJOINS, EXACT,   RESTORED, GIVEN,  CARRIED, SET),
    ROW(UPKEEP,     STAYS,   CHECKED, EXACT,   RESTORED, GIVEN,  CARRIED, RESTORED),
    ROW(UNDO,       STAYS,   CHECKED, EXACT,   RESTORED, GIVEN,  CARRIED, RESTORED),
    ROW(MERGE,      ANY,     REJOINS, CHOSEN,  REPLACED, GIVEN,  CARRIED, RESTORED),
    ROW(TRANSFER,   DROPPED, ARRIVES, CHOSEN,  REPLACED, GIVEN,  CARRIED, REFILLED),
    ROW(REFILL,     DROPPED, ARRIVES, EXACT,   RESTORED, GIVEN,  CARRIED, REFILLED),
    ROW(ERASURE,    ANY,     REJOINS, EXACT,   REPLACED, GIVEN,  CARRIED, IGNORED),
    ROW(RECOVERY,   ANY,     REJOINS, EXACT,   RESTORED, GIVEN,  CARRIED, RESTORED),
};
/* clang-format on */

const struct policy *policy_of(const struct write_op *op)
{
    return &policies[op->source];
}

bool policy_is_listed(const struct write_op *op)
{
    return policy_of(op)->facts == FACTS_KEPT || policy_of(op)->facts == FACTS_MIRRORED;
}

bool policy_may_link(const struct write_op *op)
{
    return policy_of(op)->link != LINK_REFUSED && policy_of(op)->link != LINK_IGNORED;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* judge.c - Compare a row from a closed epoch with this node's feed. */
#include "daemon/recovery/judge.h"
#include "daemon/gate/trail.h"
#include "daemon/records/erased.h"
#include "daemon/records/retained.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/members/day.h"

#include <string.h>

bool judge_is_same(const struct change *offered, unsigned tiers, const struct store_row *held)
{
    return slice_equal(offered->value[TIER_FEDERATION], held->value[TIER_FEDERATION]) &&
           (!(tiers & offered->tiers & held->tiers & TIERS_HQ) ||
            slice_equal(offered->value[TIER_HQ], held->value[TIER_HQ]));
}

/* Return true if this version, or a later one, has already been decided. */
static bool was_decided(const struct store_offered *former, uint64_t epoch, uint64_t seq)
{
    return former->epoch != 0 && feed_compare(former->epoch, former->seq, epoch, seq) >= 0;
}

static void weigh_gone(const struct change *row, const struct store_retained *state,
                       struct judgment *out)
{
    out->verdict = SURPLUS_NONE;
    out->gone = !value_is_removal(row->value[TIER_FEDERATION]);
    if (out->gone && !(state->flags & RETAINED_COPY) && !out->presumed &&
        !was_decided(&out->former, state->epoch, row->seq))
        out->verdict = SURPLUS_MANUAL; /* either erased or never sent to a peer */
}

static void weigh_held(struct node *node, const struct change *row,
                       const struct store_retained *state, struct judgment *out)
{
    const struct store_offered *former = &out->former;
    const struct feed_term term = signing_term(node);
    const struct epoch_surplus surplus = {
        .epoch = state->epoch,
        .seq = row->seq,
        .with_hq = out->with_hq,
        .held = out->held,
        .held_seq = out->held ? out->row.seq[TIER_FEDERATION] : 0,
        .same = out->held && judge_is_same(row, state->tiers, &out->row),
        .offered = { former->epoch, former->seq, former->put_seq, former->with_hq },
        .closed_seq = term.closed_seq,
        .first_seq = node->signing->epoch_first,
        .horizon = feeds_own(node)->stored.tier[TIER_FEDERATION].horizon,
    };

    out->verdict = epoch_surplus(&surplus);
}

/* R23.18: detect a tally or result signed with another key.  Otherwise the thief of an old key
 * could get the victim to reissue a forged one. */
static bool is_by_another_key(const struct node *node, const struct change *row)
{
    const uint8_t *key = node->self->identity.sign.public_key;
    const struct slice value = row->value[TIER_FEDERATION];
    struct tally_record record;
    struct day day;

    if (row->type == RECORD_DAY)
        return day_read(value, &day) != OK ||
               (day.closed && day_result_verify(day.envelope, key) != OK);
    return row->type == RECORD_TALLY && !BUG(FORMER_KEYS_TALLY_PUT) &&
           (tally_record_read(value, &record) != OK ||
            tally_verify(record.envelope, key) != OK);
}

/* An arrival is never removed, so a feed without it has never had the member, and cannot have
 * removed them. */
bool judge_outlasts_horizon(struct node *node, const struct change *row,
                            const struct store_retained *state)
{
    const uint32_t mine = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    uint8_t arrival[ID_SIZE];
    struct store_offered offered;
    struct store_row found;

    if (row->type != RECORD_MEMBER)
        return retained_outlasts_horizon(node->self->code, row);
    if (value_is_removal(row->value[TIER_FEDERATION]) || BUG(TAKEN_IN_BEHIND_HORIZON))
        return false;
    erased_record_id(RECORD_ARRIVAL, row->id, arrival);
    /* The arrival of an edited member is the earlier row, so it has just been put again. */
    return store_get_row(&node->turn->txn, state->generation, arrival, &found) == OK &&
           (store_get_row(&node->turn->txn, mine, arrival, &found) == NOT_FOUND ||
            (store_get_offered(&node->turn->txn, arrival, &offered) == OK &&
             offered.epoch != 0 && offered.put_seq != 0));
}

bool judge_has_left_since(struct node *node, const struct change *row,
                          const struct store_retained *state)
{
    const struct trail_stop here = trail_here(node, row->id);
    uint8_t departure[ID_SIZE];
    struct trail_stop later;
    struct store_row found;
    bool is_member = false;

    if (row->type != RECORD_MEMBER || value_is_removal(row->value[TIER_FEDERATION]) ||
        trail_is_member(node, &here, &is_member) != OK || is_member ||
        trail_follow(node, RECORD_DEPARTURE, &here, &later) != OK)
        return false;
    erased_record_id(RECORD_DEPARTURE, row->id, departure);
    return store_get_row(&node->turn->txn, state->generation, departure, &found) == NOT_FOUND;
}

enum status judge_surplus(struct node *node, const struct change *row,
                          const struct store_retained *state, struct judgment *out)
{
    const struct store_feed_tier *mine = &feeds_own(node)->stored.tier[TIER_FEDERATION];
    enum erased_how erased = ERASED_NOT;
    enum status status = erased_find(node, ERASED_ID, slice_of(row->id, ID_SIZE), &erased);

    memset(out, 0, sizeof *out);
    if (status != OK ||
        (status = store_get_offered(&node->turn->txn, row->id, &out->former)) != OK)
        return status;
    out->erased = erased == ERASED_HERE;
    out->presumed = erased == ERASED_PRESUMED;
    out->with_hq = state->tiers & row->tiers & TIERS_HQ;
    out->verdict = SURPLUS_NONE;
    if (is_by_another_key(node, row) || row->type == RECORD_LOCAL_SETTINGS)
        return OK;
    /* R21.24 a */
    if ((out->erased && !value_is_removal(row->value[TIER_FEDERATION])) ||
        judge_has_left_since(node, row, state))
        return OK;
    status = store_get_row(&node->turn->txn, mine->generation, row->id, &out->row);
    if (status != OK && status != NOT_FOUND)
        return status;
    out->held = status == OK;
    /* Dealing with the tombstone would store the erased id again. */
    if (out->erased && (!out->held || value_is_removal(out->row.value[TIER_FEDERATION])))
        return OK;
    const int rank = out->held ? retained_compare_rank(row, &out->row) : 0;

    /* These are never removed or replaced. */
    if (row->type == RECORD_TALLY || row->type == RECORD_SHARE ||
        row->type == RECORD_REVOCATION)
        out->verdict = out->held ? SURPLUS_NONE : SURPLUS_REISSUE;
    else if (!out->held && out->former.epoch == 0 && judge_outlasts_horizon(node, row, state))
        out->verdict = SURPLUS_REISSUE;
    else if (rank != 0) /* R25.7 */
        out->verdict = rank > 0 ? SURPLUS_REISSUE : SURPLUS_NONE;
    else if (!out->held && row->seq <= mine->horizon && (state->flags & RETAINED_OWN))
        weigh_gone(row, state, out);
    else
        weigh_held(node, row, state, out);
    return OK;
}

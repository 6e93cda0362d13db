/* SPDX-License-Identifier: MPL-2.0 */
/* reissue.c - Re-apply changes that exist only in a state from a closed epoch.
 *
 * The state is either this node's own from before a recovery, or one that a peer offered.
 * judge.c says which of its changes this node's feed lacks, and those are written again.  The
 * operator decides the unclear cases. */
#include "daemon/recovery/reissue.h"
#include "daemon/days/second_result.h"
#include "daemon/gate/gate.h"
#include "daemon/gate/trail.h"
#include "daemon/gate/uncertain.h"
#include "daemon/members/lapse.h"
#include "daemon/members/merge.h"
#include "daemon/members/tiers_narrow.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/revocations.h"
#include "daemon/own/tiers.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/missed_removal.h"
#include "daemon/records/presumption.h"
#include "daemon/records/restored.h"
#include "daemon/records/retained.h"
#include "daemon/records/rows.h"
#include "daemon/recovery/judge.h"
#include "daemon/recovery/rescue.h"
#include "daemon/recovery/settings.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"

#include <string.h>

/* --- values ------------------------------------------------------------------------------- */

/* R21.25: choose the value for tier hq.  Prefer the offered value, then the held value, then
 * the empty map. */
static struct slice hq_value(const struct change *offered, unsigned tiers,
                             const struct store_row *held)
{
    static const uint8_t empty_map[] = { 0x80 };

    if (value_is_removal(offered->value[TIER_FEDERATION]))
        return offered->value[TIER_FEDERATION];
    if (tiers & offered->tiers & TIERS_HQ)
        return offered->value[TIER_HQ];
    if (held != NULL && (held->tiers & TIERS_HQ) && !value_is_removal(held->value[TIER_HQ]))
        return held->value[TIER_HQ];
    return slice_of(empty_map, sizeof empty_map);
}

/* R21.25: the record was written under other tier settings, so make sure that no field is
 * shared more widely than the current settings allow. */
static enum status reissue_narrowed(struct node *node, struct change *change, uint64_t *out_seq)
{
    uint8_t values[TIERS_ALL][RECORD_SIZE_MAX];
    uint8_t own[RECORD_SIZE_MAX];
    struct slice narrowed[TIERS_ALL];
    struct slice before[TIERS_ALL] = { change->value[TIER_FEDERATION], change->value[TIER_HQ],
                                       SLICE_NONE };
    struct slice stored;
    enum status status = store_get_private(&node->turn->txn, change->id, &stored);

    if (status == OK && stored.size <= sizeof own) {
        memcpy(own, stored.data, stored.size);
        before[TIER_CHAPTER] = slice_of(own, stored.size);
    }
    if ((status != OK && status != NOT_FOUND) ||
        (status = tiers_narrow(node->tier_config, before, values, narrowed)) != OK ||
        (status = store_put_private(&node->turn->txn, change->id, narrowed[TIER_CHAPTER])) !=
            OK)
        return status;
    change->value[TIER_FEDERATION] = narrowed[TIER_FEDERATION];
    change->value[TIER_HQ] = narrowed[TIER_HQ];
    return gate_reissue(node, change, out_seq);
}

/* R25.7: take only the dissolution from an entry that is older than HQ's last rewrite.  HQ
 * would otherwise open the same epoch twice. */
static struct slice keep_later_custody(struct slice offered, struct slice held,
                                       uint8_t buffer[RECORD_SIZE_MAX])
{
    struct roster_entry theirs;
    struct roster_entry mine;
    struct mp_writer writer;

    if (roster_entry_read(offered, &theirs) != OK || roster_entry_read(held, &mine) != OK ||
        !mine.custody || mine.epoch <= theirs.epoch)
        return offered;
    mine.dissolved = theirs.dissolved;
    memcpy(mine.into, theirs.into, CODE_SIZE);
    mp_writer_init(&writer, buffer, RECORD_SIZE_MAX);
    roster_entry_write(&writer, &mine);
    return mp_writer_bytes(&writer);
}

static enum status reissue(struct node *node, const struct change *offered, unsigned tiers,
                           const struct store_row *held, uint64_t *out_seq)
{
    uint8_t values[TIERS_PUBLISHED][RECORD_SIZE_MAX];
    const struct slice hq = hq_value(offered, tiers, held);
    const struct slice federation = offered->value[TIER_FEDERATION];
    struct change change = { .type = offered->type,
                             .seq = tiers & offered->tiers & TIERS_HQ ? 0 : offered->seq };
    enum status status;

    memcpy(change.id, offered->id, ID_SIZE);
    memcpy(values[0], federation.data, federation.size);
    memcpy(values[1], hq.data, hq.size);
    change.value[TIER_FEDERATION] = slice_of(values[0], federation.size);
    change.value[TIER_HQ] = slice_of(values[1], hq.size);
    if (change.type == RECORD_CHAPTER && held != NULL)
        change.value[TIER_FEDERATION] = keep_later_custody(
            change.value[TIER_FEDERATION], held->value[TIER_FEDERATION], values[0]);
    if (change.type == RECORD_CHAPTER &&
        (status = rescue_members(node, change.value[TIER_FEDERATION])) != OK)
        return status;
    if ((node->tier_config->count != 0 || node->tier_config->minimal) &&
        change.type == RECORD_MEMBER && !value_is_removal(change.value[TIER_FEDERATION]))
        return reissue_narrowed(node, &change, out_seq);
    return gate_reissue(node, &change, out_seq);
}

/* Let lists recognize a member whom the feed no longer has. */
static enum status note_gone(struct node *node, const struct change *row)
{
    struct change held;
    const enum status status =
        typed_records_read(node, node->feeds->own, row->type, row->id, &held);

    return status == NOT_FOUND ? missed_removal_note(node, row) : status;
}

/* Delete the tier chapter fields of a member who has since been removed or erased. */
static enum status drop_private(struct node *node, const struct change *row)
{
    const struct node_feed *own = feeds_own(node);
    enum erased_how erased = ERASED_NOT;
    struct store_row held;
    enum status status = erased_find(node, ERASED_ID, slice_of(row->id, ID_SIZE), &erased);

    if (status != OK)
        return status;
    status = store_get_row(&node->turn->txn, own->stored.tier[TIER_FEDERATION].generation,
                           row->id, &held);
    if (status != OK && status != NOT_FOUND)
        return status;
    /* A finished transfer whose tombstone has expired also kept the member's fields there. */
    if (erased != ERASED_HERE &&
        !(status == NOT_FOUND && row->type == RECORD_TRANSFER &&
          row->seq <= own->stored.tier[TIER_FEDERATION].horizon) &&
        (status == NOT_FOUND || !value_is_removal(held.value[TIER_FEDERATION])))
        return OK;
    return store_delete_private(&node->turn->txn, row->id);
}

/* Keep the values that this node's old state shared, and that have become private since. */
static enum status keep_withdrawn(struct node *node, const struct change *row)
{
    uint8_t buffers[TIERS_ALL][RECORD_SIZE_MAX];
    struct slice values[TIERS_ALL];
    struct slice narrowed[TIERS_ALL];

    if (node->tier_config->count == 0 || !typed_records_get_member(node, row->id, values))
        return OK;
    FOR_TIERS (tier, TIERS_BOTH)
        values[tier] = row->tiers & 1u << tier ? row->value[tier] : SLICE_NONE;
    const enum status status = tiers_narrow(node->tier_config, values, buffers, narrowed);

    return status != OK || slice_equal(narrowed[TIER_CHAPTER], values[TIER_CHAPTER])
               ? status
               : store_put_private(&node->turn->txn, row->id, narrowed[TIER_CHAPTER]);
}

/* --- issuing again ------------------------------------------------------------------------ */

/* R21.26 */
static enum status remember(struct node *node, const struct change *row, uint64_t epoch,
                            const struct judgment *judgment, uint64_t put_seq)
{
    const struct store_offered offered = {
        .epoch = epoch, .seq = row->seq, .put_seq = put_seq, .with_hq = judgment->with_hq
    };

    return store_put_offered(&node->turn->txn, row->id, &offered);
}

/* R24.17: a departure outlasts the member's tombstone, so the removal comes back with it. */
static enum status remove_departed(struct node *node, const struct change *row,
                                   const struct store_retained *state)
{
    struct write_op op = { .source = FROM_TRANSFER, .remove = true, .has_id = true };
    struct write_result result;
    struct trail_stop later;
    struct store_row offered;

    if (row->type != RECORD_DEPARTURE ||
        mp_map_get(row->value[TIER_FEDERATION], "arrival").size == 0 ||
        !trail_read_departure(row, op.id, &later) ||
        store_get_row(&node->turn->txn, state->generation, op.id, &offered) != NOT_FOUND)
        return OK;
    return gate_apply(node, &op, HISTORY_BY_TRANSFER, &result);
}

/* An offer without tier hq leaves the record with older values there. */
static enum status note_uncertain(struct node *node, const struct change *row,
                                  const struct judgment *judgment)
{
    return judgment->with_hq ? uncertain_end(node, row->id)
                             : uncertain_begin(node, row->id, row->seq);
}

static enum status reissue_row(struct node *node, const struct change *row,
                               const struct store_retained *state,
                               const struct judgment *judgment)
{
    uint64_t put_seq = 0;
    enum status status =
        reissue(node, row, state->tiers, judgment->held ? &judgment->row : NULL, &put_seq);

    if (status == OK && judgment->presumed && !value_is_removal(row->value[TIER_FEDERATION]))
        status = erased_not_presumed(node, row->id);
    if (status != OK || (status = lapse_recover(node, row)) != OK ||
        (status = note_uncertain(node, row, judgment)) != OK ||
        (status = remove_departed(node, row, state)) != OK)
        return status;
    node->turn->counters.reissued++;
    return remember(node, row, state->epoch, judgment, put_seq);
}

/* R21.25: give a stand-in the tier hq that it lacks.  This is not an edit, so later offers are
 * compared with the stand-in's own version. */
static enum status complete_stand_in(struct node *node, const struct change *row)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_HQ].generation;
    struct store_txn *txn = &node->turn->txn;
    uint8_t buffer[RECORD_SIZE_MAX];
    struct change whole = *row;
    struct mp_writer writer;
    struct store_offered put;
    struct store_row held;
    enum status status;

    if (row->type != RECORD_MEMBER || row->tiers != TIERS_BOTH ||
        value_is_removal(row->value[TIER_HQ]) ||
        store_get_row(txn, generation, row->id, &held) != OK ||
        value_is_removal(held.value[TIER_HQ]) ||
        !(write_is_stand_in(held.salt, row->seq) || write_is_stand_in(held.salt, ~row->seq)))
        return OK;
    mp_writer_init(&writer, buffer, sizeof buffer);
    uncertain_merge(node, row, &held, &writer);
    if (writer.status != OK ||
        mp_fields_of(mp_writer_bytes(&writer), RECORD_FIELDS_MAX, SIZE_MAX).reader.status != OK)
        return OK; /* too large, so the member stays in the alarm */
    whole.value[TIER_FEDERATION] = held.value[TIER_FEDERATION];
    whole.value[TIER_HQ] = mp_writer_bytes(&writer);
    if (judge_is_same(&whole, TIERS_BOTH, &held))
        return uncertain_end(node, row->id);
    if ((status = store_get_offered(txn, row->id, &put)) != OK)
        return status;
    if (held.seq[TIER_HQ] < node->signing->epoch_first)
        put = (struct store_offered){ .seq = held.seq[TIER_HQ], .put_seq = held.seq[TIER_HQ] };
    const bool edited = put.put_seq != held.seq[TIER_HQ];

    put.with_hq = true;
    node->turn->counters.reissued++;
    if ((status = reissue(node, &whole, TIERS_BOTH, &held, &put.put_seq)) == OK)
        status = uncertain_end(node, row->id);
    return status == OK && !edited ? store_put_offered(txn, row->id, &put) : status;
}

static enum status look_at(struct node *node, const struct change *row,
                           const struct store_retained *state, struct presumption *presumption,
                           bool *out_manual)
{
    struct judgment judgment;
    enum status status;

    if (row->type == RECORD_LOCAL_SETTINGS)
        return settings_merge(node, row);
    if (row->type == RECORD_DAY &&
        (status = second_result_note(node, row->value[TIER_FEDERATION])) != OK)
        return status;
    if ((state->flags & RETAINED_OWN) &&
        ((status = note_gone(node, row)) != OK || (status = erased_recall(node, row)) != OK ||
         (status = keep_withdrawn(node, row)) != OK))
        return status;
    if (judge_has_left_since(node, row, state))
        return store_delete_private(&node->turn->txn, row->id);
    if ((status = judge_surplus(node, row, state, &judgment)) != OK)
        return status;
    const bool comes_back =
        judgment.verdict == SURPLUS_REISSUE && !value_is_removal(row->value[TIER_FEDERATION]);

    if ((state->flags & RETAINED_OWN) && !comes_back &&
        (status = drop_private(node, row)) != OK)
        return status;
    switch (judgment.verdict) {
    case SURPLUS_NONE:
        return judgment.gone && (state->flags & RETAINED_COPY)
                   ? presumption_apply(node, presumption, row)
                   : OK;
    case SURPLUS_MANUAL:
        *out_manual = true;
        return OK;
    case SURPLUS_NOTED:
        if ((status = note_uncertain(node, row, &judgment)) != OK)
            return status;
        return remember(node, row, state->epoch, &judgment, judgment.former.put_seq);
    case SURPLUS_REISSUE:
        return reissue_row(node, row, state, &judgment);
    }
    return INVALID;
}

/* This takes a pass of its own, because an arrival comes back after its member. */
static enum status merge_arrivals(struct node *node, const struct store_retained *state)
{
    CLEANUP(rows_close) struct rows *rows = rows_open(node, state->generation, state->tiers, 0);
    struct change row;
    enum status status = rows == NULL ? NO_MEMORY : OK;

    while (status == OK && rows_next(rows, &row))
        if (row.type == RECORD_MEMBER)
            status = merge_second_arrival(node, row.id);
    return status == OK ? rows_status(rows) : status;
}

/* R21.24: a member from the common history whom the state lacks was removed there, and the
 * state's horizon has dropped the tombstone. */
static enum status remove_missing(struct node *node, const struct store_retained *state,
                                  const struct head *head)
{
    const uint32_t mine = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    CLEANUP(rows_close) struct rows *rows = rows_open(node, mine, TIERS_FEDERATION, 0);
    struct store_row offered;
    struct change row;
    uint64_t shared = 0;
    enum status status =
        rows == NULL ? NO_MEMORY : retained_last_shared(node, mine, state, head->seq, &shared);

    while (status == OK && rows_next(rows, &row) && row.seq <= shared &&
           row.seq < head->horizon)
        if (row.type == RECORD_MEMBER && !value_is_removal(row.value[TIER_FEDERATION]) &&
            store_get_row(&node->turn->txn, state->generation, row.id, &offered) == NOT_FOUND) {
            const struct write_op op = write_op_remove(FROM_UPKEEP, row.id);
            struct write_result result;

            status = gate_apply(node, &op, HISTORY_BY_RECOVERY, &result);
        }
    return status == OK ? rows_status(rows) : status;
}

static enum status after_surplus(struct node *node, const struct store_retained *state)
{
    struct restored report = restored_get(node);
    enum status status = revocations_apply(node);

    if (status == OK && report.went_back_s != 0 && !report.missed &&
        !(state->flags & RETAINED_OWN)) {
        report.missed = report.doubts_list = true;
        status = restored_put(node, report);
    }
    return status == OK ? merge_arrivals(node, state) : status;
}

static enum status look_through(struct node *node, const struct store_retained *state,
                                const struct head *head, bool *out_manual)
{
    const struct node_feed *own = feeds_own(node);
    const struct feed_term term = signing_term(node);
    const bool is_closed = !(state->flags & RETAINED_OWN) &&
                           feed_is_closed_head(&term, head->epoch, head->seq, head->hash);
    const uint64_t before = node->turn->counters.reissued;
    /* In an offered state, the horizon says nothing about the rows that are present, only about
     * those that are missing. */
    const uint64_t horizon =
        state->flags & RETAINED_OWN ? 0 : own->stored.tier[TIER_FEDERATION].horizon;
    CLEANUP(presumption_done) struct presumption presumption = { 0 };
    struct rows *rows;
    struct change row;
    enum status status = OK;

    *out_manual = false;
    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((rows = rows_open(node, state->generation, state->tiers, 0)) == NULL)
        return NO_MEMORY;
    while (status == OK && rows_next(rows, &row))
        if ((status = complete_stand_in(node, &row)) == OK && !is_closed &&
            (row.tiers & TIERS_FEDERATION) &&
            (row.seq > horizon || row.seq > term.closed_seq ||
             judge_outlasts_horizon(node, &row, state)))
            status = look_at(node, &row, state, &presumption, out_manual);
    if (status == OK)
        status = rows_status(rows);
    rows_close(&rows);
    if (status == OK && head->horizon != 0 && !(state->flags & RETAINED_OWN))
        status = remove_missing(node, state, head);
    if (status == OK && node->turn->counters.reissued != before)
        status = after_surplus(node, state);
    /* R23.7: if HQ's tally came back, a heartbeat that named the previous head would deny that
     * count date. */
    if (status == OK && node->self->is_hq)
        status = batch_seal(node);
    log_event(LOG_NOTICE, "event=surplus_seen epoch=%llu seq=%llu written_again=%llu manual=%s",
              (unsigned long long)head->epoch, (unsigned long long)head->seq,
              (unsigned long long)(node->turn->counters.reissued - before),
              *out_manual ? "yes" : "no");
    return status;
}

enum status reissue_state(struct node *node, uint32_t generation, unsigned tiers,
                          const struct head *head, bool *out_manual)
{
    const struct store_retained state = { .epoch = head->epoch,
                                          .generation = generation,
                                          .tiers = tiers };

    return look_through(node, &state, head, out_manual);
}

/* Process one retained state of this directory that is ahead of, or forked from, the closed
 * head. */
void reissue_own(struct node *node)
{
    struct store_txn *txn = turn_read(node);
    struct store_retained retained;
    struct head head;
    bool manual = false;
    enum status status;

    if (txn == NULL)
        return;
    for (status = store_next_retained(txn, NULL, &retained); status == OK;
         status = store_next_retained(txn, &retained, &retained))
        if (strcmp(retained.origin, node->self->code) == 0 &&
            !(retained.flags & RETAINED_MANUAL))
            break;
    if (status != OK)
        return;
    if (turn_write(node) == NULL)
        return;
    if ((status = head_read(signed_head_bytes(&retained.head), &head)) != OK)
        status = STORE_DAMAGED;
    if (status == OK)
        status = look_through(node, &retained, &head, &manual);
    if (status == OK && manual) {
        retained.flags |= RETAINED_MANUAL;
        status = store_put_retained(&node->turn->txn, &retained);
    } else if (status == OK) {
        status = retained_drop(node, &retained);
    }
    (void)turn_check(node, status);
}

/* --- what the operator decides ------------------------------------------------------------ */

typedef enum status manual_visit(void *context, const struct change *row,
                                 const struct store_retained *retained,
                                 const struct judgment *judgment);

/* Visit the rows of one state that await the operator's decision. */
static enum status visit_manual(struct node *node, const struct store_retained *retained,
                                manual_visit *visit, void *context)
{
    struct rows *rows = rows_open(node, retained->generation, retained->tiers, 0);
    struct judgment judgment;
    struct change row;
    enum status status = OK;

    if (rows == NULL)
        return NO_MEMORY;
    while (status == OK && rows_next(rows, &row)) {
        if (!(row.tiers & TIERS_FEDERATION))
            continue;
        status = judge_surplus(node, &row, retained, &judgment);
        if (status == OK && judgment.verdict == SURPLUS_MANUAL)
            status = visit(context, &row, retained, &judgment);
    }
    if (status == OK)
        status = rows_status(rows);
    rows_close(&rows);
    return status;
}

static bool waits(const struct node *node, const struct store_retained *retained)
{
    return strcmp(retained->origin, node->self->code) == 0 &&
           (retained->flags & RETAINED_MANUAL);
}

bool reissue_waits(struct node *node)
{
    struct store_txn *txn = turn_read(node);
    struct store_retained retained;

    if (!node->retained->any || txn == NULL)
        return false;
    for (enum status status = store_next_retained(txn, NULL, &retained); status == OK;
         status = store_next_retained(txn, &retained, &retained))
        if (waits(node, &retained))
            return true;
    return false;
}

struct listing {
    reissue_visit *visit;
    void *context;
};

static enum status list_one(void *context, const struct change *row,
                            const struct store_retained *retained,
                            const struct judgment *judgment)
{
    const struct listing *listing = context;
    struct surplus_item item = { .row = row, .epoch = retained->epoch, .here = SURPLUS_GONE };

    if (judgment->held)
        item.here = value_is_removal(judgment->row.value[TIER_FEDERATION]) ? SURPLUS_REMOVED
                                                                           : SURPLUS_OTHER;
    return listing->visit(listing->context, &item);
}

enum status reissue_list(struct node *node, reissue_visit *visit, void *context)
{
    struct listing listing = { visit, context };
    struct store_txn *txn = turn_read(node);
    struct store_retained retained;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    status = store_next_retained(txn, NULL, &retained);
    while (status == OK) {
        if (waits(node, &retained) &&
            (status = visit_manual(node, &retained, list_one, &listing)) != OK)
            return status;
        status = store_next_retained(txn, &retained, &retained);
    }
    return status == NOT_FOUND ? OK : status;
}

struct decision {
    struct node *node;
    const uint8_t *id; /* NULL: all */
    bool adopt;
    uint64_t done, left;
    struct presumption *presumption;
};

static enum status decide_one(void *context, const struct change *row,
                              const struct store_retained *retained,
                              const struct judgment *judgment)
{
    struct decision *decision = context;
    enum status status = OK;

    if (decision->id != NULL && memcmp(decision->id, row->id, ID_SIZE) != 0) {
        decision->left++;
        return OK;
    }
    decision->done++;
    if (decision->adopt)
        return reissue_row(decision->node, row, retained, judgment);
    if (judgment->gone)
        status = presumption_apply(decision->node, decision->presumption, row);
    return status == OK ? remember(decision->node, row, retained->epoch, judgment, 0) : status;
}

/* Drop the state once none of its rows awaits a decision. */
static enum status decide_in(struct decision *decision, struct store_retained *retained)
{
    const uint64_t left = decision->left;
    enum status status = visit_manual(decision->node, retained, decide_one, decision);

    return status == OK && decision->left == left ? retained_drop(decision->node, retained)
                                                  : status;
}

enum status reissue_decide(struct node *node, const uint8_t *id, bool adopt, uint64_t *out_done,
                           uint64_t *out_left)
{
    CLEANUP(presumption_done) struct presumption presumption = { 0 };
    struct decision decision = {
        .node = node, .id = id, .adopt = adopt, .presumption = &presumption
    };
    struct store_retained retained;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    for (status = store_next_retained(&node->turn->txn, NULL, &retained); status == OK;
         status = store_next_retained(&node->turn->txn, &retained, &retained))
        if (waits(node, &retained) && (status = decide_in(&decision, &retained)) != OK)
            break;
    if (status != NOT_FOUND)
        return turn_check(node, status);
    *out_done = decision.done;
    *out_left = decision.left;
    return OK;
}

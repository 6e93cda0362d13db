/* SPDX-License-Identifier: MPL-2.0 */
/* rejoin.c - Begin a new epoch at the closed head (R21.14 to R21.18).
 *
 * The two published tiers may have been fetched back from different peers.  This file merges
 * them into one feed again.  It writes the merged rows directly, without going through
 * records/apply.c. */
#include "daemon/recovery/rejoin.h"
#include "daemon/core/census.h"
#include "daemon/gate/base_notes.h"
#include "daemon/gate/gate.h"
#include "daemon/gate/origin.h"
#include "daemon/gate/uncertain.h"
#include "daemon/members/lapse.h"
#include "daemon/own/batch.h"
#include "daemon/records/calendar.h"
#include "daemon/records/census.h"
#include "daemon/records/restored.h"
#include "daemon/records/retained.h"
#include "daemon/records/rows.h"
#include "daemon/records/today.h"
#include "daemon/recovery/settings.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/array.h"

#include <stdlib.h>
#include <string.h>

static const uint8_t empty_map[] = { 0x80 };

static const uint8_t nil[] = { 0xc0 };

struct rejoin {
    struct node *node;
    struct node_feed *feed;
    uint32_t federation; /* generation of tier federation */
    uint32_t hq;         /* generation of tier hq, or 0 if there is none */
    uint32_t fresh;      /* generation of the merged tiers, or 0 if already merged */
    bool same_history;   /* tier hq belongs to the history that was closed */
    uint64_t known;      /* last sequence number that this directory had itself */
    uint64_t closed_seq;
    struct digest_sum hq_sum;
    /* the records to write again */
    uint8_t (*ids)[ID_SIZE];
    size_t count, capacity;
};

static enum status remember(struct rejoin *rejoin, const uint8_t id[ID_SIZE])
{
    uint8_t (*grown)[ID_SIZE] =
        array_grow(rejoin->ids, sizeof *grown, rejoin->count, &rejoin->capacity, 256);

    if (grown == NULL)
        return NO_MEMORY;
    rejoin->ids = grown;
    memcpy(rejoin->ids[rejoin->count++], id, ID_SIZE);
    return OK;
}

/* Find the record's tier hq row.  It fits if it has the same sequence number and history. */
static enum status find_hq(struct rejoin *rejoin, const struct change *federation,
                           struct store_row *out_row, bool *out_fits)
{
    enum status status = NOT_FOUND;

    if (rejoin->hq != 0 && rejoin->same_history)
        status = store_get_row(&rejoin->node->turn->txn, rejoin->hq, federation->id, out_row);
    *out_fits = status == OK && (out_row->tiers & TIERS_HQ) &&
                out_row->seq[TIER_HQ] == federation->seq &&
                value_is_removal(out_row->value[TIER_HQ]) ==
                    value_is_removal(federation->value[TIER_FEDERATION]);
    return status == NOT_FOUND ? OK : status;
}

/* An arrival or a departure may tell of a merge whose notes the copy lacks (R29.17). */
static enum status note_trail(struct store_txn *txn, uint64_t seq)
{
    uint64_t first = 0;
    const enum status status = store_get_meta_uint(txn, META_MERGES_MISSED, &first);

    return status == OK && (first == 0 || seq < first)
               ? store_put_meta_uint(txn, META_MERGES_MISSED, seq)
               : status;
}

/* Rebuild the local notes about a record that has changed since the copy.  A member who is new
 * here may have been entered by hand, so no list may lapse or remove them before it has had
 * them. */
static enum status note_missed(struct node *node, const struct change *change)
{
    struct store_txn *txn = &node->turn->txn;
    enum status status = lapse_recover(node, change);
    struct slice local;

    if (status == OK && !node->self->is_hq &&
        (change->type == RECORD_ARRIVAL || change->type == RECORD_DEPARTURE))
        return note_trail(txn, change->seq);
    if (status != OK || change->type != RECORD_MEMBER ||
        value_is_removal(change->value[TIER_FEDERATION]) ||
        (status = base_notes_add_gap(txn, change->id)) != OK ||
        origin_get(txn, change->id) != ORIGIN_UNNOTED ||
        store_get_private(txn, change->id, &local) == OK)
        return status;
    return origin_put(txn, change->id, ORIGIN_RECOVERED);
}

/* Copy a record into the new generation.  If its tier hq is missing, it is written again
 * later. */
static enum status take_over(struct rejoin *rejoin, const struct change *federation)
{
    struct node *node = rejoin->node;
    struct census_delta deltas[CENSUS_DELTAS_MAX];
    uint8_t value[RECORD_SIZE_MAX];
    struct change change = *federation;
    struct store_row row;
    bool fits = false;
    size_t count = 0;
    enum status status = find_hq(rejoin, federation, &row, &fits);

    if (status != OK)
        return status;
    change.tiers = fits ? TIERS_BOTH : TIERS_FEDERATION;
    if (fits) {
        memcpy(value, row.value[TIER_HQ].data, row.value[TIER_HQ].size);
        change.value[TIER_HQ] = slice_of(value, row.value[TIER_HQ].size);
        memcpy(change.salt, row.salt, SALT_SIZE);
        digest_add(&rejoin->hq_sum, rejoin->feed->stored.origin, TIER_HQ, &change);
    } else if ((status = remember(rejoin, change.id)) != OK) {
        return status;
    }
    if ((status = store_put_row(&node->turn->txn, rejoin->fresh, &change)) != OK)
        return status;
    if (change.type == RECORD_MEMBER)
        count = census_deltas(SLICE_NONE, change.value[TIER_FEDERATION], deltas);
    for (size_t i = 0; i < count && status == OK; i++)
        status = census_add(node, rejoin->fresh, &deltas[i]);
    return status;
}

static enum status look_at_rows(struct rejoin *rejoin)
{
    struct rows *rows = rows_open(rejoin->node, rejoin->federation, TIERS_FEDERATION, 0);
    struct change change;
    enum status status = OK;

    if (rows == NULL)
        return NO_MEMORY;
    while (status == OK && rows_next(rows, &change)) {
        if (change.seq > rejoin->known)
            status = note_missed(rejoin->node, &change);
        if (status == OK && rejoin->fresh != 0)
            status = take_over(rejoin, &change);
    }
    if (status == OK)
        status = rows_status(rows);
    rows_close(&rows);
    return status;
}

/* Move the census over to the new generation and discard the old rows. */
static enum status leave_former(struct rejoin *rejoin)
{
    struct node *node = rejoin->node;
    const char *origin = rejoin->feed->stored.origin;
    const bool shared = rejoin->hq == rejoin->federation;
    enum status status;

    node->pending_work->sweep_more = true;
    if ((status = census_flush(node)) != OK ||
        (status = store_census_merge(&node->turn->txn, rejoin->federation, -1)) != OK ||
        (status = store_census_merge(&node->turn->txn, rejoin->fresh, 1)) != OK ||
        (status = store_discard(&node->turn->txn, origin, rejoin->federation,
                                shared ? TIERS_BOTH : TIERS_FEDERATION)) != OK)
        return status;
    if (rejoin->hq != 0 && !shared)
        status = store_discard(&node->turn->txn, origin, rejoin->hq, TIERS_HQ);
    return status;
}

/* R21.16: return true if tier hq belongs to the history that was closed.  It may be behind or
 * ahead of the closed head (R21.15).  Records that did not change in between belong to the
 * closed state. */
static bool is_same_history(const struct feed *feed, const struct feed_term *term)
{
    const struct feed_mark *hq = &feed->tier[TIER_HQ];
    const struct feed_mark *closed = &feed->tier[TIER_FEDERATION];

    if (feed_on_line(feed, hq, term) || memcmp(hq->hash, closed->hash, HASH_SIZE) == 0)
        return true;
    return hq->epoch == closed->epoch && hq->seq != closed->seq && feed->freeze == FREEZE_NONE;
}

/* R21.16: put both tiers under one generation, at the closed head. */
static enum status unite(struct rejoin *rejoin)
{
    struct node *node = rejoin->node;
    struct store_feed_tier *tiers = rejoin->feed->stored.tier;
    struct feed *feed = &rejoin->feed->replica.feed;
    struct digest_sum sum;
    struct feed_term term;
    enum status status;

    roster_term_of(node, node->self->code, &term);
    rejoin->same_history = is_same_history(feed, &term);
    if (rejoin->hq == rejoin->federation &&
        memcmp(feed->tier[TIER_HQ].hash, feed->tier[TIER_FEDERATION].hash, HASH_SIZE) == 0)
        return look_at_rows(rejoin); /* the generation already has both tiers */
    if ((status = store_new_generation(&node->turn->txn, &rejoin->fresh)) != OK ||
        (status = store_get_sum(&node->turn->txn, rejoin->federation, TIER_FEDERATION, &sum)) !=
            OK ||
        (status = store_put_sum(&node->turn->txn, rejoin->fresh, TIER_FEDERATION, &sum)) !=
            OK ||
        (status = look_at_rows(rejoin)) != OK || (status = leave_former(rejoin)) != OK)
        return status;
    tiers[TIER_FEDERATION].generation = rejoin->fresh;
    tiers[TIER_HQ] = tiers[TIER_FEDERATION];
    feed->tier[TIER_HQ] = feed->tier[TIER_FEDERATION];
    return store_put_sum(&node->turn->txn, rejoin->fresh, TIER_HQ, &rejoin->hq_sum);
}

static bool has_hq_value(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                         struct store_row *out_row)
{
    return generation != 0 && store_get_row(txn, generation, id, out_row) == OK &&
           (out_row->tiers & TIERS_HQ) && !value_is_removal(out_row->value[TIER_HQ]);
}

/* After a fork, HQ may be unable to send tier hq.  The replaced state still has it. */
static struct slice last_known(const struct rejoin *rejoin, const uint8_t id[ID_SIZE])
{
    struct store_txn *txn = &rejoin->node->turn->txn;
    struct store_retained state = { .origin = "" };
    struct store_row row;
    bool found = has_hq_value(txn, rejoin->hq, id, &row);

    while (!found && store_next_retained(txn, &state, &state) == OK)
        found = (state.flags & RETAINED_OWN) && has_hq_value(txn, state.generation, id, &row);
    return found ? row.value[TIER_HQ] : slice_of(empty_map, sizeof empty_map);
}

/* R21.16: write a record again, with the last known value of tier hq or else the empty map. */
static enum status put_once_more(struct rejoin *rejoin, const uint8_t id[ID_SIZE])
{
    uint8_t values[TIERS_PUBLISHED][RECORD_SIZE_MAX];
    struct node *node = rejoin->node;
    struct change change = { .type = RECORD_MEMBER };
    struct store_row row;
    struct store_offered put = { .epoch = 0 };
    enum status status = store_get_row(&node->turn->txn, rejoin->fresh, id, &row);

    if (status != OK)
        return status;
    change.seq = put.seq = row.seq[TIER_FEDERATION];
    const struct slice last = value_is_removal(row.value[TIER_FEDERATION])
                                  ? slice_of(nil, sizeof nil)
                                  : last_known(rejoin, id);

    memcpy(change.id, id, ID_SIZE);
    change.type = row.type;
    memcpy(values[0], row.value[TIER_FEDERATION].data, row.value[TIER_FEDERATION].size);
    memcpy(values[1], last.data, last.size);
    change.value[TIER_FEDERATION] = slice_of(values[0], row.value[TIER_FEDERATION].size);
    change.value[TIER_HQ] = slice_of(values[1], last.size);
    if ((status = gate_reissue(node, &change, &put.put_seq)) != OK ||
        (status = uncertain_begin(node, id, put.seq)) != OK)
        return status;
    /* R21.24: this rewrite is not an edit, so a later version that a peer offers still
     * applies. */
    return store_put_offered(&node->turn->txn, id, &put);
}

/* An epoch that has lost nothing, such as one for new keys, keeps the earlier report. */
static enum status store_report(struct rejoin *rejoin, uint64_t copy_s)
{
    struct node *node = rejoin->node;
    const struct epoch_own *own = &node->signing->own_epoch;
    const bool is_copy = own->wanted != 0 || own->instance == 0;
    struct restored report = restored_get(node);
    uint64_t horizon = 0;
    enum status status = OK;

    report.time_s = today_stamp_s(node);
    report.forked = node->self->is_hq && own->wanted != 0 &&
                    rejoin->feed->replica.feed.freeze != FREEZE_NONE;
    const bool missed = report.forked || (own->wanted != 0 && own->reason == EPOCH_BEHIND) ||
                        (rejoin->closed_seq > rejoin->known && (is_copy || rejoin->known != 0));

    if (missed || own->reason == EPOCH_COPIED || own->instance == 0) {
        report = (struct restored){ .time_s = report.time_s,
                                    .went_back_s = report.time_s,
                                    .copy_s = own->instance == 0 ? 0 : copy_s,
                                    .missed = missed,
                                    .forked = report.forked,
                                    .doubts_list = missed || report.doubts_list };
        status = store_get_meta_uint(&node->turn->txn, META_RECOVERY_HORIZON, &horizon);
        report.forgotten = is_copy && feeds_own_mark(node)->horizon > horizon;
    }
    return status == OK ? restored_put(node, report) : status;
}

/* R21.26 */
static enum status forget_offered(struct node *node)
{
    bool more = true;
    enum status status = OK;

    while (status == OK && more)
        status = store_forget_offered(&node->turn->txn, ROWS_PER_SLICE, &more);
    return status;
}

static enum status rejoin_rows(struct rejoin *rejoin)
{
    enum status status = unite(rejoin);

    for (size_t i = 0; i < rejoin->count && status == OK; i++)
        status = put_once_more(rejoin, rejoin->ids[i]);
    return status;
}

/* Discard tier hq if the epoch was closed empty.  Only HQ held it, and it belongs to no
 * state. */
static enum status leave_hq(struct rejoin *rejoin)
{
    struct node *node = rejoin->node;
    struct store_feed *stored = &rejoin->feed->stored;

    if (rejoin->hq == 0)
        return OK;
    node->pending_work->sweep_more = true;
    stored->tier[TIER_HQ].generation = 0;
    return store_discard(&node->turn->txn, stored->origin, rejoin->hq, TIERS_HQ);
}

/* R21.33: update HQ's roster entry to match the closure that the recovery key signed. */
static enum status put_own_entry(struct node *node)
{
    struct roster_entry entry = roster_find(node, "hq")->entry;

    entry.epoch = node->hq_closure->stated.epoch;
    entry.instance = node->hq_closure->stated.instance;
    entry.closed_seq = node->hq_closure->stated.closed_seq;
    memcpy(entry.closed_hash, node->hq_closure->stated.closed_hash, HASH_SIZE);
    return write_roster(node, &entry);
}

enum status rejoin_begin(struct node *node, uint64_t copy_s)
{
    struct rejoin rejoin = { .node = node, .feed = feeds_own(node) };
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    rejoin.federation = rejoin.feed->stored.tier[TIER_FEDERATION].generation;
    rejoin.hq = rejoin.feed->stored.tier[TIER_HQ].generation;
    rejoin.closed_seq = rejoin.feed->replica.feed.tier[TIER_FEDERATION].seq;
    digest_sum_clear(&rejoin.hq_sum);
    status = forget_offered(node);
    if (status == OK)
        status = signing_note_closed(node);
    if (status == OK)
        status = retained_known(node, rejoin.federation, &rejoin.known);
    if (status == OK)
        status = store_report(&rejoin, copy_s);
    if (status == OK)
        status = rejoin.federation != 0 ? rejoin_rows(&rejoin) : leave_hq(&rejoin);
    if (status == OK)
        status = uncertain_forget_old(node);
    if (status == OK)
        status = settings_recover(node);
    if (status == OK && node->self->is_hq)
        status = put_own_entry(node);
    if (status == OK)
        status = batch_epoch_head(node);
    calendar_note(node, node->feeds->own, RECORD_TALLY); /* R23.14 waited for this */
    free(rejoin.ids);
    return status;
}

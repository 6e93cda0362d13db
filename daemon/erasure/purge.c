/* SPDX-License-Identifier: MPL-2.0 */
/* purge.c - Compact the store once a feed's horizon has passed tombstones, and record what that
 * has purged (R13.18).
 *
 * Compacting copies the store without its free pages, one slice after each turn.  It covers the
 * erasures that were complete when it began.  All later ones share the next compaction. */
#include "daemon/erasure/purge.h"
#include "daemon/days/counted_lists.h"
#include "daemon/days/deceased.h"
#include "daemon/erasure/confirmations.h"
#include "daemon/held/job.h"
#include "daemon/io/store/compact.h"
#include "daemon/own/horizon.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/horizon_age.h"
#include "daemon/records/retained.h"
#include "daemon/recovery/retained_offers.h"
#include "daemon/turn/backup.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <sodium.h>
#include <string.h>

#define TRANSFERS_DUE 1         /* stored in place of their hash until the compaction ends */
#define COMPACT_BUSY_MS 500     /* retry when other work must finish first */
#define COMPACT_FAILED_MS 60000 /* retry after a failure, such as a full disk */
#define COMPACT_SLICE_BYTES ((size_t)512 * 1024)
/* To spare the disk, compact for at most a twentieth of the time after a burst of a minute. */
#define COMPACT_SHARE 20
#define COMPACT_BURST_MS ((int64_t)60000)

/* --- what is held ------------------------------------------------------------------------- */

/* Compute what a compaction would let this node confirm for a feed: the lowest horizon of its
 * tiers. */
static bool state_of_feed(const struct node *node, const struct node_feed *feed,
                          struct store_purged *out)
{
    bool held = false;

    memset(out, 0, sizeof *out);
    memcpy(out->node, node->self->code, CODE_SIZE);
    memcpy(out->origin, feed->replica.feed.origin, CODE_SIZE);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const struct store_feed_tier *stored = &feed->stored.tier[tier];
        const struct feed_mark *mark = &feed->replica.feed.tier[tier];

        if (stored->generation == 0 || mark->seq == 0)
            continue;
        if (!held || stored->horizon < out->seq) {
            out->epoch = mark->epoch;
            out->seq = stored->horizon;
        }
        held = true;
    }
    return held && out->seq != 0;
}

static enum status is_news(struct store_txn *txn, const struct store_purged *now,
                           bool *out_news)
{
    struct store_purged before;
    const enum status status = store_get_purged(txn, now->node, now->origin, &before);

    *out_news = status == NOT_FOUND || (status == OK && confirmation_rises(now, &before));
    return status == NOT_FOUND ? OK : status;
}

/* R24.9: hash the versions of all transfer records and their tombstones.  If the result differs
 * from that of the last compaction, a free page may hold a box, by whichever route it came. */
static uint64_t hash_transfers(struct node *node, struct store_txn *txn)
{
    uint64_t sum = 0;

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        const uint32_t generation =
            node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
        struct typed_records records = typed_records_of(node, feed, RECORD_TRANSFER);
        uint8_t id[ID_SIZE];

        while (generation != 0 && store_next_id(txn, generation, records.after, id) == OK &&
               memcmp(id, records.after, TYPED_RECORDS_PREFIX_SIZE) == 0) {
            uint64_t version[2] = { generation, 0 };
            struct store_row row;
            uint64_t hash;

            if (store_get_row(txn, generation, id, &row) == OK)
                version[1] = row.seq[TIER_FEDERATION];
            (void)crypto_shorthash((uint8_t *)&hash, (const uint8_t *)version, sizeof version,
                                   id);
            sum ^= hash;
            memcpy(records.after, id, ID_SIZE);
        }
    }
    return sum;
}

void purge_compact_now(struct node *node)
{
    node->pending_work->compact_at_ms = turn_now(node);
    node->pending_work->compact_not_before_ms = 0;
    node->compaction->asked = true;
}

/* Check whether only expired tombstones await the confirmation, so that it can be left to
 * purge_daily(). */
static bool may_wait(const struct node *node, struct store_txn *txn,
                     const struct store_purged *now)
{
    struct store_purged before = { .epoch = now->epoch };
    const enum status status = store_get_purged(txn, now->node, now->origin, &before);
    const bool is_own = strcmp(now->node, now->origin) == 0;

    return (status == OK || status == NOT_FOUND) && before.epoch == now->epoch &&
           !(is_own && before.seq < node->horizon->wish) &&
           horizon_age_is_old(txn, now->origin, now->epoch, now->seq);
}

enum status purge_load(struct node *node, struct store_txn *txn)
{
    uint64_t transfers = 0;

    if (store_get_meta_uint(txn, META_PURGED_TRANSFERS, &transfers) == OK &&
        transfers == TRANSFERS_DUE)
        pending_work_compact(node);
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        struct store_purged now;
        bool news = false;
        enum status status;

        if (!state_of_feed(node, node->feeds->list[i], &now))
            continue;
        if ((status = is_news(txn, &now, &news)) != OK)
            return status;
        if (news && !may_wait(node, txn, &now))
            pending_work_compact(node);
    }
    return OK;
}

/* --- scheduling --------------------------------------------------------------------------- */

static bool is_fetching(const struct node *node, const struct store_staging *staging)
{
    const uint32_t index = feeds_find(node, staging->origin);
    const struct node_feed *feed = index == NO_PEER ? NULL : node->feeds->list[index];

    if (retained_offers_fetch_under(node, staging->generation))
        return true;
    return feed != NULL &&
           (feed->building || feed->replica.pull[0].active || feed->replica.pull[1].active ||
            turn_now(node) < feed->file_until_ms);
}

/* Check whether the rows belong to a fetch that waits for its peer to return, and this purge
 * confirms nothing about their feed.  On a poor line, they may be hours of work. */
static bool is_spared(struct node *node, const struct store_staging *staging)
{
    const uint32_t index = feeds_find(node, staging->origin);
    const struct node_feed *feed = index == NO_PEER ? NULL : node->feeds->list[index];
    struct store_purged now;
    bool news = false;

    if (feed == NULL || feed->replica.ended || feed->replica.own ||
        !(feed->replica.tier[0].fetch_peer.keeps || feed->replica.tier[1].fetch_peer.keeps))
        return false;
    return !state_of_feed(node, feed, &now) ||
           (is_news(&node->turn->txn, &now, &news) == OK && !news);
}

/* Drop partly received fetch replies, which may contain erased data.  Returns true if there
 * were any. */
static bool drop_stagings(struct node *node)
{
    struct store_staging staging = { .origin = "" };
    bool busy = false;
    enum status status;

    if (turn_read(node) == NULL)
        return true;
    for (status = store_next_staging(&node->turn->txn, "", 0, &staging); status == OK;
         status =
             store_next_staging(&node->turn->txn, staging.origin, staging.tiers, &staging)) {
        const bool fetching = is_fetching(node, &staging);

        if (!fetching && is_spared(node, &staging))
            continue;
        busy = true;
        if (fetching)
            continue;
        if (turn_write(node) == NULL ||
            store_discard(&node->turn->txn, staging.origin, staging.generation, TIERS_BOTH) !=
                OK ||
            turn_check(node, store_delete_staging(&node->turn->txn, staging.origin,
                                                  staging.tiers)) != OK)
            return true;
        node->pending_work->sweep_more = true;
    }
    return busy;
}

/* Return true if a fetch that began before the horizon moved is still running.  Its reply may
 * contain rows that the horizon has passed. */
static bool awaits_answer(struct node *node)
{
    struct store_txn *txn = turn_read(node);

    for (size_t i = 0; txn != NULL && i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *feed = node->feeds->list[i];
        struct store_purged now;
        bool news = false;

        if ((feed->replica.pull[0].active || feed->replica.pull[1].active) &&
            state_of_feed(node, feed, &now) && is_news(txn, &now, &news) == OK && news)
            return true;
    }
    return txn == NULL;
}

/* Check whether a job or a backup reads the data file, which then cannot be replaced. */
static bool holds_snapshot(const struct node *node)
{
    for (const struct job *job = node->jobs->first; job != NULL; job = job->next)
        if (job->stays)
            return true;
    return backup_runs(node) || held_job_runs(node);
}

/* Get the new confirmation that a compaction would allow if it began now, or NOT_FOUND. */
static enum status next_confirmation(const struct node *node, struct store_txn *txn,
                                     uint32_t feed, struct store_purged *out)
{
    const uint64_t unpurged = feed == node->feeds->own ? erased_unpurged_seq(node) : UINT64_MAX;
    bool news = false;
    size_t retained = 0;
    enum status status;

    if (feed == NO_PEER || unpurged <= 1 || !state_of_feed(node, node->feeds->list[feed], out))
        return NOT_FOUND;
    if (out->seq >= unpurged)
        out->seq = unpurged - 1;
    /* A state from a closed epoch may contain members who have since been removed. */
    if ((status = retained_count(txn, out->origin, 0, &retained)) != OK ||
        (status = is_news(txn, out, &news)) != OK)
        return status;
    return news && retained == 0 ? OK : NOT_FOUND;
}

/* While erasures keep coming, the history is never clean.  Go ahead for the earlier ones. */
static bool awaits_history(struct node *node)
{
    struct store_purged own;

    return node->erased->purge_from != 0 &&
           (turn_read(node) == NULL ||
            next_confirmation(node, &node->turn->txn, node->feeds->own, &own) != OK);
}

/* A dissolved chapter's former members are erased in other feeds. */
static bool forget_counted(struct node *node)
{
    struct store_purged next;

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count && node->self->is_hq; feed++)
        if ((node->feeds->list[feed]->replica.revoked ||
             next_confirmation(node, &node->turn->txn, feed, &next) == OK) &&
            turn_check(node, counted_lists_forget_erased(node, feed)) != OK)
            return false;
    return !node->self->is_hq || turn_check(node, deceased_forget_erased(node)) == OK;
}

void purge_prepare(struct node *node)
{
    struct compaction *compaction = node->compaction;
    struct pending_work *pending_work = node->pending_work;

    confirmations_turn(node);
    if (compaction->copy != NULL || pending_work->compact_at_ms == 0 ||
        turn_now(node) < pending_work->compact_at_ms)
        return;
    compaction->ready = !drop_stagings(node) && !node->pending_work->sweep_more &&
                        !awaits_answer(node) && !holds_snapshot(node) &&
                        !awaits_history(node) && forget_counted(node);
    if (!compaction->ready)
        pending_work->compact_at_ms = turn_now(node) + COMPACT_BUSY_MS;
}

enum status purge_daily(struct node *node, int32_t today)
{
    struct store_txn *txn = turn_read(node);
    uint64_t day = 0;
    uint64_t transfers = 0;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    if ((status = store_get_meta_uint(txn, META_PURGE_DAY, &day)) != OK ||
        day == (uint64_t)today)
        return turn_check(node, status);
    if ((txn = turn_write(node)) == NULL)
        return node->turn->error;
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        struct store_purged next;

        if (!purge_is_pending(node) && next_confirmation(node, txn, feed, &next) == OK)
            pending_work_compact(node);
    }
    if ((status = store_get_meta_uint(txn, META_PURGED_TRANSFERS, &transfers)) != OK)
        return turn_check(node, status);
    if (day != 0 && transfers != hash_transfers(node, txn)) { /* not on the node's first day */
        pending_work_compact(node);
        status = store_put_meta_uint(txn, META_PURGED_TRANSFERS, TRANSFERS_DUE);
    }
    if (status == OK && (status = horizon_age_mark_day(node)) == OK)
        status = store_put_meta_uint(txn, META_PURGE_DAY, (uint64_t)today);
    return turn_check(node, status);
}

bool purge_is_pending(const struct node *node)
{
    return node->pending_work->compact_at_ms != 0 || node->compaction->copy != NULL;
}

/* --- compacting --------------------------------------------------------------------------- */

static enum status list_covered(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct compaction *compaction = node->compaction;
    enum status status = store_begin_read(node->turn->store, &txn);

    compaction->backdated = node->erased->backdated;
    compaction->covered_count = 0;
    if (status == OK)
        compaction->transfers = hash_transfers(node, &txn);
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count && status == OK; feed++) {
        status = next_confirmation(node, &txn, feed,
                                   &compaction->covered[compaction->covered_count]);
        if (status == OK)
            compaction->covered_count++;
        else if (status == NOT_FOUND)
            status = OK;
    }
    return status != OK ? status : txn.failure;
}

/* Store the confirmations, except those that events during the compaction have made untrue. */
static enum status confirm_covered(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    const struct compaction *compaction = node->compaction;
    enum status status = store_begin_write(node->turn->store, &txn);

    for (size_t i = 0; i < compaction->covered_count && status == OK; i++) {
        const struct store_purged *covered = &compaction->covered[i];
        const uint32_t feed = feeds_find(node, covered->origin);
        struct store_purged now;

        if (feed == node->feeds->own && compaction->backdated != node->erased->backdated)
            continue;
        if ((status = next_confirmation(node, &txn, feed, &now)) == NOT_FOUND)
            status = OK;
        else if (status == OK && now.epoch == covered->epoch && now.seq >= covered->seq)
            status = store_put_purged(&txn, covered);
    }
    if (status == OK)
        status = store_put_meta_uint(&txn, META_PURGED_TRANSFERS, compaction->transfers);
    return status == OK ? store_commit_turn(&txn) : status;
}

static enum status begin_compaction(struct node *node)
{
    struct compaction *compaction = node->compaction;
    const enum status status = list_covered(node);

    node->pending_work->compact_at_ms = 0;
    compaction->ready = false;
    compaction->asked = false;
    compaction->begun++;
    compaction->worked_ms = 0;
    compaction->bytes_before = store_file_bytes(node->turn->store);
    return status == OK
               ? store_compact_begin(node->turn->store, node->self->dir, &compaction->copy)
               : status;
}

/* Returns AGAIN until the data file is replaced. */
static enum status continue_compaction(struct node *node)
{
    const struct node_config *config = &node->self->config;
    struct compaction *compaction = node->compaction;
    enum status status = store_compact_step(compaction->copy, config->compact_slice_bytes != 0
                                                                  ? config->compact_slice_bytes
                                                                  : COMPACT_SLICE_BYTES);

    compaction->step_at_ms =
        turn_now(node) + (status == AGAIN ? config->compact_pause_ms : COMPACT_BUSY_MS);
    if (status != OK)
        return status;
    if (holds_snapshot(node))
        return AGAIN;
    status = BUG(CLEARED_AT_ONCE) ? OK : store_compact_finish(compaction->copy);
    return status == OK ? confirm_covered(node) : status;
}

static void end_compaction(struct node *node, enum status status)
{
    struct pending_work *pending_work = node->pending_work;
    struct compaction *compaction = node->compaction;
    const int64_t now = turn_now(node);

    store_compact_close(&compaction->copy);
    compaction->status = status;
    compaction->compactions++;
    compaction->last_ended = compaction->begun;
    if (compaction->rested_at_ms < now)
        compaction->rested_at_ms = now;
    compaction->rested_at_ms += COMPACT_SHARE * compaction->worked_ms;
    pending_work->compact_not_before_ms =
        compaction->rested_at_ms - COMPACT_SHARE * COMPACT_BURST_MS;
    if (status == OK) {
        log_event(LOG_NOTICE, "event=compacted before=%llu after=%llu ms=%lld",
                  (unsigned long long)compaction->bytes_before,
                  (unsigned long long)store_file_bytes(node->turn->store),
                  (long long)compaction->worked_ms);
        confirmations_tell_all(node);
        held_due_now(node);
        return;
    }
    if (!compaction->asked) {
        pending_work->compact_at_ms = now + COMPACT_FAILED_MS;
        pending_work->compact_waits = false;
    }
    if (status == STORE_DAMAGED)
        log_event(LOG_ERROR, "event=compaction_failed status=STORE_DAMAGED remedy=\"%s\"",
                  full_remedy(FULL_DAMAGED));
    else
        log_event(LOG_ERROR,
                  "event=compaction_failed status=%s remedy=\"on the disk that holds %s, free "
                  "as much "
                  "space as the database takes; the compaction will be retried automatically\"",
                  status_name(status), node->self->dir);
}

enum status purge_turn(struct node *node)
{
    struct compaction *compaction = node->compaction;
    const int64_t begun_ms = turn_now(node);
    enum status status = OK;

    /* An offered state may bring back rows of erased members, so start over after it. */
    if (compaction->copy != NULL && node->retained_offers->fetch.active) {
        store_compact_close(&compaction->copy);
        pending_work_compact(node);
    }
    if (compaction->ready)
        status = begin_compaction(node);
    else if (compaction->copy == NULL)
        return OK;
    if (status == OK)
        status = continue_compaction(node);
    compaction->worked_ms += turn_now(node) - begun_ms;
    if (status != AGAIN)
        end_compaction(node, status);
    return status == IO ? IO : OK;
}

/* A running compaction must go on.  If its copy has filled the disk, only its end frees it. */
enum status purge_turn_dropped(struct node *node)
{
    enum status status;

    node->compaction->ready = false;
    store_abort(&node->turn->txn);
    status = purge_turn(node);
    store_abort(&node->turn->txn);
    return status;
}

int64_t purge_next_ms(const struct node *node)
{
    const struct compaction *compaction = node->compaction;
    const int64_t repeat_at_ms = confirmations_next_ms(node);
    const int64_t at_ms =
        compaction->copy != NULL ? compaction->step_at_ms : node->pending_work->compact_at_ms;

    return purge_is_pending(node) && at_ms < repeat_at_ms ? at_ms : repeat_at_ms;
}

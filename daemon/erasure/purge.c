/* SPDX-License-Identifier: MPL-2.0 */
/* purge.c - Compact the store once a feed's horizon has passed tombstones, and confirm the
 * purge.
 *
 * Compacting copies the store without its free pages, one slice after each turn.  It covers the
 * erasures that were complete when it began.  All later ones share the next compaction.  Each
 * node confirms to HQ, and HQ passes the confirmations on to the feed's origin (R13.18,
 * R13.19). */
#include "daemon/erasure/purge.h"
#include "daemon/erasure/databases.h"
#include "daemon/io/store/compact.h"
#include "daemon/own/horizon.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/records/horizon_age.h"
#include "daemon/recovery/retained_offers.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/backup.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/links.h"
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
#define SAY_AGAIN_MS 60000      /* repeat confirmations, which may have been lost */
#define SAY_OFTEN_TIMES 10      /* after that many repeats without news, repeat seldom */
#define SAY_SELDOM_MS 3600000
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

static bool rises(const struct store_purged *now, const struct store_purged *before)
{
    return before->seq < now->seq || before->epoch < now->epoch;
}

static enum status is_news(struct store_txn *txn, const struct store_purged *now,
                           bool *out_news)
{
    struct store_purged before;
    const enum status status = store_get_purged(txn, now->node, now->origin, &before);

    *out_news = status == NOT_FOUND || (status == OK && rises(now, &before));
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

/* --- confirming --------------------------------------------------------------------------- */

struct statement {
    struct mp_writer writer;
    size_t count;
    struct wire_awaited awaited; /* the database that limited this node's last entry */
};

static void state(struct statement *statement, const struct store_purged *purged)
{
    struct wire_cleared_entry entry = { .epoch = purged->epoch, .seq = purged->seq };

    memcpy(entry.node, purged->node, CODE_SIZE);
    memcpy(entry.origin, purged->origin, CODE_SIZE);
    if (statement->count == CLEARED_ENTRIES_MAX)
        return;
    wire_write_cleared_entry(&statement->writer, &entry);
    statement->count++;
}

/* R13.21: a node confirms no more than its external databases have confirmed. */
static void state_own(struct statement *statement, struct store_txn *txn,
                      struct store_purged purged)
{
    if (databases_slowest(txn, purged.origin, purged.seq, &statement->awaited) != OK)
        return;
    purged.seq = statement->awaited.seq;
    state(statement, &purged);
}

static void statement_done(struct statement *statement)
{
    mp_writer_done(&statement->writer);
}

static void gather_of(const char *of, struct store_txn *txn, struct statement *statement)
{
    struct store_purged purged;
    enum status status;

    for (status = store_next_purged(txn, NULL, &purged); status == OK;
         status = store_next_purged(txn, &purged, &purged))
        if (strcmp(of, purged.node) == 0)
            state_own(statement, txn, purged);
}

static void gather_about(const struct node *node, const char *about, struct store_txn *txn,
                         struct statement *statement)
{
    struct store_purged purged;

    for (size_t i = 0; i < node->roster->count; i++) { /* in ascending order, as required */
        if (store_get_purged(txn, node->roster->list[i]->entry.code, about, &purged) != OK)
            continue;
        if (strcmp(purged.node, node->self->code) == 0)
            state_own(statement, txn, purged);
        else
            state(statement, &purged);
    }
}

/* Send the confirmations made by node `of`.  If `of` is empty, send those about the feed
 * `about`. */
static void tell(struct node *node, const struct link *link, const char *of, const char *about)
{
    CLEANUP(statement_done) struct statement statement = { 0 };
    struct store_txn *txn = turn_read(node);
    struct mp_writer *writer;

    if (txn == NULL)
        return;
    mp_writer_init_heap(&statement.writer, MESSAGE_SIZE_MAX);
    if (of[0] != '\0')
        gather_of(of, txn, &statement);
    else
        gather_about(node, about, txn, &statement);
    if (statement.count == 0 || statement.writer.status != OK)
        return;
    writer = turn_writer(node);
    wire_write_cleared_begin(writer, statement.count);
    mp_write_part(writer, &statement.writer);
    turn_send(node, link->handle, mp_writer_bytes(writer));
    if (!node->self->is_hq || statement.awaited.name[0] == '\0')
        return;
    writer = turn_writer(node);
    wire_write_awaited(writer, &statement.awaited);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

/* R13.19: a chapter sends HQ its own confirmations.  HQ sends a chapter all confirmations about
 * that chapter's feed. */
void purge_greet(struct node *node, struct link *link)
{
    const char *code = link->peer == NO_PEER ? "" : node->feeds->peers[link->peer]->code;

    if (node->self->is_hq)
        tell(node, link, "", code);
    else if (strcmp(code, "hq") == 0)
        tell(node, link, node->self->code, "");
}

static void tell_hq(struct node *node)
{
    const uint32_t hq = feeds_find_peer(node, "hq");
    struct link *link = hq == NO_PEER ? NULL : links_to_peer(node, hq);

    node->compaction->say_at_ms =
        turn_now(node) +
        (node->compaction->said++ < SAY_OFTEN_TIMES ? SAY_AGAIN_MS : SAY_SELDOM_MS);
    if (link != NULL)
        tell(node, link, node->self->code, "");
}

static void tell_origin(struct node *node, const char *origin)
{
    const uint32_t peer = feeds_find_peer(node, origin);
    struct link *link = peer == NO_PEER ? NULL : links_to_peer(node, peer);

    if (link != NULL)
        tell(node, link, "", origin);
}

void purge_tell_all(struct node *node)
{
    node->compaction->said = 0;
    if (!node->self->is_hq)
        tell_hq(node);
    for (size_t i = 0; node->self->is_hq && i < node->feeds->replica.feed_count; i++)
        tell_origin(node, node->feeds->list[i]->replica.feed.origin);
}

/* R13.19: a confirmation only rises, unless HQ withdraws its own, or the stored one names an
 * epoch that has not been opened. */
static bool replaces(const struct node *node, const struct store_purged *now,
                     const struct store_purged *before)
{
    struct feed_term term;

    roster_term_of(node, now->origin, &term);
    if (now->epoch == before->epoch && now->seq == before->seq)
        return false;
    return rises(now, before) || (term.epoch != 0 && before->epoch > term.epoch) ||
           (now->epoch == 0 && strcmp(now->node, "hq") == 0);
}

static enum status keep(struct node *node, const struct store_purged *purged, bool *out_news)
{
    struct store_txn *txn = turn_read(node);
    struct store_purged before;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    status = store_get_purged(txn, purged->node, purged->origin, &before);
    if (status != OK && status != NOT_FOUND)
        return status;
    *out_news = status == NOT_FOUND || replaces(node, purged, &before);
    if (!*out_news)
        return OK;
    return turn_write(node) == NULL ? node->turn->error
                                    : store_put_purged(&node->turn->txn, purged);
}

/* R13.19: HQ accepts a node's own confirmations.  A chapter accepts those that HQ passes on
 * about the chapter's feed. */
static bool may_say(const struct node *node, const char *sender,
                    const struct wire_cleared_entry *entry)
{
    if (node->self->is_hq)
        return strcmp(entry->node, sender) == 0 && feeds_find(node, entry->origin) != NO_PEER;
    return strcmp(sender, "hq") == 0 && strcmp(entry->origin, node->self->code) == 0 &&
           roster_find(node, entry->node) != NULL && strcmp(entry->node, node->self->code) != 0;
}

void purge_on_message(struct node *node, struct link *link, struct slice message)
{
    const char *sender = node->feeds->peers[link->peer]->code;
    struct wire_cleared_entry entry;
    struct wire_cleared said;

    if (wire_read_cleared(message, &said) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (strcmp(sender, "hq") == 0)
        node->compaction->awaited.name[0] = '\0';
    while (wire_next_cleared(&said.entries, &entry)) {
        struct store_purged purged = { .epoch = entry.epoch, .seq = entry.seq };
        bool news = false;

        if (!may_say(node, sender, &entry)) {
            node->turn->counters.peers_refused++;
            continue;
        }
        memcpy(purged.node, entry.node, CODE_SIZE);
        memcpy(purged.origin, entry.origin, CODE_SIZE);
        if (turn_check(node, keep(node, &purged, &news)) != OK)
            return;
        if (news && node->self->is_hq)
            tell_origin(node, entry.origin);
    }
    if (node->self->is_hq)
        tell(node, link, "", sender); /* an earlier answer may have been lost */
}

void purge_on_awaited(struct node *node, struct link *link, struct slice message)
{
    if (strcmp(node->feeds->peers[link->peer]->code, "hq") != 0)
        node->turn->counters.peers_refused++;
    else if (wire_read_awaited(message, &node->compaction->awaited) != OK)
        node->turn->counters.messages_malformed++;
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
    return backup_runs(node);
}

/* Check whether the feed has a retained state from a closed epoch.  Such a state may contain
 * members who have since been removed. */
static enum status is_retained(struct store_txn *txn, const char *origin, bool *out_retained)
{
    struct store_retained retained;
    enum status status = store_next_retained(txn, NULL, &retained);

    *out_retained = false;
    while (status == OK) {
        *out_retained |= strcmp(retained.origin, origin) == 0;
        status = store_next_retained(txn, &retained, &retained);
    }
    return status == NOT_FOUND ? OK : status;
}

/* Get the new confirmation that a compaction would allow if it began now, or NOT_FOUND. */
static enum status next_confirmation(const struct node *node, struct store_txn *txn,
                                     uint32_t feed, struct store_purged *out)
{
    const uint64_t unpurged = feed == node->feeds->own ? erased_unpurged_seq(node) : UINT64_MAX;
    bool news = false;
    bool retained = false;
    enum status status;

    if (feed == NO_PEER || unpurged <= 1 || !state_of_feed(node, node->feeds->list[feed], out))
        return NOT_FOUND;
    if (out->seq >= unpurged)
        out->seq = unpurged - 1;
    if ((status = is_retained(txn, out->origin, &retained)) != OK ||
        (status = is_news(txn, out, &news)) != OK)
        return status;
    return news && !retained ? OK : NOT_FOUND;
}

/* While erasures keep coming, the history is never clean.  Go ahead for the earlier ones. */
static bool awaits_history(struct node *node)
{
    struct store_purged own;

    return node->erased->purge_from != 0 &&
           (turn_read(node) == NULL ||
            next_confirmation(node, &node->turn->txn, node->feeds->own, &own) != OK);
}

void purge_prepare(struct node *node)
{
    struct compaction *compaction = node->compaction;
    struct pending_work *pending_work = node->pending_work;

    if (node->self->is_hq && node->retained_offers->withdrew)
        purge_tell_all(node);
    node->retained_offers->withdrew = false;
    if (!node->self->is_hq && turn_now(node) >= compaction->say_at_ms)
        tell_hq(node);
    if (compaction->copy != NULL || pending_work->compact_at_ms == 0 ||
        turn_now(node) < pending_work->compact_at_ms)
        return;
    compaction->ready = !drop_stagings(node) && !node->pending_work->sweep_more &&
                        !awaits_answer(node) && !holds_snapshot(node) && !awaits_history(node);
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
    return status;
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
        purge_tell_all(node);
        return;
    }
    if (!compaction->asked) {
        pending_work->compact_at_ms = now + COMPACT_FAILED_MS;
        pending_work->compact_waits = false;
    }
    log_event(
        LOG_ERROR,
        "event=compaction_failed status=%s remedy=\"on the disk that holds %s, free as much "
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
    const int64_t say_at_ms = node->self->is_hq ? INT64_MAX : compaction->say_at_ms;
    const int64_t at_ms =
        compaction->copy != NULL ? compaction->step_at_ms : node->pending_work->compact_at_ms;

    return purge_is_pending(node) && at_ms < say_at_ms ? at_ms : say_at_ms;
}

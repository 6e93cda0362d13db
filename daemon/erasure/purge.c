/* SPDX-License-Identifier: MPL-2.0 */
/* purge.c - Compact the store once a feed's horizon has passed tombstones, and confirm the
 * purge.
 *
 * Compacting copies the store without its free pages.  Each node confirms to HQ, and HQ passes
 * the confirmations on to the feed's origin (R13.18, R13.19). */
#include "daemon/erasure/purge.h"
#include "daemon/erasure/databases.h"
#include "daemon/records/erased.h"
#include "daemon/recovery/offers.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/backup.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

#define COMPACT_BUSY_MS 500     /* retry when other work must finish first */
#define COMPACT_FAILED_MS 60000 /* retry after a failure, such as a full disk */
#define SAY_AGAIN_MS 60000      /* repeat confirmations, which may have been lost */
#define SAY_OFTEN_TIMES 10      /* after that many repeats without news, repeat seldom */
#define SAY_SELDOM_MS 3600000
#define COMPACT_SHARE 20 /* spend at most a twentieth of the time compacting */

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

    *out_news = status == NOT_FOUND ||
                (status == OK && (before.seq < now->seq || before.epoch < now->epoch));
    return status == NOT_FOUND ? OK : status;
}

void purge_compact_now(struct node *node)
{
    node->pending_work->compact_at_ms = turn_now(node);
    node->pending_work->compact_not_before_ms = 0;
}

enum status purge_load(struct node *node, struct store_txn *txn)
{
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        struct store_purged now;
        bool news = false;
        enum status status;

        if (!state_of_feed(node, node->feeds->list[i], &now))
            continue;
        if ((status = is_news(txn, &now, &news)) != OK)
            return status;
        if (news)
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

static enum status keep(struct node *node, const struct store_purged *purged, bool *out_news)
{
    struct store_txn *txn = turn_read(node);
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    if ((status = is_news(txn, purged, out_news)) != OK || !*out_news)
        return status;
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

/* --- compacting --------------------------------------------------------------------------- */

static bool is_fetching(const struct node *node, const struct store_staging *staging)
{
    const uint32_t index = feeds_find(node, staging->origin);
    const struct node_feed *feed = index == NO_PEER ? NULL : node->feeds->list[index];

    if (offers_fetch_under(node, staging->generation))
        return true;
    return feed != NULL &&
           (feed->building || feed->replica.pull[0].active || feed->replica.pull[1].active);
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
        !(feed->replica.tier[0].source.keeps || feed->replica.tier[1].source.keeps))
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

static bool holds_snapshot(const struct node *node)
{
    for (const struct job *job = node->jobs->first; job != NULL; job = job->next)
        if (job->stays)
            return true;
    return false;
}

void purge_prepare(struct node *node)
{
    struct compaction *compaction = node->compaction;
    struct pending_work *pending_work = node->pending_work;
    struct erased *erased = node->erased;

    if (!node->self->is_hq && turn_now(node) >= compaction->say_at_ms)
        tell_hq(node);
    if (pending_work->compact_at_ms == 0 || turn_now(node) < pending_work->compact_at_ms)
        return;
    compaction->ready = !drop_stagings(node) && !node->pending_work->sweep_more &&
                        !awaits_answer(node) && !holds_snapshot(node) &&
                        erased->purge_from == 0 && !backup_runs(node);
    if (!compaction->ready)
        pending_work->compact_at_ms = turn_now(node) + COMPACT_BUSY_MS;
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

/* Record, for each feed, what this node can confirm now that the store has been compacted. */
static enum status state_all(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status = store_begin_write(node->turn->store, &txn);

    for (size_t i = 0; i < node->feeds->replica.feed_count && status == OK; i++) {
        struct store_purged now;
        bool news = false;
        bool retained = false;

        if (!state_of_feed(node, node->feeds->list[i], &now))
            continue;
        if ((status = is_retained(&txn, now.origin, &retained)) == OK && !retained &&
            (status = is_news(&txn, &now, &news)) == OK && news)
            status = store_put_purged(&txn, &now);
    }
    return status == OK ? store_commit_turn(&txn) : status;
}

static void compacted(struct node *node, enum status status, int64_t begun_ms)
{
    struct pending_work *pending_work = node->pending_work;
    struct compaction *compaction = node->compaction;
    const int64_t now = turn_now(node);

    pending_work->compact_at_ms = 0;
    compaction->status = status;
    compaction->compactions++;
    compaction->last_ms = now - begun_ms;
    pending_work->compact_not_before_ms = now + COMPACT_SHARE * compaction->last_ms;
    if (status == OK) {
        log_event(LOG_NOTICE, "event=compacted before=%llu after=%llu ms=%lld",
                  (unsigned long long)compaction->bytes_before,
                  (unsigned long long)store_file_bytes(node->turn->store),
                  (long long)compaction->last_ms);
        return;
    }
    pending_work->compact_at_ms = now + COMPACT_FAILED_MS;
    log_event(
        LOG_ERROR,
        "event=compaction_failed status=%s remedy=\"on the disk that holds %s, free as much "
        "space as the database takes; the compaction will be retried automatically\"",
        status_name(status), node->self->dir);
}

enum status purge_turn(struct node *node)
{
    const int64_t begun_ms = turn_now(node);
    enum status status;

    if (!node->compaction->ready)
        return OK;
    node->compaction->ready = false;
    node->compaction->bytes_before = store_file_bytes(node->turn->store);
    status = BUG(CLEARED_AT_ONCE) ? OK : store_compact(&node->turn->store, node->self->dir);
    if (node->turn->store == NULL)
        return IO;
    if (status == OK)
        status = state_all(node);
    compacted(node, status, begun_ms);
    if (status != OK)
        return status == IO ? IO : OK;
    purge_tell_all(node);
    return OK;
}

int64_t purge_next_ms(const struct node *node)
{
    const struct compaction *compaction = node->compaction;
    const struct pending_work *pending_work = node->pending_work;
    const int64_t say_at_ms = node->self->is_hq ? INT64_MAX : compaction->say_at_ms;

    return pending_work->compact_at_ms != 0 && pending_work->compact_at_ms < say_at_ms
               ? pending_work->compact_at_ms
               : say_at_ms;
}

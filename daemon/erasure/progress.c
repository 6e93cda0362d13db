/* SPDX-License-Identifier: MPL-2.0 */
/* progress.c - Compare the stored purge confirmations with the horizons that an erasure
 * needs. */
#include "daemon/erasure/progress.h"
#include "daemon/dissolution/dissolution.h"
#include "daemon/erasure/confirmations.h"
#include "daemon/erasure/purge.h"
#include "daemon/held/limit.h"
#include "daemon/own/horizon.h"
#include "daemon/records/erased.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/trust/standing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/held.h"
#include "proto/members/application.h"

#include <string.h>

/* Return the horizon that must be confirmed of a feed, or 0 if none. */
static uint64_t needed(const struct node *node, const struct erase_report *report,
                       uint32_t feed)
{
    const struct store_feed *stored = &node->feeds->list[feed]->stored;
    const struct roster_node *place;

    if (feed == node->feeds->own)
        return report->seq;
    if (BUG(REVOKED_PURGE_NOT_AWAITED))
        return 0;
    if (report->revoked[feed] != 0 || !report->any_custody ||
        !node->feeds->list[feed]->replica.revoked)
        return report->revoked[feed];
    place = roster_find(node, stored->origin);
    return place != NULL && place->entry.custody ? place->entry.until_seq - 1 : 0; /* R25.4 */
}

static bool database_lags(const struct node *node, const struct database *database,
                          const struct erase_report *report)
{
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++)
        if (needed(node, report, feed) != 0 &&
            databases_horizon(database, node->feeds->list[feed]->stored.origin) <
                needed(node, report, feed))
            return true;
    return false;
}

/* R13.19: lower a confirmation of this node's feed to the part that is in the feed's history.
 * A closed epoch may have gone further than this node knew when it began the next.  A later
 * epoch is one that HQ has signed for a revoked chapter, and a frozen one has two histories. */
static enum status limit_to_history(const struct node *node, struct store_txn *txn,
                                    struct store_purged *purged)
{
    const struct feed_mark *mine = feeds_own_mark(node);
    uint64_t limit = purged->seq;
    enum status status = OK;

    if (feed_frozen(&feeds_own(node)->replica.feed, purged->epoch) ||
        (purged->epoch > mine->epoch && purged->seq > mine->seq))
        limit = 0;
    else if (purged->epoch < mine->epoch)
        status = signing_closed_seq(node, txn, purged->epoch, &limit);
    if (limit < purged->seq)
        purged->seq = limit;
    return status;
}

static enum status has_confirmed(const struct node *node, struct store_txn *txn,
                                 const char *code, struct erase_report *report,
                                 bool *out_confirmed)
{
    *out_confirmed = true;
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count && *out_confirmed; feed++) {
        struct store_purged purged = { .seq = 0 };
        enum status status;

        if (needed(node, report, feed) == 0)
            continue;
        status = store_get_purged(txn, code, node->feeds->list[feed]->stored.origin, &purged);
        const bool has_purged = status == OK && purged.seq >= needed(node, report, feed);
        const bool is_limited = has_purged && strcmp(code, node->self->code) == 0 &&
                                limit_confirmation(node, txn, &purged);

        if (status == OK && feed == node->feeds->own && !BUG(CONFIRMED_IN_ANY_EPOCH))
            status = limit_to_history(node, txn, &purged);
        if (status != OK && status != NOT_FOUND)
            return status;
        *out_confirmed = status == OK && purged.seq >= needed(node, report, feed);
        report->held |= is_limited && !*out_confirmed;
    }
    return OK;
}

static void add_database(struct erase_report *report, const char *code,
                         const char name[DATABASE_NAME_SIZE])
{
    struct erase_database *database = &report->databases[report->database_count++];

    database->node = code;
    memcpy(database->name, name, sizeof database->name);
}

static enum status find_databases(const struct node *node, struct store_txn *txn,
                                  struct erase_report *report)
{
    const struct wire_awaited *at_hq = &node->confirmations->awaited;
    struct database database = { .name = "" };
    enum status status = OK;

    while (report->database_count < DATABASES_MAX &&
           (status = databases_next(txn, &database)) == OK)
        if (database_lags(node, &database, report))
            add_database(report, node->self->code, database.name);
    if (at_hq->name[0] != '\0' && at_hq->seq < report->seq &&
        strcmp(at_hq->name, HELD_AWAITED) != 0)
        add_database(report, "hq", at_hq->name);
    return status == NOT_FOUND ? OK : status;
}

static bool awaits_database(const struct erase_report *report, const char *code)
{
    for (size_t i = 0; i < report->database_count; i++)
        if (strcmp(report->databases[i].node, code) == 0)
            return true;
    return false;
}

static enum status sort_node(struct node *node, struct store_txn *txn,
                             const struct roster_entry *entry, struct erase_report *report)
{
    bool confirmed = false;
    const enum status status = has_confirmed(node, txn, entry->code, report, &confirmed);

    if (status != OK)
        return status;
    const bool is_self = strcmp(entry->code, node->self->code) == 0;
    const bool has_purged =
        confirmed || (is_self && report->purged_here && standing_of(node) != STANDING_ENROLLED);

    if (!has_purged && strcmp(entry->code, "hq") == 0 &&
        strcmp(node->confirmations->awaited.name, HELD_AWAITED) == 0)
        report->held |= node->confirmations->awaited.seq < report->seq;
    if (has_purged && !awaits_database(report, entry->code))
        memcpy(report->confirmed[report->confirmed_count++], entry->code, CODE_SIZE);
    else if (entry->state != CHAPTER_ENROLLED && !is_self)
        memcpy(report->shut_out[report->shut_out_count++], entry->code, CODE_SIZE);
    else
        memcpy(report->waiting[report->waiting_count++], entry->code, CODE_SIZE);
    return OK;
}

/* On entry, the report is empty except for `revoked`. */
static enum status fill(struct node *node, uint64_t seq, struct erase_report *out_report)
{
    struct store_txn *txn = turn_read(node);
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    out_report->seq = seq;
    out_report->history_purged = seq < erased_unpurged_seq(node);
    out_report->purged_here = out_report->history_purged && !purge_is_pending(node);
    out_report->forgotten = feeds_own_mark(node)->horizon >= seq;
    out_report->hq_stated = horizon_hq_stated(node) >= seq;
    status = find_databases(node, txn, out_report);
    for (size_t i = 0; i < node->roster->count && status == OK; i++)
        status = sort_node(node, txn, &node->roster->list[i]->entry, out_report);
    return status;
}

enum status erase_progress(struct node *node, uint64_t seq, struct erase_report *out_report)
{
    return erase_progress_with(node, seq, node->feeds->own, 0, out_report);
}

enum status erase_progress_with(struct node *node, uint64_t seq, uint32_t feed,
                                uint64_t horizon, struct erase_report *out_report)
{
    memset(out_report, 0, sizeof *out_report);
    out_report->revoked[feed] = horizon;
    return fill(node, seq, out_report);
}

/* Find the revoked feeds from which HQ has erased the member, or has yet to. */
static enum status find_revoked(struct node *node, const uint8_t id[ID_SIZE],
                                struct erase_report *report)
{
    report->any_custody = node->self->is_hq && feeds_own_mark(node)->epoch > 1;
    for (uint32_t feed = 0; node->self->is_hq && feed < node->feeds->replica.feed_count;
         feed++) {
        const struct node_feed *held = node->feeds->list[feed];
        uint8_t made[ID_SIZE];
        bool was_there = false;
        enum status status;

        if (!held->replica.revoked)
            continue;
        application_member_id(id, held->stored.origin, made); /* R25.15 */
        if ((status = erased_was_in_feed(node, made, held->stored.origin, &was_there)) != OK)
            return status;
        const uint8_t *member = was_there ? made : id;

        if ((status = erased_was_in_feed(node, member, held->stored.origin, &was_there)) != OK)
            return status;
        if (dissolution_holds(node, feed, member))
            report->revoked[feed] = ERASE_NOT_YET;
        else if (was_there)
            report->revoked[feed] = held->stored.tier[TIER_FEDERATION].horizon;
    }
    return OK;
}

enum status erase_report(struct node *node, const uint8_t id[ID_SIZE],
                         struct erase_report *out_report)
{
    struct store_txn *txn = turn_read(node);
    uint8_t record[ID_SIZE];
    struct slice value;
    uint64_t seq = 0;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    memset(out_report, 0, sizeof *out_report);
    erased_record_id(RECORD_ERASURE, id, record);
    if ((status = erased_seq(node, txn, id, &seq)) != OK ||
        (status = erased_office_seq(txn, record, &seq)) != OK ||
        (status = find_revoked(node, id, out_report)) != OK ||
        (status = fill(node, seq, out_report)) != OK)
        return status;
    status = erased_record(node, node->feeds->own, id, &value);
    out_report->recorded = status == OK;
    return status == NOT_FOUND ? OK : status;
}

const char *erase_waits_for(const struct erase_report *report)
{
    if (!report->forgotten && !report->hq_stated)
        return "HQ has not confirmed the removal yet";
    if (!report->forgotten)
        return "the record of the removal is about to be deleted";
    if (!report->history_purged)
        return "this node is still deleting the member from its history";
    for (size_t feed = 0; feed < ORIGINS_MAX; feed++)
        if (report->revoked[feed] == ERASE_NOT_YET)
            return "HQ has yet to remove the member from the revoked chapter's data";
    if (report->database_count != 0)
        return "a database has not confirmed the erasure yet";
    if (report->held)
        return "a held backup that has the member is yet to be replaced";
    if (report->waiting_count != 0)
        return "some nodes have not confirmed the erasure yet";
    return NULL;
}

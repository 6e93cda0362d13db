/* SPDX-License-Identifier: MPL-2.0 */
/* erase.c - Erase a member, purge their history, and remember enough to notice if they
 * return. */
#include "daemon/erasure/erase.h"
#include "daemon/days/rolls.h"
#include "daemon/erasure/purge.h"
#include "daemon/members/reviews.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/horizon.h"
#include "daemon/own/write.h"
#include "daemon/records/erased.h"
#include "daemon/transfers/transfers.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

#define PURGE_ROWS 1024 /* history entries per turn */

/* --- loading ------------------------------------------------------------------------------ */

static enum status furthest(void *context, struct slice value)
{
    struct node *node = context;
    struct mp_reader reader;
    uint64_t seq;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 3);
    (void)mp_read_uint(&reader, UINT64_MAX);
    (void)mp_read_str(&reader, SIZE_MAX);
    seq = mp_read_uint(&reader, UINT64_MAX);
    if (mp_reader_finish(&reader) != OK)
        return STORE_DAMAGED;
    node->erased->any = true;
    if (seq > node->horizon->wish)
        node->horizon->wish = seq;
    return OK;
}

enum status erase_load(struct node *node, struct store_txn *txn)
{
    struct erased *erased = node->erased;
    struct horizon *horizon = node->horizon;
    struct slice value;
    enum status status;

    erased->any = false;
    erased->has_key = false;
    if ((status = store_get_meta(txn, META_ERASE_KEY, &value)) == OK) {
        if (value.size != KEY_SIZE)
            return STORE_DAMAGED;
        memcpy(erased->key, value.data, KEY_SIZE);
        erased->has_key = true;
    } else if (status != NOT_FOUND) {
        return status;
    }
    if ((status = store_get_meta_uint(txn, META_WITHDRAWN, &horizon->withdrawn)) != OK)
        return status;
    if (horizon->withdrawn > horizon->wish)
        horizon->wish = horizon->withdrawn;
    if ((status = store_get_meta_uint(txn, META_PURGE_FROM, &erased->purge_from)) != OK ||
        (status = store_scan_erased(txn, ERASED_ID, furthest, node)) != OK)
        return status;
    return purge_load(node, txn);
}

/* --- the history -------------------------------------------------------------------------- */

/* Return true if a history entry is about an erased person and must be deleted.  Hashes of its
 * e-mail, external id and name are kept, so that the person is also recognized under an older
 * e-mail address. */
static bool is_of_erased(void *context, struct slice value)
{
    struct history_entry entry;
    struct node *node = context;
    enum erased_how erased = ERASED_NOT;

    if (!history_read(value, &entry) ||
        erased_find(node, ERASED_ID, slice_of(entry.id, ID_SIZE), &erased) != OK ||
        erased == ERASED_NOT || BUG(ERASED_HISTORY_KEPT))
        return false;
    return turn_check(node, erased_note_traits(node, entry.before,
                                               erased == ERASED_PRESUMED ? ERASED_BY_RECOVERY
                                                                         : "")) == OK;
}

static bool purge_slice(struct node *node, struct job *job)
{
    struct erased *erased = node->erased;
    uint64_t next = 0;
    enum status status;

    (void)job;
    if (erased->purge_from == 0)
        return true;
    if (turn_write(node) == NULL)
        return false;
    status = store_purge_history(&node->turn->txn, erased->purge_from, PURGE_ROWS, is_of_erased,
                                 node, &next);
    if (status == OK && next == 0)
        status = reviews_forget_erased(node);
    if (status == OK && next == 0)
        status = rolls_forget_erased(node);
    if (status == OK)
        status = store_put_meta_uint(&node->turn->txn, META_PURGE_FROM, next);
    if (turn_check(node, status) != OK || node->turn->failed)
        return false;
    erased->purge_from = next;
    return next == 0;
}

/* There is nothing to undo, because load_node() has reloaded the job's progress. */
static void purge_undo(struct node *node, struct job *job)
{
    (void)node;
    (void)job;
}

static const struct job_kind job_purge = { .slice = purge_slice,
                                           .undo = purge_undo,
                                           .release = jobs_release };

void erase_plan(struct node *node)
{
    if (node->erased->purge_from != 0)
        (void)jobs_once(node, &job_purge, sizeof(struct job));
}

/* --- erasing ------------------------------------------------------------------------------ */

static enum status refuse(struct write_result *result, enum status status, const char *error)
{
    result->status = status;
    result->error = error;
    return OK;
}

/* Schedule another compaction for a member whose tombstone has already expired on all nodes,
 * and who remains only in the local history.  Once the history is purged, this node confirms
 * again that its files are clean. */
static enum status tell_anew(struct node *node)
{
    struct store_purged purged = { .epoch = 0 };

    memcpy(purged.node, node->self->code, CODE_SIZE);
    memcpy(purged.origin, node->self->code, CODE_SIZE);
    pending_work_compact(node);
    return store_put_purged(&node->turn->txn, &purged);
}

static enum status remove_it(struct node *node, const uint8_t id[ID_SIZE], uint64_t *out_seq)
{
    static const uint8_t nil[] = { 0xc0 };
    const struct write_scratch *scratch = &node->batch->scratch;
    struct change change = { .type = RECORD_MEMBER };
    enum status status;

    *out_seq = scratch->old_seq;
    if (scratch->removed)
        return OK;
    if (!scratch->exists) {
        *out_seq = feeds_own(node)->stored.tier[TIER_FEDERATION].horizon;
        return tell_anew(node);
    }
    memcpy(change.id, id, ID_SIZE);
    change.value[TIER_FEDERATION] = slice_of(nil, sizeof nil);
    change.value[TIER_HQ] = slice_of(nil, sizeof nil);
    status = write_put(node, &change);
    *out_seq = change.seq;
    return status;
}

static enum status erase(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         uint64_t *out_seq)
{
    struct erased *erased = node->erased;
    struct horizon *horizon = node->horizon;
    enum status status;

    if ((status = erased_make_key(node)) != OK ||
        (status = erased_note_traits(node, node->batch->scratch.old, "")) != OK ||
        (status = store_put_private(&node->turn->txn, id, SLICE_NONE)) != OK ||
        (status = remove_it(node, id, out_seq)) != OK ||
        (status = transfers_forget(node, id)) != OK)
        return status;
    /* The sealed fields of a transfer are removed after the member, so wait for that change
     * too. */
    if (horizon->withdrawn > *out_seq)
        *out_seq = horizon->withdrawn;
    if ((status = erased_note_id(node, id, who, *out_seq)) != OK ||
        (status = store_put_meta_uint(&node->turn->txn, META_PURGE_FROM, 1)) != OK)
        return status;
    erased->any = true;
    erased->purge_from = 1;
    if (*out_seq > horizon->wish)
        horizon->wish = *out_seq;
    return OK;
}

static enum status find_entry(void *context, uint64_t number, uint64_t time_s,
                              struct slice value)
{
    struct slice *id = context; /* set to size 0 when found */
    struct history_entry entry;

    (void)number;
    (void)time_s;
    if (!history_read(value, &entry) || !slice_equal(slice_of(entry.id, ID_SIZE), *id))
        return OK;
    *id = SLICE_NONE;
    return AGAIN;
}

/* Check whether a member remains only in the history, because their tombstone has expired. */
static enum status in_history_alone(struct node *node, const uint8_t id[ID_SIZE],
                                    bool *out_found)
{
    struct slice wanted = slice_of(id, ID_SIZE);
    enum status status = OK;

    if (feeds_own(node)->stored.tier[TIER_FEDERATION].horizon != 0)
        status = store_scan_history(&node->turn->txn, UINT64_MAX, find_entry, &wanted);
    *out_found = wanted.size == 0;
    return status;
}

enum status erase_member(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         struct write_result *out_result)
{
    const struct write_scratch *scratch;
    enum erased_how erased = ERASED_NOT;
    bool found = false;
    enum status status;

    memset(out_result, 0, sizeof *out_result);
    memcpy(out_result->id, id, ID_SIZE);
    if ((status = batch_open(node)) != OK || (status = write_load(node, id)) != OK ||
        (status = erased_find(node, ERASED_ID, slice_of(id, ID_SIZE), &erased)) != OK)
        return turn_check(node, status);
    scratch = &node->batch->scratch;
    if (erased != ERASED_NOT)
        return OK;
    if (!scratch->exists && (status = in_history_alone(node, id, &found)) != OK)
        return turn_check(node, status);
    if (!scratch->exists && !found)
        return write_belongs_elsewhere(node, id)
                   ? refuse(
                         out_result, REFUSED,
                         "that member belongs to another chapter and can only be erased there")
                   : refuse(out_result, NOT_FOUND, "this chapter has no member with that id");
    if (scratch->exists && scratch->type != RECORD_MEMBER)
        return refuse(out_result, REFUSED, "that id does not belong to a member");
    return turn_check(node, erase(node, id, who, &out_result->seq));
}

/* --- progress of an erasure --------------------------------------------------------------- */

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
    const struct wire_awaited *at_hq = &node->compaction->awaited;
    struct database database = { .name = "" };
    enum status status = OK;

    while (report->database_count < DATABASES_MAX &&
           (status = databases_next(txn, &database)) == OK)
        if (databases_horizon(&database, node->self->code) < report->seq)
            add_database(report, node->self->code, database.name);
    if (at_hq->name[0] != '\0' && at_hq->seq < report->seq)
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

/* The epoch of a node's confirmation is irrelevant, because sequence numbers never restart. */
static enum status sort_node(struct node *node, struct store_txn *txn,
                             const struct roster_entry *entry, struct erase_report *report)
{
    struct store_purged purged;
    const enum status status = store_get_purged(txn, entry->code, node->self->code, &purged);

    if (status != OK && status != NOT_FOUND)
        return status;
    if (status == OK && purged.seq >= report->seq && !awaits_database(report, entry->code))
        memcpy(report->confirmed[report->confirmed_count++], entry->code, CODE_SIZE);
    else if (entry->state != CHAPTER_ENROLLED)
        memcpy(report->shut_out[report->shut_out_count++], entry->code, CODE_SIZE);
    else
        memcpy(report->waiting[report->waiting_count++], entry->code, CODE_SIZE);
    return OK;
}

enum status erase_report(struct node *node, const uint8_t id[ID_SIZE],
                         struct erase_report *out_report)
{
    const struct feed_mark *mine = feeds_own_mark(node);
    struct store_txn *txn = turn_read(node);
    enum status status;

    memset(out_report, 0, sizeof *out_report);
    if (txn == NULL)
        return node->turn->error;
    if ((status = erased_seq(node, txn, id, &out_report->seq)) != OK)
        return status;
    out_report->history_purged = node->erased->purge_from == 0;
    out_report->forgotten = mine->horizon >= out_report->seq;
    out_report->hq_stated = horizon_hq_stated(node) >= out_report->seq;
    status = find_databases(node, txn, out_report);
    for (size_t i = 0; i < node->roster->count && status == OK; i++)
        status = sort_node(node, txn, &node->roster->list[i]->entry, out_report);
    return status;
}

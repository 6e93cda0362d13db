/* SPDX-License-Identifier: MPL-2.0 */
/* merge_notes.c - Find the changes of "hq_id" in the history, and note those that followed
 * a merge which still holds (applications/relinks.h).
 *
 * An entry has only the version before its change.  So the history is read from its newest
 * entry, and each version is compared with the one that was read before it. */
#include "daemon/applications/relinks.h"
#include "daemon/gate/merges.h"
#include "daemon/members/borrowed.h"
#include "daemon/members/merge.h"
#include "daemon/own/id_table.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/steps.h"
#include "proto/base/array.h"
#include "proto/members/application.h"

#include <stdlib.h>
#include <string.h>

/* One version of a member's link, in history entry `number`. */
struct link_version {
    uint8_t hq_id[ID_SIZE];
    uint64_t hq_version;
    uint64_t number;
};

/* An id table with a version for each entry: list[i] belongs to table.entries[i]. */
struct versions {
    struct id_table table;
    struct link_version *list;
    size_t capacity;
};

struct scan {
    struct node *node;
    uint64_t newest;        /* the number of the newest history entry */
    struct versions oldest; /* member -> the version that was read last */
    /* For each change of a link, newest first: the former record -> the member.  The version
     * has the new record, and the number of the change. */
    struct versions moves;
};

static void versions_done(struct versions *versions)
{
    id_table_done(&versions->table);
    free(versions->list);
}

static void scan_done(struct scan *scan)
{
    versions_done(&scan->oldest);
    versions_done(&scan->moves);
}

static enum status versions_add(struct versions *versions, const uint8_t key[ID_SIZE],
                                const uint8_t id[ID_SIZE], struct link_version version)
{
    const size_t count = versions->table.count;
    struct link_version *list =
        array_grow(versions->list, sizeof *list, count, &versions->capacity, 64);

    if (list == NULL)
        return NO_MEMORY;
    versions->list = list;
    list[count] = version;
    return id_table_add(&versions->table, key, id);
}

static struct link_version *oldest_of(const struct scan *scan, const uint8_t id[ID_SIZE])
{
    const struct id_entry *entry = id_table_next(&scan->oldest.table, id, NULL);

    return entry != NULL ? &scan->oldest.list[entry - scan->oldest.table.entries] : NULL;
}

/* --- reading the history ------------------------------------------------------------------ */

static enum status read_version(struct scan *scan, const uint8_t id[ID_SIZE],
                                const struct slice values[TIERS_ALL], uint64_t number)
{
    struct link_version *later = oldest_of(scan, id);
    struct link_version version = { .hq_version = application_version(values[TIER_HQ]),
                                    .number = number };

    if (!uuid_parse(history_text(values, HQ_ID_FIELD), version.hq_id))
        return OK;
    enum status status =
        borrowed_note_earlier(scan->node, id, version.hq_id, version.hq_version, number);

    if (status != OK)
        return status;
    if (later == NULL)
        return versions_add(&scan->oldest, id, id, version);
    later->number = number;
    if (memcmp(later->hq_id, version.hq_id, ID_SIZE) != 0)
        status = versions_add(&scan->moves, version.hq_id, id, *later);
    *later = version;
    return status;
}

static enum status read_entry(void *context, uint64_t number, uint64_t time_s,
                              struct slice value)
{
    struct scan *scan = context;
    struct slice present[TIERS_ALL];
    struct history_entry entry;
    enum status status = OK;

    (void)time_s;
    if (memmem(value.data, value.size, HQ_LINK_FIELD, sizeof HQ_LINK_FIELD - 1) == NULL ||
        !history_read(value, &entry) || !history_holds_member(&entry))
        return OK;
    if (oldest_of(scan, entry.id) == NULL &&
        typed_records_get_member(scan->node, entry.id, present))
        status = read_version(scan, entry.id, present, scan->newest + 1);
    return status == OK ? read_version(scan, entry.id, entry.before, number) : status;
}

/* --- choosing the moves ------------------------------------------------------------------- */

/* Check whether a later move leaves the same record, which shows that HQ has undone the merge
 * of this move. */
static bool is_outdated(const struct id_table *moves, const struct id_entry *move)
{
    for (const struct id_entry *other = NULL; (other = id_table_next(moves, move->key, other));)
        if (other < move)
            return true;
    return false;
}

/* Check whether the member had left the record `to` before, and so has only come back to it. */
static bool is_return(const struct id_table *moves, const struct id_entry *move,
                      const uint8_t to[ID_SIZE])
{
    for (const struct id_entry *other = NULL; (other = id_table_next(moves, to, other));)
        if (other > move && memcmp(other->id, move->id, ID_SIZE) == 0)
            return true;
    return false;
}

/* Return NOT_FOUND unless HQ's record `former` is merged into `kept`, perhaps via others. */
static enum status find_merged(struct node *node, const uint8_t former[ID_SIZE],
                               const uint8_t kept[ID_SIZE])
{
    const struct trail_stop record = trail_at("hq", kept);
    struct merged_records merged = { .count = 0 };
    const enum status status = merges_collect(node, &record, &merged);

    for (size_t i = 0; i < merged.count && status == OK; i++)
        if (memcmp(merged.list[i].member, former, ID_SIZE) == 0)
            return OK;
    return status == OK ? NOT_FOUND : status;
}

/* Lower *bulk to the newest bulk change that had begun before history entry `number`, or that
 * is too old to be undone. */
static enum status rewind_bulk(struct node *node, uint64_t number, uint64_t *bulk)
{
    struct import found;
    enum status status;

    while ((status = imports_bulk_before(node, *bulk + 1, &found)) == OK &&
           (found.first == 0 || found.first > number))
        --*bulk;
    return status == NOT_FOUND ? OK : status;
}

/* HQ's merge gives the kept record the other person's application.  An older version could add
 * an applicant for it, and then merge the two members.  That applicant must not come back, so
 * raise *bulk past the chapter's merge, if there is one. */
static enum status skip_applicant(const struct scan *scan, const struct id_entry *move,
                                  const uint8_t kept[ID_SIZE], uint64_t *bulk)
{
    struct node *node = scan->node;
    const struct trail_stop former = trail_at("hq", move->key);
    uint8_t applicant[ID_SIZE];
    uint8_t member[ID_SIZE];
    struct import merge;
    enum status status;

    application_member_id(kept, node->self->code, applicant);
    const struct link_version *first = oldest_of(scan, applicant);

    if (first == NULL || first->hq_version < merges_seq(node, &former) ||
        merges_kept(node, applicant, member) != OK || memcmp(member, move->id, ID_SIZE) != 0)
        return OK;
    if ((status = merge_find(node, applicant, *bulk, &merge)) != OK)
        return status == NOT_FOUND ? OK : status;
    *bulk = merge.number;
    return borrowed_note(node, applicant, kept, first->number);
}

/* `bulk` is the newest bulk change before the move. */
static enum status note_move(const struct scan *scan, const struct id_entry *move,
                             const struct link_version *to, uint64_t bulk)
{
    const struct id_table *moves = &scan->moves.table;
    enum status status;

    if (is_outdated(moves, move) || is_return(moves, move, to->hq_id))
        return OK;
    if ((status = find_merged(scan->node, move->key, to->hq_id)) != OK ||
        (status = skip_applicant(scan, move, to->hq_id, &bulk)) != OK)
        return status == NOT_FOUND ? OK : status;
    return relinks_note_earlier(scan->node, to->number, bulk, to->hq_id);
}

static enum status note_moves(const struct scan *scan)
{
    const struct versions *moves = &scan->moves;
    uint64_t bulk = 0;
    enum status status = store_get_meta_uint(&scan->node->turn->txn, META_BULKS, &bulk);

    for (uint32_t i = 0; i < moves->table.count && status == OK; i++)
        if ((status = rewind_bulk(scan->node, moves->list[i].number, &bulk)) == OK)
            status = note_move(scan, &moves->table.entries[i], &moves->list[i], bulk);
    return status;
}

enum status upgrade_merge_notes(struct node *node)
{
    CLEANUP(scan_done) struct scan scan = { .node = node };

    if (node->self->is_hq)
        return OK;
    enum status status = store_last_history(&node->turn->txn, &scan.newest);

    if (status == OK)
        status = store_scan_history(&node->turn->txn, UINT64_MAX, read_entry, &scan);
    return status == OK ? note_moves(&scan) : status;
}

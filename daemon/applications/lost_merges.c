/* SPDX-License-Identifier: MPL-2.0 */
/* lost_merges.c - Find the published notes of the members whom a recovery has fetched back or
 * merged away. */
#include "daemon/applications/lost_merges.h"
#include "daemon/applications/link_write.h"
#include "daemon/applications/relinks.h"
#include "daemon/gate/merges.h"
#include "daemon/members/borrowed.h"
#include "daemon/members/merge.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/application.h"

#include <string.h>

/* Make the note of the member's move to HQ's record, and those of the moves before it. */
static enum status recover_notes(struct node *node, const uint8_t id[ID_SIZE],
                                 const uint8_t record[ID_SIZE], bool has_kept_layer)
{
    uint8_t hq_id[ID_SIZE];
    struct relink note;
    enum status status = OK;

    memcpy(hq_id, record, ID_SIZE);
    for (int i = 0; i < MERGES_MAX && status == OK; i++) {
        if ((status = relinks_read_published(node, id, hq_id, &note)) != OK)
            break;
        note.has_kept_layer = has_kept_layer;
        memcpy(hq_id, note.former, ID_SIZE);
        status = relinks_note_recovered(node, &note);
    }
    return status == NOT_FOUND ? OK : status;
}

/* A member who was merged away comes back with the backup's layer. */
static enum status recover_merge(struct node *node, const struct change *departure)
{
    struct merge_facts facts;
    struct trail_stop later;
    uint8_t other[ID_SIZE];
    enum status status;

    if (!trail_read_departure(departure, other, &later))
        return OK;
    if ((status = merge_facts_read(node, other, &facts)) != OK)
        return status == NOT_FOUND ? OK : status;
    return recover_notes(node, other, facts.hq_id, false);
}

static enum status recover_member(struct node *node, const struct change *member)
{
    uint8_t hq_id[ID_SIZE];
    enum status status;

    if (!(member->tiers & TIERS_HQ) ||
        !uuid_parse(mp_map_text(member->value[TIER_HQ], HQ_ID_FIELD), hq_id))
        return OK;
    if ((status = recover_notes(node, member->id, hq_id, true)) != OK)
        return status;
    return borrowed_note_recovered(node, member->id, hq_id);
}

/* If the backup has a merge whose member is back, the chapter has followed HQ's undo since.
 * But the private fields are as the merge left them. */
static enum status finish_lost_undos(struct node *node)
{
    struct import bulk = { .number = UINT64_MAX };
    struct history_entry removal;
    enum status status;

    while ((status = imports_bulk_before(node, bulk.number, &bulk)) == OK) {
        if (bulk.action != BULK_MERGE || bulk.undone_from != 0 ||
            strcmp(bulk.who, HISTORY_BY_HQ) != 0 ||
            merge_removal(&node->turn->txn, &bulk, &removal) != OK)
            continue;
        const struct trail_stop other = trail_here(node, removal.id);
        bool is_back = false;

        if ((status = trail_is_member(node, &other, &is_back)) == OK && is_back)
            status = link_may_write(node) ? merge_undo_private(node, &bulk) : REFUSED;
        if (status != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

enum status lost_merges_recover(struct node *node)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    CLEANUP(rows_close) struct rows *rows = NULL;
    struct change row;
    uint64_t first = 0;
    enum status status;

    if (turn_read(node) == NULL)
        return node->turn->error;
    status = store_get_meta_uint(&node->turn->txn, META_MERGES_MISSED, &first);
    if (status != OK || first == 0)
        return status;
    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = finish_lost_undos(node)) != OK)
        return status;
    if ((rows = rows_open(node, generation, TIERS_BOTH, first - 1)) == NULL)
        return NO_MEMORY;
    while (status == OK && rows_next(rows, &row))
        if (row.type == RECORD_DEPARTURE)
            status = recover_merge(node, &row);
        else if (row.type == RECORD_MEMBER)
            status = recover_member(node, &row);
    if (status == OK)
        status = rows_status(rows);
    return status == OK ? store_delete_meta(&node->turn->txn, META_MERGES_MISSED) : status;
}

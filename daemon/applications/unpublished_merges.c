/* SPDX-License-Identifier: MPL-2.0 */
/* unpublished_merges.c - Rebuild the facts of each noted merge from the history (R29.17). */
#include "daemon/applications/unpublished_merges.h"
#include "daemon/applications/link_write.h"
#include "daemon/applications/relinks.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/merges.h"
#include "daemon/members/merge.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

/* Publish the facts of the merge that has removed `other`, if it has followed from HQ's. */
static enum status publish_facts(struct node *node, const uint8_t other[ID_SIZE],
                                 uint64_t after_bulk)
{
    struct store_txn *txn = &node->turn->txn;
    struct store_history_entry stored[2];
    struct history_entry removal;
    struct history_entry change;
    struct history_entry marked;
    struct import_mark mark = { .fields = slice_of_text("\x80") };
    struct import bulk;
    uint8_t keep[ID_SIZE];
    enum status status;

    if ((status = merges_kept(node, other, keep)) != OK ||
        (status = merge_find(node, other, after_bulk, &bulk)) != OK ||
        strcmp(bulk.who, HISTORY_BY_HQ) != 0 ||
        (status = merge_removal(txn, &bulk, &removal)) != OK)
        return status == NOT_FOUND ? OK : status;
    /* A merge that has changed nothing in the kept member has only the removal's mark. */
    const bool is_known =
        bulk.last == bulk.first
            ? typed_records_get_member(node, keep, change.before)
            : store_next_history(txn, bulk.last - 2, &stored[0]) == OK &&
                  stored[0].number == bulk.last - 1 && history_read(stored[0].value, &change) &&
                  store_next_history(txn, bulk.last - 1, &stored[1]) == OK &&
                  history_read(stored[1].value, &marked) && import_mark_read(&marked, &mark);

    return is_known ? merge_facts_add(node, &removal, change.before, mark.fields) : OK;
}

static enum status publish_note(struct node *node, const struct relink *note)
{
    const struct trail_stop here = trail_here(node, note->member);
    struct merged_records merged = { .count = 1, .list = { here } };
    enum status status = link_may_write(node) ? relinks_publish(node, note) : REFUSED;

    if (status == OK)
        status = merges_collect(node, &here, &merged);
    for (size_t i = 0; i < merged.count && status == OK; i++)
        status = publish_facts(node, merged.list[i].member, note->bulk);
    return status;
}

enum status unpublished_merges_publish(struct node *node)
{
    char name[META_NAME_SIZE] = "";
    struct slice value;
    struct relink note;
    enum status status = turn_read(node) == NULL ? node->turn->error : OK;

    while (status == OK && (status = store_next_meta(&node->turn->txn, META_RELINKED, name,
                                                     name, &value)) == OK)
        if (relinks_decode(name, value, &note) && !relinks_is_published(node, &note) &&
            !link_facts_person(node, note.former).erased)
            status = publish_note(node, &note);
    return status == NOT_FOUND ? OK : status;
}

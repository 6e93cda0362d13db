/* SPDX-License-Identifier: MPL-2.0 */
/* movers.c - Note a mover's last version at the removal, and earlier ones from the history. */
#include "daemon/gate/movers.h"
#include "daemon/gate/policy.h"
#include "daemon/gate/trail.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/id_table.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/gone.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

static bool has_departed(struct node *node, const uint8_t id[ID_SIZE])
{
    const struct trail_stop here = trail_here(node, id);
    struct trail_stop later;

    return trail_follow(node, RECORD_DEPARTURE, &here, &later) == OK;
}

enum status movers_note(struct node *node, const struct write_op *op)
{
    const struct write_scratch *scratch = &node->batch->scratch;
    const struct slice given[TIERS_ALL] = { op->fields };
    const bool transfers = policy_of(op)->mover == MOVER_ARRIVES;

    if (op->source == FROM_ERASURE || fields_is_present(scratch) != op->remove)
        return OK;
    if (!op->remove)
        return policy_of(op)->mover == MOVER_CHECKED || transfers
                   ? gone_forget(node, op->id, given)
                   : OK;
    if (!transfers && op->recovered == NULL && !has_departed(node, op->id))
        return gone_forget(node, op->id, scratch->old);
    struct chapter_view room;
    const struct slice *own = history_chapter_view(scratch->old, &room);
    /* The chapter's list has its own name and address for a linked member. */
    const bool is_listed = own != scratch->old && history_text(own, "name").size != 0;
    enum status status = gone_note(node, op->id, scratch->old, transfers);

    if (status == OK && is_listed)
        status = gone_note(node, op->id, own, transfers);
    return status == OK ? store_delete_meta(&node->turn->txn, META_GONE_READ) : status;
}

/* The numbers of two history entries of a member, in the place of an id in the table. */
struct version {
    uint64_t entry;
    uint64_t last; /* the member's latest one */
};
_Static_assert(sizeof(struct version) == ID_SIZE, "struct version");

struct search {
    struct node *node;
    struct id_table *versions; /* member -> struct version */
};

/* The history of a restored copy may lack the removal. */
static bool may_be_of_mover(struct node *node, const struct history_entry *entry)
{
    return history_is_removal(entry) || slice_is_text(entry->who, HISTORY_BY_TRANSFER) ||
           (feeds_own_mark(node)->epoch > 1 && slice_is_text(entry->op, "edit") &&
            has_departed(node, entry->id));
}

static enum status collect(void *context, uint64_t number, uint64_t time_s, struct slice value)
{
    const struct search *search = context;
    struct version version = { .last = number };
    struct history_entry entry;

    (void)time_s;
    if (!history_read_head(value, &entry))
        return OK;
    const struct id_entry *later = id_table_next(search->versions, entry.id, NULL);

    if (later != NULL)
        memcpy(&version, later->id, sizeof version);
    else if (!may_be_of_mover(search->node, &entry))
        return OK;
    version.entry = number;
    return id_table_add(search->versions, entry.id, (const uint8_t *)&version);
}

static bool read_entry(struct node *node, uint64_t number, struct store_history_entry *stored,
                       struct history_entry *out_entry)
{
    return store_next_history(&node->turn->txn, number - 1, stored) == OK &&
           history_read(stored->value, out_entry) && history_holds_member(out_entry);
}

static enum status note_version(struct node *node, struct version version)
{
    struct store_history_entry stored;
    struct history_entry entry;
    struct change member;

    if (!read_entry(node, version.last, &stored, &entry) ||
        typed_records_get(node, node->feeds->own, RECORD_MEMBER, entry.id, &member))
        return OK;
    const bool released =
        history_is_removal(&entry) && slice_is_text(entry.who, HISTORY_BY_TRANSFER);

    if (!released && !has_departed(node, entry.id))
        return OK;
    if (version.entry == version.last)
        return gone_note(node, entry.id, entry.before, released);
    const struct fingerprint last = fingerprint_of(node, entry.before);

    if (!read_entry(node, version.entry, &stored, &entry))
        return OK;
    const struct fingerprint earlier = fingerprint_of(node, entry.before);

    /* An edit may have given the record to another person. */
    if (earlier.keys[FINGERPRINT_NAME] != last.keys[FINGERPRINT_NAME] &&
        earlier.keys[FINGERPRINT_FIRST_WORD] != last.keys[FINGERPRINT_FIRST_WORD])
        return OK;
    return gone_note(node, entry.id, entry.before, false);
}

enum status movers_read_history(struct node *node)
{
    CLEANUP(id_table_done) struct id_table versions = { 0 };
    struct store_txn *txn = &node->turn->txn;
    const uint64_t epoch = feeds_own_mark(node)->epoch;
    uint64_t done = 0;
    enum status status = store_get_meta_uint(txn, META_GONE_READ, &done);

    if (status != OK || done == epoch)
        return status;
    status = store_scan_history(txn, UINT64_MAX, collect, &(struct search){ node, &versions });
    /* Begin with the oldest, so that the last version has the last word. */
    for (uint32_t left = versions.count; left > 0 && status == OK; left--) {
        struct version version;

        memcpy(&version, versions.entries[left - 1].id, sizeof version);
        status = note_version(node, version);
    }
    return status == OK ? store_put_meta_uint(txn, META_GONE_READ, epoch) : status;
}

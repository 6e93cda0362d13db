/* SPDX-License-Identifier: MPL-2.0 */
/* undo_removal.c - Find a member's removal in the history, and write their fields again. */
#include "daemon/members/undo_removal.h"
#include "daemon/gate/gate.h"
#include "daemon/own/batch.h"
#include "daemon/records/erased.h"
#include "daemon/records/expiry.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>

struct removal_search {
    const uint8_t *id;
    struct expiry_limit limit;
    uint8_t *buffer;
    struct slice found;
};

struct removal {
    bool by_transfer; /* the removal must have been a transfer */
    struct history_entry entry;
    uint8_t bytes[HISTORY_ENTRY_SIZE_MAX];
    uint8_t fields[TIERS_ALL * RECORD_SIZE_MAX];
};

bool undo_removal_is_recent(struct node *node, uint64_t time_s)
{
    const struct expiry_limit limit = expiry_limit_of(node, UNDO_DAYS);

    return !expiry_is_due(&limit, time_s);
}

/* Only the member's newest version may come back.  If no removal holds it, the member was
 * removed after the backup that this node was restored from. */
static enum status find_removal(void *context, uint64_t number, uint64_t time_s,
                                struct slice value)
{
    struct removal_search *search = context;
    struct history_entry entry;

    (void)number;
    if (expiry_is_due(&search->limit, time_s))
        return AGAIN;
    if (!history_read_head(value, &entry) || memcmp(entry.id, search->id, ID_SIZE) != 0 ||
        !history_read(value, &entry) || !history_tells_of_member(&entry))
        return OK;
    if (history_is_removal(&entry)) {
        ASSERT(value.size <= HISTORY_ENTRY_SIZE_MAX);
        search->found = slice_of(memcpy(search->buffer, value.data, value.size), value.size);
    }
    return AGAIN;
}

enum status undo_find_removal(struct node *node, const uint8_t id[ID_SIZE], uint8_t *buffer,
                              struct history_entry *out)
{
    struct removal_search search = { .id = id, .limit = expiry_limit_of(node, UNDO_DAYS) };

    search.buffer = buffer;
    const enum status status =
        store_scan_history(&node->turn->txn, UINT64_MAX, find_removal, &search);

    if (status != OK || search.found.size == 0)
        return status == OK ? NOT_FOUND : status;
    return history_read(search.found, out) ? OK : STORE_DAMAGED;
}

static enum status put_member_back(struct node *node, struct removal *removal, const char *who,
                                   struct write_result *out_result)
{
    const struct history_entry *entry = &removal->entry;
    struct write_op op =
        write_op_put(removal->by_transfer ? FROM_REFILL : FROM_UNDO, entry->id, SLICE_NONE);
    struct mp_writer writer;

    mp_writer_init(&writer, removal->fields, sizeof removal->fields);
    if (history_fields(entry->before, &writer) != OK)
        return STORE_DAMAGED;
    if (removal->by_transfer && !history_may_be_release(entry)) {
        out_result->status = REFUSED;
        out_result->error = "that member was removed here after the transfer";
        return OK;
    }
    op.fields = mp_writer_bytes(&writer);
    op.removed_seq = entry->seq;
    (void)mp_map_get_uint(entry->before[TIER_FEDERATION], "updated", &op.present_s);
    op.again = removal->by_transfer;
    return gate_apply(node, &op, who, out_result);
}

/* Refuse early if it is clear, without searching the history, that the member cannot be
 * restored. */
static enum status object(struct node *node, const uint8_t id[ID_SIZE],
                          struct write_result *out_result)
{
    enum erased_how erased = ERASED_NOT;
    enum status status;

    if ((status = batch_open(node)) != OK || (status = write_load(node, id)) != OK ||
        (status = erased_find(node, ERASED_ID, slice_of(id, ID_SIZE), &erased)) != OK)
        return status;
    if (erased != ERASED_NOT)
        out_result->error = "that member was erased permanently and cannot be restored";
    else if (node->batch->scratch.exists && !node->batch->scratch.removed)
        out_result->error = "that member has not been removed";
    if (out_result->error != NULL) {
        out_result->status = REFUSED;
        out_result->refusal =
            erased != ERASED_NOT ? REFUSAL("erased") : REFUSAL("already-done");
    }
    return OK;
}

static enum status restore(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                           bool by_transfer, struct write_result *out_result)
{
    struct removal *removal;
    enum status status;

    memset(out_result, 0, sizeof *out_result);
    if ((status = object(node, id, out_result)) != OK || out_result->status != OK)
        return turn_check(node, status);
    if ((removal = calloc(1, sizeof *removal)) == NULL)
        return turn_check(node, NO_MEMORY);
    removal->by_transfer = by_transfer;
    if ((status = undo_find_removal(node, id, removal->bytes, &removal->entry)) == OK) {
        status = put_member_back(node, removal, who, out_result);
    } else if (status == NOT_FOUND) {
        status = OK;
        out_result->status = NOT_FOUND;
        out_result->refusal = REFUSAL("too-old");
        out_result->error =
            "this node holds no recent removal of a member with that id. A member can be "
            "restored for 30 days, and only while the history is kept (history_days).";
    }
    free(removal);
    return turn_check(node, status);
}

enum status undo_removal(struct node *node, const uint8_t id[ID_SIZE], const char *who,
                         struct write_result *out_result)
{
    return restore(node, id, who, false, out_result);
}

enum status undo_transfer(struct node *node, const uint8_t id[ID_SIZE],
                          struct write_result *out_result)
{
    return restore(node, id, HISTORY_BY_TRANSFER, true, out_result);
}

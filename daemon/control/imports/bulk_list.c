/* SPDX-License-Identifier: MPL-2.0 */
/* bulk_list.c - Handle "bulk.begin", "bulk.limits" and "bulk.list". */
#include "daemon/control/commands.h"
#include "daemon/control/form.h"
#include "daemon/control/listing.h"
#include "daemon/control/newest_first.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/io/store.h"
#include "daemon/members/imports.h"
#include "daemon/members/merge.h"
#include "daemon/own/merges.h"
#include "daemon/records/erased.h"
#include "daemon/records/removals.h"
#include "daemon/transfers/transfer_view.h"
#include "proto/text_key.h"

enum status control_bulk_begin(struct request *request, struct mp_writer *writer)
{
    const struct slice subject = text_trim(ARGUMENT(request, name)->text);
    enum bulk_action action = BULK_RENEW;
    char who[IMPORT_WHO_SIZE];
    struct import record;
    enum status status;

    while (action < BULK_ACTION_COUNT &&
           !slice_is_text(ARGUMENT(request, kind)->text, bulk_action_name(action)))
        action++;
    if (action >= BULK_MERGE)
        return form_wrong(request, "kind", "must be renew, tag, untag, remove or transfer");
    if (subject.size >= IMPORT_FILE_SIZE ||
        (subject.size != 0 && memchr(subject.data, '\0', subject.size) != NULL))
        return form_wrong(request, "name", "must be a short text");
    if ((status = server_may_write(request)) != OK)
        return status;
    request_name_writer(request, who, sizeof who);
    if ((status = imports_begin_bulk(request->node, who, action, subject, &record)) != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "bulk", record.number);
    value_write_key_time(writer, "time", record.time_s);
    mp_map_end(writer, map);
    return OK;
}

enum status control_bulk_limits(struct request *request, struct mp_writer *writer)
{
    const uint64_t count = ARGUMENT(request, count)->number;

    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "days", history_undo_days(request->node));
    mp_write_key_bool(writer, "needs_confirm",
                      count > UINT32_MAX ||
                          (count != 0 && removals_need_confirm(request->node, count)));
    mp_map_end(writer, map);
    return OK;
}

/* --- the list ----------------------------------------------------------------------------- */

/* Get the name of the member of a bulk change's first mark.  It is empty after an erasure. */
static struct slice first_name(struct node *node, struct store_txn *txn,
                               const struct import *record)
{
    const uint64_t number = record->first - (record->action != BULK_TRANSFER);
    enum erased_how erased = ERASED_NOT;
    struct store_history_entry stored;
    struct history_entry entry;
    struct slice values[TIERS_ALL];

    if (store_next_history(txn, number - 1, &stored) != OK || stored.number != number ||
        !history_read(stored.value, &entry) ||
        erased_find(node, ERASED_ID, slice_of(entry.id, ID_SIZE), &erased) != OK ||
        erased != ERASED_NOT)
        return SLICE_NONE;
    return history_text(
        typed_records_get_member(node, entry.id, values) ? values : entry.before, "name");
}

static void write_bulk(struct node *node, struct store_txn *txn, const struct import *record,
                       struct mp_writer *writer)
{
    const bool is_merge = record->action == BULK_MERGE;
    const uint64_t members = is_merge ? 1 : record->changed + record->removed;
    struct history_entry other;
    uint8_t keep[ID_SIZE];
    const bool linked = is_merge && record->undone_from == 0 &&
                        merge_removal(txn, record, &other) == OK &&
                        merges_kept(node, other.id, keep) == OK;

    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "bulk", record->number);
    if (linked)
        value_write_key_uuid(writer, "keep", keep);
    mp_write_key_text(writer, "kind", bulk_action_name(record->action));
    value_write_key_text(writer, "member_name",
                         members == 1 ? first_name(node, txn, record) : SLICE_NONE);
    mp_write_key_uint(writer, "members", members);
    value_write_key_text(writer, "name", slice_of_text(record->file));
    if (linked)
        value_write_key_uuid(writer, "other", other.id);
    mp_write_key_text(writer, "state",
                      record->undone_from == 0             ? "done"
                      : record->undone_from == BULK_UNDONE ? "undone"
                                                           : "partly-undone");
    value_write_key_time(writer, "time", record->time_s);
    mp_write_key_text(writer, "who", record->who);
    mp_map_end(writer, map);
}

enum status control_bulk_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing listing = { 0 };
    struct newest_first page;
    struct import record;
    struct store_txn *txn = NULL;
    bool more = false;
    enum status status;

    if ((status = newest_first_read(request, &page)) != OK ||
        (status = request_read(request, &txn)) != OK)
        return status;
    listing_init(&listing);
    while (!more && (status = imports_bulk_before(request->node, page.before, &record)) == OK) {
        const bool listed = record.action != BULK_UNDO && record.first != 0;

        more =
            listed && (listing.count == page.limit || listing.items.size >= CONTROL_PAGE_SIZE);
        if (!more)
            page.before = record.number;
        if (!more && listed)
            write_bulk(request->node, txn, &record, listing_add(&listing));
    }
    if (status != OK && status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    listing_write(writer, "changes", &listing);
    if (more)
        newest_first_write_cursor(writer, &page);
    mp_write_key_uint(writer, "days", history_undo_days(request->node));
    mp_map_end(writer, map);
    return OK;
}

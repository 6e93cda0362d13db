/* SPDX-License-Identifier: MPL-2.0 */
/* bulk.c - Read a request's ids and its bulk change, and write its results. */
#include "daemon/control/imports/bulk.h"
#include "chapterd/control.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/io/store.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/turn.h"

#include <inttypes.h>

#define LISTED_NAME_MAX 1024 /* a longer name is left out, so that every reply fits */

enum status bulk_ids_open(struct request *request, struct bulk_ids *out_ids)
{
    uint8_t id[ID_SIZE];
    struct mp_reader check;
    bool valid;

    mp_reader_init_validated(&out_ids->reader, ARGUMENT(request, ids)->text);
    out_ids->left = mp_read_array(&out_ids->reader, CONTROL_RENEWALS_MAX);
    check = out_ids->reader;
    valid = check.status == OK;
    for (size_t i = 0; i < out_ids->left && valid; i++)
        valid = uuid_parse(mp_read_str(&check, UUID_TEXT_SIZE), id);
    return valid ? OK
                 : request_error(request, USAGE, "send longer lists in several requests",
                                 "\"ids\" must be a list of at most %d UUIDs",
                                 CONTROL_RENEWALS_MAX);
}

void bulk_ids_next(struct bulk_ids *ids, uint8_t out_id[ID_SIZE])
{
    const bool valid = uuid_parse(mp_read_str(&ids->reader, UUID_TEXT_SIZE), out_id);

    ASSERT(valid && ids->left != 0);
    ids->left--;
}

enum status bulk_check_time(struct request *request, const struct import *record)
{
    const struct argument *time = ARGUMENT(request, time);

    if (!time->given || time->number == record->time_s)
        return OK;
    return request_refuse(
        request, REFUSAL("number-reused"), NOT_FOUND, "list the changes again",
        "number %" PRIu64 " now belongs to a change made at another time", record->number);
}

enum status bulk_get(struct request *request, struct import *out_record)
{
    const uint64_t number = ARGUMENT(request, bulk)->number;
    struct store_txn *txn = NULL;
    enum status status = request_read(request, &txn);

    if (status != OK)
        return status;
    status = imports_get_bulk(txn, number, out_record);
    if (status == NOT_FOUND || (status == OK && (out_record->action == BULK_UNDO ||
                                                 import_is_too_old(request->node, out_record))))
        return request_refuse(
            request, REFUSAL("bulk-expired"), NOT_FOUND, "edit the members instead",
            "there is no bulk change %" PRIu64 ". Changes can be undone for %u days.", number,
            history_undo_days(request->node));
    return status == OK ? bulk_check_time(request, out_record)
                        : request_store_error(request, status);
}

/* Check whether a bulk change was begun but is already forgotten, as with history_days = 0. */
static bool is_forgotten(struct request *request)
{
    const uint64_t number = ARGUMENT(request, bulk)->number;
    struct store_txn *txn = turn_read(request->node);
    struct import record;
    uint64_t newest = 0;

    if (txn == NULL || store_get_meta_uint(txn, META_BULKS, &newest) != OK || number == 0 ||
        number > newest)
        return false;
    const enum status status = imports_get_bulk(txn, number, &record);

    return status == NOT_FOUND || (status == OK && import_is_too_old(request->node, &record));
}

enum status bulk_open(struct request *request, enum bulk_action action, struct slice subject,
                      struct bulk *out_bulk)
{
    struct import *record = &out_bulk->record;
    enum status status = server_may_write(request);

    record->number = 0;
    request_name_writer(request, out_bulk->who, sizeof out_bulk->who);
    if (status != OK || !ARGUMENT(request, bulk)->given || is_forgotten(request) ||
        (status = bulk_get(request, record)) != OK)
        return status;
    if (record->action != action ||
        (action != BULK_EDIT && !slice_is_text(subject, record->file)))
        return request_error(request, USAGE, "begin a new bulk change",
                             "that bulk change was begun for a different action");
    if (record->undone_by != 0)
        return request_refuse(request, REFUSAL("bulk-undone"), REFUSED,
                              "begin a new bulk change", "that bulk change has been undone");
    return OK;
}

struct import *bulk_record(struct bulk *bulk)
{
    return bulk->record.number == 0 ? NULL : &bulk->record;
}

enum status bulk_close(struct request *request, const struct bulk *bulk)
{
    return bulk->record.number == 0 ? OK : imports_put(request->node, &bulk->record);
}

enum status bulk_last_version(struct node *node, struct store_txn *txn,
                              struct later_removals *removals, const uint8_t id[ID_SIZE],
                              struct history_entry *out_entry)
{
    struct store_history_entry stored;
    uint64_t number;
    enum status status;

    if (typed_records_get_member(node, id, out_entry->before))
        return OK;
    if ((status = later_removals_find(removals, txn, id, &number)) != OK ||
        (status = store_next_history(txn, number - 1, &stored)) != OK)
        return status;
    return history_read(stored.value, out_entry) ? OK : STORE_DAMAGED;
}

void bulk_write_name(struct node *node, struct mp_writer *writer, const uint8_t id[ID_SIZE])
{
    struct slice values[TIERS_ALL];
    const struct slice name =
        typed_records_get_member(node, id, values) ? history_text(values, "name") : SLICE_NONE;

    value_write_key_text(writer, "name", name.size <= LISTED_NAME_MAX ? name : SLICE_NONE);
}

void bulk_write_failure(struct node *node, struct mp_writer *writer, const uint8_t id[ID_SIZE],
                        struct refusal refusal, enum status status, const char *error)
{
    const struct refusal_copy copy = refusal_copy_of(refusal);

    const size_t map = mp_map_begin(writer);
    refusal_write_cause(writer, &copy);
    mp_write_key_text(writer, "code", status_name(status));
    mp_write_key_text(writer, "error", error);
    refusal_write_field(writer, &copy);
    value_write_key_uuid(writer, "id", id);
    bulk_write_name(node, writer, id);
    mp_write_key_bool(writer, "ok", false);
    refusal_write_values(writer, &copy);
    mp_map_end(writer, map);
}

void bulk_write_refusal(struct node *node, struct mp_writer *writer, const uint8_t id[ID_SIZE],
                        const struct write_result *result)
{
    bulk_write_failure(node, writer, id, fields_refusal(result), result->status,
                       result->error != NULL ? result->error : status_text(result->status));
}

/* SPDX-License-Identifier: MPL-2.0 */
/* imports.c - Handle "import.lock", "import.begin", "import.limits", "import.list" and
 * "members.restore". */
#include "daemon/members/imports.h"
#include "daemon/control/commands.h"
#include "daemon/control/members/consequences.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/gate/import_lock.h"
#include "daemon/gate/numbers.h"
#include "daemon/members/maps.h"
#include "daemon/members/undo_removal.h"
#include "daemon/own/write.h"
#include "daemon/records/erased.h"
#include "daemon/records/gone.h"
#include "daemon/transfers/transfers.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

enum status control_import_lock(struct request *request, struct mp_writer *writer)
{
    const uint64_t plan = import_lock_take(request->node, request->link);

    const size_t map = mp_map_begin(writer);
    value_write_key_uint_if(writer, "plan", plan != 0, plan);
    mp_map_end(writer, map);
    return OK;
}

enum status control_import_begin(struct request *request, struct mp_writer *writer)
{
    struct import import;
    char who[IMPORT_WHO_SIZE];
    enum status status;

    /* The import may hold only unsubscriptions.  "members.apply" checks its changes. */
    if ((status = server_may_write_for(request, SIGNING_UNSUBSCRIPTION)) != OK)
        return status;
    request_name_writer(request, who, sizeof who);
    status = imports_begin(request->node, who, ARGUMENT(request, file)->text, 0, &import);
    if (status != OK || (status = maps_note_import(request->node, import.number)) != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "import", import.number);
    mp_map_end(writer, map);
    return OK;
}

static void write_limits(struct node *node, const struct write_usage *usage,
                         struct mp_writer *writer)
{
    const struct write_usage room = write_room(node, usage);
    const bool transfers = transfers_ever(node);
    const bool any_gone = node->erased->any || transfers || gone_any(node);
    const size_t watched = any_gone ? ERASED_TRAIT_COUNT : 0;

    mp_write_key_uint(writer, "additions", room.records);
    mp_write_key_uint(writer, "bytes",
                      room.bytes[TIER_FEDERATION] < room.bytes[TIER_HQ]
                          ? room.bytes[TIER_FEDERATION]
                          : room.bytes[TIER_HQ]);
    /* Leave space for the fields that the daemon adds. */
    mp_write_key_uint(writer, "member_bytes", RECORD_SIZE_MAX - 256);
    mp_write_key_uint(writer, "member_fields", RECORD_FIELDS_MAX - 8);
    mp_write_key_bool(writer, "transfers", transfers);
    mp_write_text(writer, "watched");
    mp_write_array(writer, watched);
    for (size_t i = 0; i < watched; i++)
        mp_write_text(writer, erased_traits[i].field);
}

enum status control_import_limits(struct request *request, struct mp_writer *writer)
{
    struct write_usage usage;
    const char *error;
    const char *remedy;
    const enum status status = write_usage(request->node, &usage);

    if (status != OK)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    if (signing_ready(request->node, &error, &remedy) == OK)
        write_limits(request->node, &usage, writer);
    mp_map_end(writer, map);
    return OK;
}

/* --- listing ------------------------------------------------------------------------------ */

static void write_import(struct mp_writer *writer, const struct import *import,
                         const char *state)
{
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "added", import->added);
    mp_write_key_uint(writer, "changed", import->changed);
    mp_write_key_text(writer, "file", import->file);
    mp_write_key_uint(writer, "import", import->number);
    mp_write_key_uint(writer, "removed", import->removed);
    mp_write_key_text(writer, "state", state);
    mp_write_text(writer, "time");
    value_write_time(writer, import->time_s);
    value_write_key_uint_if(writer, "undoes", import->undoes != 0, import->undoes);
    value_write_key_uint_if(writer, "undone_by", import->undone_by != 0, import->undone_by);
    mp_write_key_text(writer, "who", import->who);
    mp_map_end(writer, map);
}

enum status control_import_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer list = { 0 };
    struct import import = { .number = UINT64_MAX };
    struct store_txn *txn;
    const char *state = "";
    size_t count = 0;
    enum status status;

    if ((status = request_read(request, &txn)) != OK)
        return status;
    mp_writer_init_heap(&list, CONTROL_SIZE_MAX);
    while ((status = imports_before(request->node, import.number, &import)) == OK &&
           (status = imports_state(txn, &import, &state)) == OK) {
        write_import(&list, &import, state);
        count++;
    }
    if (status != OK && status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "days", history_undo_days(request->node));
    mp_write_text(writer, "imports");
    mp_write_array(writer, count);
    mp_write_part(writer, &list);
    mp_map_end(writer, map);
    return list.status;
}

/* --- restoring ---------------------------------------------------------------------------- */

enum status control_members_restore(struct request *request, struct mp_writer *writer)
{
    struct write_result result;
    char who[IMPORT_WHO_SIZE];
    enum status status;

    if ((status = server_may_write(request)) != OK ||
        (status = server_await_members(request, NUMBERS_KEYS)) != OK)
        return status;
    request_name_writer(request, who, sizeof who);
    request->ops = 1;
    status = undo_removal(request->node, ARGUMENT(request, id)->id, who, &result);
    if (status != OK)
        return status;
    if (result.status != OK)
        return request_refuse(request, fields_refusal(&result), result.status,
                              result.status == NOT_FOUND
                                  ? "chapterctl members list --removed --search TEXT"
                                  : "chapterctl members list --search TEXT",
                              "%s", result.error);
    const size_t map = mp_map_begin(writer);
    value_write_key_uuid(writer, "id", result.id);
    mp_write_key_uint(writer, "seq", result.seq);
    consequences_write_warnings(writer, &result);
    mp_map_end(writer, map);
    return OK;
}

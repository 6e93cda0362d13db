/* SPDX-License-Identifier: MPL-2.0 */
/* list_notes.c - Handle "import.listed" and "import.agreed": note what a list has had. */
#include "daemon/control/commands.h"
#include "daemon/control/imports/bulk.h"
#include "daemon/gate/edit_notes.h"
#include "daemon/gate/origin.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

enum status control_import_listed(struct request *request, struct mp_writer *writer)
{
    struct bulk_ids ids;
    uint8_t id[ID_SIZE];
    enum status status = bulk_ids_open(request, &ids);

    if (status != OK)
        return status;
    struct store_txn *txn = turn_write(request->node);

    if (txn == NULL)
        return request->node->turn->error;
    while (status == OK && ids.left != 0) {
        bulk_ids_next(&ids, id);
        if (origin_is_unlisted(origin_get(txn, id)))
            status = origin_put(txn, id, ORIGIN_LISTED);
    }
    mp_write_map(writer, 0);
    return turn_check(request->node, status);
}

static bool read_agreement(struct mp_reader *reader, struct agreement *out)
{
    mp_read_array_exact(reader, 4);
    const struct slice id = mp_read_str(reader, UUID_TEXT_SIZE);
    const struct slice field = mp_read_str(reader, FIELD_NAME_MAX);

    out->value = mp_read_str(reader, RECORD_SIZE_MAX);
    out->overruled = mp_read_bool(reader);
    return reader->status == OK && uuid_parse(id, out->id) &&
           slice_copy_text(field, out->field, sizeof out->field);
}

static bool are_agreements(struct slice list)
{
    struct agreement agreement;
    struct mp_reader ops;

    mp_reader_init_validated(&ops, list);
    for (size_t left = mp_read_array(&ops, CONTROL_RENEWALS_MAX); left > 0; left--)
        if (!read_agreement(&ops, &agreement))
            return false;
    return ops.status == OK;
}

enum status control_import_agreed(struct request *request, struct mp_writer *writer)
{
    const struct slice list = ARGUMENT(request, ops)->text;
    struct agreement agreement;
    enum status status = OK;
    struct mp_reader ops;

    if (!are_agreements(list))
        return request_error(request, USAGE, "let chapterctl import send this request",
                             "\"ops\" must be a list of at most %d [id, field, text, bool]",
                             CONTROL_RENEWALS_MAX);
    if (turn_write(request->node) == NULL)
        return request->node->turn->error;
    mp_reader_init_validated(&ops, list);
    for (size_t left = mp_read_array(&ops, CONTROL_RENEWALS_MAX);
         left > 0 && status == OK && read_agreement(&ops, &agreement); left--)
        status = edit_notes_agree(request->node, ARGUMENT(request, kind)->text, &agreement);
    mp_write_map(writer, 0);
    return turn_check(request->node, status);
}

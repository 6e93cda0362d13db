/* SPDX-License-Identifier: MPL-2.0 */
/* mirror.c - Handle "mirror.put" and "mirror.get", which tell what a mirrored list decides. */
#include "daemon/control/commands.h"
#include "daemon/control/imports/bulk.h"
#include "daemon/control/listing.h"
#include "daemon/control/values.h"
#include "daemon/gate/mirror_mark.h"
#include "daemon/records/list_source.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"
#include "proto/members/mirrored.h"

/* {expires, name, status}, for a source whose list only an older version has read. */
#define USUAL_FIELDS "\203\247expires\303\244name\303\246status\303"

enum status control_mirror_put(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    struct store_txn *txn = turn_write(node);
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    if ((status = store_put_meta(txn, META_MIRROR_FIELDS, ARGUMENT(request, fields)->text)) ==
        OK)
        status = store_put_meta_uint(txn, META_MIRROR_TIME,
                                     mirror_mark_has_source(node) ? 0 : today_stamp_s(node));
    if (status == OK && node->list_source->every_s == 0)
        status = restored_trust_list(node);
    mp_write_map(writer, 0);
    return turn_check(node, status);
}

/* Write each field with the one value that may still be set here, or with nil. */
static void write_fields(struct mp_writer *writer, struct slice fields, bool unsubscribed,
                         bool suspended)
{
    struct mp_fields field = mp_fields_of(fields, SIZE_MAX, SIZE_MAX);

    mp_write_text(writer, "fields");
    const size_t map = mp_map_begin(writer);
    while (mp_fields_next(&field))
        if (slice_is_text(field.name, "status"))
            mp_write_key_text(writer, "status", suspended ? "active" : "suspended");
        else if (!slice_is_text(field.name, "mail")) {
            mp_write_str(writer, field.name);
            mp_write_nil(writer);
        } else if (unsubscribed)
            mp_write_key_text(writer, "mail", "no");
    mp_map_end(writer, map);
}

enum status control_mirror_get(struct request *request, struct mp_writer *writer)
{
    CLEANUP(later_removals_done) struct later_removals removals = { 0 };
    CLEANUP(listing_done) struct listing listed = { 0 };
    struct slice fields = slice_of_text(USUAL_FIELDS);
    struct node *node = request->node;
    bool unsubscribed = false;
    bool suspended = false;
    struct store_txn *txn;
    struct bulk_ids ids;
    enum status status;

    if ((status = bulk_ids_open(request, &ids)) != OK ||
        (status = request_read(request, &txn)) != OK)
        return status;
    if ((status = store_get_meta(txn, META_MIRROR_FIELDS, &fields)) != OK &&
        status != NOT_FOUND)
        return request_store_error(request, status);
    const bool mirrors = mirror_mark_is_in_force(node);

    listing_init(&listed);
    while (mirrors && ids.left != 0) {
        uint8_t id[ID_SIZE];
        struct history_entry last = { 0 };

        bulk_ids_next(&ids, id);
        if (bulk_last_version(node, txn, &removals, id, &last) != OK)
            continue;
        const struct slice mark = history_text(last.before, mirror_mark_field(node));

        /* A first list also removes members who have no mark yet. */
        if (mark.size != 0 || slice_is_text(last.who, SOURCE_AUTHOR))
            value_write_uuid(listing_add(&listed), id);
        unsubscribed |= slice_is_text(mark, MIRRORED_NO_MAIL);
        suspended |= slice_is_text(history_text(last.before, "status"), "suspended");
    }
    mp_write_map(writer, 1 + mirrors);
    if (mirrors)
        write_fields(writer, fields, unsubscribed, suspended);
    listing_write(writer, "ids", &listed);
    return OK;
}

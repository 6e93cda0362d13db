/* SPDX-License-Identifier: MPL-2.0 */
/* select.c - Handle "members.select": return many members by their ids, in the given order. */
#include "daemon/control/commands.h"
#include "daemon/control/imports/bulk.h"
#include "daemon/control/listing.h"
#include "daemon/control/members/members.h"
#include "daemon/control/members/record.h"
#include "daemon/io/store.h"

static enum status write_member(struct node *node, struct store_txn *txn,
                                const uint8_t id[ID_SIZE], struct mp_writer *writer)
{
    const struct node_feed *feed = NULL;
    struct store_row row = { .tiers = 0 };
    struct record_view view;
    struct change change;
    enum status status = members_look_up(node, txn, id, false, &feed, &row);

    if (status == NOT_FOUND) {
        mp_write_nil(writer);
        return OK;
    }
    if (status != OK)
        return status;
    members_row_as_change(&row, &change);
    if ((status = record_view_init(&view, node, feed, txn, &change, true)) == OK)
        record_view_write_member(&view, writer);
    return status;
}

enum status control_members_select(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing members = { 0 };
    struct store_txn *txn = NULL;
    struct bulk_ids ids;
    enum status status;

    if ((status = bulk_ids_open(request, &ids)) != OK ||
        (status = request_read(request, &txn)) != OK)
        return status;
    listing_init(&members);
    while (ids.left != 0 && members.items.size < CONTROL_PAGE_SIZE) {
        uint8_t id[ID_SIZE];

        bulk_ids_next(&ids, id);
        if ((status = write_member(request->node, txn, id, listing_add(&members))) != OK)
            return request_store_error(request, status);
    }
    const size_t map = mp_map_begin(writer);
    listing_write(writer, "members", &members);
    mp_map_end(writer, map);
    return OK;
}

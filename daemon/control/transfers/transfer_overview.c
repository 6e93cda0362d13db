/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_overview.c - Handle "transfers.count" and "transfers.finished".
 *
 * A finished transfer has no record any more.  It is found in the history, as a removal or an
 * addition by a transfer, and the member's trail names the other chapter. */
#include "daemon/control/commands.h"
#include "daemon/control/history/history_index.h"
#include "daemon/control/imports/bulk.h"
#include "daemon/control/listing.h"
#include "daemon/control/newest_first.h"
#include "daemon/control/values.h"
#include "daemon/gate/merges.h"
#include "daemon/gate/trail.h"
#include "daemon/members/undo_removal.h"
#include "daemon/records/erased.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"

/* --- counting ----------------------------------------------------------------------------- */

struct counts {
    uint64_t offered, refused, twice;
    uint64_t others; /* so that the counts change with every step that a list shows */
    uint32_t waiting[ORIGINS_MAX]; /* by the feed of the member's old chapter */
};

static void count_transfer(struct node *node, const struct transfer_view *view,
                           struct counts *counts)
{
    const bool incoming = transfer_view_is_incoming(node, view);

    if (transfer_is_twice(view)) {
        counts->twice++;
    } else if (!incoming && view->old.state == TRANSFER_REFUSED) {
        counts->refused++;
    } else if (!incoming && view->old.state == TRANSFER_OFFERED &&
               view->new.state == TRANSFER_NONE) {
        counts->offered++;
    } else if (!incoming || !transfer_waits(view)) {
        counts->others++;
    } else {
        const uint32_t feed = feeds_find(
            node, view->old.dissolved[0] != '\0' ? view->old.dissolved : view->old.from);

        if (feed != NO_PEER)
            counts->waiting[feed]++;
    }
}

enum status control_transfers_count(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing waiting = { 0 };
    struct node *node = request->node;
    struct transfer_walk walk = transfer_walk_begin(node);
    struct counts counts = { .offered = 0 };
    struct transfer_view view;

    while (transfer_walk_next(&walk, &view))
        count_transfer(node, &view, &counts);
    listing_init(&waiting);
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        if (counts.waiting[feed] == 0)
            continue;
        struct mp_writer *item = listing_add(&waiting);

        mp_write_map(item, 2);
        mp_write_key_text(item, "chapter", node->feeds->list[feed]->replica.feed.origin);
        mp_write_key_uint(item, "count", counts.waiting[feed]);
    }
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "offered", counts.offered);
    mp_write_key_uint(writer, "others", counts.others);
    mp_write_key_uint(writer, "refused", counts.refused);
    mp_write_key_uint(writer, "twice", counts.twice);
    listing_write(writer, "waiting", &waiting);
    mp_map_end(writer, map);
    return OK;
}

/* --- finished transfers ------------------------------------------------------------------- */

struct finished {
    struct node *node;
    struct newest_first page;
    struct history_skips *skips;
    uint64_t previous_s; /* the time of the entry that was visited last */
    size_t visits;
    bool more;
    struct listing listing;
};

static void finished_done(struct finished *finished)
{
    listing_done(&finished->listing);
}

static enum status list_finished(struct finished *finished, const struct history_entry *entry,
                                 uint64_t time_s)
{
    struct node *node = finished->node;
    struct trail_stop here = trail_here(node, entry->id);
    const bool incoming = !history_is_removal(entry);
    enum erased_how erased = ERASED_NOT;
    struct trail_stop other;
    struct mp_writer *writer;
    enum status status =
        trail_follow(node, incoming ? RECORD_ARRIVAL : RECORD_DEPARTURE, &here, &other);

    if (status == OK && incoming) /* HQ only passes on the members of a dissolved chapter */
        (void)trail_find_dissolved(node, &here, &other);
    if (status == OK)
        status = erased_find(node, ERASED_ID, slice_of(entry->id, ID_SIZE), &erased);
    if (status == OK)
        status = merges_resolve(node, here.member);
    if (status != OK || erased != ERASED_NOT)
        return status == NOT_FOUND ? OK : status;
    writer = listing_add(&finished->listing);
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", other.chapter);
    mp_write_key_bool(writer, "incoming", incoming);
    value_write_key_uuid(writer, "member", here.member);
    if (incoming)
        bulk_write_name(node, writer, here.member);
    else
        value_write_key_text(writer, "name", history_text(entry->before, "name"));
    value_write_key_time(writer, "time", time_s);
    mp_map_end(writer, map);
    return OK;
}

static enum status visit(void *context, uint64_t number, uint64_t time_s, struct slice value)
{
    struct finished *finished = context;
    struct history_entry entry;

    if (!undo_removal_is_recent(finished->node, time_s))
        return AGAIN;
    const bool by_transfer = history_read_head(value, &entry) &&
                             slice_is_text(entry.who, HISTORY_BY_TRANSFER) &&
                             (history_is_removal(&entry) || slice_is_text(entry.op, "add"));

    finished->more = finished->visits++ == CONTROL_VISITS_MAX ||
                     (by_transfer && (finished->listing.count == finished->page.limit ||
                                      finished->listing.items.size >= CONTROL_PAGE_SIZE));
    if (finished->more)
        return AGAIN;
    finished->page.before = number;
    /* One entry of each second stays, because its age may end the walk. */
    if (!by_transfer && time_s == finished->previous_s)
        history_skips_add(finished->skips, number);
    finished->previous_s = time_s;
    if (!by_transfer)
        return OK;
    return history_read(value, &entry) ? list_finished(finished, &entry, time_s)
                                       : STORE_DAMAGED;
}

enum status control_transfers_finished(struct request *request, struct mp_writer *writer)
{
    CLEANUP(finished_done) struct finished finished = { .node = request->node };
    struct store_txn *txn = NULL;
    enum status status;

    if ((status = newest_first_read(request, &finished.page)) != OK ||
        (status = request_read(request, &txn)) != OK)
        return status;
    listing_init(&finished.listing);
    finished.skips = history_index_skips(request->node, READER_TRANSFERS);
    status =
        history_skips_scan(finished.skips, txn, NULL, finished.page.before, visit, &finished);
    if (status != OK)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    if (finished.more)
        newest_first_write_cursor(writer, &finished.page);
    listing_write(writer, "transfers", &finished.listing);
    mp_map_end(writer, map);
    return OK;
}

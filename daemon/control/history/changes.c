/* SPDX-License-Identifier: MPL-2.0 */
/* changes.c - Handle "members.changes", with which a program keeps a copy of the members.
 *
 * Unlike "log", this command never leaves a gap.  It also reports edits to fields that stay in
 * the chapter, and fields that reach HQ late.  If a feed's changes cannot be listed any more,
 * for example because an erasure has dropped its tombstones, the command reports a reset and
 * lists the feed's members again.  The client sends its position with each request. */
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/listing.h"
#include "daemon/control/search/lookup.h"
#include "daemon/control/values.h"
#include "daemon/own/history.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>
#include <string.h>

#define SCOPE_KEY "." /* sorts before every chapter code */
#define SCOPE_SIZE (2 * CODE_SIZE + 16)

/* A client's position in one feed.  It is sent as an array of the first six members. */
struct position {
    uint64_t epoch;
    uint64_t seq;     /* the rows up to here have been listed */
    uint64_t base;    /* the client needs no tombstone up to here */
    uint64_t partial; /* HQ: so many of the last sequence numbers were listed without tier hq */
    uint64_t history; /* this node's feed: the last history entry that was examined */
    bool revoked;
    bool known; /* false: the client has nothing of this feed */
};

struct page {
    struct request *request;
    struct node *node;
    struct store_txn *txn;
    uint32_t only; /* NO_PEER: all feeds */
    char scope[SCOPE_SIZE];
    uint64_t limit;
    uint64_t visits;
    bool more;
    struct listing changes;
    struct position positions[ORIGINS_MAX];
};

/* --- the items of the list ---------------------------------------------------------------- */

/* Count one more row to examine.  Return false if the page is full. */
static bool take_room(struct page *page)
{
    page->more = page->changes.count >= page->limit || page->visits++ >= CONTROL_VISITS_MAX ||
                 page->changes.items.size >= CONTROL_PAGE_SIZE;
    return !page->more;
}

/* Add an item.  `change` is NULL for a reset, and `member` is NULL unless it is a put. */
static void add_item(struct page *page, const char *op, const char *chapter,
                     const struct change *change, struct record_view *member)
{
    struct mp_writer *writer = listing_add(&page->changes);
    uint8_t id_hash[ID_SIZE];

    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", chapter);
    if (change != NULL) {
        memcpy(id_hash, change->id, ID_SIZE);
        if (change->type == RECORD_MEMBER) {
            erased_record_id(RECORD_ERASURE, change->id, id_hash);
            value_write_key_uuid(writer, "id", change->id);
        }
        value_write_key_hex(writer, "id_hash", id_hash, ID_SIZE);
    }
    if (member != NULL) {
        mp_write_text(writer, "member");
        record_view_write_member(member, writer);
    }
    mp_write_key_text(writer, "op", op);
    if (member != NULL && member->feed->replica.revoked)
        mp_write_key_bool(writer, "revoked", true);
    mp_map_end(writer, map);
}

static enum status add_row(struct page *page, uint32_t index, const struct change *change)
{
    const struct node_feed *feed = page->node->feeds->list[index];
    const char *chapter = feed->replica.feed.origin;
    struct record_view view;
    enum status status = OK;

    if (change->type == RECORD_ERASURE)
        add_item(page, "erase", chapter, change, NULL);
    if (change->type != RECORD_MEMBER)
        return OK;
    if (value_is_removal(change->value[TIER_FEDERATION])) {
        if (change->seq > page->positions[index].base)
            add_item(page, "remove", chapter, change, NULL);
    } else if ((status = record_view_init(&view, page->node, feed, page->txn, change, true)) ==
               OK) {
        add_item(page, "put", chapter, change, &view);
    }
    return status;
}

/* --- one feed ----------------------------------------------------------------------------- */

/* Return the sequence number up to which the client has dealt with all removals. */
static uint64_t removals_known(const struct position *position)
{
    return position->seq > position->base ? position->seq : position->base;
}

static bool can_continue(const struct page *page, uint32_t index, uint64_t last_history)
{
    const struct feed_mark *mark = feeds_mark(page->node, index, TIER_FEDERATION);
    const struct position *position = &page->positions[index];

    if (index == page->node->feeds->own &&
        (position->history > last_history ||
         history_has_gap_after(page->txn, position->history)))
        return false;
    return position->known && position->epoch == mark->epoch &&
           position->revoked == page->node->feeds->list[index]->replica.revoked &&
           removals_known(position) <= mark->seq && removals_known(position) >= mark->horizon;
}

static void start_again(struct page *page, uint32_t index, uint64_t last_history)
{
    const struct node_feed *feed = page->node->feeds->list[index];
    const struct feed_mark *mark = feeds_mark(page->node, index, TIER_FEDERATION);

    if (removals_known(&page->positions[index]) != 0)
        add_item(page, "reset", feed->replica.feed.origin, NULL, NULL);
    page->positions[index] = (struct position){ .epoch = mark->epoch,
                                                .base = mark->seq,
                                                .history = last_history,
                                                .revoked = feed->replica.revoked,
                                                .known = true };
}

/* An edit to fields that stay in the chapter creates no row, so only the history shows it. */
static enum status list_local_edits(struct page *page, uint32_t index)
{
    struct position *position = &page->positions[index];
    struct store_history_entry stored;
    struct history_entry entry;
    struct found_member member;
    enum status status;

    while ((status = store_next_history(page->txn, position->history, &stored)) == OK &&
           take_room(page)) {
        position->history = stored.number;
        if (!history_read_head(stored.value, &entry) || !slice_is_text(entry.op, "edit"))
            continue;
        status = lookup_by_id(page->node, index, entry.id, &member);
        if (status != OK && status != NOT_FOUND)
            return status;
        if (status == OK &&
            member.change.seq <= position->seq) /* list_rows() lists a later row */
            add_item(page, "put", page->node->self->code, &member.change, &member.view);
    }
    return status == NOT_FOUND ? store_last_history(page->txn, &position->history) : status;
}

static enum status list_rows(struct page *page, uint32_t index)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation =
        page->node->feeds->list[index]->stored.tier[TIER_FEDERATION].generation;
    const uint64_t last = feeds_mark(page->node, index, TIER_FEDERATION)->seq;
    struct position *position = &page->positions[index];
    struct change change;
    enum status status;

    if (generation == 0 || position->seq == last)
        return OK;
    status = store_cursor_open(page->txn, generation, TIERS_BOTH, position->seq, &cursor);
    while (status == OK && (status = store_cursor_next(&cursor, &change)) == OK) {
        if (change.seq > last) /* tier hq is ahead */
            break;
        if (!take_room(page))
            return OK;
        position->seq = change.seq;
        if (change.tiers & TIERS_FEDERATION)
            status = add_row(page, index, &change);
    }
    position->seq = last;
    return status == NOT_FOUND ? OK : status;
}

static enum status list_feed(struct page *page, uint32_t index)
{
    const uint64_t complete = in_sync_fields_up_to(page->node, index);
    const bool own = index == page->node->feeds->own;
    struct position *position = &page->positions[index];
    uint64_t last_history = 0;
    enum status status;

    if (own && (status = store_last_history(page->txn, &last_history)) != OK)
        return status;
    if (!can_continue(page, index, last_history)) {
        if (!take_room(page))
            return OK;
        start_again(page, index, last_history);
    }
    if (own && ((status = list_local_edits(page, index)) != OK || page->more))
        return status;
    if (position->partial != 0 && complete > position->seq - position->partial) {
        /* The names and addresses of members who were already listed have arrived. */
        position->base = removals_known(position);
        position->seq -= position->partial;
    }
    status = list_rows(page, index);
    position->partial = position->seq > complete ? position->seq - complete : 0;
    return status;
}

/* --- positions ---------------------------------------------------------------------------- */

/* A position holds only for one node and one filter, because they decide what was listed. */
static void name_scope(struct page *page)
{
    const struct self *self = page->node->self;
    char federation[2 * 4 + 1];

    hex_format(self->federation, 4, federation);
    (void)snprintf(page->scope, sizeof page->scope, "%s %s %s", federation, self->code,
                   ARGUMENT(page->request, chapter)->code);
}

static void read_position(struct page *page, struct slice key, struct mp_reader *reader)
{
    struct position position = { .known = true };
    char code[CODE_SIZE];
    uint32_t index;

    mp_read_array_exact(reader, 6);
    position.epoch = mp_read_uint(reader, UINT64_MAX);
    position.seq = mp_read_uint(reader, UINT64_MAX);
    position.base = mp_read_uint(reader, UINT64_MAX);
    position.partial = mp_read_uint(reader, position.seq);
    position.history = mp_read_uint(reader, UINT64_MAX);
    position.revoked = mp_read_bool(reader);
    if (!code_valid(key) || !slice_copy_text(key, code, sizeof code))
        mp_fail(reader, INVALID);
    else if ((index = feeds_find(page->node, code)) != NO_PEER)
        page->positions[index] = position;
    else /* this node was restored from before that chapter joined */
        add_item(page, "reset", code, NULL, NULL);
}

static enum status read_after(struct page *page)
{
    const struct argument *after = ARGUMENT(page->request, after);
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    size_t count;

    if (!after->given)
        return OK;
    mp_reader_init(&reader, after->text);
    count = mp_read_map(&reader, ORIGINS_MAX + 1);
    if (!slice_is_text(mp_read_key(&reader, &last), SCOPE_KEY) ||
        !slice_is_text(mp_read_str(&reader, SCOPE_SIZE), page->scope))
        mp_fail(&reader, INVALID);
    for (size_t i = 1; i < count && reader.status == OK; i++)
        read_position(page, mp_read_key(&reader, &last), &reader);
    if (mp_reader_finish(&reader) != OK)
        return request_error(
            page->request, USAGE, "leave it out to start again",
            "\"after\" is not from an answer of this node with the same \"chapter\"");
    return OK;
}

static void write_after(const struct page *page, const uint32_t *order, size_t count,
                        struct mp_writer *writer)
{
    size_t known = 0;

    for (size_t i = 0; i < count; i++)
        known += page->positions[order[i]].known;
    mp_write_text(writer, "after");
    mp_write_map(writer, 1 + known);
    mp_write_key_text(writer, SCOPE_KEY, page->scope);
    for (size_t i = 0; i < count; i++) {
        const struct position *position = &page->positions[order[i]];

        if (!position->known)
            continue;
        mp_write_text(writer, page->node->feeds->list[order[i]]->replica.feed.origin);
        mp_write_array(writer, 6);
        mp_write_uint(writer, position->epoch);
        mp_write_uint(writer, position->seq);
        mp_write_uint(writer,
                      position->base > position->seq ? position->base : 0); /* shorter */
        mp_write_uint(writer, position->partial);
        mp_write_uint(writer, position->history);
        mp_write_bool(writer, position->revoked);
    }
}

/* --- the request -------------------------------------------------------------------------- */

static bool is_incomplete(const struct page *page)
{
    for (uint32_t i = 0; i < page->node->feeds->replica.feed_count; i++)
        if ((page->only == NO_PEER || page->only == i) && in_sync_lacks_members(page->node, i))
            return true;
    return in_sync_is_incomplete(page->node, page->only);
}

static void page_done(struct page *page)
{
    listing_done(&page->changes);
}

enum status control_members_changes(struct request *request, struct mp_writer *writer)
{
    CLEANUP(page_done)
    struct page page = { .request = request, .node = request->node };
    uint32_t order[ORIGINS_MAX];
    size_t count;
    enum status status;

    if (!request_is_parked(request))
        return AGAIN;
    listing_init(&page.changes);
    name_scope(&page);
    if ((status = request_limit(request, &page.limit)) != OK ||
        (status = request_feed(request, ARGUMENT(request, chapter), &page.only)) != OK ||
        (status = read_after(&page)) != OK || (status = request_read(request, &page.txn)) != OK)
        return status;
    count = feeds_order(page.node, order);
    for (size_t i = 0; i < count && !page.more; i++)
        if ((page.only == NO_PEER || page.only == order[i]) &&
            (status = list_feed(&page, order[i])) != OK)
            return request_store_error(request, status);
    if (page.changes.count == 0 && !page.more && request_keeps_waiting(request))
        return AGAIN;
    const size_t map = mp_map_begin(writer);
    write_after(&page, order, count, writer);
    listing_write(writer, "changes", &page.changes);
    if (is_incomplete(&page))
        mp_write_key_bool(writer, "incomplete", true);
    mp_write_key_bool(writer, "more", page.more);
    mp_map_end(writer, map);
    return OK;
}

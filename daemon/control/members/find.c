/* SPDX-License-Identifier: MPL-2.0 */
/* find.c - Handle "members.find", the web UI's search.  It uses the in-memory search index and
 * sorts the results by name.  search_query.h defines what matches. */
#include "daemon/control/commands.h"
#include "daemon/control/members/members.h"
#include "daemon/control/members/record.h"
#include "daemon/control/members/revoked_filter.h"
#include "daemon/control/members/search_index.h"
#include "daemon/control/members/search_query.h"
#include "daemon/io/clock.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define LIMIT_DEFAULT 50
#define ENTRIES_AHEAD 16 /* prefetch distance, since a search mostly waits for memory */
#define DAY_SECONDS 86400

struct search {
    struct search_query query;
    enum member_status status; /* NONE: any */
    uint64_t days;             /* only memberships that expire within this many days; 0: any */
    struct revoked_filter revoked;
    int32_t today;
    size_t limit;
    uint64_t found;
    uint64_t active; /* active members among those found */
    size_t count;    /* best hits kept so far, in order */
    struct hit {
        const struct search_entry *item;
        uint32_t feed;
    } hits[CONTROL_PAGE_ROWS_MAX + 1];
};

static enum status read_search(struct request *request, struct search *search)
{
    const struct argument *limit = ARGUMENT(request, limit);
    const enum status status = search_query_read(request, &search->query);

    if (status != OK)
        return status;
    search->days = ARGUMENT(request, days)->number;
    search->today = (int32_t)(clock_wall_s() / DAY_SECONDS);
    search->limit = !limit->given                           ? LIMIT_DEFAULT
                    : limit->number < CONTROL_PAGE_ROWS_MAX ? (size_t)limit->number
                                                            : CONTROL_PAGE_ROWS_MAX;
    return members_read_status(request, &search->status);
}

static bool is_meant(const struct search *search, const struct search_entry *item)
{
    if (search->status != MEMBER_NONE && item->status != search->status)
        return false;
    if (search->days != 0 &&
        (item->status != MEMBER_ACTIVE || item->expires == SEARCH_NO_DATE ||
         item->expires < search->today ||
         (uint64_t)(item->expires - search->today) > search->days))
        return false;
    return search_query_matches_text(&search->query, item->text);
}

static bool comes_before(const struct search *search, const struct search_entry *a,
                         const struct search_entry *b)
{
    if (search->days != 0 && a->expires != b->expires)
        return a->expires < b->expires;
    return strcmp(a->text, b->text) < 0;
}

/* Keep only the best hits, so that most entries cost one comparison. */
static void rank(struct search *search, struct hit hit)
{
    size_t from = 0;
    size_t to = search->count;

    if (to == search->limit &&
        (to == 0 || !comes_before(search, hit.item, search->hits[to - 1].item)))
        return;
    while (from < to) {
        const size_t middle = (from + to) / 2;

        if (comes_before(search, hit.item, search->hits[middle].item))
            to = middle;
        else
            from = middle + 1;
    }
    memmove(&search->hits[to + 1], &search->hits[to], (search->count - to) * sizeof hit);
    search->hits[to] = hit;
    search->count += search->count < search->limit;
}

static void look_through(struct search *search, const struct node *node, uint32_t feed)
{
    const struct search_table *table = &node->search_index->feed_indexes[feed]->table;

    for (size_t i = 0; i < table->count; i++) {
        const struct search_entry *item = table->list[i];

        if (i + ENTRIES_AHEAD < table->count)
            __builtin_prefetch(table->list[i + ENTRIES_AHEAD]->text);
        if (!is_meant(search, item) ||
            !revoked_filter_passes(&search->revoked, node->feeds->list[feed]))
            continue;
        search->found++;
        search->active += item->status == MEMBER_ACTIVE &&
                          (search->revoked.named || !node->feeds->list[feed]->replica.revoked);
        rank(search, (struct hit){ item, feed });
    }
}

/* Read the member from the store, because an outdated index entry may name a removed member. */
static enum status write_hit(struct node *node, struct store_txn *txn, struct hit hit,
                             struct mp_writer *rows)
{
    const struct node_feed *feed = node->feeds->list[hit.feed];
    struct record_view view;
    struct store_row row;
    struct change change;
    enum status status =
        store_get_row(txn, feed->stored.tier[TIER_FEDERATION].generation, hit.item->id, &row);

    if (status != OK)
        return status;
    if (!(row.tiers & TIERS_FEDERATION) || value_is_removal(row.value[TIER_FEDERATION]))
        return NOT_FOUND;
    members_row_as_change(&row, &change);
    if ((status = record_view_init(&view, node, feed, txn, &change, true)) == OK)
        record_view_write_member(&view, rows);
    return status == OK ? rows->status : status;
}

static enum status write_answer(struct request *request, const struct search *search,
                                bool complete, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer rows = { 0 };
    struct store_txn *txn = NULL;
    size_t count = 0;
    enum status status = request_read(request, &txn);

    if (status != OK)
        return status;
    mp_writer_init_heap(&rows, CONTROL_SIZE_MAX);
    for (size_t i = 0; i < search->count && rows.size < CONTROL_PAGE_SIZE; i++) {
        status = write_hit(request->node, txn, search->hits[i], &rows);
        if (status != OK && status != NOT_FOUND)
            return request_store_error(request, status);
        count += status == OK;
    }
    const size_t map = mp_map_begin(writer);
    mp_write_key_uint(writer, "active", search->active);
    mp_write_key_bool(writer, "complete", complete);
    mp_write_key_uint(writer, "found", search->found);
    mp_write_text(writer, "members");
    mp_write_array(writer, count);
    mp_write_part(writer, &rows);
    revoked_filter_write(&search->revoked, writer);
    mp_map_end(writer, map);
    return OK;
}

enum status control_members_find(struct request *request, struct mp_writer *writer)
{
    const struct argument *wait = ARGUMENT(request, wait_ms);
    struct node *node = request->node;
    struct search search = { 0 };
    uint32_t only = NO_PEER;
    enum status status;

    if ((status = read_search(request, &search)) != OK ||
        (status = request_feed(request, ARGUMENT(request, chapter), &only)) != OK)
        return status;
    if ((status = search_index_update(node, only)) != OK && status != AGAIN)
        return request_store_error(request, status);
    search.revoked.named = only != NO_PEER;
    search.revoked.selects = search.status != MEMBER_NONE || search.days != 0;
    request->due_ms = turn_now(node);
    if (status == AGAIN &&
        (!wait->given || (uint64_t)(request->due_ms - request->arrived_ms) < wait->number))
        return AGAIN;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (only == NO_PEER || only == i)
            look_through(&search, node, i);
    return write_answer(request, &search, status == OK, writer);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* search_index.c - Keep the in-memory search index up to date.  Rows are stored in order of
 * sequence number, so an update reads only the end of each feed. */
#include "daemon/control/search/search_index.h"
#include "daemon/control/members/members.h"
#include "daemon/control/members/record.h"
#include "daemon/control/request.h"
#include "daemon/own/history.h"
#include "daemon/records/census.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <malloc.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

/* A new request indexes a whole slice, which is enough for most chapters.  Later batches are
 * smaller, so that other requests need not wait long. */
#define ROWS_PER_BATCH (ROWS_PER_SLICE / 4)

/* The state of one batch of indexing work. */
struct reading {
    struct node *node;
    struct store_txn *txn;
    const struct node_feed *feed;
    struct feed_index *feed_index;
    size_t rows_left;
};

/* --- one member --------------------------------------------------------------------------- */

static enum status take_change(struct reading *reading, const struct change *change)
{
    struct search_table *table = &reading->feed_index->table;
    struct record_view view;
    struct search_entry *item;
    struct traits traits;
    enum status status;

    if (change->type != RECORD_MEMBER || value_is_removal(change->value[TIER_FEDERATION])) {
        const size_t before = table->count;

        search_table_remove(table, change->id);
        reading->feed_index->version += before - table->count;
        return OK;
    }
    status = record_view_init(&view, reading->node, reading->feed, reading->txn, change, true);
    if (status != OK)
        return status;
    if (!traits_of_member(&view, &traits))
        return NO_MEMORY;
    reading->feed_index->version++;
    item = search_entry_new(&view);
    return item != NULL && search_table_put(table, item, &traits) ? OK : NO_MEMORY;
}

static enum status take_id(struct reading *reading, const uint8_t id[ID_SIZE])
{
    struct store_row row;
    struct change change;
    const enum status status = store_get_row(
        reading->txn, reading->feed_index->tier[TIER_FEDERATION].basis.generation, id, &row);

    if (status != OK || !(row.tiers & TIERS_FEDERATION))
        return status == NOT_FOUND ? OK : status;
    members_row_as_change(&row, &change);
    return take_change(reading, &change);
}

/* --- what is new -------------------------------------------------------------------------- */

static enum status read_rows(struct reading *reading, enum tier tier)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct indexed_tier *held = &reading->feed_index->tier[tier];
    const uint64_t last = reading->feed->replica.feed.tier[tier].seq;
    struct change change;
    enum status status;

    if (held->basis.generation == 0)
        return OK;
    status = store_cursor_open(reading->txn, held->basis.generation, TIERS_BOTH, held->reached,
                               &cursor);
    while (status == OK && (status = store_cursor_next(&cursor, &change)) == OK) {
        if (!(change.tiers & (1u << tier)))
            continue;
        if (reading->rows_left == 0)
            return AGAIN;
        reading->rows_left--;
        held->reached = change.seq;
        status = tier == TIER_HQ ? take_id(reading, change.id) : take_change(reading, &change);
    }
    if (status == NOT_FOUND && held->reached < last)
        held->reached = last;
    return status == NOT_FOUND ? OK : status;
}

static enum status take_entry(void *context, uint64_t number, uint64_t time_s,
                              struct slice value)
{
    struct reading *reading = context;
    struct history_entry entry;

    (void)time_s;
    if (number <= reading->feed_index->history)
        return AGAIN;
    return history_read(value, &entry) && slice_is_text(entry.op, "edit")
               ? take_id(reading, entry.id)
               : OK;
}

/* A change to a local-only field creates no row, so it has to be found in the history. */
static enum status read_history(struct reading *reading)
{
    const uint64_t to = reading->feed_index->history + reading->rows_left;
    uint64_t last = 0;
    enum status status;

    if ((status = store_last_history(reading->txn, &last)) != OK ||
        (status = store_scan_history(reading->txn, to + 1, take_entry, reading)) != OK)
        return status;
    reading->feed_index->history = to < last ? to : last;
    return to < last ? AGAIN : OK;
}

/* --- the index of one feed ---------------------------------------------------------------- */

static void drop(struct search_index *search_index, uint32_t index)
{
    if (search_index->feed_indexes[index] != NULL)
        search_table_done(&search_index->feed_indexes[index]->table);
    free(search_index->feed_indexes[index]);
    search_index->feed_indexes[index] = NULL;
}

/* Check whether the index can be updated incrementally.  It cannot after a rolled-back turn, a
 * snapshot or a new epoch.  Nor can it if tombstones were deleted before they were read, as
 * happens in an erasure. */
static bool still_holds(const struct node *node, uint32_t index)
{
    const struct feed_index *feed_index = node->search_index->feed_indexes[index];

    FOR_TIERS (tier, TIERS_BOTH) {
        const struct feed_mark *mark = feeds_mark(node, index, (enum tier)tier);
        const struct indexed_tier *held = &feed_index->tier[tier];

        if (!feed_basis_equal(held->basis, feed_basis_of(node, index, (enum tier)tier)) ||
            (mark->horizon != held->horizon && mark->horizon > held->reached))
            return false;
    }
    return true;
}

static enum status open_feed_index(struct reading *reading, uint32_t index)
{
    struct node *node = reading->node;
    struct feed_index *feed_index = node->search_index->feed_indexes[index];

    if (feed_index != NULL && still_holds(node, index) &&
        !(index == node->feeds->own &&
          history_has_gap_after(reading->txn, feed_index->history)))
        return OK;
    drop(node->search_index, index);
    if ((feed_index = node->search_index->feed_indexes[index] =
             calloc(1, sizeof *feed_index)) == NULL)
        return NO_MEMORY;
    FOR_TIERS (tier, TIERS_BOTH) {
        feed_index->tier[tier].basis = feed_basis_of(node, index, (enum tier)tier);
        feed_index->tier[tier].horizon = feeds_mark(node, index, (enum tier)tier)->horizon;
    }
    /* The current contents of the other tiers are read along with the federation tier's
     * rows. */
    feed_index->tier[TIER_HQ].reached = feeds_mark(node, index, TIER_HQ)->seq;

    /* A damaged counter must not decide the size of the table. */
    const uint64_t members = census_members(node, node->feeds->list[index], MEMBER_NONE);

    if (members <= feeds_mark(node, index, TIER_FEDERATION)->seq && members <= INT32_MAX)
        feed_index->table.expected = (size_t)members;
    randombytes_buf(&feed_index->version, sizeof feed_index->version);
    return store_last_history(reading->txn, &feed_index->history);
}

static enum status update(struct reading *reading, uint32_t index)
{
    struct search_index *search_index = reading->node->search_index;
    enum status status;

    if ((reading->txn = turn_read(reading->node)) == NULL)
        return reading->node->turn->error;
    status = open_feed_index(reading, index);
    reading->feed = reading->node->feeds->list[index];
    reading->feed_index = search_index->feed_indexes[index];
    if (status == OK && (status = read_rows(reading, TIER_FEDERATION)) == OK &&
        (status = read_rows(reading, TIER_HQ)) == OK && reading->feed->replica.own)
        status = read_history(reading);
    if (status == OK || status == AGAIN)
        reading->feed_index->wanted = status == AGAIN;
    else
        drop(search_index, index);
    return status;
}

static enum status update_feeds(struct node *node, uint32_t only, size_t rows_max)
{
    struct reading reading = { .node = node, .rows_left = rows_max };
    bool behind = false;

    node->search_index->asked_ms = turn_now(node);
    if (only != node->feeds->own && !node->self->is_hq)
        node->search_index->others_until_ms = turn_now(node) + SEARCH_INDEX_OTHERS_IDLE_MS;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const enum status status = only == NO_PEER || only == i ? update(&reading, i) : OK;

        if (status != OK && status != AGAIN)
            return status;
        behind |= status == AGAIN;
    }
    return behind ? AGAIN : OK;
}

enum status search_index_update(struct node *node, uint32_t only)
{
    return update_feeds(node, only, ROWS_PER_SLICE);
}

enum status search_index_await(struct request *request, uint32_t only, bool *out_complete)
{
    const struct argument *wait = ARGUMENT(request, wait_ms);
    const enum status status =
        update_feeds(request->node, only,
                     request->stage == REQUEST_PARKED ? ROWS_PER_BATCH : ROWS_PER_SLICE);

    if (status != OK && status != AGAIN)
        return request_store_error(request, status);
    request->due_ms = turn_now(request->node);
    if (status == AGAIN &&
        (!wait->given || (uint64_t)(request->due_ms - request->arrived_ms) < wait->number))
        return AGAIN;
    *out_complete = status == OK;
    return OK;
}

static bool has_new_rows(const struct node *node, uint32_t index)
{
    FOR_TIERS (tier, TIERS_BOTH) {
        const struct indexed_tier *held = &node->search_index->feed_indexes[index]->tier[tier];

        if (held->basis.generation != 0 &&
            held->reached < feeds_mark(node, index, (enum tier)tier)->seq)
            return true;
    }
    return false;
}

/* Spare the index of the feed `kept`, unless that is NO_PEER. */
static void drop_idle(struct node *node, uint32_t kept)
{
    bool dropped = false;

    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (i != kept && node->search_index->feed_indexes[i] != NULL) {
            drop(node->search_index, i);
            dropped = true;
        }
    if (dropped) {
        (void)malloc_trim(0);
        store_unmap_pages(node->turn->store);
    }
}

static void drop_others_if_small(struct node *node)
{
    struct search_index *search_index = node->search_index;
    size_t members = 0;

    search_index->others_until_ms = 0;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (i != node->feeds->own && search_index->feed_indexes[i] != NULL)
            members += search_index->feed_indexes[i]->table.count;
    if (members <= SEARCH_INDEX_OTHERS_MEMBERS_MAX)
        drop_idle(node, node->feeds->own);
}

int64_t search_index_next_ms(const struct node *node)
{
    const int64_t until_ms = node->search_index->others_until_ms;

    return until_ms == 0 ? INT64_MAX : until_ms;
}

bool search_index_turn(struct node *node)
{
    struct reading reading = { .node = node, .rows_left = ROWS_PER_BATCH };
    struct search_index *search_index = node->search_index;
    bool more = false;

    if (search_index->asked_ms != 0 &&
        turn_now(node) - search_index->asked_ms > SEARCH_INDEX_IDLE_MS)
        drop_idle(node, NO_PEER);
    if (turn_now(node) >= search_index_next_ms(node))
        drop_others_if_small(node);
    for (uint32_t i = 0; i < node->feeds->replica.feed_count && !node->turn->failed; i++) {
        if (search_index->feed_indexes[i] == NULL)
            continue;
        if (!still_holds(node, i))
            drop(search_index, i);
        else if (search_index->feed_indexes[i]->wanted || has_new_rows(node, i))
            more |= update(&reading, i) == AGAIN; /* the next search reports any failure */
    }
    return more;
}

void search_index_drop_all(struct node *node)
{
    for (uint32_t i = 0; i < ORIGINS_MAX; i++)
        drop(node->search_index, i);
}

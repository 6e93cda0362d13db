/* SPDX-License-Identifier: MPL-2.0 */
/* removals.c - Count each feed's removals per day, to catch mass removals.
 *
 * A chapter must confirm its own mass removals, and HQ raises an alarm for those of any
 * chapter. A feed's one-day window starts with a removal. It records how many members there
 * were and how many have been removed. It is stored in the same transaction as the changes:
 *
 *   "removals.fr" -> [began, records, removed, told, told records, told removed]
 *
 * Times are in seconds since 1970. */
#include "daemon/records/removals.h"
#include "daemon/io/clock.h"
#include "daemon/records/census.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/guard.h"
#include "proto/members/transfer.h"
#include "proto/members/typed_records.h"

#include <stdio.h>
#include <string.h>

#define WINDOW_S 86400
#define TOLD_FOR_S (7 * 86400) /* how long HQ's alarm lasts */
#define META_REMOVALS "removals."
#define VALUE_SIZE_MAX 64

static void key_of(const struct node_feed *feed, char out[sizeof META_REMOVALS + CODE_SIZE])
{
    (void)snprintf(out, sizeof META_REMOVALS + CODE_SIZE, META_REMOVALS "%s",
                   feed->replica.feed.origin);
}

/* --- the window --------------------------------------------------------------------------- */

/* The window also ends if the clock is set back. */
static bool is_over(const struct removal_window *window, uint64_t now_s)
{
    return window->began_s == 0 || now_s < window->began_s ||
           now_s - window->began_s >= WINDOW_S;
}

bool removals_need_confirm(struct node *node, uint64_t more)
{
    const struct node_feed *own = feeds_own(node);
    const struct removal_window *window = &node->removals->windows[node->feeds->own];

    if (!is_over(window, clock_wall_s()))
        return guard_is_exceeded(window->removed + more, window->records);
    return more != 0 && guard_is_exceeded(more, census_members(node, own, MEMBER_NONE));
}

void removals_confirmed(struct node *node)
{
    struct removal_window *window = &node->removals->windows[node->feeds->own];

    window->began_s = 0;
    window->dirty = true;
    node->removals->refused = 0;
}

/* Raise the alarm, and log it once per window. It ends if enough members are restored within
 * the window. */
static void tell(const char *origin, struct removal_window *window, uint64_t now_s)
{
    const bool told = window->told_s >= window->began_s;

    if (!guard_is_exceeded(window->removed, window->records)) {
        if (told)
            window->told_s = 0;
        return;
    }
    if (!told)
        log_event(LOG_WARNING,
                  "event=many_removals feed=%s removed=%llu of=%llu remedy=\"Ask that chapter "
                  "whether it meant to remove these members. Run chapterctl log --chapter %s "
                  "to list them.\"",
                  origin, (unsigned long long)window->removed,
                  (unsigned long long)window->records, origin);
    window->told_s = now_s;
    window->told_records = window->records;
    window->told_removed = window->removed;
}

static bool is_watched(const struct node *node, uint32_t index)
{
    const struct replica_feed *feed = &node->feeds->list[index]->replica;

    return feed->own || (node->self->is_hq && !feed->revoked);
}

void removals_pause(struct node *node, bool paused)
{
    node->removals->paused = paused;
}

/* Each transferred member leaves one such record: first a released transfer, then a
 * departure.  So does each member whom a retention rule erases. */
static bool explains_removal(enum record_type type, struct slice value)
{
    struct slice state;

    if (type == RECORD_ERASURE)
        return erased_says_rule(value);
    if (type == RECORD_DEPARTURE)
        return mp_map_get(value, "chapter").size != 0;
    return type == RECORD_TRANSFER && mp_map_get_text(value, "state", &state) &&
           slice_is_text(state, transfer_state_name(TRANSFER_RELEASED));
}

int removals_of_change(enum record_type type, struct slice before, struct slice after)
{
    if (type == RECORD_MEMBER)
        return before.size == 0 ? 0 : value_is_removal(after) - value_is_removal(before);
    return explains_removal(type, before) - explains_removal(type, after);
}

static uint64_t count_explained(struct store_txn *txn, uint32_t generation,
                                enum record_type type)
{
    uint8_t after[ID_SIZE] = { 0 };
    uint8_t id[ID_SIZE];
    struct store_row row;
    uint64_t count = 0;

    typed_records_mark_id(type, after);
    memset(after + TYPED_RECORDS_PREFIX_SIZE, 0, ID_SIZE - TYPED_RECORDS_PREFIX_SIZE);
    while (store_next_id(txn, generation, after, id) == OK &&
           memcmp(id, after, TYPED_RECORDS_PREFIX_SIZE) == 0) {
        memcpy(after, id, ID_SIZE);
        count += store_get_row(txn, generation, id, &row) == OK &&
                 (row.tiers & TIERS_FEDERATION) &&
                 explains_removal(row.type, row.value[TIER_FEDERATION]);
    }
    return count;
}

uint64_t removals_accounted_for(struct node *node, uint32_t index)
{
    const struct node_feed *feed = node->feeds->list[index];
    const uint32_t generation = feed->stored.tier[TIER_FEDERATION].generation;

    if (!is_watched(node, index) || generation == 0)
        return 0;
    return census_members(node, feed, MEMBER_NONE) +
           count_explained(&node->turn->txn, generation, RECORD_TRANSFER) +
           count_explained(&node->turn->txn, generation, RECORD_ERASURE) +
           count_explained(&node->turn->txn, generation, RECORD_DEPARTURE);
}

void removals_note(struct node *node, uint32_t index, int64_t removed)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct removal_window *window = &node->removals->windows[index];
    const uint64_t now_s = clock_wall_s();

    if (!is_watched(node, index) || node->removals->paused)
        return;
    if (is_over(window, now_s)) {
        if (removed <= 0)
            return;
        window->began_s = now_s;
        /* The census no longer includes the removed members. */
        window->records = census_members(node, feed, MEMBER_NONE) + (uint64_t)removed;
        window->removed = 0;
    }
    if (removed >= 0)
        window->removed += (uint64_t)removed;
    else
        window->removed -=
            window->removed < (uint64_t)-removed ? window->removed : (uint64_t)-removed;
    window->dirty = true;
    if (node->self->is_hq && !feed->replica.own)
        tell(feed->replica.feed.origin, window, now_s);
}

bool removals_told(const struct node *node, uint32_t index, uint64_t *out_removed,
                   uint64_t *out_records)
{
    const struct removal_window *window = &node->removals->windows[index];
    const uint64_t now_s = clock_wall_s();

    if (window->told_s == 0 || now_s < window->told_s || now_s - window->told_s >= TOLD_FOR_S)
        return false;
    *out_removed = window->told_removed;
    *out_records = window->told_records;
    return true;
}

/* --- the store ---------------------------------------------------------------------------- */

static enum status put(struct node *node, uint32_t index)
{
    const struct removal_window *window = &node->removals->windows[index];
    char key[sizeof META_REMOVALS + CODE_SIZE];
    uint8_t bytes[VALUE_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 6);
    mp_write_uint(&writer, window->began_s);
    mp_write_uint(&writer, window->records);
    mp_write_uint(&writer, window->removed);
    mp_write_uint(&writer, window->told_s);
    mp_write_uint(&writer, window->told_records);
    mp_write_uint(&writer, window->told_removed);
    key_of(node->feeds->list[index], key);
    return store_put_meta(&node->turn->txn, key, mp_writer_bytes(&writer));
}

enum status removals_flush(struct node *node)
{
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        struct removal_window *window = &node->removals->windows[i];
        enum status status;

        if (!window->dirty)
            continue;
        if ((status = put(node, i)) != OK)
            return status;
        window->dirty = false;
    }
    return OK;
}

enum status removals_load(struct node *node, struct store_txn *txn)
{
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        char key[sizeof META_REMOVALS + CODE_SIZE];
        struct removal_window window = { .began_s = 0 };
        struct mp_reader reader;
        struct slice value;
        enum status status;

        key_of(node->feeds->list[i], key);
        if ((status = store_get_meta(txn, key, &value)) == OK) {
            mp_reader_init(&reader, value);
            mp_read_array_exact(&reader, 6);
            window.began_s = mp_read_uint(&reader, UINT64_MAX);
            window.records = mp_read_uint(&reader, UINT64_MAX);
            window.removed = mp_read_uint(&reader, UINT64_MAX);
            window.told_s = mp_read_uint(&reader, UINT64_MAX);
            window.told_records = mp_read_uint(&reader, UINT64_MAX);
            window.told_removed = mp_read_uint(&reader, UINT64_MAX);
            if (mp_reader_finish(&reader) != OK)
                return STORE_DAMAGED;
        } else if (status != NOT_FOUND) {
            return status;
        }
        node->removals->windows[i] = window;
    }
    return OK;
}

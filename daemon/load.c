/* SPDX-License-Identifier: MPL-2.0 */
/* load.c - Rebuild the node's in-memory state from the store, at startup and after a failed
 * turn. */
#include "daemon/load.h"
#include "daemon/days/days.h"
#include "daemon/erasure/erase.h"
#include "daemon/hq/enrol.h"
#include "daemon/own/keys.h"
#include "daemon/own/tiers.h"
#include "daemon/own/year.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/expiry.h"
#include "daemon/records/list_source.h"
#include "daemon/records/persons.h"
#include "daemon/records/removals.h"
#include "daemon/records/retained.h"
#include "daemon/records/today.h"
#include "daemon/recovery/epoch.h"
#include "daemon/recovery/retained_offers.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/hq_connection.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

/* --- loading ------------------------------------------------------------------------------ */

static void load_freeze(struct node_feed *feed)
{
    static const enum feed_freeze freezes[] = { FREEZE_NONE, FREEZE_FORKED, FREEZE_DIVERGED };

    if (BUG(FREEZE_FORGOTTEN))
        return;
    feed->replica.feed.freeze = freezes[feed->stored.hold];
    feed->replica.feed.freeze_epoch = feed->stored.hold_epoch;
}

static enum status load_heads(struct store_txn *txn, struct node_feed *feed)
{
    struct signed_head heads[HEADS_KEPT];
    size_t count = 0;
    enum status status = store_list_heads(txn, feed->stored.origin, heads, HEADS_KEPT, &count);

    if (status != OK)
        return status;
    for (size_t i = 0; i < count; i++) {
        struct feed_mark mark;
        struct head head;

        if (head_read(signed_head_bytes(&heads[i]), &head) != OK)
            return STORE_DAMAGED;
        feed_mark_of(&head, &mark);
        feed_remember(&feed->replica.feed, &mark);
    }
    return OK;
}

static enum status load_feed(struct node *node, struct store_txn *txn,
                             const struct store_feed *record)
{
    const uint32_t index = feeds_make(node, record->origin);
    struct node_feed *feed;

    if (index == NO_PEER)
        return NO_MEMORY;
    feed = node->feeds->list[index];
    feed->stored = *record;
    feeds_end_building(feed);
    load_freeze(feed);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        struct feed_mark *mark = &feed->replica.feed.tier[tier];
        struct head head;

        if ((record->tier[tier].generation == 0) != (record->tier[tier].head.size == 0))
            return STORE_DAMAGED;
        memset(mark, 0, sizeof *mark);
        if (record->tier[tier].head.size == 0)
            continue;
        if (head_read(signed_head_bytes(&record->tier[tier].head), &head) != OK)
            return STORE_DAMAGED;
        feed_mark_of(&head, mark);
    }
    /* Make sure that tier hq is fetched if it is behind, because no peer will announce it
     * again. */
    if (feed->replica.feed.tier[TIER_FEDERATION].seq != 0)
        feeds_tell(node, &(struct replica_input){
                             .kind = INPUT_HEARD,
                             .feed = index,
                             .tiers = TIERS_HQ,
                             .epoch = feed->replica.feed.tier[TIER_FEDERATION].epoch,
                             .seq = feed->replica.feed.tier[TIER_FEDERATION].seq });
    return load_heads(txn, feed);
}

/* Clear the parts of a feed's in-memory state that are loaded from the store. */
static void forget_feed(struct node_feed *feed)
{
    struct feed *held = &feed->replica.feed;

    feeds_drop_parked(feed);
    memset(held->tier, 0, sizeof held->tier);
    held->freeze = FREEZE_NONE;
    held->head_count = 0;
    held->head_next = 0;
    memset(&feed->stored, 0, sizeof feed->stored);
    memcpy(feed->stored.origin, held->origin, CODE_SIZE);
    feeds_end_building(feed);
}

/* The calendar and the roster come from all rows of HQ's feed.  If one of those is damaged, the
 * node goes on with what it has read before, so that it can report or repair the damage. */
static enum status load_calendar(struct node *node, struct store_txn *txn, bool *keeps_hq)
{
    const enum status status = calendar_load(node, txn);

    *keeps_hq &= status == STORE_DAMAGED;
    return *keeps_hq ? OK : status;
}

/* A failed turn may have left positions in memory that the store does not hold, even for a feed
 * that is not in the store at all.  So every feed is cleared first. */
static enum status load_stored(struct node *node, bool *keeps_hq)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct store_feed record = { .origin = "" };
    enum status status;

    for (size_t i = 0; i < node->feeds->replica.feed_count; i++)
        forget_feed(node->feeds->list[i]);
    if ((status = store_begin_read(node->turn->store, &txn)) != OK)
        return status;
    while ((status = store_next_feed(&txn, record.origin, &record)) == OK)
        if ((status = load_feed(node, &txn, &record)) != OK)
            return status;
    if (status != NOT_FOUND)
        return status;
    node->feeds->own = feeds_make(node, node->self->code);
    if (node->feeds->own == NO_PEER || feeds_make(node, "hq") == NO_PEER)
        return NO_MEMORY;
    if (node->self->is_hq && (status = persons_load(node, &txn)) != OK)
        return status;
    if ((status = keys_load(node, &txn)) != OK || (status = closure_load(node, &txn)) != OK ||
        (status = hq_connection_load(node, &txn)) != OK ||
        (status = epoch_load(node, &txn)) != OK || (status = retained_load(node, &txn)) != OK ||
        (status = erase_load(node, &txn)) != OK || (status = tiers_load(node, &txn)) != OK ||
        (status = load_calendar(node, &txn, keeps_hq)) != OK ||
        (status = today_load(node, &txn)) != OK || (status = expiry_load(node, &txn)) != OK ||
        (status = day_start_load(node, &txn)) != OK ||
        (status = list_source_load(node, &txn)) != OK ||
        (status = removals_load(node, &txn)) != OK)
        return status;
    year_load(node, &txn);
    retained_offers_forget(node);
    days_forget(node);
    /* year_load() keeps what it has if it cannot read, but at the start it has nothing. */
    return node->turn->number == 0 ? txn.failure : OK;
}

enum status load_for_upgrade(struct node *node)
{
    const enum status status = load_stored(node, &(bool){ false });

    return status == OK ? roster_load(node) : status;
}

static enum status load(struct node *node, bool keeps_hq)
{
    enum status status;

    if ((status = load_stored(node, &keeps_hq)) != OK)
        return status;
    if (node->self->is_hq && (status = enrol_load(node)) != OK)
        return status;
    if (!keeps_hq && (status = roster_load(node)) != OK)
        return status;
    persons_check_roster(node);
    return keys_follow(node);
}

enum status load_node(struct node *node)
{
    return load(node, false);
}

/* Only HQ changes its roster in memory before the commit. */
enum status load_again(struct node *node, bool hq_changed)
{
    return load(node, !node->self->is_hq || !hq_changed);
}

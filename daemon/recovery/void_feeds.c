/* SPDX-License-Identifier: MPL-2.0 */
/* void_feeds.c - Find the void feeds, and discard their rows (R4.4, R4.23, R4.24). */
#include "daemon/recovery/void_feeds.h"
#include "daemon/records/census.h"
#include "daemon/records/erased.h"
#include "daemon/records/persons.h"
#include "daemon/records/reminders.h"
#include "daemon/trust/hq_connection.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/full.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

static enum status drop_feed(struct node *node, uint32_t index)
{
    struct node_feed *feed = node->feeds->list[index];
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = census_flush(node)) != OK ||
        (status = reminders_save(node, index, 0, 0)) != OK)
        return status;
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const uint32_t generation = feed->stored.tier[tier].generation;

        if (generation == 0)
            continue;
        if (tier == TIER_FEDERATION &&
            (status = store_census_merge(&node->turn->txn, generation, -1)) != OK)
            return status;
        status = store_discard(&node->turn->txn, feed->stored.origin, generation, 1u << tier);
        if (status != OK)
            return status;
        memset(&feed->stored.tier[tier], 0, sizeof feed->stored.tier[tier]);
    }
    feed_go_back(&feed->replica.feed, TIERS_BOTH);
    node->pending_work->sweep_more = true;
    if (node->self->is_hq && (status = persons_mark(node, index, 1)) != OK)
        return status;
    feeds_advanced(node, index);
    log_event(LOG_NOTICE, "event=feed_dropped feed=%s", feed->stored.origin);
    return store_put_feed(&node->turn->txn, &feed->stored);
}

/* R4.4: HQ held nothing of the feed, so no node may keep any of it. */
static void drop_ended_at_nothing(struct node *node)
{
    for (size_t i = 0; i < node->feeds->replica.feed_count && !node->turn->failed; i++) {
        const struct replica_feed *feed = &node->feeds->list[i]->replica;

        if (feed->revoked && feed->until.seq == 0 && !feed->own &&
            !node->feeds->list[i]->building &&
            (feed->feed.tier[TIER_FEDERATION].seq != 0 || feed->feed.tier[TIER_HQ].seq != 0))
            (void)turn_check(node, drop_feed(node, (uint32_t)i));
    }
}

/* --- what a thief has signed -------------------------------------------------------------- */

/* Also forget the feed's heads and heartbeat, because the real ones would contradict them. */
static void drop_forged(struct node *node, uint32_t index)
{
    struct node_feed *feed = node->feeds->list[index];

    if (turn_write(node) == NULL)
        return;
    feed->stored.hold = FEED_OK;
    feed->replica.feed.freeze = FREEZE_NONE;
    feed->replica.feed.head_count = feed->replica.feed.head_next = 0;
    feed->beat.size = 0;
    memset(&feed->replica.beat, 0, sizeof feed->replica.beat);
    /* The real feed's horizon may be below the one that this node has confirmed. */
    if (feed->stored.tier[TIER_FEDERATION].horizon != 0)
        (void)turn_check(node, erased_withdraw_confirmation(node, feed->stored.origin));
    if (turn_check(node, store_delete_heads(&node->turn->txn, feed->stored.origin)) == OK)
        (void)turn_check(node, drop_feed(node, index));
    feed->replica.fetchable &= roster_find(node, feed->stored.origin) != NULL;
    replica_disproved(&node->feeds->replica, index);
    node->pending_work->roster_changed = true;
}

/* Check whether this node's copy of HQ's feed is in an epoch that began after the recovery key
 * retired a key, or is frozen there, although no valid head of that epoch has arrived. */
static bool is_in_forged_epoch(const struct node *node, const struct node_feed *feed)
{
    const struct feed_mark *mark = &feed->replica.feed.tier[TIER_FEDERATION];
    const struct succession *change = hq_keys_last_recovered(node->hq_keys);
    const struct key_notice *notice = &node->hq_connection->stated;

    /* Unless the notice names its key, a restored HQ may have forgotten this succession. */
    if (change == NULL || memcmp(notice->sign_key, change->sign_key, KEY_SIZE) != 0)
        return false;
    if (mark->epoch <= change->until_epoch)
        return feed->stored.hold != FEED_OK && feed->stored.hold_epoch > change->until_epoch;
    return !roster_signed(node, "hq", mark->epoch, mark->seq,
                          signed_head_bytes(&feed->stored.tier[TIER_FEDERATION].head),
                          head_verify);
}

/* R4.23: A thief can show a chapter HQ's closure but not the succession, and then sign in the
 * new epoch.  No later epoch would replace that state. */
static void drop_forged_epoch(struct node *node)
{
    const uint32_t index = feeds_find(node, "hq");

    if (!node->pending_work->hq_keys_changed || node->feeds->list[index]->building)
        return;
    node->pending_work->hq_keys_changed = false;
    if (is_in_forged_epoch(node, node->feeds->list[index]) && !BUG(FORGED_EPOCH_KEPT))
        drop_forged(node, index);
}

/* A fork that is real comes back with the next hello (R10.5). */
static bool may_be_forged(struct node *node, const struct node_feed *feed)
{
    struct head head;

    return feed->stored.hold != FEED_OK ||
           (feeds_head(feed, &head) &&
            !roster_head_proven(
                node, signed_head_bytes(&feed->stored.tier[TIER_FEDERATION].head), &head));
}

/* R4.24: A thief's roster can invent a chapter, or give one the thief's key.  Check the feeds
 * once, when the first roster after the replacement is in force. */
static void drop_forged_chapters(struct node *node)
{
    const struct succession *change = hq_keys_last_recovered(node->hq_keys);
    struct hq_connection *connection = node->hq_connection;

    if (change == NULL || connection->stated.serial == 0 ||
        connection->checked_epoch > change->until_epoch ||
        node->roster->epoch <= change->until_epoch || node->pending_work->roster_changed ||
        !full_has_paused(node))
        return;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (node->feeds->list[i]->building && may_be_forged(node, node->feeds->list[i]))
            return;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count && !node->turn->failed; i++)
        if (i != node->feeds->own && i != feeds_find(node, "hq") &&
            may_be_forged(node, node->feeds->list[i]))
            drop_forged(node, i);
    connection->checked_epoch = node->roster->epoch;
    if (turn_write(node) != NULL &&
        turn_check(node, store_put_meta_uint(&node->turn->txn, META_VOID_VERSIONS,
                                             change->until_seq)) == OK)
        (void)turn_check(node, store_put_meta_uint(&node->turn->txn, META_FEEDS_CHECKED,
                                                   connection->checked_epoch));
}

void void_feeds_turn(struct node *node)
{
    drop_ended_at_nothing(node);
    if (node->self->is_hq)
        return;
    drop_forged_epoch(node);
    drop_forged_chapters(node);
}

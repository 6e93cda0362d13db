/* SPDX-License-Identifier: MPL-2.0 */
/* last_contact.c - Store the times in the meta table, as META_CONTACT describes. */
#include "daemon/sync/last_contact.h"

#include <stdio.h>
#include <stdlib.h>

#include "daemon/io/clock.h"
#include "daemon/records/today.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/full.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#define STORE_EVERY_S 3600

uint64_t last_contact_s(const struct node *node, const struct node_feed *feed)
{
    const int64_t heard_ms = freshness_heard_ms(&feed->replica);

    if (heard_ms == 0)
        return feed->contact_stored % 2 == 1 ? feed->contact_stored / 2 : 0;
    if (heard_ms == feed->contact_ms)
        return feed->contact_s;
    return (uint64_t)((clock_wall_ms() - (turn_now(node) - heard_ms)) / 1000);
}

uint64_t last_contact_or_wait_s(const struct node *node, const struct node_feed *feed)
{
    const uint64_t contact_s = last_contact_s(node, feed);

    return contact_s != 0 ? contact_s : feed->contact_stored / 2;
}

static uint64_t value_to_store(const struct node_feed *feed, uint64_t now_s)
{
    if (feed->contact_s != 0)
        return 2 * feed->contact_s + 1;
    return feed->contact_stored != 0 ? feed->contact_stored : 2 * now_s;
}

static bool is_due(const struct node_feed *feed, uint64_t now_s, int64_t now_ms)
{
    const int64_t change = (int64_t)(value_to_store(feed, now_s) - feed->contact_stored);
    const bool is_first = feed->contact_stored % 2 == 0 && feed->replica.beat.boot != 0;

    return !feed->replica.own && change != 0 &&
           (is_first || llabs(change) / 2 >= STORE_EVERY_S ||
            now_ms - feed->contact_ms >= STORE_EVERY_S * 1000);
}

void last_contact_turn(struct node *node, bool is_stopping)
{
    const uint64_t now_s = today_trusted_s(node);
    const int64_t now_ms = turn_now(node);
    bool due = is_stopping;

    if (now_s == 0)
        return;
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        struct node_feed *feed = node->feeds->list[i];

        /* Fix the time now, because the monotonic clock stands still while a laptop sleeps. */
        feed->contact_s = last_contact_s(node, feed);
        feed->contact_ms = freshness_heard_ms(&feed->replica);
        due |= is_due(feed, now_s, now_ms);
    }
    if (!due || full_effect(node) != NULL || turn_write(node) == NULL)
        return;
    for (size_t i = 0; i < node->feeds->replica.feed_count && !node->turn->failed; i++) {
        struct node_feed *feed = node->feeds->list[i];
        char name[META_NAME_SIZE];

        (void)snprintf(name, sizeof name, META_CONTACT "%s", feed->replica.feed.origin);
        feed->contact_stored = value_to_store(feed, now_s);
        (void)turn_check(node,
                         store_put_meta_uint(&node->turn->txn, name, feed->contact_stored));
    }
}

enum status last_contact_load(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    enum status status = store_begin_read(node->turn->store, &txn);

    for (size_t i = 0; i < node->feeds->replica.feed_count && status == OK; i++) {
        struct node_feed *feed = node->feeds->list[i];
        char name[META_NAME_SIZE];

        (void)snprintf(name, sizeof name, META_CONTACT "%s", feed->replica.feed.origin);
        status = store_get_meta_uint(&txn, name, &feed->contact_stored);
    }
    return status;
}

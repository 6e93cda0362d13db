/* SPDX-License-Identifier: MPL-2.0 */
/* moved.c - Look up a dissolved chapter's members in HQ's record of their moves. */
#include "daemon/dissolution/moved.h"
#include "daemon/own/typed_records.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"

#include <string.h>

/* A dissolved chapter's own node no longer follows HQ's feed, and keeps its whole list. */
static bool is_passed_on(const struct node *node, const struct node_feed *feed)
{
    return feed->replica.revoked && !feed->replica.own &&
           roster_is_dissolved(node, feed->stored.origin);
}

bool moved_has(struct node *node, const struct node_feed *feed, const uint8_t member[ID_SIZE])
{
    struct trail_stop here;
    bool moved = false;

    if (!is_passed_on(node, feed))
        return false;
    here = trail_at(feed->stored.origin, member);
    return whereabouts_has_moved(node, &here, &moved) == OK && moved;
}

enum status moved_walk(struct node *node, uint32_t feed, joined_visit *visit, void *context)
{
    const struct node_feed *from = node->feeds->list[feed];
    const uint32_t generation = from->stored.tier[TIER_FEDERATION].generation;
    struct store_txn *txn =
        generation != 0 && is_passed_on(node, from) ? turn_read(node) : NULL;
    uint8_t after[ID_SIZE] = { 0 };
    uint8_t id[ID_SIZE];
    enum status status = OK;

    while (status == OK && txn != NULL && store_next_id(txn, generation, after, id) == OK) {
        struct member_facts facts;
        struct change member;

        memcpy(after, id, ID_SIZE);
        if (!moved_has(node, from, id) ||
            !typed_records_get(node, feed, RECORD_MEMBER, id, &member))
            continue;
        member_facts_of(member.value[TIER_FEDERATION], &facts);
        status = visit(context, feed, &facts, 1);
    }
    return status;
}

static enum status add_member(void *context, uint32_t feed, const struct member_facts *facts,
                              uint64_t count)
{
    struct moved *moved = context;

    (void)feed;
    moved->members += count;
    if (facts->status == MEMBER_ACTIVE) {
        moved->active += count;
        moved->active_by_kind[facts->kind] += count;
    }
    return OK;
}

struct moved moved_from(struct node *node, uint32_t feed)
{
    struct moved_count *last = &node->dissolution->feeds[feed].moved;
    struct moved_count now = { .known = false };

    if (!is_passed_on(node, node->feeds->list[feed]))
        return now.moved;
    memcpy(now.heads[0], feeds_mark(node, feed, TIER_FEDERATION)->hash, HASH_SIZE);
    memcpy(now.heads[1], feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION)->hash,
           HASH_SIZE);
    if (!last->known || memcmp(last->heads, now.heads, sizeof now.heads) != 0) {
        now.known = moved_walk(node, feed, add_member, &now.moved) == OK;
        *last = now;
    }
    return last->moved;
}

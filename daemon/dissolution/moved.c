/* SPDX-License-Identifier: MPL-2.0 */
/* moved.c - Look up a dissolved chapter's members in HQ's record of their moves. */
#include "daemon/dissolution/moved.h"
#include "daemon/dissolution/whereabouts.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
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
    return trail_has_moved(node, &here, &moved) == OK && moved;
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

/* --- counting ----------------------------------------------------------------------------- */

static void forget(struct moved_count *count)
{
    id_table_done(&count->members);
    id_table_done(&count->counted);
    *count = (struct moved_count){ .known = false };
}

void moved_done(struct moved_counts *counts)
{
    for (size_t i = 0; i < ORIGINS_MAX; i++)
        forget(&counts->feeds[i]);
}

/* Add the member if they have moved.  Returns MISMATCH if a counted move was taken back. */
static enum status check_member(struct node *node, uint32_t feed, struct moved_count *count,
                                const uint8_t id[ID_SIZE])
{
    const bool has_moved = moved_has(node, node->feeds->list[feed], id);
    struct member_facts facts;
    struct change member;

    if (id_table_next(&count->counted, id, NULL) != NULL)
        return has_moved ? OK : MISMATCH;
    if (!has_moved || !typed_records_get(node, feed, RECORD_MEMBER, id, &member))
        return OK;
    member_facts_of(member.value[TIER_FEDERATION], &facts);
    count->moved.members++;
    if (facts.status == MEMBER_ACTIVE) {
        count->moved.active++;
        count->moved.active_by_kind[facts.kind]++;
    }
    return id_table_add(&count->counted, id, id);
}

static enum status count_all(struct node *node, uint32_t feed, struct moved_count *count)
{
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    uint8_t after[ID_SIZE] = { 0 };
    uint8_t arrival[ID_SIZE];
    uint8_t id[ID_SIZE];
    enum status status;

    forget(count);
    while ((status = store_next_id(&node->turn->txn, generation, after, id)) == OK) {
        memcpy(after, id, ID_SIZE);
        erased_record_id(RECORD_ARRIVAL, id, arrival);
        if ((status = id_table_add(&count->members, arrival, id)) != OK ||
            (status = check_member(node, feed, count, id)) != OK)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

static enum status follow_hq(struct node *node, uint32_t feed, struct moved_count *count)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change row;
    enum status status = store_cursor_open(&node->turn->txn, count->hq_basis.generation,
                                           TIERS_FEDERATION, count->hq_seq, &cursor);

    while (status == OK && (status = store_cursor_next(&cursor, &row)) == OK) {
        if (row.type != RECORD_ARRIVAL && row.type != RECORD_DEPARTURE)
            continue;
        typed_records_mark_id(RECORD_ARRIVAL, row.id); /* the two ids differ only in the mark */
        const struct id_entry *member = id_table_next(&count->members, row.id, NULL);

        if (member != NULL)
            status = check_member(node, feed, count, member->id);
    }
    return status == NOT_FOUND ? OK : status;
}

struct moved moved_from(struct node *node, uint32_t feed)
{
    struct moved_count *count = &node->moved_counts->feeds[feed];

    if (!is_passed_on(node, node->feeds->list[feed]) || turn_read(node) == NULL)
        return (struct moved){ .members = 0 };
    const uint32_t hq = feeds_find(node, "hq");
    const struct feed_basis hq_basis = feed_basis_of(node, hq, TIER_FEDERATION);
    const struct feed_mark *hq_mark = feeds_mark(node, hq, TIER_FEDERATION);
    const uint8_t *head = feeds_mark(node, feed, TIER_FEDERATION)->hash;
    const bool may_follow = count->known && memcmp(count->head, head, HASH_SIZE) == 0 &&
                            feed_basis_equal(count->hq_basis, hq_basis) &&
                            count->hq_seq >= hq_mark->horizon;

    count->known = (may_follow && follow_hq(node, feed, count) == OK) ||
                   count_all(node, feed, count) == OK;
    memcpy(count->head, head, HASH_SIZE);
    count->hq_basis = hq_basis;
    count->hq_seq = hq_mark->seq;
    return count->moved;
}

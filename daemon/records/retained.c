/* SPDX-License-Identifier: MPL-2.0 */
/* retained.c - Decide which states of closed epochs to retain, and when to drop them. */
#include "daemon/records/retained.h"
#include "daemon/records/rows.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/members/custody.h"

#include <string.h>

enum status retained_load(struct node *node, struct store_txn *txn)
{
    struct store_retained retained;
    const enum status status = store_next_retained(txn, NULL, &retained);

    node->retained->any = status == OK;
    return status == NOT_FOUND ? OK : status;
}

enum status retained_count(struct store_txn *txn, const char *origin, unsigned except,
                           size_t *out_count)
{
    struct store_retained retained;
    enum status status = store_next_retained(txn, NULL, &retained);

    for (*out_count = 0; status == OK; status = store_next_retained(txn, &retained, &retained))
        *out_count += strcmp(retained.origin, origin) == 0 && !(retained.flags & except);
    return status == NOT_FOUND ? OK : status;
}

bool retained_has(struct node *node, const char *origin)
{
    size_t count;

    return node->retained->any && turn_read(node) != NULL &&
           retained_count(&node->turn->txn, origin, RETAINED_MANUAL, &count) == OK &&
           count != 0;
}

/* A copied directory has signed nothing since the copy, and peers have everything that it
 * fetched. */
static unsigned retained_flags(const struct node *node, const struct node_feed *feed)
{
    if (!feed->replica.own)
        return 0;
    return node->signing->own_epoch.reason == EPOCH_COPIED &&
                   feed->replica.feed.freeze == FREEZE_NONE
               ? RETAINED_OWN | RETAINED_COPY
               : RETAINED_OWN;
}

/* R21.19, R21.20, R21.27 */
static bool must_keep(const struct node *node, const struct node_feed *feed, int tier,
                      const struct head *head)
{
    const struct feed_mark *mark = &feed->replica.feed.tier[tier];
    struct feed_term term;

    if (mark->seq == 0 || feed->replica.tier[tier].damaged)
        return false;
    if (feed->replica.own)
        return feed->replica.feed.replacing || node->signing->own_epoch.wanted != 0;
    roster_term_of(node, feed->stored.origin, &term);
    /* R14.11: A state that a retired key signed could not be proved to its origin. */
    return head->epoch > mark->epoch && !feed_on_line(&feed->replica.feed, mark, &term) &&
           roster_signed(node, feed->stored.origin, mark->epoch, mark->seq,
                         signed_head_bytes(&feed->stored.tier[tier].head), head_verify);
}

/* Check whether this is the hq tier and the federation tier is not in the same state. */
static bool is_alone(const struct node_feed *feed, int tier)
{
    const struct feed_mark *marks = feed->replica.feed.tier;

    return tier == TIER_HQ &&
           (feed->stored.tier[TIER_FEDERATION].generation !=
                feed->stored.tier[TIER_HQ].generation ||
            memcmp(marks[TIER_FEDERATION].hash, marks[TIER_HQ].hash, HASH_SIZE) != 0);
}

/* What to do with the state that a tier is about to leave. KEPT_ retains it, and GOES_ discards
 * it. */
enum kept_rule {
    KEPT_AS_NEW,
    KEPT_WITH_OTHER_TIER, /* the other tier of this state is already retained */
    GOES_NEEDLESS,        /* it has nothing that is missing, or cannot be proved */
    GOES_KEPT_BEFORE,     /* the same state is retained in another generation */
    /* The hq tier alone proves nothing and is never offered. Also, if the federation tier
     * continues in this generation, its new rows would collide with the retained ones. */
    GOES_ALONE,
    GOES_NOT_FIRST, /* one state from before a recovery is enough to detect erasures */
    GOES_TOO_MANY   /* the origin already has KEPT_STATES_MAX retained states */
};

/* For KEPT_WITH_OTHER_TIER, *out_retained is the existing entry. */
static enum status kept_rule(struct node *node, const struct node_feed *feed, int tier,
                             const struct head *head, enum kept_rule *out_rule,
                             struct store_retained *out_retained)
{
    const struct feed_mark *mark = &feed->replica.feed.tier[tier];
    const char *origin = feed->stored.origin;
    struct store_txn *txn = &node->turn->txn;
    size_t count = 0;
    enum status status;

    *out_rule = GOES_NEEDLESS;
    if (!must_keep(node, feed, tier, head))
        return OK;
    status = store_get_retained(txn, origin, mark->epoch, mark->hash, out_retained);
    if (status == OK)
        *out_rule = out_retained->generation == feed->stored.tier[tier].generation
                        ? KEPT_WITH_OTHER_TIER
                        : GOES_KEPT_BEFORE;
    if (status != NOT_FOUND)
        return status;
    *out_rule = GOES_ALONE;
    if (is_alone(feed, tier))
        return OK;
    *out_rule = GOES_NOT_FIRST;
    if (feed->replica.own && !feed->replica.feed.replacing &&
        ((status = retained_count(txn, origin, RETAINED_MANUAL, &count)) != OK || count != 0))
        return status;
    status = retained_count(txn, origin, 0, &count);
    *out_rule = count < KEPT_STATES_MAX ? KEPT_AS_NEW : GOES_TOO_MANY;
    return status;
}

static void kept_entry(const struct node *node, const struct node_feed *feed, int tier,
                       struct store_retained *out_retained)
{
    const struct feed_mark *mark = &feed->replica.feed.tier[tier];

    memset(out_retained, 0, sizeof *out_retained);
    memcpy(out_retained->origin, feed->stored.origin, CODE_SIZE);
    out_retained->epoch = mark->epoch;
    memcpy(out_retained->hash, mark->hash, HASH_SIZE);
    out_retained->generation = feed->stored.tier[tier].generation;
    out_retained->flags = retained_flags(node, feed);
    out_retained->head = feed->stored.tier[tier].head;
}

enum status retained_add(struct node *node, uint32_t index, int tier, const struct head *head,
                         bool *out_retained)
{
    const struct node_feed *feed = node->feeds->list[index];
    const struct feed_mark *mark = &feed->replica.feed.tier[tier];
    enum kept_rule rule;
    struct store_retained retained;
    const enum status status = kept_rule(node, feed, tier, head, &rule, &retained);

    *out_retained = false;
    if (status != OK)
        return status;
    if (rule == GOES_TOO_MANY)
        log_event(
            LOG_WARNING,
            "event=surplus_not_kept feed=%s epoch=%llu seq=%llu remedy=\"Make sure that the "
            "chapter is reachable. This node discarded a copy of the chapter's data from "
            "before a recovery, because %d such copies are already waiting to be sent to it.\"",
            feed->stored.origin, (unsigned long long)mark->epoch, (unsigned long long)mark->seq,
            KEPT_STATES_MAX);
    if (rule == KEPT_AS_NEW)
        kept_entry(node, feed, tier, &retained);
    else if (rule != KEPT_WITH_OTHER_TIER)
        return OK;
    retained.tiers |= 1u << tier;
    *out_retained = true;
    node->retained->any = true;
    return store_put_retained(&node->turn->txn, &retained);
}

enum status retained_leave_hq(struct node *node, uint32_t index, const struct head *head)
{
    struct node_feed *feed = node->feeds->list[index];
    struct store_feed_tier *hq = &feed->stored.tier[TIER_HQ];
    bool retained = false;
    enum status status = OK;

    if (hq->generation == 0)
        return OK;
    if ((status = retained_add(node, index, TIER_HQ, head, &retained)) == OK && !retained)
        status = store_discard(&node->turn->txn, feed->stored.origin, hq->generation, TIERS_HQ);
    memset(hq, 0, sizeof *hq);
    memset(&feed->replica.feed.tier[TIER_HQ], 0, sizeof feed->replica.feed.tier[TIER_HQ]);
    feed->replica.tier[TIER_HQ].snapshot = false;
    return status;
}

enum status retained_drop(struct node *node, const struct store_retained *retained)
{
    enum status status = store_delete_retained(&node->turn->txn, retained);

    if (status == OK)
        status = store_discard(&node->turn->txn, retained->origin, retained->generation,
                               retained->tiers);
    node->pending_work->sweep_more = true;
    pending_work_compact(node);
    return status;
}

bool retained_outlasts_horizon(const char *origin, const struct change *row)
{
    return !BUG(DECISION_BEHIND_HORIZON) &&
           (row->type == RECORD_ERASURE || row->type == RECORD_REMINDER ||
            row->type == RECORD_ARRIVAL || row->type == RECORD_DEPARTURE ||
            row->type == RECORD_SHARE || row->type == RECORD_REVOCATION ||
            row->type == RECORD_LOCAL_SETTINGS ||
            (row->type == RECORD_CHAPTER && strcmp(origin, "hq") == 0 &&
             custody_rank(row->value[TIER_FEDERATION]) != 0));
}

int retained_compare_rank(const struct change *row, const struct store_row *held)
{
    return row->type != RECORD_CHAPTER || BUG(DISSOLUTION_OUTRANKED)
               ? 0
               : custody_rank(row->value[TIER_FEDERATION]) -
                     custody_rank(held->value[TIER_FEDERATION]);
}

/* R21.19: Check whether the feed's current rows lack anything from the old generation. */
static enum status lacks(struct node *node, const struct node_feed *feed, uint32_t generation,
                         uint64_t closed_seq, bool *out_lacks)
{
    const struct store_feed_tier *now = &feed->stored.tier[TIER_FEDERATION];
    struct rows *rows = rows_open(node, generation, TIERS_FEDERATION, 0);
    struct change old;
    enum status status = OK;

    if (rows == NULL)
        return NO_MEMORY;
    while (status == OK && !*out_lacks && rows_next(rows, &old)) {
        struct store_row row;

        if (old.seq <= now->horizon && old.seq <= closed_seq &&
            !retained_outlasts_horizon(feed->stored.origin, &old))
            continue;
        status = store_get_row(&node->turn->txn, now->generation, old.id, &row);
        if (status == NOT_FOUND) {
            *out_lacks = true;
            status = OK;
        } else if (status == OK) {
            const uint64_t seq = row.seq[TIER_FEDERATION];
            const bool later = old.seq <= seq && seq <= closed_seq;
            const bool same = old.seq == seq && slice_equal(old.value[TIER_FEDERATION],
                                                            row.value[TIER_FEDERATION]);

            *out_lacks = !(row.tiers & TIERS_FEDERATION) || (!later && !same) ||
                         retained_compare_rank(&old, &row) > 0;
        }
    }
    if (status == OK)
        status = rows_status(rows);
    rows_close(&rows);
    return status;
}

enum status retained_review(struct node *node, uint32_t index, uint32_t generation,
                            const struct feed_mark *was)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct store_retained retained;
    struct feed_term term;
    bool lacking = false;
    enum status status = store_get_retained(&node->turn->txn, feed->stored.origin, was->epoch,
                                            was->hash, &retained);

    if (status != OK || retained.generation != generation)
        return status == NOT_FOUND ? OK : status;
    roster_term_of(node, feed->stored.origin, &term);
    if (!feed->replica.own)
        status = lacks(node, feed, generation, term.closed_seq, &lacking);
    if (feed->replica.own) /* R21.27: reviewed once the next epoch has begun */
        return status;
    if (status != OK || lacking) {
        log_event(LOG_WARNING,
                  "event=surplus_kept feed=%s epoch=%llu seq=%llu remedy=\"No action is "
                  "needed. This node holds changes that the chapter's recovery left out. It "
                  "offers them to the chapter, which re-applies the missing ones.\"",
                  feed->stored.origin, (unsigned long long)was->epoch,
                  (unsigned long long)was->seq);
        return status;
    }
    return retained_drop(node, &retained);
}

enum status retained_last_shared(struct node *node, uint32_t generation,
                                 const struct store_retained *was, uint64_t was_seq,
                                 uint64_t *out_seq)
{
    struct rows *rows = rows_open(node, generation, TIERS_FEDERATION, 0);
    struct change now;
    enum status status = OK;

    *out_seq = 0;
    if (rows == NULL)
        return NO_MEMORY;
    while (status == OK && rows_next(rows, &now) && now.seq <= was_seq) {
        struct store_row row;

        status = store_get_row(&node->turn->txn, was->generation, now.id, &row);
        /* Two histories can write the same empty record or tombstone by chance. */
        if (status == OK && (now.seq == 1 || now.value[TIER_FEDERATION].size > 1) &&
            (row.tiers & TIERS_FEDERATION) && row.seq[TIER_FEDERATION] == now.seq &&
            slice_equal(row.value[TIER_FEDERATION], now.value[TIER_FEDERATION]))
            *out_seq = now.seq;
        if (status == NOT_FOUND)
            status = OK;
    }
    if (status == OK)
        status = rows_status(rows);
    rows_close(&rows);
    return status;
}

enum status retained_known(struct node *node, uint32_t generation, uint64_t *out_seq)
{
    uint64_t known = UINT64_MAX;
    struct store_retained retained;
    enum status status = store_next_retained(&node->turn->txn, NULL, &retained);

    for (; status == OK; status = store_next_retained(&node->turn->txn, &retained, &retained)) {
        uint64_t seq;
        struct head head;

        if (strcmp(retained.origin, node->self->code) != 0 ||
            !(retained.flags & RETAINED_OWN) || !(retained.tiers & TIERS_FEDERATION) ||
            (retained.flags & RETAINED_MANUAL))
            continue;
        if (head_read(signed_head_bytes(&retained.head), &head) != OK)
            return STORE_DAMAGED;
        if (generation != 0 &&
            (status = retained_last_shared(node, generation, &retained, head.seq, &seq)) != OK)
            return status;
        if (generation != 0 && seq < known)
            known = seq;
    }
    *out_seq = known != UINT64_MAX ? known : node->signing->own_epoch.from_seq;
    return status == NOT_FOUND ? OK : status;
}

bool retained_find(struct node *node, const char *origin, uint64_t epoch,
                   const uint8_t hash[HASH_SIZE], struct store_retained *out)
{
    const struct node_feed *own = feeds_own(node);
    const struct feed_mark *marks = own->replica.feed.tier;
    struct store_txn *txn = turn_read(node);

    if (txn == NULL)
        return false;
    if (store_get_retained(txn, origin, epoch, hash, out) == OK)
        return true;
    /* R21.22: A node that is locked out offers its current state, once that is closed. */
    if (!node->signing->locked_out ||
        marks[TIER_FEDERATION].epoch >= signing_term(node).epoch ||
        strcmp(origin, node->self->code) != 0 ||
        memcmp(hash, marks[TIER_FEDERATION].hash, HASH_SIZE) != 0)
        return false;
    memset(out, 0, sizeof *out);
    memcpy(out->origin, own->stored.origin, CODE_SIZE);
    out->epoch = marks[TIER_FEDERATION].epoch;
    memcpy(out->hash, hash, HASH_SIZE);
    out->generation = own->stored.tier[TIER_FEDERATION].generation;
    out->head = own->stored.tier[TIER_FEDERATION].head;
    out->tiers = TIERS_FEDERATION;
    if (memcmp(marks[TIER_HQ].hash, hash, HASH_SIZE) == 0 &&
        own->stored.tier[TIER_HQ].generation == out->generation)
        out->tiers = TIERS_BOTH;
    return true;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* staging.c - Stage long answers in a new generation, chunk by chunk.
 *
 * After the last chunk, the staged rows are either validated against the local rows and applied
 * to them, or the feed switches to the new generation. */
#include "daemon/sync/staging.h"
#include "daemon/core/quota.h"
#include "daemon/core/validate.h"
#include "daemon/records/apply.h"
#include "daemon/records/recount.h"
#include "daemon/records/reminders.h"
#include "daemon/sync/answer.h"
#include "daemon/sync/events.h"
#include "daemon/sync/evidence.h"
#include "daemon/sync/feed_copy.h"
#include "daemon/sync/staged_list.h"
#include "daemon/sync/staged_rows.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

#define COPY_SHARE 4 /* copying a feed is faster if one row in this many has changed */
/* A turn that need not validate the changes stores up to this multiple of the usual number. */
#define VALIDATED_FACTOR 2
#define COMPACT_SHARE 16 /* compact after replacing one byte in this many of the store */

/* --- staging chunks ----------------------------------------------------------------------- */

static enum status open_staging(struct node *node, uint32_t peer,
                                const struct wire_changes *answer,
                                struct store_staging *out_staging)
{
    const struct link *link = peer != NO_PEER ? links_to_peer(node, peer) : NULL;
    enum status status =
        store_get_staging(&node->turn->txn, answer->origin, answer->tiers, out_staging);

    if (status != NOT_FOUND || (link == NULL && peer != NO_PEER))
        return status;
    memset(out_staging, 0, sizeof *out_staging);
    memcpy(out_staging->origin, answer->origin, CODE_SIZE);
    out_staging->tiers = answer->tiers;
    if (link != NULL)
        memcpy(out_staging->peer, link->key, KEY_SIZE);
    out_staging->epoch = answer->epoch;
    out_staging->since = answer->since;
    out_staging->base = answer->base;
    return store_new_generation(&node->turn->txn, &out_staging->generation);
}

static enum status stage_chunk(struct node *node, uint32_t peer,
                               const struct wire_changes *answer,
                               struct store_staging *out_staging)
{
    struct digest_sum sums[TIERS_PUBLISHED] = { 0 };
    struct leaves leaves;
    struct id_order order = { 0 };
    struct wire_list list = answer->changes;
    struct change change;
    enum status status;

    if ((status = open_staging(node, peer, answer, out_staging)) != OK ||
        (status = staged_rows_get_sums(node, out_staging, sums)) != OK)
        return status;
    leaves_init(&leaves, answer->origin, sums);
    while (status == OK && wire_next_change(&list, answer->tiers, &change)) {
        status = staged_rows_put(node, out_staging, &leaves, &order, &change);
        if (status == OK)
            staged_rows_count(&leaves, &change, 1);
        else if (status == EXISTS)
            status = OK;
        out_staging->reached = change.seq;
    }
    leaves_done(&leaves);
    if (status != OK)
        return status;
    if (answer->head.size != 0 &&
        (status = signed_head_set(&out_staging->head, answer->head)) != OK)
        return status;
    if ((status = staged_rows_put_sums(node, out_staging, sums)) != OK)
        return status;
    return store_put_staging(&node->turn->txn, out_staging);
}

/* --- judging a snapshot ------------------------------------------------------------------- */

static unsigned staging_verdict(struct node *node, const struct store_staging *staging,
                                const struct head *head)
{
    struct validation validation = { .tiers = staging->tiers };

    if (staged_rows_get_sums(node, staging, validation.sum) != OK)
        return 0;
    return validate_verdict(&validation, head);
}

/* R13.7: Return the valid tiers that exceed the roster's limits. */
static unsigned staging_paused(struct node *node, uint32_t index,
                               const struct store_staging *staging, unsigned good)
{
    struct digest_sum sums[TIERS_PUBLISHED];

    if (good == 0 || staged_rows_get_sums(node, staging, sums) != OK)
        return 0;
    return quota_over_bytes(&node->feeds->list[index]->quota, good, sums);
}

/* R13.13: Check whether a snapshot may replace the local rows of the tier. */
static bool may_replace(const struct node_feed *feed, int tier, const struct head *head)
{
    const struct feed_mark *mine = &feed->replica.feed.tier[tier];

    /* A lower head gets this far only if feed_judge() allows the feed to roll back to it. */
    return mine->seq == 0 || feed->replica.tier[tier].damaged || mine->epoch < head->epoch ||
           head->horizon > mine->seq ||
           (feed->replica.feed.replacing && tier == TIER_FEDERATION) ||
           feed_compare(head->epoch, head->seq, mine->epoch, mine->seq) < 0;
}

/* R13.12: The origin has diverged if the local rows are undamaged and the snapshot is valid in
 * itself, but applying it does not give its head. A collision with rows of another history
 * proves nothing. */
static void prove_divergence(struct node *node, uint32_t index, unsigned tiers,
                             const struct head *head, struct slice envelope)
{
    struct node_feed *feed = node->feeds->list[index];
    bool proven = false;

    if (feed->replica.own) { /* the peer's copy is from another history */
        if (tiers & TIERS_FEDERATION)
            node->signing->parted_epoch = head->epoch;
        answer_hq_has_no_more(node, index);
        return;
    }
    if (feed->met_other_history)
        return;
    FOR_TIERS (tier, tiers)
        if (replica_may_prove(&feed->replica, (enum tier)tier, head))
            proven = true;
    if (!proven || !recount_rows_clean(node, index, tiers) || turn_write(node) == NULL)
        return;
    feed->replica.feed.freeze = FREEZE_DIVERGED;
    feed->replica.feed.freeze_epoch = head->epoch;
    feed->stored.hold = FEED_DIVERGED;
    feed->stored.hold_epoch = head->epoch;
    if (turn_check(node, store_put_feed(&node->turn->txn, &feed->stored)) == OK)
        evidence_on_divergence(node, index, envelope);
    log_event(LOG_ERROR,
              "event=diverged feed=%s seq=%llu remedy=\"Contact that chapter and HQ. The "
              "chapter signed data that does not follow from its earlier data, so this node "
              "has stopped accepting its changes.\"",
              feed->stored.origin, (unsigned long long)head->seq);
}

/* --- after the last chunk ----------------------------------------------------------------- */

/* Delete the staged tombstones that the final head's horizon has passed (R13.9). A snapshot
 * takes many turns, and the origin may expire tombstones in the meantime. */
static enum status drop_forgotten(struct node *node, const struct store_staging *staging,
                                  const struct head *head)
{
    struct validation validation = { .origin = staging->origin, .tiers = staging->tiers };
    enum status status = staged_rows_get_sums(node, staging, validation.sum);

    FOR_TIERS (tier, staging->tiers) {
        uint8_t ids[HORIZON_BATCH][ID_SIZE];
        size_t count = HORIZON_BATCH;

        while (status == OK && count == HORIZON_BATCH) {
            status = store_list_removals(&node->turn->txn, staging->generation, 1u << tier, 0,
                                         head->horizon, ids, HORIZON_BATCH, &count);
            for (size_t i = 0; status == OK && i < count; i++) {
                struct row_version gone;

                status =
                    apply_get_version(&node->turn->txn, staging->generation, ids[i], &gone);
                if (status != OK)
                    break;
                validate_drop(&validation, 1u << tier, ids[i], &gone);
                status =
                    store_drop_row(&node->turn->txn, staging->generation, 1u << tier, ids[i]);
            }
        }
    }
    return status == OK ? staged_rows_put_sums(node, staging, validation.sum) : status;
}

/* LMDB never shrinks its file, which has held the feed twice if the staged rows replace it. */
static bool frees_much(struct node *node, uint32_t index, unsigned tiers)
{
    const int tier = answer_leading_tier(tiers);
    const uint32_t former = node->feeds->list[index]->stored.tier[tier].generation;
    struct digest_sum sum;

    return former != 0 && !node->feeds->list[index]->replica.tier[tier].damaged &&
           store_get_sum(&node->turn->txn, former, (enum tier)tier, &sum) == OK &&
           sum.count > DELTA_ONE_TURN_MAX &&
           sum.bytes > store_used_bytes(node->turn->store) / COMPACT_SHARE;
}

static void switch_generation(struct node *node, uint32_t index, unsigned tiers,
                              const struct store_staging *staging, const struct head *head)
{
    const unsigned rest = staging->tiers & ~tiers;

    if (frees_much(node, index, tiers))
        pending_work_compact(node);
    if (apply_switch_generation(node, index, tiers, staging->generation, head,
                                signed_head_bytes(&staging->head)) != OK)
        return;
    if (rest != 0)
        (void)turn_check(
            node, store_discard(&node->turn->txn, staging->origin, staging->generation, rest));
    (void)turn_check(node,
                     store_delete_staging(&node->turn->txn, staging->origin, staging->tiers));
}

/* A change in both tiers takes about twice as long as one in a single tier. */
static uint64_t work_of(const struct store_staging *staging)
{
    return staging->tiers == TIERS_BOTH ? 2 * staging->rows : staging->rows;
}

/* Check whether the staged rows are a delta that one turn cannot validate and apply. */
static bool is_long_delta(const struct node *node, const struct store_staging *staging,
                          unsigned tiers)
{
    return staging->since != 0 && tiers == staging->tiers &&
           work_of(staging) > node->self->config.delta_one_turn_max;
}

/* Replace the local rows with a snapshot, in each tier that matches the head. */
static void finish_by_switch(struct node *node, uint32_t peer, uint32_t index, unsigned tiers,
                             const struct store_staging *staging, const struct head *head)
{
    const unsigned good =
        BUG(SWITCH_NOT_VERIFIED) ? tiers : staging_verdict(node, staging, head) & tiers;
    const unsigned paused = staging_paused(node, index, staging, good);

    if (good != tiers)
        answer_mismatched(node, peer, index, tiers & ~good);
    answer_pauses(node, index, paused);
    if ((good & ~paused) != 0)
        switch_generation(node, index, good & ~paused, staging, head);
    else
        (void)answer_drop_staging(node, staging);
    events_unpark(node, index);
}

/* Apply the staged list to the local rows in this turn.  `validation` is NULL if the list has
 * yet to be validated. */
static void finish_by_apply(struct node *node, uint32_t peer, uint32_t index, unsigned tiers,
                            const struct store_staging *staging, const struct head *head,
                            struct validation *validation)
{
    unsigned applied = 0;
    unsigned paused = 0;
    unsigned wrong;

    if (staged_list_apply(node, index, tiers, staging, head, validation, &applied, &paused) !=
        OK)
        return;
    answer_pauses(node, index, paused);
    wrong = tiers & ~paused & ~applied;
    if (wrong != 0) {
        answer_mismatched(node, peer, index, wrong);
        if (staging->since == 0 && (staging_verdict(node, staging, head) & wrong))
            prove_divergence(node, index, wrong, head, signed_head_bytes(&staging->head));
    }
    (void)answer_drop_staging(node, staging);
    events_unpark(node, index);
}

static void finish_staging(struct node *node, uint32_t peer, uint32_t index,
                           const struct wire_changes *answer,
                           const struct store_staging *staging)
{
    struct node_feed *feed = node->feeds->list[index];
    struct wire_changes whole = *answer;
    struct head head;
    unsigned tiers = 0;
    unsigned replacing = 0;

    whole.since = staging->since;
    whole.base = staging->base;
    if (!answer_head_good(node, index, &whole, &head, &tiers)) {
        /* A resumed answer may be sound in itself, but too late for the rows staged before. */
        if (answer->since == staging->since ||
            !answer_head_good(node, index, answer, &head, &tiers))
            answer_mismatched(node, peer, index, staging->tiers);
        answer_fails(node, answer->request);
        (void)answer_drop_staging(node, staging);
        return;
    }
    if (tiers == 0) {
        answer_fails(node, answer->request);
        (void)answer_drop_staging(node, staging);
        return;
    }
    if (staging->since == 0 && turn_check(node, drop_forgotten(node, staging, &head)) != OK)
        return;
    answer_ends(node, answer->request);
    FOR_TIERS (tier, tiers)
        if (staging->since == 0 && may_replace(feed, tier, &head))
            replacing |= 1u << tier;
    if (replacing != 0)
        finish_by_switch(node, peer, index, replacing, staging, &head);
    else if (is_long_delta(node, staging, tiers))
        feed->building = true; /* staging_merge_slice() continues */
    else
        finish_by_apply(node, peer, index, tiers, staging, &head, NULL);
}

/* R12.10: Sequence numbers must also ascend from one chunk to the next. */
static bool goes_on(struct node *node, const struct wire_changes *answer)
{
    struct wire_list peek = answer->changes;
    struct store_staging staging;
    struct change change;

    return store_get_staging(&node->turn->txn, answer->origin, answer->tiers, &staging) != OK ||
           !wire_next_change(&peek, answer->tiers, &change) || change.seq > staging.reached;
}

/* R13.7: No head has verified the staged rows yet, so limit their size. Allow four times the
 * roster's limits, to leave space for tombstones. */
static bool staging_too_large(struct node *node, uint32_t index,
                              const struct store_staging *staging)
{
    struct node_feed *feed = node->feeds->list[index];

    return roster_find(node, staging->origin) == NULL ||
           !quota_allows_unverified(&feed->quota, staging->tiers, staging->rows,
                                    feed->staging_bytes);
}

void staging_add_chunk(struct node *node, uint32_t peer, uint32_t index,
                       const struct wire_changes *answer, bool first)
{
    struct store_staging staging;
    enum status status;

    if (turn_write(node) == NULL)
        return;
    if (first &&
        store_get_staging(&node->turn->txn, answer->origin, answer->tiers, &staging) == OK &&
        answer->since != staging.reached && answer_drop_staging(node, &staging) != OK)
        return;
    if ((status = reminders_screen(node, index, answer)) != REFUSED &&
        turn_check(node, status) != OK)
        return;
    if (status == REFUSED || !goes_on(node, answer)) {
        if (store_get_staging(&node->turn->txn, answer->origin, answer->tiers, &staging) ==
                OK &&
            answer_drop_staging(node, &staging) != OK)
            return;
        if (status != REFUSED)
            answer_mismatched(node, peer, index, answer->tiers);
        answer_fails(node, answer->request);
        return;
    }
    if ((status = stage_chunk(node, peer, answer, &staging)) != OK) {
        (void)turn_check(node, status);
        return;
    }
    if (staging_too_large(node, index, &staging)) {
        (void)answer_drop_staging(node, &staging);
        answer_fails(node, answer->request);
        return;
    }
    if (answer->head.size != 0)
        finish_staging(node, peer, index, answer, &staging);
}

/* --- long deltas -------------------------------------------------------------------------- */

/* Check whether to copy the unchanged local rows into the staged generation, instead of
 * applying the delta to them.  No turn is long then, but it costs as much as the whole feed.
 * Whole rows are copied, so all the staged tiers must share one local generation. */
static bool must_copy(const struct node *node, const struct node_feed *feed,
                      const struct store_staging *staging, const struct head *head)
{
    const uint64_t turn_max = node->self->config.delta_one_turn_max;

    return (work_of(staging) > VALIDATED_FACTOR * turn_max ||
            staging->rows > head->count[answer_leading_tier(staging->tiers)] / COPY_SHARE) &&
           (staging->tiers != TIERS_BOTH ||
            feed->stored.tier[0].generation == feed->stored.tier[1].generation);
}

static uint32_t sender_of(struct node *node, const struct store_staging *staging)
{
    const struct roster_node *from = roster_find_key(node, staging->peer);

    return from != NULL ? feeds_make_peer(node, from->entry.code) : NO_PEER;
}

static void finish_copy(struct node *node, uint32_t index, const struct store_staging *staging,
                        const struct head *head, bool is_complete)
{
    const uint32_t peer = sender_of(node, staging);
    const unsigned good = is_complete ? staging_verdict(node, staging, head) : 0;
    const unsigned paused = staging_paused(node, index, staging, good);

    feeds_end_building(node->feeds->list[index]);
    if (paused != 0) {
        answer_pauses(node, index, staging->tiers);
        (void)answer_drop_staging(node, staging);
    } else if (good == staging->tiers) {
        switch_generation(node, index, good, staging, head);
    } else {
        if (peer != NO_PEER)
            answer_mismatched(node, peer, index, staging->tiers & ~good);
        else
            answer_pauses(node, index, TIERS_BOTH);
        (void)answer_drop_staging(node, staging);
    }
    events_unpark(node, index);
}

/* Return AGAIN if more remains. */
static enum status merge_slice(struct node *node, uint32_t index, struct store_staging *staging)
{
    struct node_feed *feed = node->feeds->list[index];
    struct validation validation;
    struct head head;
    enum status status;

    if (head_read(signed_head_bytes(&staging->head), &head) != OK)
        return STORE_DAMAGED;
    if (must_copy(node, feed, staging, &head)) {
        if ((status = feed_copy_slice(node, feed, staging, &head)) != OK && status != MISMATCH)
            return status;
        finish_copy(node, index, staging, &head, status == OK);
        return OK;
    }
    if ((status = staged_list_validate_slice(node, index, staging, &head, &validation)) != OK)
        return status;
    feeds_end_building(feed);
    finish_by_apply(node, sender_of(node, staging), index, staging->tiers, staging, &head,
                    &validation);
    return OK;
}

/* Find the feed's completely received staging entry, for any set of tiers. */
static bool find_finished(struct node *node, const char *origin, struct store_staging *out)
{
    static const unsigned sets[] = { TIERS_FEDERATION, TIERS_HQ, TIERS_BOTH };

    for (size_t i = 0; i < COUNT_OF(sets); i++)
        if (store_get_staging(&node->turn->txn, origin, sets[i], out) == OK &&
            out->head.size != 0)
            return true;
    return false;
}

bool staging_merge_slice(struct node *node)
{
    bool more = false;

    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        struct node_feed *feed = node->feeds->list[i];
        struct store_staging staging;
        enum status status;

        if (!feed->building)
            continue;
        if (turn_write(node) == NULL)
            return false;
        if (!find_finished(node, feed->stored.origin, &staging)) {
            feeds_end_building(feed);
            continue;
        }
        if ((status = merge_slice(node, (uint32_t)i, &staging)) == AGAIN)
            more = true;
        else if (turn_check(node, status) != OK)
            return false;
    }
    return more;
}

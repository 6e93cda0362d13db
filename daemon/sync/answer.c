/* SPDX-License-Identifier: MPL-2.0 */
/* answer.c - Validate the final head of an answer, and report the outcome to the fetch
 * planner. */
#include "daemon/sync/answer.h"
#include "daemon/core/quota.h"
#include "daemon/sync/evidence.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define UNPROVEN_MAX 3 /* give up on a head that arrives unverifiable this many times */

int answer_leading_tier(unsigned tiers)
{
    return tiers & TIERS_FEDERATION ? TIER_FEDERATION : TIER_HQ;
}

enum status answer_drop_staging(struct node *node, const struct store_staging *staging)
{
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    status = store_discard(&node->turn->txn, staging->origin, staging->generation, TIERS_BOTH);
    if (status == OK)
        status = store_delete_staging(&node->turn->txn, staging->origin, staging->tiers);
    node->pending_work->sweep_more = true;
    return turn_check(node, status);
}

void answer_ends(struct node *node, uint64_t request)
{
    feeds_tell(node, &(struct replica_input){ .kind = INPUT_ENDED, .request = request });
}

void answer_fails(struct node *node, uint64_t request)
{
    feeds_tell(node, &(struct replica_input){ .kind = INPUT_FAILED, .request = request });
}

void answer_mismatched(struct node *node, uint32_t peer, uint32_t index, unsigned tiers)
{
    node->turn->counters.mismatches++;
    node->feeds->list[index]->refused++;
    if (peer == NO_PEER) /* it came from a file, so there is no peer to back off from */
        return;
    feeds_tell(node, &(struct replica_input){ .kind = INPUT_MISMATCH,
                                              .peer = peer,
                                              .feed = index,
                                              .tiers = tiers,
                                              .answer = true });
}

/* The tiers are fetched again after the longest backoff, or when the roster changes. */
void answer_pauses(struct node *node, uint32_t index, unsigned tiers)
{
    FOR_TIERS (tier, tiers)
        node->feeds->list[index]->replica.tier[tier].retry_at_ms =
            turn_now(node) + RETRY_MS_MAX;
}

void answer_hq_has_no_more(struct node *node, uint32_t index)
{
    for (uint32_t peer = 0; peer < node->feeds->replica.peer_count; peer++)
        node->feeds->peers[peer]->claim[index][TIER_HQ] = (struct replica_claim){ 0, 0 };
}

/* Handle an answer whose head no key verifies. Return true if this is not a mismatch, because
 * the head names a newer roster than this node has (R4.11).
 *
 * HQ may hold this node's hq tier at a head whose key is no longer valid. If the same head
 * keeps arriving, HQ has nothing that this node can accept. Answers with only the federation
 * tier do not affect that count. */
static bool unproven(struct node *node, uint32_t index, const struct wire_changes *answer,
                     const struct head *head)
{
    struct node_feed *feed = node->feeds->list[index];
    const bool again = slice_equal(signed_head_bytes(&feed->unproven), answer->head);

    evidence_note_begun_before(node, answer->head);
    if (roster_is_older(node, head))
        return true;
    if (!feed->replica.own || !(answer->tiers & TIERS_HQ))
        return false;
    feed->unproven_times = again ? feed->unproven_times + 1 : 1;
    if (signed_head_set(&feed->unproven, answer->head) != OK)
        feed->unproven.size = 0;
    if (feed->unproven_times >= UNPROVEN_MAX)
        answer_hq_has_no_more(node, index);
    return false;
}

/* Check whether the answer may advance the tier or repair its rows. */
static bool is_useful(const struct node_feed *feed, int tier, enum feed_verdict verdict,
                      const struct wire_changes *answer, const struct head *head)
{
    if (verdict == FEED_EXTENDS)
        return true;
    if (answer->since != 0)
        return false;
    /* Damaged rows may be replaced even by a snapshot of the current head (R13.11). */
    return verdict == FEED_SNAPSHOT ||
           (verdict == FEED_KNOWN && feed->replica.tier[tier].damaged &&
            memcmp(head->hash, feed->replica.feed.tier[tier].hash, HASH_SIZE) == 0);
}

bool answer_head_good(struct node *node, uint32_t index, const struct wire_changes *answer,
                      struct head *out_head, unsigned *out_tiers)
{
    const struct node_feed *feed = node->feeds->list[index];
    struct feed_term term;

    if (head_read(answer->head, out_head) != OK ||
        memcmp(out_head->federation, node->self->federation, HASH_SIZE) != 0 ||
        strcmp(out_head->origin, feed->replica.feed.origin) != 0)
        return false;
    *out_tiers = 0;
    if (!roster_head_proven(node, answer->head, out_head))
        return unproven(node, index, answer, out_head);
    if (roster_below_floor(node, out_head) || out_head->seq < answer->base ||
        (answer->since == 0 && out_head->horizon > answer->base))
        return false;
    roster_term_of(node, out_head->origin, &term);
    FOR_TIERS (tier, answer->tiers) {
        const struct feed_mark *other = NULL;
        enum feed_verdict verdict;

        verdict = feed_judge(&feed->replica.feed, (enum tier)tier, &term, out_head,
                             answer->since, &other);
        if (verdict == FEED_FORK) {
            evidence_on_fork(node, index, answer->head, other);
            return true;
        }
        if (is_useful(feed, tier, verdict, answer, out_head))
            *out_tiers |= 1u << tier;
        else if (feed->replica.own && tier == TIER_HQ &&
                 (verdict == FEED_KNOWN || verdict == FEED_CLOSED_EPOCH ||
                  verdict == FEED_ENDED))
            answer_hq_has_no_more(node, index); /* it will never continue the local state */
    }
    if (!quota_allows(&node->feeds->list[index]->quota, *out_tiers, out_head)) {
        *out_tiers = 0;
        answer_pauses(node, index, TIERS_BOTH); /* this is not a mismatch */
    }
    return true;
}

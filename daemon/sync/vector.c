/* SPDX-License-Identifier: MPL-2.0 */
/* vector.c - Keep this node's version vector, and compare peers' entries with it. */
#include "daemon/sync/vector.h"
#include "daemon/sync/beats.h"
#include "daemon/sync/evidence.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

/* --- this node's vector ------------------------------------------------------------------- */

static void entry_of(const struct node_feed *feed, struct wire_hello_entry *out_entry)
{
    const struct feed_mark *federation = &feed->replica.feed.tier[TIER_FEDERATION];
    const struct feed_mark *hq = &feed->replica.feed.tier[TIER_HQ];

    memset(out_entry, 0, sizeof *out_entry);
    memcpy(out_entry->origin, feed->replica.feed.origin, CODE_SIZE);
    out_entry->epoch = federation->epoch;
    out_entry->seq = federation->seq;
    memcpy(out_entry->hash, federation->hash, HASH_SIZE);
    out_entry->hq_epoch = hq->epoch;
    out_entry->hq_seq = hq->seq;
}

static bool is_same(const struct wire_hello_entry *a, const struct wire_hello_entry *b)
{
    return strcmp(a->origin, b->origin) == 0 && a->epoch == b->epoch && a->seq == b->seq &&
           a->hq_epoch == b->hq_epoch && a->hq_seq == b->hq_seq &&
           memcmp(a->hash, b->hash, HASH_SIZE) == 0;
}

/* Find the changed entries by comparison, so that a rollback counts like an advance. */
static void update(struct node *node)
{
    static struct vector former;
    struct vector *vector = node->vector;
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);
    const int64_t now = vector->changed_ms != 0 ? turn_now(node) : 0;
    size_t old = 0;

    former = *vector;
    vector->count = 0;
    for (size_t i = 0; i < count; i++) {
        struct wire_hello_entry *entry = &vector->entries[vector->count];

        entry_of(node->feeds->list[order[i]], entry);
        if (entry->seq == 0)
            continue;
        while (old < former.count && strcmp(former.entries[old].origin, entry->origin) < 0)
            old++;
        vector->entry_changed_ms[vector->count] =
            old < former.count && is_same(&former.entries[old], entry)
                ? former.entry_changed_ms[old]
                : now;
        vector->feeds[vector->count++] = order[i];
    }
    vector->changed_ms = turn_now(node);
    wire_vector_hash(vector->entries, vector->count, vector->hash);
}

const struct vector *vector_of(struct node *node)
{
    if (!node->pending_work->vector_known)
        update(node);
    node->pending_work->vector_known = true;
    return node->vector;
}

/* --- a peer's vector ---------------------------------------------------------------------- */

bool vector_match(struct node *node, const struct link *link)
{
    if (memcmp(link->vector, vector_of(node)->hash, HASH_SIZE) != 0)
        return false;
    const struct feed_mark *hq = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);

    node->vector->has_matched = true;
    node->vector->matched_epoch = hq->epoch;
    node->vector->matched_seq = hq->seq;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct feed_mark *mark = feeds_mark(node, i, TIER_FEDERATION);

        node->feeds->peers[link->peer]->claim[i][TIER_FEDERATION] =
            (struct replica_claim){ mark->epoch, mark->seq };
        /* The peer may be able to repair damaged rows, or to send its hq tier. */
        FOR_TIERS (tier, TIERS_BOTH)
            node->pending_work->tick_due |=
                replica_lacks(&node->feeds->list[i]->replica, (enum tier)tier);
    }
    return true;
}

static void on_own_entry(struct node *node, const struct link *link,
                         const struct wire_hello_entry *entry)
{
    struct node_feed *own = feeds_own(node);
    const struct feed_mark *other =
        feed_contradicts(&own->replica.feed, entry->epoch, entry->seq, entry->hash);

    node->feeds->peers[link->peer]->claim[node->feeds->own][TIER_FEDERATION] =
        (struct replica_claim){ entry->epoch, entry->seq };
    node->feeds->peers[link->peer]->claim[node->feeds->own][TIER_HQ] =
        (struct replica_claim){ entry->hq_epoch, entry->hq_seq };
    signing_note_claim(node, entry->epoch, entry->seq);
    signing_note_claim(node, entry->hq_epoch, entry->hq_seq);
    if (other != NULL)
        evidence_show_head(node, link, node->feeds->own, other);
    if (!node->signing->recovering)
        return;
    /* This node may fetch its feed back from that peer, but the hq tier only from HQ. */
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        feeds_tell(node, &(struct replica_input){
                             .kind = INPUT_CLAIM,
                             .peer = link->peer,
                             .feed = node->feeds->own,
                             .tiers = 1u << tier,
                             .epoch = tier == TIER_HQ ? entry->hq_epoch : entry->epoch,
                             .seq = tier == TIER_HQ ? entry->hq_seq : entry->seq });
}

/* R10.4: A chapter that does not know its own newest head has lost data. Send it the proof
 * before it reuses those sequence numbers. */
void vector_show_own_head(struct node *node, const struct link *link, uint32_t index,
                          const struct wire_hello_entry *entry)
{
    const struct feed_mark *marks = node->feeds->list[index]->replica.feed.tier;
    const struct feed_mark *mark = &marks[TIER_FEDERATION];
    const struct beat *beat = &node->feeds->list[index]->replica.beat;

    if (strcmp(node->feeds->peers[link->peer]->code, entry->origin) != 0)
        return;
    /* At HQ, the hq tier may be ahead of the federation tier. */
    if (feed_compare(marks[TIER_HQ].epoch, marks[TIER_HQ].seq, mark->epoch, mark->seq) > 0)
        mark = &marks[TIER_HQ];
    if (feed_compare(mark->epoch, mark->seq, entry->epoch, entry->seq) > 0)
        evidence_show_head(node, link, index, mark);
    if (feed_compare(beat->epoch, beat->seq, entry->epoch, entry->seq) > 0)
        beats_show(node, link, index);
}

/* R10.1 to R10.4 */
void vector_take_entry(struct node *node, const struct link *link,
                       const struct wire_hello_entry *entry, bool first)
{
    const uint32_t index = feeds_find(node, entry->origin);
    const struct feed_mark *other;
    struct replica_input claim = {
        .kind = INPUT_CLAIM, .peer = link->peer, .feed = index, .first = first
    };
    struct beat beat;

    if (index == NO_PEER)
        return;
    if (entry->beat.size != 0 && beat_read(entry->beat, &beat) == OK &&
        strcmp(beat.origin, entry->origin) == 0)
        beats_note(node, link->peer, &beat, entry->beat);
    if (node->feeds->list[index]->replica.own) {
        on_own_entry(node, link, entry);
        return;
    }
    other = feed_contradicts(&node->feeds->list[index]->replica.feed, entry->epoch, entry->seq,
                             entry->hash);
    if (other != NULL && entry->seq != 0)
        evidence_show_head(node, link, index, other);
    vector_show_own_head(node, link, index, entry);
    claim.tiers = TIERS_FEDERATION;
    claim.epoch = entry->epoch;
    claim.seq = entry->seq;
    feeds_tell(node, &claim);
    if (node->self->is_hq && strcmp(node->feeds->peers[link->peer]->code, entry->origin) == 0) {
        claim.tiers = TIERS_HQ;
        claim.epoch = entry->hq_epoch;
        claim.seq = entry->hq_seq;
        feeds_tell(node, &claim);
    }
}

/* SPDX-License-Identifier: MPL-2.0 */
/* pull.c - Send fetch requests and process the chunks of their answers.
 *
 * An answer of a single chunk is validated and applied like an event. A longer one is staged:
 *
 *   1. Its chunks are stored in a new generation, so the fetch can resume after a crash.
 *   2. A delta is validated against the local rows and then applied to them.
 *   3. A snapshot replaces the local rows.  So does a delta that is too long for one
 *      transaction, after the unchanged local rows have been copied into it. */
#include "daemon/sync/pull.h"
#include "daemon/sync/answer.h"
#include "daemon/sync/events.h"
#include "daemon/sync/staging.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/wire.h"

#include <string.h>

/* --- asking ------------------------------------------------------------------------------- */

/* R12.14: Check whether this peer may resume the staged fetch. */
static bool staging_goes_on(struct node *node, const struct store_staging *staging,
                            const struct replica_effect *effect, const struct link *link)
{
    const struct roster_node *peer = roster_find_key(node, staging->peer);
    const bool trusted = peer != NULL && (strcmp(peer->entry.code, "hq") == 0 ||
                                          strcmp(peer->entry.code, staging->origin) == 0);
    const bool whole = effect->since == 0;

    if (staging->head.size != 0 || staging->reached == 0)
        return false;
    if (memcmp(staging->peer, link->key, KEY_SIZE) != 0 && !trusted)
        return false;
    /* A staged delta must start at or before the local state. */
    return whole ? staging->since == 0
                 : staging->epoch == effect->epoch && staging->since <= effect->since &&
                       staging->since != 0;
}

static void ask(struct node *node, const struct replica_effect *effect)
{
    const struct node_feed *feed = node->feeds->list[effect->feed];
    const struct feed_mark *mine = &feed->replica.feed.tier[answer_leading_tier(effect->tiers)];
    struct link *link = links_to_peer(node, effect->peer);
    struct wire_want want = { .request = effect->request,
                              .epoch = effect->epoch,
                              .since = effect->since,
                              .tiers = effect->tiers,
                              .credit = WANT_CREDIT_MAX / 2 };
    struct store_txn *txn;
    struct mp_writer *writer;
    struct store_staging staging;

    if (link == NULL || feed->building || (txn = turn_read(node)) == NULL) {
        feeds_tell(node,
                   &(struct replica_input){ .kind = INPUT_FAILED, .request = effect->request });
        return;
    }
    memcpy(want.origin, feed->replica.feed.origin, CODE_SIZE);
    if (effect->since != 0)
        memcpy(want.hash, mine->hash, HASH_SIZE);
    if (store_get_staging(txn, want.origin, effect->tiers, &staging) == OK) {
        if (staging_goes_on(node, &staging, effect, link)) {
            want.epoch = staging.epoch;
            want.since = staging.reached;
            memset(want.hash, 0, sizeof want.hash);
        } else if (answer_drop_staging(node, &staging) != OK) {
            return;
        }
    }
    writer = turn_writer(node);
    wire_write_want(writer, &want);
    turn_send(node, link->handle, mp_writer_bytes(writer));
    node->turn->counters.wants_sent++;
}

void pull_plan(struct node *node)
{
    struct replica_effects wants;

    feeds_plan(node, &wants);
    for (size_t i = 0; i < wants.count; i++)
        ask(node, &wants.list[i]);
}

void pull_refused(struct node *node, uint32_t peer, const struct wire_refusal *refusal)
{
    struct replica_pull *pull;
    struct store_txn *txn;
    struct store_staging staging;
    uint32_t index;
    bool staged;

    pull = replica_pull_of(&node->feeds->replica, refusal->request, &index);
    if (pull == NULL || pull->peer != peer)
        return;
    if ((txn = turn_read(node)) == NULL)
        return;
    staged = store_get_staging(txn, node->feeds->list[index]->replica.feed.origin, pull->tiers,
                               &staging) == OK &&
             staging.head.size == 0;
    /* If rows are staged, the peer may lack only what follows them, so its claim may still be
     * true. */
    if (refusal->reason == REFUSAL_NOT_HELD ||
        (refusal->reason == REFUSAL_NOTHING_NEWER && !staged))
        FOR_TIERS (tier, pull->tiers)
            node->feeds->peers[peer]->claim[index][tier] = (struct replica_claim){ 0, 0 };
    if (refusal->reason != REFUSAL_BUSY && staged)
        (void)answer_drop_staging(node, &staging);
    feeds_tell(node,
               &(struct replica_input){ .kind = INPUT_FAILED, .request = refusal->request });
}

/* --- the end of a list -------------------------------------------------------------------- */

static void after_advance(struct node *node, uint32_t peer, uint32_t index, unsigned applied,
                          const struct wire_changes *answer)
{
    if ((applied & TIERS_FEDERATION) && answer->index == 0)
        events_publish(node, peer, index,
                       &(struct wire_event){ .tiers = answer->tiers,
                                             .since = answer->since,
                                             .head = answer->head,
                                             .changes = answer->changes });
    events_unpark(node, index);
}

/* --- a single chunk ----------------------------------------------------------------------- */

static void finish_direct(struct node *node, uint32_t peer, uint32_t index,
                          const struct wire_changes *answer)
{
    struct head head;
    unsigned tiers = 0;
    unsigned applied = 0;
    unsigned paused = 0;
    unsigned replacing = 0;

    if (!answer_head_good(node, index, answer, &head, &tiers)) {
        answer_mismatched(node, peer, index, answer->tiers);
        answer_fails(node, answer->request);
        return;
    }
    FOR_TIERS (tier, tiers)
        if (answer->since == 0 && node->feeds->list[index]->replica.feed.tier[tier].seq != 0)
            replacing |= 1u << tier;
    if (replacing != 0) {
        /* The list may have to replace the local rows or prove divergence, so stage it like a
         * long answer. */
        staging_add_chunk(node, peer, index, answer, true);
        return;
    }
    if (tiers == 0) {
        answer_fails(node, answer->request);
        return;
    }
    answer_ends(node, answer->request);
    if (events_apply(node, index, tiers, &head, answer->head, &answer->changes, answer->tiers,
                     &applied, &paused) != OK)
        return;
    answer_pauses(node, index, paused);
    tiers &= ~paused;
    if (applied != tiers)
        answer_mismatched(node, peer, index, tiers & ~applied);
    if (applied != 0)
        after_advance(node, peer, index, applied, answer);
}

void pull_take(struct node *node, const struct link *link, const struct wire_changes *answer,
               size_t size)
{
    struct store_staging staging;
    struct replica_pull *pull;
    struct store_txn *txn;
    uint32_t index;
    bool resumed;

    pull = replica_pull_of(&node->feeds->replica, answer->request, &index);
    if (pull == NULL || pull->peer != link->peer || pull->tiers != answer->tiers ||
        pull->next_index != answer->index || node->feeds->list[index]->building ||
        strcmp(answer->origin, node->feeds->list[index]->replica.feed.origin) != 0)
        return;
    node->turn->counters.chunks_received++;
    node->turn->counters.changes_received += answer->changes.count;
    node->feeds->list[index]->fetched_bytes += size;
    node->feeds->list[index]->staging_bytes =
        answer->index == 0 ? size : node->feeds->list[index]->staging_bytes + size;
    feeds_tell(node,
               &(struct replica_input){ .kind = INPUT_CHUNK, .request = answer->request });
    if ((txn = turn_read(node)) == NULL)
        return;
    resumed = store_get_staging(txn, answer->origin, answer->tiers, &staging) == OK;
    if (answer->index == 0 && answer->head.size != 0 && !resumed) {
        finish_direct(node, link->peer, index, answer);
        return;
    }
    staging_add_chunk(node, link->peer, index, answer, answer->index == 0);
    if (answer->head.size == 0) {
        const struct wire_credit credit = { answer->request, 1 };
        struct mp_writer *writer = turn_writer(node);

        wire_write_credit(writer, &credit);
        turn_send(node, link->handle, mp_writer_bytes(writer));
    }
}

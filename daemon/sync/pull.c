/* SPDX-License-Identifier: MPL-2.0 */
/* pull.c - Send fetch requests and process the chunks of their answers.
 *
 * An answer of a single chunk is validated and applied like an event, and so is each step of
 * an answer on a fast link (sync/step.h). Any other answer is staged:
 *
 *   1. Its chunks are stored in a new generation, so the fetch can resume after a crash.
 *   2. A delta is validated against the local rows and then applied to them.
 *   3. A snapshot replaces the local rows.  So does a delta that changes a large part of
 *      them, after the unchanged local rows have been copied into it. */
#include "daemon/sync/pull.h"
#include "daemon/sync/answer.h"
#include "daemon/sync/events.h"
#include "daemon/sync/resume.h"
#include "daemon/sync/staging.h"
#include "daemon/sync/watch.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/wire.h"

#include <string.h>

/* --- asking ------------------------------------------------------------------------------- */

static void ask(struct node *node, const struct replica_effect *effect)
{
    const struct node_feed *feed = node->feeds->list[effect->feed];
    /* If both tiers are asked for, the federation tier is at the same head or ahead. */
    const struct feed_mark *mine =
        &feed->replica.feed.tier[effect->tiers & TIERS_HQ ? TIER_HQ : TIER_FEDERATION];
    const struct link *link = watch_link(node, effect->peer);
    struct wire_want want = { .request = effect->request,
                              .epoch = effect->epoch,
                              .since = effect->since,
                              .tiers = effect->tiers,
                              .credit = effect->credit };
    struct mp_writer *writer;

    if (link == NULL || feed->building || turn_read(node) == NULL) {
        feeds_tell(node, &(struct replica_input){ .kind = feed->building ? INPUT_POSTPONED
                                                                         : INPUT_FAILED,
                                                  .request = effect->request });
        return;
    }
    memcpy(want.origin, feed->replica.feed.origin, CODE_SIZE);
    if (effect->since != 0)
        memcpy(want.hash, mine->hash, HASH_SIZE);
    if (resume_want(node, link->key, effect->apart, &want) != OK)
        return;
    writer = turn_writer(node);
    wire_write_want(writer, &want);
    turn_send(node, link->handle, mp_writer_bytes(writer));
    node->turn->counters.wants_sent++;
}

void pull_plan(struct node *node)
{
    struct replica_effects wants;

    watch_sample(node);
    feeds_plan(node, &wants);
    for (size_t i = 0; i < wants.count; i++)
        ask(node, &wants.list[i]);
    watch_schedule(node);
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

/* If `more` steps follow, the request stays open as long as they can be applied. */
static void finish_direct(struct node *node, uint32_t peer, uint32_t index,
                          const struct wire_changes *answer, bool more)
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
        /* A short step may have arrived as an event already. */
        if (!more || !feed_remembers(&node->feeds->list[index]->replica.feed, &head))
            answer_fails(node, answer->request);
        return;
    }
    if (!more)
        answer_ends(node, answer->request);
    if (events_apply(node, index, tiers, &head, answer->head, &answer->changes, answer->tiers,
                     &applied, &paused) != OK)
        return;
    if (more && applied != answer->tiers)
        answer_ends(node, answer->request);
    answer_pauses(node, index, paused);
    tiers &= ~paused;
    if (applied != tiers)
        answer_mismatched(node, peer, index, tiers & ~applied);
    if (applied != 0)
        after_advance(node, peer, index, applied, answer);
}

/* Tell the planner how far the answer has got. The chunk continues `staged`, unless NULL. */
static void note_chunk(struct node *node, const struct wire_changes *answer,
                       const struct store_staging *staged)
{
    struct replica_input chunk = { .kind = INPUT_CHUNK,
                                   .request = answer->request,
                                   .since = staged != NULL ? staged->since : answer->since,
                                   .base = answer->base,
                                   .seq = staged != NULL ? staged->reached : answer->since,
                                   .finished = answer->head.size != 0 };

    if (chunk.finished)
        chunk.seq = answer->base;
    else if (answer->changes.count != 0)
        chunk.seq = answer->changes.last_seq;
    feeds_tell(node, &chunk);
}

static void send_credit(struct node *node, const struct link *link, struct replica_pull *pull)
{
    const struct wire_credit credit = { pull->request,
                                        replica_grant(&node->feeds->replica, pull) };
    struct mp_writer *writer = turn_writer(node);

    if (credit.chunks == 0)
        return;
    wire_write_credit(writer, &credit);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

/* R12.20: Check whether the chunk is a step that others follow. If so, lower its base to make
 * it a whole answer. */
static bool read_as_step(struct wire_changes *chunk)
{
    struct head head;

    if (chunk->index != 0 || chunk->since == 0 || chunk->head.size == 0 ||
        head_read(chunk->head, &head) != OK || head.seq >= chunk->base)
        return false;
    chunk->base = head.seq;
    return true;
}

void pull_take(struct node *node, const struct link *link, const struct wire_changes *chunk,
               size_t size)
{
    struct wire_changes copy = *chunk;
    const bool more = read_as_step(&copy);
    const struct wire_changes *answer = &copy;
    struct store_staging staging;
    struct replica_pull *pull;
    struct node_feed *feed;
    struct store_txn *txn;
    uint32_t index;
    bool staged, continues;

    pull = replica_pull_of(&node->feeds->replica, answer->request, &index);
    if (pull == NULL || pull->peer != link->peer || pull->tiers != answer->tiers ||
        pull->next_index != answer->index || node->feeds->list[index]->building ||
        strcmp(answer->origin, node->feeds->list[index]->replica.feed.origin) != 0)
        return;
    node->turn->counters.chunks_received++;
    node->turn->counters.changes_received += answer->changes.count;
    feed = node->feeds->list[index];
    feed->fetched_bytes += size;
    if ((txn = turn_read(node)) == NULL)
        return;
    staged = store_get_staging(txn, answer->origin, answer->tiers, &staging) == OK;
    continues = staged && (answer->index != 0 || answer->since == staging.reached);
    feed->staging_bytes = continues ? feed->staging_bytes + size : size;
    note_chunk(node, answer, continues ? &staging : NULL);
    if (answer->index == 0 && answer->head.size != 0 && !staged)
        finish_direct(node, link->peer, index, answer, more);
    else
        staging_add_chunk(node, link->peer, index, answer, answer->index == 0);
    if (more && pull->active)
        pull->next_index = 0;
    if ((more || answer->head.size == 0) && pull->active)
        send_credit(node, link, pull);
    if (answer->head.size == 0)
        return;
    watch_note_message(node, link);
    if (feed->replica.tier[TIER_FEDERATION].handovers == 0)
        (void)resume_drop_aside(node, answer->origin);
}

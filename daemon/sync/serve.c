/* SPDX-License-Identifier: MPL-2.0 */
/* serve.c - Answer each fetch request with a walk over the feed's rows, in order of sequence
 * number.
 *
 * The last chunk carries the head that the feed has in the turn that sends it (R12.5,
 * R12.6). */
#include "daemon/sync/serve.h"
#include "daemon/records/retained.h"
#include "daemon/sync/answer.h"
#include "daemon/sync/chunk.h"
#include "daemon/sync/compress.h"
#include "daemon/sync/evidence.h"
#include "daemon/sync/peer_limits.h"
#include "daemon/sync/step.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

/* End a walk that gets no credit for this long. Its chunks may wait in a proxy, where the
 * link's counters do not show them. */
#define WALK_IDLE_MS 600000
#define WALK_YIELDS_MS 30000 /* after this long without credit, a new request may replace it */
#define SERVE_WAIT_MS 20     /* the retry interval for rate-limited peers */
/* No chunk joins a link's send queue above this size, whatever the credit and the speed. */
#define QUEUED_BYTES_MAX ((size_t)2 * 1024 * 1024)
#define STALLED_MS 1000 /* look this rarely at a queue that has been full for this long */
#define TURN_CHUNKS_MAX 64
#define TURN_STEPS_MAX 8   /* to one peer */
#define HQ_FOLLOWS_MS 2000 /* HQ counts as following for this long after it got a head */
#define HQ_BEHIND_ROWS 4096
#define HQ_BEHIND_ROWS_IN_STEPS 24576 /* steps stay cheap as long as their heads are kept */

struct walk {
    transport_link link;
    int64_t link_since_ms;
    uint32_t peer;
    uint32_t feed;
    uint64_t request;
    unsigned tiers;
    uint32_t generation[TIERS_PUBLISHED];
    uint64_t epoch;
    uint64_t since;
    uint64_t base;
    uint64_t horizon; /* the highest one with which the answer is still of use */
    uint64_t reached;
    uint64_t rows;
    uint64_t index;
    uint64_t credit;
    int64_t begun_ms;
    int64_t active_ms;   /* when it last sent a chunk or got credit */
    bool is_plain_delta; /* it may be sent in steps (R12.20) */
    bool asked_as_fast;  /* the requester took the link to be fast */
    bool knows_speed;    /* it had received a step by then */
    bool retained;       /* the walk reads a retained state, which never changes */
    struct store_retained state;
};

static void refuse(struct node *node, transport_link link, uint64_t request,
                   enum wire_refusal_reason reason)
{
    struct mp_writer *writer = turn_writer(node);

    wire_write_refusal(writer, request, reason);
    turn_send(node, link, mp_writer_bytes(writer));
}

/* The byte limit for each peer, over all its requests. */
static const struct rate_limit all_chunks = { SERVE_BURST, SERVE_PER_SECOND };

static struct walk *take_out(struct peer_walks *walks, size_t i)
{
    struct walk *walk = walks->list[i];

    for (walks->count--; i < walks->count; i++)
        walks->list[i] = walks->list[i + 1];
    return walk;
}

static void walk_end(struct node *node, struct peer_walks *walks, size_t i)
{
    free(take_out(walks, i));
    node->walks->count--;
}

void serve_drop_all(struct node *node)
{
    for (size_t peer = 0; node->walks->count > 0; peer++)
        while (node->walks->peers[peer].count > 0)
            walk_end(node, &node->walks->peers[peer], 0);
}

static bool holds(const struct node_feed *feed, unsigned tiers)
{
    const struct feed_mark *marks = feed->replica.feed.tier;

    FOR_TIERS (tier, tiers)
        if ((feed->stored.tier[tier].generation == 0 || marks[tier].seq == 0 ||
             feed->replica.tier[tier].damaged))
            return false;
    return tiers != TIERS_BOTH ||
           (marks[0].seq == marks[1].seq &&
            memcmp(marks[0].hash, marks[1].hash, HASH_SIZE) == 0 &&
            feed->stored.tier[0].generation == feed->stored.tier[1].generation);
}

/* Only HQ and the origin may receive the hq tier. */
static bool may_have(const struct node *node, const struct link *link,
                     const struct node_feed *feed, unsigned tiers)
{
    const char *asker = node->feeds->peers[link->peer]->code;

    if (!(tiers & TIERS_HQ) || BUG(HQ_TIER_SERVED_TO_ALL))
        return true;
    return strcmp(asker, "hq") == 0 || strcmp(asker, feed->replica.feed.origin) == 0;
}

/* R12.1 */
static void show_contradiction(struct node *node, const struct link *link, uint32_t index,
                               const struct wire_want *want)
{
    const struct feed_mark *other;

    /* a zero hash makes no claim */
    if (want->since == 0 || sodium_is_zero(want->hash, HASH_SIZE))
        return;
    other = feed_contradicts(&node->feeds->list[index]->replica.feed, want->epoch, want->since,
                             want->hash);
    if (other != NULL)
        evidence_show_head(node, link, index, other);
}

/* End the walks that a new request replaces: the one for the same rows (R12.9), those of the
 * link's former connection and, if the peer is at its limit, one that seems forgotten. */
static void make_room(struct node *node, const struct link *link, uint32_t feed, unsigned tiers)
{
    struct peer_walks *walks = &node->walks->peers[link->peer];

    for (size_t i = walks->count; i-- > 0;) {
        const struct walk *walk = walks->list[i];

        if (walk->link == link->handle && (walk->link_since_ms != link->since_ms ||
                                           (walk->feed == feed && walk->tiers == tiers)))
            walk_end(node, walks, i);
    }
    for (size_t i = 0; i < walks->count && walks->count == WALKS_PER_PEER_MAX; i++)
        if (turn_now(node) - walks->list[i]->active_ms > WALK_YIELDS_MS)
            walk_end(node, walks, i);
}

static struct walk *walk_new(struct node *node, const struct link *link, uint32_t index,
                             const struct wire_want *want)
{
    struct peer_walks *walks = &node->walks->peers[link->peer];
    struct walk *walk;

    make_room(node, link, index, want->tiers);
    if (walks->count == WALKS_PER_PEER_MAX || (walk = calloc(1, sizeof *walk)) == NULL) {
        refuse(node, link->handle, want->request, REFUSAL_BUSY);
        return NULL;
    }
    if (walks->link != link->handle || walks->link_since_ms != link->since_ms) {
        walks->link = link->handle;
        walks->link_since_ms = link->since_ms;
        walks->sampled_ms = 0;
        walks->stepped = false;
        outflow_restart(&walks->outflow);
    }
    walk->link = link->handle;
    walk->link_since_ms = link->since_ms;
    walk->peer = link->peer;
    walk->feed = index;
    walk->request = want->request;
    walk->tiers = want->tiers;
    walk->credit = want->credit < WANT_CREDIT_MAX ? want->credit : WANT_CREDIT_MAX;
    walk->begun_ms = walk->active_ms = turn_now(node);
    walks->list[walks->count++] = walk;
    node->walks->count++;
    node->turn->counters.wants_served++;
    return walk;
}

/* R12.3: Serve the retained state at exactly the requested head of a closed epoch. */
static void walk_retained(struct node *node, const struct link *link, uint32_t index,
                          const struct wire_want *want)
{
    struct store_retained retained;
    struct head head;
    struct walk *walk;

    if (!retained_find(node, want->origin, want->epoch, want->hash, &retained) ||
        (want->tiers & ~retained.tiers) != 0 ||
        head_read(signed_head_bytes(&retained.head), &head) != OK) {
        refuse(node, link->handle, want->request, REFUSAL_NOT_HELD);
        return;
    }
    if ((walk = walk_new(node, link, index, want)) == NULL)
        return;
    walk->retained = true;
    walk->state = retained;
    walk->generation[0] = walk->generation[1] = retained.generation;
    walk->epoch = retained.epoch;
    walk->base = head.seq;
}

/* R12.2: Check whether a delta can lead from the requester's epoch to this node's. */
static bool leads_on(const struct node *node, const struct wire_want *want,
                     const struct feed_mark *mine)
{
    struct feed_term term;

    if (want->epoch == mine->epoch)
        return true;
    roster_term_of(node, want->origin, &term);
    return mine->epoch == term.epoch && want->epoch + 1 == term.epoch &&
           !sodium_is_zero(want->hash, HASH_SIZE) &&
           (want->since < term.closed_seq ||
            feed_is_closed_head(&term, want->epoch, want->since, want->hash));
}

/* R12.14: A requester that resumes a staged fetch sends no hash. */
static bool resumes(const struct wire_want *want)
{
    return want->since != 0 && sodium_is_zero(want->hash, HASH_SIZE);
}

static void walk_begin(struct node *node, const struct link *link, uint32_t index,
                       const struct wire_want *want)
{
    const struct node_feed *feed = node->feeds->list[index];
    const int tier = answer_leading_tier(want->tiers);
    const struct feed_mark *mine = &feed->replica.feed.tier[tier];
    struct walk *walk = walk_new(node, link, index, want);

    if (walk == NULL)
        return;
    walk->generation[0] = feed->stored.tier[0].generation;
    walk->generation[1] = feed->stored.tier[1].generation;
    walk->epoch = mine->epoch;
    /* R12.2: Send a snapshot (a list since 0) unless a delta is possible. A snapshot that is
     * resumed needs no tombstones, so it may go on below the horizon. */
    if (want->since != 0 && leads_on(node, want, mine) &&
        (want->since >= mine->horizon || resumes(want)))
        walk->since = want->since;
    /* A recovering origin needs one whole state. */
    walk->is_plain_delta = walk->since != 0 && want->epoch == mine->epoch && !resumes(want) &&
                           strcmp(node->feeds->peers[link->peer]->code, want->origin) != 0;
    /* A proxy may hide a slow link from this node, but not from the requester (R12.16). */
    walk->asked_as_fast = want->credit >= WANT_CREDIT_MAX / 2;
    walk->knows_speed = node->walks->peers[link->peer].stepped;
    walk->reached = walk->since;
    walk->base = mine->seq;
    walk->horizon = walk->since == 0               ? walk->base
                    : walk->since >= mine->horizon ? walk->since
                                                   : mine->horizon;
}

/* R14.6: A frozen feed is still served if HQ closed its epoch at exactly the head held here. */
static bool stands_at_closed_head(const struct node *node, const struct node_feed *feed)
{
    const struct feed_mark *mine = &feed->replica.feed.tier[TIER_FEDERATION];
    struct feed_term term;

    roster_term_of(node, feed->stored.origin, &term);
    return feed_is_closed_head(&term, mine->epoch, mine->seq, mine->hash);
}

void serve_defer_own(struct node *node, uint64_t below_seq, int64_t until_ms)
{
    node->walks->deferred_below_seq = below_seq;
    node->walks->deferred_until_ms = until_ms;
}

bool serve_hq_falls_behind(const struct node *node, uint64_t seq)
{
    return turn_now(node) < node->walks->hq_follows_until_ms &&
           seq >= node->walks->hq_behind_seq;
}

bool serve_is_fast(const struct node *node, uint32_t peer)
{
    const struct peer_walks *walks = &node->walks->peers[peer];

    return walks->stepped && !pace_seems_slow(&walks->outflow.pace);
}

static bool is_deferred(const struct node *node, const struct link *link, uint32_t index,
                        const struct wire_want *want)
{
    return index == node->feeds->own && !links_is_to_hq(node, link) &&
           want->since < node->walks->deferred_below_seq &&
           turn_now(node) < node->walks->deferred_until_ms;
}

void serve_on_want(struct node *node, struct link *link, struct slice message)
{
    struct wire_want want;
    uint32_t index;
    const struct node_feed *feed;
    const struct feed_mark *mine;
    int order;

    if (wire_read_want(message, &want) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    index = feeds_find(node, want.origin);
    if (index != NO_PEER && want.since == 0 && !sodium_is_zero(want.hash, HASH_SIZE) &&
        may_have(node, link, node->feeds->list[index], want.tiers)) {
        walk_retained(node, link, index, &want);
        return;
    }
    if (index == NO_PEER || !holds(node->feeds->list[index], want.tiers) ||
        !may_have(node, link, node->feeds->list[index], want.tiers)) {
        refuse(node, link->handle, want.request, REFUSAL_NOT_HELD);
        return;
    }
    feed = node->feeds->list[index];
    show_contradiction(node, link, index, &want);
    mine = &feed->replica.feed.tier[answer_leading_tier(want.tiers)];
    if (feed->replica.feed.freeze != FREEZE_NONE && !stands_at_closed_head(node, feed) &&
        !BUG(FROZEN_SERVED)) {
        refuse(node, link->handle, want.request, REFUSAL_NOT_HELD);
        return;
    }
    order = feed_compare(mine->epoch, mine->seq, want.epoch, want.since);
    /* A requester that resumes with all the rows lost the last chunk, and needs the head. */
    if (order < 0 || (order == 0 && !resumes(&want))) {
        refuse(node, link->handle, want.request, REFUSAL_NOTHING_NEWER);
        return;
    }
    if (is_deferred(node, link, index, &want) ||
        ((want.tiers & TIERS_HQ) && roster_omits_tier_hq(node, index))) {
        refuse(node, link->handle, want.request, REFUSAL_BUSY);
        return;
    }
    walk_begin(node, link, index, &want);
}

/* R12.7 */
void serve_on_credit(struct node *node, struct link *link, struct slice message)
{
    struct wire_credit credit;

    if (wire_read_credit(message, &credit) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    for (size_t i = 0; i < node->walks->peers[link->peer].count; i++) {
        struct walk *walk = node->walks->peers[link->peer].list[i];

        if (walk->link != link->handle || walk->request != credit.request)
            continue;
        walk->active_ms = turn_now(node);
        if (credit.chunks <= WANT_CREDIT_MAX && walk->credit + credit.chunks <= WANT_CREDIT_MAX)
            walk->credit += credit.chunks;
    }
}

/* --- chunks ------------------------------------------------------------------------------- */

/* R12.8 */
static bool still_the_same(struct node *node, const struct node_feed *feed,
                           const struct walk *walk)
{
    const struct feed_mark *mine = &feed->replica.feed.tier[answer_leading_tier(walk->tiers)];
    struct store_retained retained;

    if (walk->retained)
        return retained_find(node, feed->stored.origin, walk->epoch, walk->state.hash,
                             &retained) &&
               retained.generation == walk->generation[0];
    return holds(feed, walk->tiers) && mine->epoch == walk->epoch &&
           (feed->replica.feed.freeze == FREEZE_NONE || stands_at_closed_head(node, feed) ||
            BUG(FROZEN_SERVED)) &&
           walk->generation[0] == feed->stored.tier[0].generation &&
           walk->generation[1] == feed->stored.tier[1].generation &&
           mine->horizon <= walk->horizon;
}

/* R12.20 */
static bool may_step(const struct node *node, const struct walk *walk)
{
    return walk->is_plain_delta && walk->rows == walk->reached - walk->since &&
           !pace_seems_slow(&node->walks->peers[walk->peer].outflow.pace) &&
           (walk->index != 0 || walk->asked_as_fast);
}

/* Only a requester that has received a step knows that its link is fast. It then gets one step
 * after the other, each numbered as a new answer. */
static enum status write_step(struct node *node, struct walk *walk, struct wire_changes *chunk,
                              const struct step *step, struct mp_writer *writer, bool *out_more)
{
    const struct node_feed *feed = node->feeds->list[walk->feed];
    const uint64_t seq = feed->replica.feed.tier[answer_leading_tier(walk->tiers)].seq;

    if (walk->index == 0)
        chunk->base = walk->knows_speed ? seq : step->to;
    node->walks->peers[walk->peer].stepped = true;
    *out_more = step->to < chunk->base;
    walk->since = walk->reached = step->to;
    walk->base = seq;
    walk->begun_ms = turn_now(node);
    return step_write(node, writer, chunk, step);
}

/* Write the next chunk as a message and advance the walk. *out_more says whether more chunks
 * follow. */
static enum status write_chunk(struct node *node, struct walk *walk, size_t fill_size,
                               struct mp_writer *writer, bool *out_more)
{
    const struct node_feed *feed = node->feeds->list[walk->feed];
    const int tier = answer_leading_tier(walk->tiers);
    const struct signed_head *head =
        walk->retained ? &walk->state.head : &feed->stored.tier[tier].head;
    struct wire_changes chunk = { .request = walk->request,
                                  .index = walk->index,
                                  .epoch = walk->epoch,
                                  .since = walk->since,
                                  .base = walk->base,
                                  .tiers = walk->tiers };
    struct chunk_result result;
    struct step step;
    enum status status;

    memcpy(chunk.origin, feed->replica.feed.origin, CODE_SIZE);
    if (may_step(node, walk) &&
        step_find(node, &chunk, walk->generation[tier], walk->reached, &step))
        return write_step(node, walk, &chunk, &step, writer, out_more);
    status = chunk_write(node, writer, &chunk, walk->generation[tier], head, fill_size,
                         &walk->reached, &result);
    if (status != OK)
        return status;
    *out_more = result.more;
    walk->rows += result.rows;
    walk->reached += BUG(WALK_SKIPS_A_ROW);
    walk->index++;
    return OK;
}

/* Send the chunk, and return its size on the link. */
static size_t send_chunk(struct node *node, const struct walk *walk, bool packs,
                         struct slice chunk)
{
    CLEANUP(compress_buffer_done) struct compress_buffer compressed = { 0 };
    const bool slow = pace_seems_slow(&node->walks->peers[walk->peer].outflow.pace);

    if (packs && node->turn->writer.status == OK && compress_chunk(chunk, slow, &compressed))
        chunk = slice_of(compressed.data, compressed.size);
    turn_send(node, walk->link, chunk);
    return chunk.size;
}

static size_t count_with_credit(const struct peer_walks *walks)
{
    size_t count = 0;

    for (size_t i = 0; i < walks->count; i++)
        count += walks->list[i]->credit != 0;
    return count;
}

/* Send the next chunk. Return false when the walk is over. */
static bool walk_step(struct node *node, struct walk *walk)
{
    struct peer_walks *walks = &node->walks->peers[walk->peer];
    const struct link *link = links_find(node, walk->link);
    const bool packs =
        link != NULL && link->greeted && link->unpacks && node->self->config.packs;
    const size_t fill_size =
        outflow_chunk_size(&walks->outflow, count_with_credit(walks), packs);
    const unsigned failed_reads = node->turn->damage.failed_reads;
    struct mp_writer *writer;
    bool more = false;
    size_t packed;

    if (!still_the_same(node, node->feeds->list[walk->feed], walk)) {
        refuse(node, walk->link, walk->request, REFUSAL_RESTARTED);
        return false;
    }
    writer = turn_writer(node);
    turn_begin_taking(node); /* one damaged feed must not keep the others from being served */
    const enum status status = write_chunk(node, walk, fill_size, writer, &more);

    turn_end_taking(node);
    if (status != OK || node->turn->damage.failed_reads != failed_reads) {
        refuse(node, walk->link, walk->request, REFUSAL_BUSY);
        return false;
    }
    packed = send_chunk(node, walk, packs, mp_writer_bytes(writer));
    walk->active_ms = turn_now(node);
    if (walks->counted && walk->link == walks->link)
        outflow_sent(&walks->outflow, writer->size, packed, walk->active_ms);
    rate_charge(&node->peer_limits->peers[walk->peer].bytes, &all_chunks, writer->size,
                walk->active_ms);
    walk->credit--;
    /* A last chunk and a step both carry a head. */
    if ((!more || walk->index == 0) && walk->feed == node->feeds->own && link != NULL &&
        links_is_to_hq(node, link)) {
        node->walks->hq_behind_seq =
            walk->reached + (more ? HQ_BEHIND_ROWS_IN_STEPS : HQ_BEHIND_ROWS);
        node->walks->hq_follows_until_ms = walk->active_ms + HQ_FOLLOWS_MS;
    }
    return more;
}

enum status serve_page(struct node *node, uint32_t index, enum tier tier,
                       struct serve_place *place, struct mp_writer *writer, bool *out_more)
{
    const struct node_feed *feed = node->feeds->list[index];
    const struct feed_mark *mine = &feed->replica.feed.tier[tier];
    struct walk walk = { .feed = index, .tiers = 1u << tier };
    enum status status;

    if (!holds(feed, walk.tiers) ||
        (feed->replica.feed.freeze != FREEZE_NONE && !stands_at_closed_head(node, feed)))
        return NOT_FOUND;
    if (place->index == 0)
        *place = (struct serve_place){ .number = feed->stored.tier[tier].generation,
                                       .epoch = mine->epoch,
                                       .base = mine->seq };
    walk.generation[0] = walk.generation[1] = place->number;
    if (tier == TIER_FEDERATION)
        walk.generation[1] = feed->stored.tier[1].generation;
    else
        walk.generation[0] = feed->stored.tier[0].generation;
    walk.epoch = place->epoch;
    walk.base = walk.horizon = place->base;
    walk.reached = place->reached;
    walk.index = place->index;
    if (!still_the_same(node, feed, &walk))
        return AGAIN;
    if ((status = write_chunk(node, &walk, SERVE_FILL_SIZE, writer, out_more)) != OK)
        return status;
    place->reached = walk.reached;
    place->index = walk.index;
    return OK;
}

int64_t serve_next_ms(const struct node *node)
{
    return node->walks->serve_at_ms != 0 ? node->walks->serve_at_ms : INT64_MAX;
}

bool serve_describe(const struct node *node, uint32_t peer, uint32_t feed,
                    struct serve_state *out_state)
{
    const struct peer_walks *walks = &node->walks->peers[peer];

    for (size_t i = 0; i < walks->count; i++) {
        const struct walk *walk = walks->list[i];

        if (walk->feed != feed || walk->link != walks->link ||
            turn_now(node) - walk->active_ms > PACE_PATIENCE_MS_MAX)
            continue;
        *out_state =
            (struct serve_state){ walk->since, walk->base, walk->reached, walk->begun_ms };
        return true;
    }
    return false;
}

/* --- taking turns ------------------------------------------------------------------------- */

static void look_again_at(struct node *node, int64_t at_ms)
{
    if (node->walks->serve_at_ms == 0 || at_ms < node->walks->serve_at_ms)
        node->walks->serve_at_ms = at_ms;
}

static void sample(struct node *node, struct peer_walks *walks, int64_t now)
{
    struct transport_traffic traffic;

    if (walks->sampled_ms != 0 && now - walks->sampled_ms < OUTFLOW_SAMPLE_MS)
        return;
    walks->sampled_ms = now;
    walks->counted = transport_traffic(node->turn->transport, walks->link, false, &traffic);
    if (walks->counted)
        outflow_sample(&walks->outflow, traffic.acknowledged, traffic.unsent,
                       traffic.round_trip_ms, now);
    else
        outflow_restart(&walks->outflow);
}

/* The outflow describes only the link of the peer's newest request, and its window follows a
 * speed that the peer controls. The limit on the queue therefore applies to every link. */
static bool may_send(struct node *node, const struct walk *walk)
{
    const struct peer_walks *walks = &node->walks->peers[walk->peer];
    const int64_t now = turn_now(node);

    if (walk->credit == 0 || (walk->link == walks->link && !outflow_has_room(&walks->outflow)))
        return false;
    if (transport_queued(node->turn->transport, walk->link) <= QUEUED_BYTES_MAX)
        return true;
    look_again_at(node,
                  now + (now - walk->active_ms < STALLED_MS ? SERVE_WAIT_MS : STALLED_MS));
    return false;
}

/* Return the position of the walk whose turn it is, or the count if none can send. */
static size_t next_walk(struct node *node, const struct peer_walks *walks)
{
    size_t i = 0;

    while (i < walks->count && !may_send(node, walks->list[i]))
        i++;
    return i;
}

/* Send the peer one chunk if possible. Return true if one was due. */
static bool serve_peer(struct node *node, uint32_t peer, int64_t now)
{
    struct peer_walks *walks = &node->walks->peers[peer];
    size_t next;

    sample(node, walks, now);
    for (size_t i = walks->count; i-- > 0;)
        if (now - walks->list[i]->active_ms > WALK_IDLE_MS)
            walk_end(node, walks, i);
    if ((next = next_walk(node, walks)) == walks->count)
        return false;
    if (!rate_has(&node->peer_limits->peers[peer].bytes, &all_chunks, now)) {
        look_again_at(node, now + SERVE_WAIT_MS);
        return false;
    }
    if (walk_step(node, walks->list[next])) {
        struct walk *walk = take_out(walks, next);

        walks->list[walks->count++] = walk;
    } else {
        walk_end(node, walks, next);
    }
    return true;
}

static bool is_between_steps(struct node *node, const struct peer_walks *walks)
{
    const size_t next = next_walk(node, walks);

    return next != walks->count && walks->list[next]->index == 0 &&
           walks->list[next]->knows_speed;
}

/* Send each peer one chunk per turn, so that a large request does not delay the others. A turn
 * that stores rows may add several chunks' worth, and an answer that fell behind would not end
 * until the writing does. Steps must keep up too. */
bool serve_turn(struct node *node)
{
    const int64_t now = turn_now(node);
    const size_t peers = node->feeds->replica.peer_count;
    size_t chunks = 0;
    bool more = false;

    if (node->walks->count == 0 && node->walks->serve_at_ms == 0)
        return false;
    node->walks->serve_at_ms = 0;
    for (size_t k = 0; k < peers; k++) {
        const uint32_t peer = (uint32_t)(node->walks->next_peer % peers);
        const struct peer_walks *walks = &node->walks->peers[peer];

        if (chunks >= TURN_CHUNKS_MAX) {
            look_again_at(node, now);
            return true;
        }
        node->walks->next_peer = peer + 1;
        if (walks->count == 0 && outflow_backlog(&walks->outflow) == 0)
            continue;
        for (int i = 0; i < TURN_STEPS_MAX && serve_peer(node, peer, now); i++) {
            chunks++;
            more |= next_walk(node, walks) != walks->count;
            if (store_rows_put(&node->turn->txn) == 0 && !is_between_steps(node, walks))
                break;
        }
        if (outflow_backlog(&walks->outflow) != 0)
            look_again_at(node, outflow_sample_at_ms(&walks->outflow, walks->sampled_ms));
    }
    return more;
}

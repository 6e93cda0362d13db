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

#define WALKS_PER_PEER_MAX (2 * PULLS_MAX)
#define WALK_IDLE_MS 30000 /* end a walk that gets no credit for this long */
#define SERVE_WAIT_MS 20   /* the retry interval for rate-limited peers */

struct walk {
    transport_link link;
    uint32_t peer;
    uint32_t feed;
    uint64_t request;
    unsigned tiers;
    uint32_t generation[TIERS_PUBLISHED];
    uint64_t epoch;
    uint64_t since;
    uint64_t base;
    uint64_t reached;
    uint64_t index;
    uint64_t credit;
    int64_t credited_at_ms;
    bool retained; /* the walk reads a retained state, which never changes */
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

static void walk_end(struct node *node, size_t i)
{
    free(node->walks->list[i]);
    node->walks->list[i] = node->walks->list[--node->walks->count];
}

void serve_drop_all(struct node *node)
{
    while (node->walks->count > 0)
        walk_end(node, node->walks->count - 1);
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

/* R12.9 */
static void drop_walks_of(struct node *node, transport_link link, uint32_t feed, unsigned tiers)
{
    for (size_t i = 0; i < node->walks->count;)
        if (node->walks->list[i]->link == link && node->walks->list[i]->feed == feed &&
            node->walks->list[i]->tiers == tiers)
            walk_end(node, i);
        else
            i++;
}

static size_t walks_of_peer(const struct node *node, uint32_t peer)
{
    size_t count = 0;

    for (size_t i = 0; i < node->walks->count; i++)
        count += node->walks->list[i]->peer == peer;
    return count;
}

static struct walk *walk_new(struct node *node, const struct link *link, uint32_t index,
                             const struct wire_want *want)
{
    struct walk *walk;

    drop_walks_of(node, link->handle, index, want->tiers);
    if (walks_of_peer(node, link->peer) >= WALKS_PER_PEER_MAX ||
        node->walks->count == WALKS_MAX || (walk = calloc(1, sizeof *walk)) == NULL) {
        refuse(node, link->handle, want->request, REFUSAL_BUSY);
        return NULL;
    }
    walk->link = link->handle;
    walk->peer = link->peer;
    walk->feed = index;
    walk->request = want->request;
    walk->tiers = want->tiers;
    walk->credit = want->credit < WANT_CREDIT_MAX ? want->credit : WANT_CREDIT_MAX;
    walk->credited_at_ms = turn_now(node);
    node->walks->list[node->walks->count++] = walk;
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
    /* R12.2: Send a snapshot (a list since 0) unless a delta is possible. */
    if (want->since != 0 && leads_on(node, want, mine) && want->since >= mine->horizon)
        walk->since = want->since;
    walk->reached = walk->since;
    walk->base = mine->seq;
}

/* R14.6: A frozen feed is still served if HQ closed its epoch at exactly the head held here. */
static bool stands_at_closed_head(const struct node *node, const struct node_feed *feed)
{
    const struct feed_mark *mine = &feed->replica.feed.tier[TIER_FEDERATION];
    struct feed_term term;

    roster_term_of(node, feed->stored.origin, &term);
    return feed_is_closed_head(&term, mine->epoch, mine->seq, mine->hash);
}

/* R12.14: A requester that resumes a staged fetch sends no hash. If it already has all the
 * rows, it lost the last chunk and needs only the head. */
static bool lacks_head_alone(const struct wire_want *want)
{
    return want->since != 0 && sodium_is_zero(want->hash, HASH_SIZE);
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
    if (order < 0 || (order == 0 && !lacks_head_alone(&want))) {
        refuse(node, link->handle, want.request, REFUSAL_NOTHING_NEWER);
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
    for (size_t i = 0; i < node->walks->count; i++) {
        struct walk *walk = node->walks->list[i];

        if (walk->link != link->handle || walk->request != credit.request)
            continue;
        walk->credited_at_ms = turn_now(node);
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
           mine->horizon <= (walk->since != 0 ? walk->since : walk->base);
}

/* Write the next chunk as a message and advance the walk. *out_more says whether more chunks
 * follow. */
static enum status write_chunk(struct node *node, struct walk *walk, struct mp_writer *writer,
                               bool *out_more)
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
    enum status status;

    memcpy(chunk.origin, feed->replica.feed.origin, CODE_SIZE);
    status = chunk_write(node, writer, &chunk, walk->generation[tier], head, &walk->reached,
                         out_more);
    if (status != OK)
        return status;
    walk->reached += BUG(WALK_SKIPS_A_ROW);
    walk->index++;
    return OK;
}

static void send_chunk(struct node *node, transport_link handle, struct slice chunk)
{
    CLEANUP(compress_buffer_done) struct compress_buffer compressed = { 0 };
    const struct link *link = links_find(node, handle);

    if (link != NULL && link->greeted && link->unpacks && node->self->config.packs &&
        node->turn->writer.status == OK && compress_chunk(chunk, &compressed))
        chunk = slice_of(compressed.data, compressed.size);
    turn_send(node, handle, chunk);
}

/* Send the next chunk. Return false when the walk is over. */
static bool walk_step(struct node *node, struct walk *walk)
{
    struct mp_writer *writer;
    bool more = false;

    if (!still_the_same(node, node->feeds->list[walk->feed], walk)) {
        refuse(node, walk->link, walk->request, REFUSAL_RESTARTED);
        return false;
    }
    writer = turn_writer(node);
    if (write_chunk(node, walk, writer, &more) != OK) {
        refuse(node, walk->link, walk->request, REFUSAL_BUSY);
        return false;
    }
    send_chunk(node, walk->link, mp_writer_bytes(writer));
    rate_charge(&node->peer_limits->peers[walk->peer].bytes, &all_chunks, writer->size,
                turn_now(node));
    walk->credit--;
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
    walk.base = place->base;
    walk.reached = place->reached;
    walk.index = place->index;
    if (!still_the_same(node, feed, &walk))
        return AGAIN;
    if ((status = write_chunk(node, &walk, writer, out_more)) != OK)
        return status;
    place->reached = walk.reached;
    place->index = walk.index;
    return OK;
}

int64_t serve_next_ms(const struct node *node)
{
    return node->walks->serve_at_ms != 0 ? node->walks->serve_at_ms : INT64_MAX;
}

/* Send each peer at most one chunk per turn, so that a large request does not delay the
 * others. */
bool serve_turn(struct node *node)
{
    const int64_t now = turn_now(node);
    bool served[ORIGINS_MAX] = { false };
    bool more = false;

    node->walks->serve_at_ms = 0;
    for (size_t i = 0; i < node->walks->count;) {
        struct walk *walk = node->walks->list[i];

        if (walk->credit == 0) {
            if (now - walk->credited_at_ms > WALK_IDLE_MS)
                walk_end(node, i);
            else
                i++;
            continue;
        }
        if (served[walk->peer]) {
            more = true;
            i++;
            continue;
        }
        if (!rate_has(&node->peer_limits->peers[walk->peer].bytes, &all_chunks, now)) {
            node->walks->serve_at_ms = now + SERVE_WAIT_MS;
            i++;
            continue;
        }
        served[walk->peer] = true;
        if (!walk_step(node, walk)) {
            walk_end(node, i);
            continue;
        }
        more |= walk->credit > 0;
        i++;
    }
    return more;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* file.c - Apply a feed from a file, with the same code that stages and validates a fetch.
 *
 * There is no peer to ask again or to back off from. */
#include "daemon/sync/file.h"
#include "daemon/sync/answer.h"
#include "daemon/sync/staging.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/wire.h"

#include <string.h>

#define NO_REQUEST UINT64_MAX /* no fetch request has this number */
#define NEXT_CHUNK_MS 5000

const char *file_outcome_name(enum file_outcome outcome)
{
#define FILE_OUTCOME_WORD(name, word) word,
    static const char *const words[] = { FILE_OUTCOME_TABLE(FILE_OUTCOME_WORD) };
#undef FILE_OUTCOME_WORD

    return words[outcome];
}

/* R13.6: This node's feed is not applied, but its head proves what this node has signed. */
static enum file_outcome take_own(struct node *node, const struct wire_changes *chunk)
{
    struct head head;
    uint32_t index;

    if (chunk->head.size == 0)
        return FILE_MORE;
    if (head_read(chunk->head, &head) == OK &&
        roster_read_head(node, chunk->head, &head, &index))
        signing_note_proof(node, head.epoch, head.seq);
    return FILE_OWN;
}

static bool is_being_fetched(const struct node_feed *feed)
{
    return feed->building || feed->replica.pull[0].active || feed->replica.pull[1].active;
}

enum file_outcome file_take(struct node *node, struct wire_changes *chunk)
{
    const uint32_t index = feeds_find(node, chunk->origin);
    const int tier = answer_leading_tier(chunk->tiers);
    struct feed_mark before;
    struct node_feed *feed;
    struct head head;

    if (index == NO_PEER)
        return FILE_STRANGE;
    feed = node->feeds->list[index];
    if (feed->replica.own)
        return take_own(node, chunk);
    if (!feed->replica.followed[tier])
        return FILE_UNUSED;
    if (is_being_fetched(feed))
        return FILE_BUSY;
    before = feed->replica.feed.tier[tier];
    chunk->request = NO_REQUEST;
    node->turn->counters.chunks_received++;
    node->turn->counters.changes_received += chunk->changes.count;
    staging_add_chunk(node, NO_PEER, index, chunk, chunk->index == 0);
    feed->file_until_ms = chunk->head.size == 0 ? turn_now(node) + NEXT_CHUNK_MS : 0;
    if (chunk->head.size == 0)
        return FILE_MORE;
    if (memcmp(before.hash, feed->replica.feed.tier[tier].hash, HASH_SIZE) != 0)
        return FILE_APPLIED;
    return head_read(chunk->head, &head) == OK &&
                   roster_head_proven(node, chunk->head, &head) &&
                   feed_compare(head.epoch, head.seq, before.epoch, before.seq) <= 0
               ? FILE_KNOWN
               : FILE_REFUSED;
}

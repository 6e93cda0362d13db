/* SPDX-License-Identifier: MPL-2.0 */
/* follow.c - Handle "follow" and "heads" for programs that keep a verifiable copy of a feed.
 *
 * The client sends its position with each request, so the daemon keeps no state between
 * requests:
 *   EPOCH.SEQ.HASH                            at a head
 *   EPOCH.SEQ.HASH.NUMBER.SINCE.BASE.INDEX    in a list of changes, after SEQ (HASH is
 * zeros) */
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/sync/chunk.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/text_add.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define POSITION_SIZE (6 * 21 + 2 * HASH_SIZE + 1)

/* A client's position in a feed. */
struct position {
    uint64_t epoch; /* 0: the client has no data yet */
    uint64_t seq;
    uint8_t hash[HASH_SIZE];
    /* The list in progress, as in struct wire_changes.  number is its generation, or 0 if there
     * is no list. */
    uint64_t number;
    uint64_t since;
    uint64_t base;
    uint64_t index;
};

/* --- positions as text -------------------------------------------------------------------- */

/* Remove and return the part of *text up to the next dot or the end. */
static struct slice next_part(struct slice *text)
{
    const uint8_t *dot = text->size == 0 ? NULL : memchr(text->data, '.', text->size);
    const size_t size = dot == NULL ? text->size : (size_t)(dot - text->data);
    const struct slice part = slice_of(text->data, size);
    const size_t taken = dot == NULL ? size : size + 1;

    *text = slice_of(text->data + taken, text->size - taken);
    return part;
}

static bool take_number(struct slice *text, uint64_t *out)
{
    const struct slice part = next_part(text);
    uint64_t number = 0;

    if (part.size == 0 || part.size > 19) /* 19 digits always fit */
        return false;
    for (size_t i = 0; i < part.size; i++) {
        if (part.data[i] < '0' || part.data[i] > '9')
            return false;
        number = number * 10 + (uint64_t)(part.data[i] - '0');
    }
    *out = number;
    return true;
}

static bool take_hash(struct slice *text, uint8_t out[HASH_SIZE])
{
    const struct slice part = next_part(text);
    size_t size = 0;

    return part.size == 2 * (size_t)HASH_SIZE &&
           sodium_hex2bin(out, HASH_SIZE, (const char *)part.data, part.size, NULL, &size,
                          NULL) == 0 &&
           size == HASH_SIZE;
}

static enum status read_position(struct request *request, struct position *out)
{
    struct slice text = ARGUMENT(request, position)->text;

    memset(out, 0, sizeof *out);
    if (text.size == 0)
        return OK;
    if (take_number(&text, &out->epoch) && take_number(&text, &out->seq) &&
        take_hash(&text, out->hash) &&
        (text.size == 0 ||
         (take_number(&text, &out->number) && take_number(&text, &out->since) &&
          take_number(&text, &out->base) && take_number(&text, &out->index) && text.size == 0)))
        return OK;
    return request_error(request, USAGE,
                         "send the position from the previous reply, or omit it",
                         "\"position\" is not valid");
}

static void write_position(struct mp_writer *writer, const struct position *position)
{
    char hash[2 * HASH_SIZE + 1];
    char text[POSITION_SIZE] = "";

    hex_format(position->hash, HASH_SIZE, hash);
    if (position->epoch != 0)
        (void)snprintf(text, sizeof text, "%" PRIu64 ".%" PRIu64 ".%s", position->epoch,
                       position->seq, hash);
    if (position->number != 0)
        text_add(text, sizeof text, ".%" PRIu64 ".%" PRIu64 ".%" PRIu64 ".%" PRIu64,
                 position->number, position->since, position->base, position->index);
    mp_write_key_text(writer, "position", text);
}

/* --- what comes next ---------------------------------------------------------------------- */

static enum status read_tier(struct request *request, uint32_t index, enum tier *out_tier)
{
    const struct node *node = request->node;
    const struct argument *tier = ARGUMENT(request, tier);

    *out_tier = TIER_FEDERATION;
    if (!tier->given || slice_is_text(tier->text, "federation"))
        return OK;
    if (!slice_is_text(tier->text, "hq"))
        return request_error(request, USAGE, "use federation or hq",
                             "that tier does not exist or is not published");
    if (!node->self->is_hq && index != node->feeds->own)
        return request_error(request, REFUSED, "run this command at HQ or at that chapter",
                             "only HQ and the chapter itself have the fields of tier hq");
    *out_tier = TIER_HQ;
    return OK;
}

/* Check whether the client's list in progress can be continued.  R12.8 is the same rule for
 * peers. */
static bool goes_on(const struct position *position, uint32_t generation,
                    const struct feed_mark *mine)
{
    return position->number == generation && position->epoch == mine->epoch &&
           position->seq <= mine->seq && position->base <= mine->seq &&
           mine->horizon <= (position->since != 0 ? position->since : position->base);
}

/* Check whether a delta leads from the client's head to the feed's current head. */
static bool leads_on(const struct position *position, const struct feed *feed,
                     const struct feed_mark *mine)
{
    return position->number == 0 && position->seq != 0 && position->epoch == mine->epoch &&
           position->seq < mine->seq && position->seq >= mine->horizon &&
           feed_contradicts(feed, position->epoch, position->seq, position->hash) == NULL;
}

/* Move position into the next list of changes to send.  Returns false if there is nothing
 * new. */
static bool find_list(const struct node_feed *feed, enum tier tier, struct position *position)
{
    const struct feed_mark *mine = &feed->replica.feed.tier[tier];
    const uint32_t generation = feed->stored.tier[tier].generation;

    if (generation == 0 || mine->seq == 0 || feed->replica.tier[tier].damaged)
        return false;
    if (position->number != 0 && goes_on(position, generation, mine))
        return true;
    if (position->number == 0 && position->epoch == mine->epoch && position->seq == mine->seq &&
        memcmp(position->hash, mine->hash, HASH_SIZE) == 0)
        return false;
    if (!leads_on(position, &feed->replica.feed, mine))
        position->seq = 0;
    memset(position->hash, 0, HASH_SIZE);
    position->epoch = mine->epoch;
    position->number = generation;
    position->since = position->seq;
    position->base = mine->seq;
    position->index = 0;
    return true;
}

/* --- the answer --------------------------------------------------------------------------- */

static enum status write_list(struct request *request, const struct node_feed *feed,
                              enum tier tier, struct position *position,
                              struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer list = { 0 };
    const struct feed_mark *mine = &feed->replica.feed.tier[tier];
    struct wire_changes about = { .index = position->index,
                                  .epoch = position->epoch,
                                  .since = position->since,
                                  .base = position->base,
                                  .tiers = 1u << tier };
    struct chunk_result chunk;
    enum status status;

    memcpy(about.origin, feed->replica.feed.origin, CODE_SIZE);
    mp_writer_init_heap(&list, EVENT_SIZE_MAX);
    status =
        chunk_write(request->node, &list, &about, (uint32_t)position->number,
                    &feed->stored.tier[tier].head, SERVE_FILL_SIZE, &position->seq, &chunk);
    if (status != OK)
        return request_store_error(request, status);
    position->index++;
    if (!chunk.more) {
        memset(position, 0, sizeof *position);
        position->epoch = mine->epoch;
        position->seq = mine->seq;
        memcpy(position->hash, mine->hash, HASH_SIZE);
    }
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "changes");
    mp_write_bin(writer, list.data, list.size);
    write_position(writer, position);
    mp_map_end(writer, map);
    return list.status;
}

enum status control_follow(struct request *request, struct mp_writer *writer)
{
    const struct node_feed *feed;
    struct position position;
    enum tier tier;
    uint32_t index;
    enum status status;

    if (!request_is_parked(request))
        return AGAIN;
    if ((status = request_feed(request, ARGUMENT(request, chapter), &index)) != OK ||
        (status = read_tier(request, index, &tier)) != OK ||
        (status = read_position(request, &position)) != OK)
        return status;
    feed = request->node->feeds->list[index];
    if (find_list(feed, tier, &position))
        return write_list(request, feed, tier, &position, writer);
    if (request_keeps_waiting(request))
        return AGAIN;
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "changes");
    mp_write_nil(writer);
    write_position(writer, &position);
    mp_map_end(writer, map);
    return OK;
}

/* --- all feeds at once -------------------------------------------------------------------- */

static unsigned tiers_held(const struct node *node, uint32_t index)
{
    const bool both = node->self->is_hq || index == node->feeds->own;
    unsigned held = 0;

    FOR_TIERS (tier, both ? TIERS_BOTH : TIERS_FEDERATION)
        if (node->feeds->list[index]->stored.tier[tier].head.size != 0)
            held |= 1u << tier;
    return held;
}

/* Compute a number that changes whenever a head changes.  This runs in every turn, so it avoids
 * hashing. */
static uint64_t sum_of_heads(const struct node *node, size_t *out_count)
{
    uint64_t sum = 0;

    *out_count = 0;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        FOR_TIERS (tier, tiers_held(node, i)) {
            uint64_t part;

            memcpy(&part, feeds_mark(node, i, (enum tier)tier)->hash, sizeof part);
            sum += part;
            ++*out_count;
        }
    return sum;
}

enum status control_heads(struct request *request, struct mp_writer *writer)
{
    const struct node *node = request->node;
    size_t count;
    const uint64_t sum = sum_of_heads(node, &count);
    char position[2 * sizeof sum + 1];

    hex_format(&sum, sizeof sum, position);
    if (!request_is_parked(request) ||
        (slice_is_text(ARGUMENT(request, position)->text, position) &&
         request_keeps_waiting(request)))
        return AGAIN;
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", node->self->code);
    value_write_key_hex(writer, "federation", node->self->federation, HASH_SIZE);
    mp_write_text(writer, "heads");
    mp_write_array(writer, count);
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        FOR_TIERS (tier, tiers_held(node, i)) {
            const struct node_feed *feed = node->feeds->list[i];
            const struct signed_head *head = &feed->stored.tier[tier].head;

            mp_write_array(writer, 3);
            mp_write_text(writer, feed->replica.feed.origin);
            mp_write_uint(writer, (uint64_t)tier);
            mp_write_bin(writer, head->bytes, head->size);
        }
    mp_write_key_text(writer, "position", position);
    mp_map_end(writer, map);
    return OK;
}

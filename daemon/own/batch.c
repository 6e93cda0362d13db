/* SPDX-License-Identifier: MPL-2.0 */
/* batch.c - Collect this node's changes of a turn, sign them under one head and publish them.
 *
 * Replies to the clients that made the changes are sent after the commit.  A failed turn
 * discards the batch. */
#include "daemon/own/batch.h"
#include "daemon/records/apply.h"
#include "daemon/sync/push.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <stdlib.h>
#include <string.h>

/* --- the batch ---------------------------------------------------------------------------- */

void batch_forget(struct node *node)
{
    if (node->batch == NULL)
        return;
    leaves_done(&node->batch->leaves);
    node->batch->open = false;
}

/* R21.17: an epoch begins above every sequence number that this feed has used.  That includes
 * rows of tier hq beyond the closed head. */
static enum status begin_above(struct node *node, struct own_batch *batch)
{
    const struct node_feed *own = feeds_own(node);
    const uint32_t generation = own->stored.tier[TIER_FEDERATION].generation;
    struct feed_term term;
    uint64_t rows = 1;

    roster_term_of(node, node->self->code, &term);
    if (term.epoch <= own->replica.feed.tier[TIER_FEDERATION].epoch || batch->prev_seq == 0)
        return OK;
    if (node->signing->own_epoch.from_seq > batch->seq)
        batch->seq = node->signing->own_epoch.from_seq;
    if (node->signing->proven_seq > batch->seq)
        batch->seq = node->signing->proven_seq;
    for (uint64_t step = 1; rows != 0; step *= 2) {
        const enum status status =
            store_count_rows(&node->turn->txn, generation, batch->seq, 1, &rows);

        if (status != OK)
            return status;
        if (rows != 0)
            batch->seq += step;
    }
    return OK;
}

enum status batch_open(struct node *node)
{
    struct node_feed *own = feeds_own(node);
    struct own_batch *batch = node->batch;
    uint32_t generation;
    enum status status;

    if (batch == NULL) {
        if ((batch = calloc(1, sizeof *batch)) == NULL)
            return NO_MEMORY;
        batch->scratch.tier_config = node->tier_config;
        node->batch = batch;
    }
    if (turn_write(node) == NULL)
        return node->turn->error;
    if (batch->open)
        return OK;
    if (own->stored.tier[TIER_FEDERATION].generation == 0) {
        if ((status = store_new_generation(&node->turn->txn, &generation)) != OK)
            return status;
        own->stored.tier[TIER_FEDERATION].generation = generation;
        own->stored.tier[TIER_HQ].generation = generation;
    }
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        status = store_get_sum(&node->turn->txn, own->stored.tier[tier].generation,
                               (enum tier)tier, &batch->sum[tier]);
        if (status != OK)
            return status;
    }
    batch->prev_seq = own->replica.feed.tier[TIER_FEDERATION].seq;
    batch->seq = batch->prev_seq;
    if (batch->prev_seq != 0 && node->signing->used_seq > batch->seq)
        batch->seq = node->signing->used_seq;
    batch->horizon = own->replica.feed.tier[TIER_FEDERATION].horizon;
    leaves_init(&batch->leaves, node->self->code, batch->sum);
    batch->changes = 0;
    batch->bytes = 0;
    batch->open = true;
    return begin_above(node, batch);
}

static void fill_head(struct node *node, const struct own_batch *batch, struct head *out_head)
{
    const struct feed_mark *mine = feeds_own_mark(node);
    const struct feed_mark *roster = feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);
    struct feed_term term;

    roster_term_of(node, node->self->code, &term);
    memset(out_head, 0, sizeof *out_head);
    memcpy(out_head->federation, node->self->federation, HASH_SIZE);
    memcpy(out_head->origin, node->self->code, CODE_SIZE);
    out_head->epoch = term.epoch;
    out_head->instance = term.instance;
    out_head->seq = batch->seq;
    out_head->prev_seq = batch->prev_seq;
    memcpy(out_head->prev_hash, BUG(WRONG_PREVIOUS) ? mine->prev_hash : mine->hash, HASH_SIZE);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        digest_of(&batch->sum[tier], (enum tier)tier, out_head->digest[tier]);
        out_head->count[tier] = batch->sum[tier].count;
    }
    out_head->horizon = batch->horizon;
    out_head->roster_epoch = roster->epoch;
    out_head->roster_seq = roster->seq;
}

/* Write an event with the rows after `since`, in the given tiers.  Leave the writer empty if
 * the event is too large to push, so that peers get a hint. */
static enum status write_event(struct node *node, struct mp_writer *writer, unsigned tiers,
                               uint64_t since, size_t count, struct slice envelope)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change change;
    enum status status;

    status = store_cursor_open(&node->turn->txn, feeds_own(node)->stored.tier[0].generation,
                               TIERS_BOTH, since, &cursor);
    if (status != OK)
        return status;
    wire_write_event_begin(writer, tiers, since, envelope, count);
    while ((status = store_cursor_next(&cursor, &change)) == OK) {
        change_write(writer, &change, tiers);
        if (writer->size > PUSH_SIZE_MAX) {
            mp_writer_reset(writer);
            return OK;
        }
    }
    return status == NOT_FOUND ? writer->status : status;
}

/* Publish tier federation, and also send it over every outgoing link.  HQ gets both tiers. */
static enum status send_events(struct node *node, uint64_t since, struct slice envelope)
{
    uint64_t count = 0;
    struct mp_writer *writer;
    enum status status;

    status = store_count_rows(&node->turn->txn, feeds_own(node)->stored.tier[0].generation,
                              since, UINT64_MAX, &count);
    if (status != OK)
        return status;
    writer = turn_writer(node);
    status = write_event(node, writer, TIERS_FEDERATION, since, (size_t)count, envelope);
    if (status != OK)
        return status;
    push_publish(node, node->feeds->own, node->self->code, mp_writer_bytes(writer));
    for (size_t i = 0; i < node->links->count; i++)
        if (node->links->list[i].dialled && node->links->list[i].up &&
            !links_is_to_hq(node, &node->links->list[i]))
            push_send(node, &node->links->list[i], node->feeds->own, mp_writer_bytes(writer));
    for (size_t i = 0; i < node->links->count; i++) {
        if (!node->links->list[i].dialled || !node->links->list[i].up ||
            !links_is_to_hq(node, &node->links->list[i]))
            continue;
        writer = turn_writer(node);
        status = write_event(node, writer, TIERS_BOTH, since, (size_t)count, envelope);
        if (status != OK)
            return status;
        push_send(node, &node->links->list[i], node->feeds->own, mp_writer_bytes(writer));
    }
    return OK;
}

/* Unless the store is damaged, both tiers have a generation and neither is past a new head. */
static bool follows_stored(const struct node_feed *own, const struct head *head)
{
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const struct feed_mark *mark = &own->replica.feed.tier[tier];

        if (own->stored.tier[tier].generation == 0 ||
            feed_compare(head->epoch, head->seq, mark->epoch, mark->seq) < 0)
            return false;
    }
    return true;
}

enum status batch_sign(struct node *node)
{
    struct own_batch *batch = node->batch;
    struct node_feed *own = feeds_own(node);
    struct signed_head envelope;
    struct head head;
    enum status status;

    leaves_done(&batch->leaves);
    fill_head(node, batch, &head);
    if (!follows_stored(own, &head))
        return STORE_DAMAGED;
    head_sign(&head, &node->self->identity.sign, &envelope);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        status = store_put_sum(&node->turn->txn, own->stored.tier[tier].generation,
                               (enum tier)tier, &batch->sum[tier]);
        if (status != OK)
            return status;
    }
    batch->open = false;
    status =
        apply_advance(node, node->feeds->own, TIERS_BOTH, &head, signed_head_bytes(&envelope));
    if (status != OK)
        return status;
    if ((status = signing_signed(node, head.epoch, head.instance, head.prev_seq + 1)) != OK)
        return status;
    node->turn->counters.heads_signed++;
    node->turn->counters.changes_written += batch->changes;
    return send_events(node, head.prev_seq, signed_head_bytes(&envelope));
}

bool batch_is_open(const struct node *node)
{
    return node->batch != NULL && node->batch->open;
}

enum status batch_seal(struct node *node)
{
    if (node->batch == NULL || !node->batch->open)
        return OK;
    if (node->batch->changes == 0) { /* every requested change was refused */
        node->batch->open = BUG(REFUSED_BATCH_OPEN);
        return OK;
    }
    return batch_sign(node);
}

void batch_begin_feed(struct node *node)
{
    const char *error;
    const char *remedy;
    enum status status;

    if (feeds_own_mark(node)->seq != 0 || signing_ready(node, &error, &remedy) != OK)
        return;
    if ((status = batch_open(node)) == OK && node->batch->changes == 0) {
        node->batch->seq++;
        status = batch_sign(node);
    }
    (void)turn_check(node, status);
}

/* R21.18 */
enum status batch_epoch_head(struct node *node)
{
    struct feed_term term;
    enum status status;

    /* Rewritten records may have filled a batch, whose head has then already begun the
     * epoch. */
    roster_term_of(node, node->self->code, &term);
    if (feeds_own_mark(node)->epoch == term.epoch)
        return batch_seal(node);
    if ((status = batch_open(node)) != OK)
        return status;
    if (node->batch->changes == 0)
        node->batch->seq++;
    return batch_sign(node);
}

uint64_t batch_newest_seq(const struct node *node)
{
    return batch_is_open(node) ? node->batch->seq : feeds_own_mark(node)->seq;
}

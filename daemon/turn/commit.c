/* SPDX-License-Identifier: MPL-2.0 */
/* commit.c - Commit turns, flush before sending, and schedule checkpoints. */
#include "daemon/turn/commit.h"

#include "daemon/turn/feeds.h"
#include "daemon/turn/full.h"
#include "daemon/turn/links.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/wire.h"

#define CHECKPOINT_AFTER_MS 1000
#define CHECKPOINT_AGAIN_MS (10 * FULL_PAUSE_MS) /* each failure pauses other work */
/* A burst of updates is over when it defers fewer than BURST_WRITES writes in BURST_MS. */
#define BURST_WRITES 256
#define BURST_MS 2000

/* Check whether a queued message makes a claim about this node's state to another node. Such a
 * message needs a flush first. A forwarded event does not. */
static bool sends_a_promise(struct node *node)
{
    const struct turn *turn = node->turn;

    for (size_t i = 0; i < turn->out_count; i++) {
        const struct outgoing *out = &turn->out[i];
        const bool to_node = out->kind == OUT_PUBLISH || links_find(node, out->link) != NULL;

        if (to_node && wire_type_of(slice_of(out->bytes, out->size)) != WIRE_EVENT)
            return true;
    }
    return turn->out_has_hint;
}

bool commit_only_copies(const struct node *node)
{
    return store_writes(&node->turn->txn) == node->turn->writes_of_events &&
           !node->pending_work->roster_changed;
}

enum status commit_turn(struct node *node, bool only_copies)
{
    struct turn *turn = node->turn;
    /* Bypass the redo log until the data file has a head of this node. A node that loses its
     * log must still know that it has signed before. */
    const uint32_t log_size = turn->has_signed ? node->self->config.log_size : 0;
    const enum status status = only_copies ? store_log_copy(&turn->txn, log_size)
                                           : store_log_turn(&turn->txn, log_size);

    if (status != OK)
        return status;
    turn->has_signed = feeds_own_mark(node)->seq != 0;
    return only_copies || BUG(LOG_NOT_FLUSHED) ? OK : store_flush(turn->store);
}

enum status commit_send(struct node *node)
{
    struct store *store = node->turn->store;

    if (!store_is_flushed(store) && sends_a_promise(node) && !BUG(PROMISED_BEFORE_FLUSH) &&
        store_flush(store) != OK)
        return IO;
    turn_out_flush(node);
    return OK;
}

enum status commit_checkpoint(struct node *node)
{
    if (!node->turn->txn.writing)
        store_abort(&node->turn->txn);
    return store_checkpoint(node->turn->store);
}

static int64_t merge_at_ms(const struct turn *turn)
{
    if (store_deferred_count(turn->store) == 0 || store_checkpoint_is_due(turn->store))
        return INT64_MAX;
    if (store_merge_is_due(turn->store) || turn->merge_retry_ms > turn->burst_until_ms)
        return turn->merge_retry_ms;
    return turn->burst_until_ms;
}

/* Merge a slice of the store's deferred writes. That is possible only after a checkpoint, so a
 * busy node merges one slice for each. */
static enum status merge_if_due(struct node *node)
{
    struct turn *turn = node->turn;
    const size_t count = store_deferred_count(turn->store);
    const int64_t now = turn_now(node);
    enum status status;

    if (count < turn->deferred_count || count >= turn->deferred_count + BURST_WRITES) {
        turn->deferred_count = count;
        turn->burst_until_ms = now + BURST_MS;
    }
    if (now < merge_at_ms(turn))
        return OK;
    if ((status = store_merge_deferred(turn->store, node->self->config.rows_per_slice)) != OK)
        turn->merge_retry_ms = now + CHECKPOINT_AGAIN_MS;
    return status;
}

enum status commit_checkpoint_if_due(struct node *node)
{
    struct turn *turn = node->turn;
    const int64_t now = turn_now(node);
    /* an explicit checkpoint may have failed */
    enum status status = store_has_failed(turn->store) ? IO : OK;

    if (turn->checkpoint_at_ms != 0 && now >= turn->checkpoint_at_ms) {
        turn->checkpoint_at_ms = 0;
        status = commit_checkpoint(node);
    }
    if (!store_checkpoint_is_due(turn->store))
        turn->checkpoint_at_ms = 0;
    else if (turn->checkpoint_at_ms == 0)
        turn->checkpoint_at_ms =
            now + (status == OK ? CHECKPOINT_AFTER_MS : CHECKPOINT_AGAIN_MS);
    if (status == OK)
        status = merge_if_due(node);
    if (status == NO_SPACE || status == STORE_DAMAGED)
        full_note(node, status);
    return status == IO ? IO : OK;
}

int64_t commit_wait_ms(const struct node *node, int64_t timeout_ms)
{
    const struct turn *turn = node->turn;
    const int64_t at_ms =
        turn->checkpoint_at_ms != 0 ? turn->checkpoint_at_ms : merge_at_ms(turn);
    const int64_t left_ms = at_ms - turn_now(node);

    if (at_ms == INT64_MAX || (timeout_ms >= 0 && timeout_ms < left_ms))
        return timeout_ms;
    return left_ms > 0 ? left_ms : 0;
}

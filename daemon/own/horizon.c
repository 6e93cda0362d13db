/* SPDX-License-Identifier: MPL-2.0 */
/* horizon.c - Advance this node's horizon, below which all nodes drop its tombstones.
 *
 * R13.15 to R13.17 say when and how far it moves.  A node that was offline for longer than
 * tombstones are kept needs a snapshot. */
#include "daemon/own/horizon.h"
#include "daemon/own/batch.h"
#include "daemon/records/restored.h"
#include "daemon/sync/hello.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

#define HORIZON_RETRY_MS 250
#define BATCH_PAUSE_MS 5000    /* the longest pause between the slices of a batch */
#define BATCH_CONFIRM_MS 60000 /* how long HQ may take to confirm a whole batch */
#define MARKS_MAX (REMOVALS_KEPT_DAYS + 2)
#define MARKS_SIZE_MAX (3 + MARKS_MAX * 20)

/* --- by age ------------------------------------------------------------------------------- */

struct day_mark {
    uint64_t day;
    uint64_t seq;
};

static enum status read_marks(struct store_txn *txn, struct day_mark marks[MARKS_MAX],
                              size_t *out_count)
{
    struct mp_reader reader;
    struct slice value;
    enum status status = store_get_meta(txn, META_HORIZON_MARKS, &value);

    *out_count = 0;
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    mp_reader_init(&reader, value);
    *out_count = mp_read_array(&reader, MARKS_MAX);
    for (size_t i = 0; i < *out_count; i++) {
        mp_read_array_exact(&reader, 2);
        marks[i].day = mp_read_uint(&reader, UINT64_MAX);
        marks[i].seq = mp_read_uint(&reader, UINT64_MAX);
    }
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

static enum status write_marks(struct store_txn *txn, const struct day_mark *marks,
                               size_t count)
{
    uint8_t bytes[MARKS_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, count);
    for (size_t i = 0; i < count; i++) {
        mp_write_array(&writer, 2);
        mp_write_uint(&writer, marks[i].day);
        mp_write_uint(&writer, marks[i].seq);
    }
    return writer.status == OK
               ? store_put_meta(txn, META_HORIZON_MARKS, mp_writer_bytes(&writer))
               : writer.status;
}

/* Setting the clock back keeps tombstones for longer, and setting it forward expires them
 * sooner. */
enum status horizon_mark_day(struct node *node, int32_t today)
{
    struct day_mark marks[MARKS_MAX];
    const uint64_t day = (uint64_t)today;
    size_t count = 0;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = read_marks(&node->turn->txn, marks, &count)) != OK)
        return turn_check(node, status);
    while (count > 0 && marks[count - 1].day >= day)
        count--;
    while (count > 0 && marks[0].day + REMOVALS_KEPT_DAYS <= day) {
        if (marks[0].seq > node->horizon->wish)
            node->horizon->wish = marks[0].seq;
        memmove(marks, marks + 1, --count * sizeof marks[0]);
    }
    if (count == MARKS_MAX)
        memmove(marks, marks + 1, --count * sizeof marks[0]);
    marks[count++] = (struct day_mark){ day, feeds_own_mark(node)->seq };
    return turn_check(node, write_marks(&node->turn->txn, marks, count));
}

/* --- how far it may go -------------------------------------------------------------------- */

/* R13.16 */
uint64_t horizon_hq_stated(const struct node *node)
{
    const struct feed_mark *mine = feeds_own_mark(node);
    const uint32_t hq = feeds_find_peer(node, "hq");
    uint64_t stated = mine->seq;

    if (node->self->is_hq || BUG(HORIZON_TOO_FAR))
        return mine->seq;
    if (hq == NO_PEER)
        return 0;
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        const struct replica_claim *claim =
            &node->feeds->peers[hq]->claim[node->feeds->own][tier];

        if (claim->epoch != mine->epoch)
            return 0;
        if (claim->seq < stated)
            stated = claim->seq;
    }
    return stated;
}

/* A hello from HQ says how much of both tiers it holds. So do its summaries, unless one is
 * lost. */
static void ask_hq(struct node *node)
{
    const int64_t now = turn_now(node);
    struct link *link = links_to_chapter(node, "hq");

    if (link == NULL || now < node->horizon->greet_at_ms)
        return;
    node->horizon->greet_at_ms = now + (link->greeted ? BEAT_INTERVAL_MS : HELLO_RETRY_MS);
    hello_send(node, link);
}

/* --- moving it ---------------------------------------------------------------------------- */

static enum status forget_row(struct node *node, uint32_t generation, const uint8_t id[ID_SIZE])
{
    struct own_batch *batch = node->batch;
    struct change gone = { .tiers = TIERS_BOTH };
    struct store_row row;
    enum status status = store_get_row(&node->turn->txn, generation, id, &row);

    if (status != OK)
        return status;
    gone.type = row.type;
    memcpy(gone.id, id, ID_SIZE);
    memcpy(gone.salt, row.salt, SALT_SIZE);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        gone.seq = row.seq[tier];
        gone.value[tier] = row.value[tier];
        if (row.tiers & (1u << tier))
            digest_subtract(&batch->sum[tier], node->self->code, (enum tier)tier, &gone);
    }
    return store_drop_row(&node->turn->txn, generation, row.tiers, id);
}

static enum status sign_horizon(struct node *node, uint64_t horizon, uint8_t (*ids)[ID_SIZE],
                                size_t count)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    enum status status = batch_open(node);

    for (size_t i = 0; i < count && status == OK; i++)
        status = forget_row(node, generation, ids[i]);
    if (status != OK)
        return status;
    node->pending_work->horizon_goes_on = count == HORIZON_REMOVALS_MAX;
    node->batch->horizon = horizon;
    node->batch->seq++;
    return batch_sign(node);
}

/* R13.17: choose the tombstones that the next head drops, and that head's horizon. */
static enum status choose(struct node *node, uint64_t after, uint64_t allowed,
                          uint8_t (*out_ids)[ID_SIZE], size_t *out_count, uint64_t *out_horizon)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct store_row row;
    enum status status;

    *out_count = 0;
    *out_horizon = allowed;
    if (generation == 0)
        return OK;
    status = store_list_removals(&node->turn->txn, generation, TIERS_FEDERATION, after, allowed,
                                 out_ids, HORIZON_REMOVALS_MAX, out_count);
    if (status != OK || *out_count < HORIZON_REMOVALS_MAX)
        return status;
    status = store_get_row(&node->turn->txn, generation, out_ids[*out_count - 1], &row);
    if (status == OK)
        *out_horizon = row.seq[TIER_FEDERATION];
    return status;
}

/* Sign one head with a higher horizon.  Returns false if there is none to sign right now. */
static bool move(struct node *node, uint64_t wish, uint64_t allowed)
{
    static uint8_t ids[HORIZON_REMOVALS_MAX][ID_SIZE];
    uint64_t horizon = 0;
    size_t count = 0;
    bool withdraws;
    enum status status;

    /* Sign this turn's changes first.  A busy node may never have a turn without any. */
    if (allowed <= feeds_own_mark(node)->horizon || node->turn->failed ||
        turn_check(node, batch_seal(node)) != OK || turn_write(node) == NULL)
        return false;
    ASSERT(!batch_is_open(node)); /* R13.17: the head has no changes */
    status = choose(node, feeds_own_mark(node)->horizon, allowed, ids, &count, &horizon);
    withdraws = node->horizon->withdrawn > feeds_own_mark(node)->horizon &&
                horizon >= node->horizon->withdrawn;
    if (status == OK && count == 0 && !withdraws && allowed == wish)
        node->horizon->wish = 0;
    if (status == OK && (count != 0 || withdraws))
        status = sign_horizon(node, horizon, ids, count);
    /* An erasure that has waited weeks for HQ looks like expiry to records/horizon_age.h. */
    if (withdraws && node->pending_work->compact_at_ms == 0)
        pending_work_compact(node);
    return turn_check(node, status) == OK && (count != 0 || withdraws);
}

enum status horizon_withdraw(struct node *node, uint64_t seq)
{
    struct horizon *horizon = node->horizon;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = store_put_meta_uint(&node->turn->txn, META_WITHDRAWN, seq)) != OK)
        return status;
    horizon->withdrawn = seq;
    if (seq > horizon->wish)
        horizon->wish = seq;
    return OK;
}

void horizon_batch(struct node *node, bool ended)
{
    node->horizon->at_ms = turn_now(node) + (ended ? 0 : BATCH_PAUSE_MS);
    node->horizon->whole_until_ms = turn_now(node) + BATCH_CONFIRM_MS;
}

void horizon_turn(struct node *node)
{
    struct horizon *horizon = node->horizon;
    const uint64_t stated = horizon_hq_stated(node);
    const uint64_t wish = horizon->wish;
    const int64_t now = turn_now(node);
    const char *error;
    const char *remedy;

    if (wish <= feeds_own_mark(node)->horizon || now < horizon->at_ms)
        return;
    horizon->at_ms = now + HORIZON_RETRY_MS;
    /* Offered changes below the horizon would be ignored (R21.24). */
    if (signing_ready(node, &error, &remedy) != OK || restored_lacks_changes(node))
        return;
    if (stated < wish)
        ask_hq(node);
    if (stated < wish && now < horizon->whole_until_ms)
        return;
    if (move(node, wish, wish < stated ? wish : stated))
        horizon->at_ms = now;
}

int64_t horizon_next_ms(const struct node *node)
{
    return node->horizon->wish <= feeds_own_mark(node)->horizon ? INT64_MAX
                                                                : node->horizon->at_ms;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* schedule.c - Examine transfers in slices, and take the steps that are due. */
#include "daemon/transfers/schedule.h"
#include "daemon/members/lapse.h"
#include "daemon/own/batch.h"
#include "daemon/records/day_start.h"
#include "daemon/sync/serve.h"
#include "daemon/transfers/involvement.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/transfers/transfers.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/turn.h"

#define LOOK_SPACING_MS 50    /* minimum time between checks, however fast feeds advance */
#define LOOK_INTERVAL_MS 2000 /* time and heartbeats can also trigger a step */
#define HQ_RETRY_MS 5
#define SLICE_IDS 256   /* transfers examined at a time */
#define SLICE_ROWS 4096 /* changes of another feed read at a time */
/* A long pass is followed by a long pause, so that thousands of offers that wait for an answer
 * cost little. */
#define IDS_PER_PAUSE_MS 10
#define IDS_PER_IDLE_MS 2

/* --- one transfer ------------------------------------------------------------------------- */

static enum transfer_step next_at_old(struct node *node, struct transfer_view *view)
{
    const uint32_t feed = feeds_find(node, view->old.to);
    struct partner *partner;
    enum transfer_step step;

    if (feed == NO_PEER)
        return transfer_next_at_old(view);
    partner = &node->transfers->schedule.partners[feed];
    transfer_contact_read(&partner->contact, view);
    step = transfer_next_at_old(view);
    if (transfer_contact_note(&partner->contact, view, step)) {
        partner->is_releasing = true;
        memcpy(partner->after, view->old.id, ID_SIZE);
    }
    return step;
}

/* Take the next step of this node's transfer with that id.  Returns false if there is no such
 * transfer. */
static bool visit(struct node *node, const uint8_t id[ID_SIZE])
{
    struct transfer_view view;
    enum transfer_step step;

    if (transfers_make_room(node) != OK || node->turn->failed ||
        !transfer_view_own(node, id, &view))
        return false;
    step = transfer_view_is_incoming(node, &view) ? transfer_next_at_new(&view)
                                                  : next_at_old(node, &view);
    if (step != STEP_WAIT)
        (void)transfers_step(node, &view, step); /* the next pass tries again */
    return true;
}

/* Advance `id` to this node's next transfer record or tombstone. */
static bool next_id(struct node *node, uint8_t id[ID_SIZE])
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    uint8_t next[ID_SIZE];

    if (generation == 0 || node->turn->failed || turn_read(node) == NULL ||
        store_next_id(&node->turn->txn, generation, id, next) != OK ||
        memcmp(next, id, TYPED_RECORDS_PREFIX_SIZE) != 0)
        return false;
    memcpy(id, next, ID_SIZE);
    return true;
}

/* --- the other chapters ------------------------------------------------------------------- */

/* List the transfer records that a feed has changed, and return how many there are. */
static size_t read_changes(struct node *node, uint32_t index, struct partner *partner,
                           uint8_t out_ids[SLICE_IDS][ID_SIZE])
{
    const struct node_feed *feed = node->feeds->list[index];
    const uint64_t newest = feed->replica.feed.tier[TIER_FEDERATION].seq;
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change row;
    size_t count = 0;
    enum status status = NOT_FOUND;

    if (partner->seen_seq < newest && turn_read(node) != NULL)
        status =
            store_cursor_open(&node->turn->txn, feed->stored.tier[TIER_FEDERATION].generation,
                              TIERS_FEDERATION, partner->seen_seq, &cursor);
    for (size_t rows = 0; rows < SLICE_ROWS && count < SLICE_IDS && status == OK &&
                          (status = store_cursor_next(&cursor, &row)) == OK;
         rows++) {
        partner->seen_seq = row.seq;
        if (row.type == RECORD_TRANSFER)
            memcpy(out_ids[count++], row.id, ID_SIZE);
    }
    if (status == OK)
        node->transfers->schedule.more = true;
    else
        partner->seen_seq = newest;
    return count;
}

static void look_at_partner(struct node *node, uint32_t index)
{
    struct schedule *schedule = &node->transfers->schedule;
    struct partner *partner = &schedule->partners[index];
    uint8_t ids[SLICE_IDS][ID_SIZE];
    size_t count;

    /* The answer must not wait behind thousands of other changes. */
    if (partner->contact.is_asking && !visit(node, partner->contact.question))
        partner->contact.is_asking = false;
    for (int i = 0; i < SLICE_IDS && partner->is_releasing; i++) {
        partner->is_releasing = !partner->contact.is_asking && next_id(node, partner->after);
        if (partner->is_releasing)
            (void)visit(node, partner->after);
    }
    count = read_changes(node, index, partner, ids);
    for (size_t i = 0; i < count; i++)
        (void)visit(node, ids[i]);
    schedule->more |= partner->is_releasing;
}

/* --- the pass ----------------------------------------------------------------------------- */

static int64_t pass_due_ms(const struct schedule *schedule)
{
    if (schedule->news)
        return schedule->passed_ms + LOOK_SPACING_MS +
               (int64_t)(schedule->ids / IDS_PER_PAUSE_MS);
    if (!schedule->any)
        return INT64_MAX;
    return schedule->passed_ms + LOOK_INTERVAL_MS + (int64_t)(schedule->ids / IDS_PER_IDLE_MS);
}

static void begin_pass(struct node *node, struct schedule *schedule)
{
    const struct typed_records first =
        typed_records_of(node, node->feeds->own, RECORD_TRANSFER);

    memcpy(schedule->after, first.after, ID_SIZE);
    schedule->is_passing = true;
    schedule->news = schedule->found = false;
    schedule->ids = 0;
    schedule->own_seq = feeds_own_mark(node)->seq;
}

static void pass_slice(struct node *node, struct schedule *schedule)
{
    for (int i = 0; i < SLICE_IDS; i++) {
        if (!next_id(node, schedule->after)) {
            schedule->is_passing = false;
            schedule->any = schedule->found;
            schedule->passed_ms = turn_now(node);
            return;
        }
        schedule->ids++;
        schedule->found |= visit(node, schedule->after);
    }
    schedule->more = true;
}

/* --- the turn ----------------------------------------------------------------------------- */

int64_t transfers_next_ms(const struct node *node)
{
    const struct schedule *schedule = &node->transfers->schedule;
    const int64_t look_ms = schedule->looked_ms + LOOK_SPACING_MS;
    int64_t due_ms = pass_due_ms(schedule);

    if (schedule->more)
        return schedule->looked_ms + (schedule->awaits_hq ? HQ_RETRY_MS : 0);
    if (schedule->is_held)
        return schedule->looked_ms +
               (node->pending_work->transfers_known ? LOOK_INTERVAL_MS : LOOK_SPACING_MS);
    if (((schedule->any && !node->pending_work->transfers_known) ||
         lost_fields_pending(node)) &&
        look_ms < due_ms)
        due_ms = look_ms;
    return due_ms;
}

/* Without a transfer, only a change of this node's own feed calls for a pass, and only if
 * the feed has gained a transfer record. */
static void look_for_first(struct node *node, struct schedule *schedule)
{
    node->pending_work->transfers_known = true;
    if (schedule->own_seq != feeds_own_mark(node)->seq &&
        involvement_in(node, node->feeds->own))
        schedule->news = true;
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++)
        schedule->partners[i].seen_seq =
            node->feeds->list[i]->replica.feed.tier[TIER_FEDERATION].seq;
}

void transfers_restart(struct node *node)
{
    struct schedule *schedule = &node->transfers->schedule;

    node->pending_work->transfers_known = false;
    schedule->news = true;
    schedule->is_passing = false;
}

void transfers_turn(struct node *node)
{
    struct schedule *schedule = &node->transfers->schedule;
    const char *error;
    const char *remedy;

    if (!node->turn->failed && !schedule->any && !node->pending_work->transfers_known)
        look_for_first(node, schedule);
    if (node->turn->failed || turn_now(node) < transfers_next_ms(node))
        return;
    schedule->news |= !node->pending_work->transfers_known;
    node->pending_work->transfers_known = true;
    schedule->looked_ms = turn_now(node);
    schedule->more = false;
    schedule->is_held = signing_ready(node, &error, &remedy) != OK || day_start_holds(node) ||
                        lapse_holds(node);
    if (schedule->is_held)
        return;
    /* If HQ fell far behind during a merger, it would have to copy the whole feed. */
    schedule->awaits_hq = serve_hq_falls_behind(node, batch_newest_seq(node));
    schedule->more = schedule->awaits_hq || lost_fields_slice(node);
    if (schedule->more)
        return;
    for (uint32_t i = 0; schedule->any && i < node->feeds->replica.feed_count; i++)
        if (i != node->feeds->own)
            look_at_partner(node, i);
    if (!schedule->is_passing && turn_now(node) >= pass_due_ms(schedule))
        begin_pass(node, schedule);
    if (schedule->is_passing)
        pass_slice(node, schedule);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* dissolution.c - Walk through the revoked feeds, and rewrite those that need it. */
#include "daemon/dissolution/dissolution.h"
#include "daemon/core/freshness.h"
#include "daemon/dissolution/leftovers.h"
#include "daemon/hq/chapters.h"
#include "daemon/io/clock.h"
#include "daemon/own/batch.h"
#include "daemon/own/typed_records.h"
#include "daemon/own/write.h"
#include "daemon/records/erased.h"
#include "daemon/records/feed_end.h"
#include "daemon/records/retained.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/damage.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

#define SLICE_WORK 2048 /* per turn; a unit is about one record read */
#define WORK_OF_WRITE 8
#define WORK_PER_MS 32 /* the pause after a walk grows by 1 ms for this much work */
#define ROUND_SPACING_MS 200
#define POLL_MS 10000  /* time alone can end a wait */
#define QUIET_MS 60000 /* members who are accepted one by one share a rewrite */

static const struct roster_entry *entry_of(const struct node *node, uint32_t feed)
{
    const struct roster_node *place = roster_find(node, node->feeds->list[feed]->stored.origin);

    return place != NULL && place->entry.state == CHAPTER_REVOKED ? &place->entry : NULL;
}

static uint64_t position_of(const struct node *node, uint32_t feed)
{
    return feeds_mark(node, feed, TIER_FEDERATION)->seq + feeds_own_mark(node)->seq;
}

static bool is_waiting(const struct dissolution_findings *found)
{
    return found->members[HANDOVER_OFFERED] != 0 || found->members[HANDOVER_REFUSED] != 0 ||
           found->members[HANDOVER_HELD] != 0 || found->in_transit != 0 || found->rewrite_due ||
           found->obstacle != OBSTACLE_NONE;
}

/* --- the stages of a walk ----------------------------------------------------------------- */

static enum status look_at_own_transfer(struct node *node, const struct roster_entry *chapter,
                                        const struct change *record)
{
    struct dissolution_walk *walk = &node->dissolution->walk;
    struct transfer transfer;
    bool holds = false;
    enum status status;

    if (chapter->into[0] == '\0' || BUG(OWN_TRANSFER_IGNORED) ||
        !transfer_read(record, chapter->code, &transfer) ||
        strcmp(transfer.from, chapter->code) != 0)
        return OK;
    if ((status = handover_follow_own(node, &transfer, &holds)) != OK || !holds)
        return status;
    memcpy(walk->found.awaited, transfer.to, CODE_SIZE);
    return id_table_add(&walk->held, transfer.member, transfer.member);
}

static enum status look_at_offer(struct node *node, const struct roster_entry *chapter,
                                 const struct change *record)
{
    struct dissolution_walk *walk = &node->dissolution->walk;
    enum handover_state state = HANDOVER_OVER;
    struct transfer offer;
    enum status status;

    if (!transfer_read(record, "hq", &offer) || strcmp(offer.dissolved, chapter->code) != 0)
        return OK;
    walk->work += walk->handover.receivers.count;
    status = handover_follow(node, chapter, &walk->handover, &offer, &state);
    walk->found.members[state] += state != HANDOVER_OVER;
    walk->found.unfit |= state == HANDOVER_REFUSED && offer.why == WHY_UNFIT;
    if (state == HANDOVER_OFFERED)
        memcpy(walk->found.receiver, offer.to, CODE_SIZE);
    return status;
}

/* Offer a member who stays in the feed, unless look_at_offer() has seen to them. */
static enum status hand_over(struct node *node, const struct roster_entry *chapter,
                             const uint8_t member[ID_SIZE])
{
    struct dissolution_walk *walk = &node->dissolution->walk;
    const struct trail_stop here = trail_at(chapter->code, member);
    enum handover_state state = HANDOVER_HELD;
    struct transfer offer;
    enum status status = handover_find(node, &here, &offer);

    if (status != NOT_FOUND)
        return status;
    if (!walk->verified && (status = custody_verify(node, walk->feed)) != OK)
        return status;
    walk->verified = true;
    walk->work += 2 * walk->handover.receivers.count;
    if (id_table_next(&walk->held, member, NULL) == NULL &&
        (status = handover_begin(node, chapter, &walk->handover, member, &state)) != OK)
        return status;
    walk->found.members[state]++;
    walk->found.rewrite_due |= state == HANDOVER_OVER;
    return OK;
}

static void note_in_transit(struct dissolution_findings *found,
                            const struct roster_entry *chapter, const struct change *record)
{
    struct transfer transfer;

    if (!transfer_read(record, chapter->code, &transfer) || transfer.state != TRANSFER_RELEASED)
        return;
    found->in_transit++;
    memcpy(found->awaited, transfer.to, CODE_SIZE);
}

/* R25.5: a rewrite must copy the member's fields before the member is offered. */
static enum status look_at_member(struct node *node, const struct roster_entry *chapter,
                                  const uint8_t member[ID_SIZE])
{
    struct dissolution_findings *found = &node->dissolution->walk.found;
    struct slice fields;
    const enum status status = leftovers_fields(node, chapter, member, &fields);

    found->rewrite_due |= status == OK;
    found->rewrite_urgent |= status == OK;
    if (status != NOT_FOUND)
        return status;
    return chapter->dissolved != 0 ? hand_over(node, chapter, member) : OK;
}

static enum status look_at_record(struct node *node, const struct roster_entry *chapter,
                                  const struct change *record)
{
    struct dissolution_findings *found = &node->dissolution->walk.found;
    enum custody_action action = CUSTODY_KEEP;
    struct transfer transfer;
    const enum status status = leftovers_rule(node, chapter, record, &action);

    if (status != OK)
        return status;
    if (action != CUSTODY_KEEP) {
        found->rewrite_due = true;
        found->rewrite_urgent |= action == CUSTODY_ADD_ERASURE || chapter->dissolved == 0;
        found->members[HANDOVER_OVER] += record->type == RECORD_MEMBER;
        return chapter->into[0] != '\0' && record->type == RECORD_TRANSFER &&
                       transfer_read(record, chapter->code, &transfer)
                   ? handover_give_up(node, &transfer)
                   : OK;
    }
    if (chapter->dissolved != 0 && record->type == RECORD_TRANSFER)
        note_in_transit(found, chapter, record);
    return record->type == RECORD_MEMBER ? look_at_member(node, chapter, record->id) : OK;
}

static const struct stage {
    bool in_hq;     /* it reads HQ's feed instead of the chapter's */
    bool transfers; /* it reads only transfer records, and only for a dissolved chapter */
    enum status (*look)(struct node *node, const struct roster_entry *chapter,
                        const struct change *record);
} stages[] = { { false, true, look_at_own_transfer },
               { true, true, look_at_offer },
               { false, false, look_at_record } };

#define STAGES ((int)COUNT_OF(stages))

/* Handle the stage's next row.  Returns NOT_FOUND after the last one. */
static enum status step(struct node *node, const struct roster_entry *chapter)
{
    struct dissolution_walk *walk = &node->dissolution->walk;
    const struct stage *stage = &stages[walk->stage - 1];
    const uint32_t feed = stage->in_hq ? node->feeds->own : walk->feed;
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    const size_t written = store_rows_put(&node->turn->txn);
    struct store_row row;
    struct change record;
    uint8_t id[ID_SIZE];
    bool erased = false;
    enum status status;

    if (generation == 0 || (stage->transfers && chapter->dissolved == 0))
        return NOT_FOUND;
    if ((status = store_next_id(&node->turn->txn, generation, walk->after, id)) != OK ||
        (status = store_get_row(&node->turn->txn, generation, id, &row)) != OK)
        return status;
    if (stage->transfers && memcmp(id, walk->after, TYPED_RECORDS_PREFIX_SIZE) != 0)
        return NOT_FOUND;
    /* Even the tombstone of an erased member must go. */
    if (row.type == RECORD_MEMBER && (status = whereabouts_is_erased(node, id, &erased)) != OK)
        return status;
    walk->found.rewrite_due |= erased;
    walk->found.rewrite_urgent |= erased;
    if ((status = typed_records_read(node, feed, row.type, id, &record)) == OK)
        status = stage->look(node, chapter, &record);
    if (status != OK && status != NOT_FOUND)
        return status;
    memcpy(walk->after, id, ID_SIZE);
    walk->work += 1 + WORK_OF_WRITE * (store_rows_put(&node->turn->txn) - written);
    return OK;
}

/* --- a walk ------------------------------------------------------------------------------- */

static void enter_stage(struct node *node, int stage)
{
    struct dissolution_walk *walk = &node->dissolution->walk;

    walk->stage = stage;
    memset(walk->after, 0, ID_SIZE);
    if (stages[stage - 1].transfers)
        memcpy(walk->after, typed_records_of(node, NO_PEER, RECORD_TRANSFER).after, ID_SIZE);
}

static void end_walk(struct node *node, enum dissolution_obstacle obstacle)
{
    struct dissolution *dissolution = node->dissolution;
    struct dissolution_walk *walk = &dissolution->walk;
    struct dissolution_feed *feed = &dissolution->feeds[walk->feed];

    walk->stage = 0;
    feed->found = walk->found;
    feed->found.obstacle = obstacle;
    feed->known = true;
    feed->merges = feed->merges && obstacle != OBSTACLE_NONE;
    feed->again = feed->again && obstacle != OBSTACLE_NONE;
    feed->walked_at = walk->started_at;
    dissolution->at_ms = turn_now(node) + (int64_t)(walk->work / WORK_PER_MS);
    if (is_waiting(&feed->found))
        dissolution->poll_ms = dissolution->at_ms + POLL_MS + (int64_t)walk->work;
}

/* Each rewrite makes every node fetch the feed and compact its store.  So wait while the
 * receiver is still answering, unless a person is to be erased. */
static bool should_rewrite(struct node *node, const struct roster_entry *chapter)
{
    const struct dissolution_walk *walk = &node->dissolution->walk;
    const struct dissolution_findings *found = &walk->found;
    struct dissolution_feed *feed = &node->dissolution->feeds[walk->feed];

    if (found->members[HANDOVER_OVER] != feed->found.members[HANDOVER_OVER] ||
        feed->moved_ms == 0)
        feed->moved_ms = turn_now(node);
    if (found->rewrite_urgent || custody_is_interrupted(node, chapter))
        return true;
    if (chapter->dissolved == 0 || (!found->rewrite_due && chapter->custody))
        return false;
    if (found->members[HANDOVER_OFFERED] == 0)
        return found->rewrite_due || !is_waiting(found);
    return found->members[HANDOVER_OVER] != 0 && turn_now(node) >= feed->moved_ms + QUIET_MS;
}

/* R25.1: check whether HQ would know by now of any chapter that has the end of a revoked
 * feed. */
static bool hears_all(const struct node *node)
{
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct replica_feed *feed = &node->feeds->list[i]->replica;

        if (!feed->revoked && freshness_state(feed, &node->feeds->hq_beats, true,
                                              turn_now(node)) != STATE_CURRENT)
            return false;
    }
    return true;
}

static enum status finish_walk(struct node *node, const struct roster_entry *chapter)
{
    struct dissolution_walk *walk = &node->dissolution->walk;
    /* An earlier walk may have removed the offers, even if there is no receiver any more. */
    const bool had_offers = chapter->dissolved != 0 && walk->found.members[HANDOVER_OVER] != 0;
    const bool lacks_end =
        chapter->dissolved == 0 &&
        replica_end_missed(&node->feeds->list[walk->feed]->replica, TIER_FEDERATION);
    enum status status;

    if (!should_rewrite(node, chapter) && !(lacks_end && hears_all(node))) {
        end_walk(node, lacks_end ? OBSTACLE_BEHIND : OBSTACLE_NONE);
        return OK;
    }
    if ((status = handover_refill(node, chapter)) != OK ||
        (status = custody_rewrite(node, chapter->code, leftovers_rule, leftovers_fields)) != OK)
        return status;
    end_walk(node, OBSTACLE_NONE);
    node->dissolution->feeds[walk->feed].known = false;
    return had_offers ? typed_records_wipe(node) : OK; /* R25.12 */
}

static void begin_walk(struct node *node, uint32_t feed, const struct roster_entry *chapter)
{
    struct dissolution_walk *walk = &node->dissolution->walk;

    id_table_done(&walk->held);
    memset(walk, 0, sizeof *walk);
    walk->feed = feed;
    walk->handover.merges = node->dissolution->feeds[feed].merges;
    walk->handover.again = node->dissolution->feeds[feed].again;
    walk->handover.since = feeds_own_mark(node)->seq;
    walk->started_at = position_of(node, feed);
    walk->found.dissolved = chapter->dissolved;
    walk->found.until_seq = chapter->until_seq;
    memcpy(walk->found.into, chapter->into, CODE_SIZE);
    memcpy(walk->found.receiver, chapter->into, CODE_SIZE);
    whereabouts_list_receivers(node, &walk->handover.receivers);
    enter_stage(node, 1);
}

static void continue_walk(struct node *node)
{
    struct dissolution_walk *walk = &node->dissolution->walk;
    const struct roster_entry *current = entry_of(node, walk->feed);
    const uint64_t work_max = walk->work + SLICE_WORK;
    struct roster_entry chapter;
    enum status status = OK;

    if (current == NULL || !feed_end_is_final(node, current->code)) {
        end_walk(node, OBSTACLE_BEHIND);
        return;
    }
    chapter = *current;
    /* A failed read drops its turn, so the walk can only end in a later one. */
    if (damage_in_copy(node, walk->feed) && damage_holds(node, "dissolution_turn"))
        status = STORE_DAMAGED;
    while (status == OK && walk->stage != 0 && walk->work < work_max) {
        if ((status = step(node, &chapter)) != NOT_FOUND)
            continue;
        status = walk->stage == STAGES ? finish_walk(node, &chapter) : OK;
        if (status == OK && walk->stage != 0)
            enter_stage(node, walk->stage + 1);
    }
    if (status == AGAIN)
        node->dissolution->at_ms = turn_now(node) + ROUND_SPACING_MS;
    else if (status == TOO_LARGE)
        end_walk(node, OBSTACLE_FULL);
    else if (status == MISMATCH || status == STORE_DAMAGED)
        end_walk(node, OBSTACLE_DAMAGED);
    else
        (void)turn_check(node, status);
}

/* --- rounds ------------------------------------------------------------------------------- */

static bool needs_walk(const struct node *node, uint32_t index,
                       const struct roster_entry *chapter)
{
    const struct dissolution_feed *feed = &node->dissolution->feeds[index];

    /* Only a restored HQ can have erasure records that it has not noted locally.  Only a
     * feed that has recovered, or whose tier hq is behind, can lack fields. */
    if (chapter->dissolved == 0 && !chapter->custody && !node->erased->any &&
        feeds_own_mark(node)->epoch <= 1 &&
        feeds_mark(node, index, TIER_FEDERATION)->epoch <= 1 &&
        feeds_mark(node, index, TIER_HQ)->seq >= feeds_mark(node, index, TIER_FEDERATION)->seq)
        return false;
    return dissolution_findings(node, index) == NULL || is_waiting(&feed->found) ||
           feed->walked_at != position_of(node, index) || custody_is_interrupted(node, chapter);
}

/* R25.6: no origin is left to settle these states, and they hold the purged members. */
static enum status drop_retained(struct node *node)
{
    struct store_retained retained;
    enum status status;

    if (!node->retained->any || turn_read(node) == NULL)
        return OK;
    for (status = store_next_retained(&node->turn->txn, NULL, &retained); status == OK;
         status = store_next_retained(&node->turn->txn, &retained, &retained)) {
        const struct roster_node *place = roster_find(node, retained.origin);

        if (place == NULL || !place->entry.custody || BUG(CUSTODY_STATES_RETAINED))
            continue;
        if (turn_write(node) == NULL)
            return node->turn->error;
        if ((status = retained_drop(node, &retained)) != OK)
            return status;
    }
    return OK;
}

/* Begin the walk of the round's next feed that needs one, or end the round. */
static void next_walk(struct node *node)
{
    struct dissolution *dissolution = node->dissolution;

    while (node->self->is_hq && dissolution->next < node->feeds->replica.feed_count) {
        const uint32_t feed = dissolution->next++;
        const struct roster_entry *chapter = entry_of(node, feed);

        if (chapter != NULL && needs_walk(node, feed, chapter)) {
            begin_walk(node, feed, chapter);
            return;
        }
    }
    dissolution->next = 0;
    dissolution->at_ms = turn_now(node) + ROUND_SPACING_MS;
}

int64_t dissolution_next_ms(const struct node *node)
{
    const struct dissolution *dissolution = node->dissolution;

    if (!node->self->is_hq && !node->retained->any)
        return INT64_MAX;
    if (dissolution->next != 0 || !node->pending_work->custody_known)
        return dissolution->at_ms;
    return dissolution->poll_ms != 0 ? dissolution->poll_ms : INT64_MAX;
}

void dissolution_turn(struct node *node)
{
    struct dissolution *dissolution = node->dissolution;
    const char *error;
    const char *remedy;

    /* A roster that has changed in this turn takes effect after the commit. */
    if (node->turn->failed || node->pending_work->roster_changed ||
        turn_now(node) < dissolution_next_ms(node))
        return;
    if (dissolution->next == 0) {
        node->pending_work->custody_known = true;
        dissolution->poll_ms = 0;
        if (turn_check(node, drop_retained(node)) != OK)
            return;
    }
    if (dissolution->walk.stage == 0)
        next_walk(node);
    if (dissolution->walk.stage == 0 || turn_read(node) == NULL)
        return;
    /* HQ's own count of a chapter (R23.14) must come before the chapter's purge. */
    if (signing_ready(node, &error, &remedy) != OK || node->pending_work->tallies_due)
        dissolution->at_ms = turn_now(node) + ROUND_SPACING_MS;
    else
        continue_walk(node);
}

void dissolution_done(struct dissolution *dissolution)
{
    id_table_done(&dissolution->walk.held);
}

void dissolution_restart(struct node *node)
{
    struct dissolution *dissolution = node->dissolution;

    dissolution->walk.stage = 0;
    dissolution->next = 0;
    dissolution->at_ms = turn_now(node) + ROUND_SPACING_MS;
    node->pending_work->custody_known = false;
    for (size_t i = 0; i < ORIGINS_MAX; i++)
        dissolution->feeds[i].known = false;
}

/* --- commands ----------------------------------------------------------------------------- */

enum status dissolution_decide(struct node *node, const char *code, const char *into,
                               const char **out_error)
{
    struct roster_entry entry = roster_find(node, code)->entry;
    enum status status;

    if (entry.state != CHAPTER_REVOKED &&
        (status = chapters_set_state(node, code, CHAPTER_REVOKED, out_error)) != OK)
        return status;
    entry = roster_find(node, code)->entry;
    if (entry.dissolved == 0)
        entry.dissolved = clock_wall_s();
    memset(entry.into, 0, CODE_SIZE);
    (void)slice_copy_text(slice_of_text(into), entry.into, CODE_SIZE);
    dissolution_restart(node);
    *out_error = "cannot write to the database";
    return write_entry(node, &entry);
}

void dissolution_offer_again(struct node *node, uint32_t feed, bool merges)
{
    dissolution_restart(node);
    node->dissolution->feeds[feed].again = !merges;
    node->dissolution->feeds[feed].merges = merges;
}

const struct dissolution_findings *dissolution_findings(const struct node *node, uint32_t feed)
{
    const struct dissolution_feed *state = &node->dissolution->feeds[feed];
    const struct roster_entry *chapter = entry_of(node, feed);

    if (!state->known || chapter == NULL || chapter->dissolved != state->found.dissolved ||
        chapter->until_seq != state->found.until_seq ||
        strcmp(chapter->into, state->found.into) != 0)
        return NULL;
    return &state->found;
}

bool dissolution_holds(struct node *node, uint32_t feed, const uint8_t member[ID_SIZE])
{
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    struct store_row row;

    return node->self->is_hq && generation != 0 && entry_of(node, feed) != NULL &&
           turn_read(node) != NULL &&
           store_get_row(&node->turn->txn, generation, member, &row) == OK &&
           row.type == RECORD_MEMBER;
}

enum status dissolution_forget(struct node *node, uint32_t feed, const uint8_t member[ID_SIZE])
{
    const struct trail_stop here = trail_at(node->feeds->list[feed]->stored.origin, member);
    struct transfer offer;
    const enum status status = handover_find(node, &here, &offer);

    dissolution_restart(node);
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    return typed_records_remove(node, RECORD_TRANSFER, offer.id);
}

/* SPDX-License-Identifier: MPL-2.0 */
/* follow_up.c - Act on this node's erasure records and departures (R24.13, R24.14). */
#include "daemon/erasure/follow_up.h"
#include "daemon/erasure/erase.h"
#include "daemon/erasure/remains.h"
#include "daemon/gate/erased_trail.h"
#include "daemon/gate/trail.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/horizon.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/day_start.h"
#include "daemon/records/erased.h"
#include "daemon/transfers/departures.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define PASS_SPACING_MS 1000
#define READS_PER_MS 2 /* the spacing grows by 1 ms for this many records */
#define SLICE_IDS 512  /* ids read per turn */

/* --- the steps, which return AGAIN if they must wait -------------------------------------- */

/* R24.13: act on an erasure record that came back in a recovery. */
static enum status recall(struct node *node, const struct change *record, const char *key)
{
    const struct feed_mark *mine = feeds_own_mark(node);
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    if (record->seq > mine->horizon && record->seq > node->horizon->withdrawn &&
        (status = horizon_withdraw(node, record->seq)) != OK)
        return status;
    if ((status = erase_purge_again(node)) != OK ||
        (status = store_put_meta_uint(&node->turn->txn, META_RECHECK, 1)) != OK)
        return status;
    return store_put_meta_uint(&node->turn->txn, key, mine->epoch);
}

/* R24.14: tell the chapter that received the member how far the erasure has got here. */
static enum status update_state(struct node *node, const uint8_t record[ID_SIZE],
                                struct erasure_state was)
{
    struct follow_up *pass = node->follow_up;
    struct erasure_state now = was;
    struct erase_report report;
    enum status status;

    if ((status = erased_office_seq(&node->turn->txn, record, &now.purge)) != OK)
        return status;
    /* Do not check every node again for each erasure that waits for the same offline node. */
    if (now.purge < pass->unconfirmed) {
        if ((status = erase_progress(node, now.purge, &report)) != OK)
            return status;
        if (erase_waits_for(&report) != NULL)
            pass->unconfirmed = now.purge;
    }
    if (now.purge >= pass->unconfirmed)
        node->pending_work->erasures_known = false; /* confirmations do not advance a feed */
    else if ((status = remains_for_later_chapter(node, record, &now)) != OK)
        return status;
    else
        now.purge = 0;
    if (now.purge == was.purge && now.office == was.office && now.nameless == was.nameless &&
        now.earlier == was.earlier)
        return OK;
    status = erase_put_state(node, record, &now);
    return status == TOO_LARGE ? OK : status;
}

static enum status look_at_erasure(struct node *node, const struct change *record)
{
    const struct erasure_state state = erase_read_state(record->value[TIER_FEDERATION]);
    char key[META_NAME_SIZE];
    uint64_t epoch = 0;
    enum status status =
        store_get_meta_uint(&node->turn->txn, erased_fact(record->id, FACT_EPOCH, key), &epoch);

    /* A restore or an older version leaves a record without its time. */
    if (status != OK || (status = erased_note_time(node, record->id)) != OK)
        return status;
    if (epoch != feeds_own_mark(node)->epoch) {
        node->pending_work->erasures_known = false;
        return recall(node, record, key);
    }
    /* Surplus may replace the record with one that names a sequence number of a lost history.
     * No node can confirm that number until the horizon has reached it. */
    if (state.purge > feeds_own_mark(node)->horizon && state.purge > node->horizon->withdrawn &&
        state.purge <= record->seq) {
        node->pending_work->erasures_known = false;
        return horizon_withdraw(node, state.purge);
    }
    return state.purge != 0 || state.office || state.nameless
               ? update_state(node, record->id, state)
               : OK;
}

/* R24.14: a person who is a member here again is this chapter's own to erase. */
static enum status look_at_departure(struct node *node, const struct change *record)
{
    struct write_result result;
    struct trail_stop later;
    struct change member;
    uint8_t id[ID_SIZE];

    if (!trail_read_departure(record, id, &later) || !erased_trail_covers(node, &later) ||
        typed_records_read(node, node->feeds->own, RECORD_MEMBER, id, &member) != NOT_FOUND) {
        const enum status status = departures_repair(node, record);

        return status == NOT_FOUND ? OK : status;
    }
    log_event(LOG_NOTICE, "event=erased_after_transfer to=%s", later.chapter);
    return erase_member(node, id,
                        erased_by_rule_at(node, later.chapter, later.member)
                            ? ERASED_BY_RULE
                            : HISTORY_BY_TRANSFER,
                        &result);
}

/* R24.13: the epoch may have begun before the erasure record came back. */
static enum status look_at_member(struct node *node, const struct change *record)
{
    struct write_result result;
    struct slice value;

    if (erased_record(node, node->feeds->own, record->id, &value) != OK)
        return OK;
    return day_start_holds(node) ? AGAIN
                                 : erase_member(node, record->id, ERASED_BY_RECOVERY, &result);
}

/* --- the pass ----------------------------------------------------------------------------- */

static const struct stage {
    enum record_type type;
    enum status (*look)(struct node *node, const struct change *record);
} stages[] = { { RECORD_ERASURE, look_at_erasure },
               { RECORD_DEPARTURE, look_at_departure },
               { RECORD_MEMBER, look_at_member } };

#define STAGES ((int)COUNT_OF(stages))

/* Read the next id of the stage.  Returns NOT_FOUND after the last one. */
static enum status next_id(struct node *node, const struct stage *stage,
                           uint8_t out_id[ID_SIZE])
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    const uint8_t *after = node->follow_up->after;
    const enum status status = generation == 0
                                   ? NOT_FOUND
                                   : store_next_id(&node->turn->txn, generation, after, out_id);

    return status == OK && stage->type != RECORD_MEMBER &&
                   memcmp(out_id, after, TYPED_RECORDS_PREFIX_SIZE) != 0
               ? NOT_FOUND
               : status;
}

/* The members are read only after a recovery has brought erasure records back. */
static enum status next_stage(struct node *node)
{
    struct follow_up *pass = node->follow_up;
    uint64_t recheck = 0;
    enum status status;

    if (pass->stage == STAGES) {
        pass->stage = 0;
        return turn_write(node) == NULL ? node->turn->error
                                        : store_delete_meta(&node->turn->txn, META_RECHECK);
    }
    memset(pass->after, 0, ID_SIZE);
    if (stages[pass->stage++].type != RECORD_MEMBER) {
        typed_records_mark_id(stages[pass->stage - 1].type, pass->after);
        memset(pass->after + TYPED_RECORDS_PREFIX_SIZE, 0, ID_SIZE - TYPED_RECORDS_PREFIX_SIZE);
        return OK;
    }
    if ((status = store_get_meta_uint(&node->turn->txn, META_RECHECK, &recheck)) == OK &&
        recheck == 0)
        pass->stage = 0;
    return status;
}

/* A damaged row is skipped, because the event loop must keep running to repair it. */
static enum status step(struct node *node)
{
    const struct stage *stage = &stages[node->follow_up->stage - 1];
    const char *error;
    const char *remedy;
    struct change record;
    uint8_t id[ID_SIZE];
    enum status status = OK;

    if (next_id(node, stage, id) != OK)
        return next_stage(node);
    node->follow_up->reads += stage->type != RECORD_MEMBER;
    if (signing_ready(node, &error, &remedy) != OK)
        return AGAIN;
    if (typed_records_get(node, node->feeds->own, stage->type, id, &record))
        status = stage->look(node, &record);
    if (status == OK)
        memcpy(node->follow_up->after, id, ID_SIZE);
    return status;
}

void follow_up_restart(struct node *node)
{
    node->follow_up->stage = 0;
    node->follow_up->at_ms = turn_now(node) + PASS_SPACING_MS;
    node->pending_work->erasures_known = false;
}

void follow_up_turn(struct node *node)
{
    struct follow_up *pass = node->follow_up;
    enum status status = OK;

    if (node->turn->failed || turn_now(node) < follow_up_next_ms(node) ||
        turn_read(node) == NULL)
        return;
    if (pass->stage == 0) {
        node->pending_work->erasures_known = true;
        pass->reads = 0;
        pass->unconfirmed = UINT64_MAX;
        status = next_stage(node);
    }
    for (int i = 0; i < SLICE_IDS && status == OK && pass->stage != 0; i++)
        status = step(node);
    if (status == AGAIN || turn_check(node, status) != OK)
        follow_up_restart(node);
    else if (pass->stage == 0)
        pass->at_ms = turn_now(node) + PASS_SPACING_MS + (int64_t)(pass->reads / READS_PER_MS);
    else
        pass->at_ms = turn_now(node);
}

int64_t follow_up_next_ms(const struct node *node)
{
    return node->follow_up->stage == 0 && node->pending_work->erasures_known
               ? INT64_MAX
               : node->follow_up->at_ms;
}

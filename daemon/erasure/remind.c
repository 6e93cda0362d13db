/* SPDX-License-Identifier: MPL-2.0 */
/* remind.c - Exchange reminders, and erase the members whom they name (R24.20, R24.21). */
#include "daemon/erasure/remind.h"
#include "daemon/dissolution/dissolution.h"
#include "daemon/erasure/erase.h"
#include "daemon/erasure/redact.h"
#include "daemon/gate/erased_trail.h"
#include "daemon/own/fields.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/day_start.h"
#include "daemon/records/erased.h"
#include "daemon/records/reminders.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/application.h"
#include "proto/members/link_rule.h"

#include <sodium.h>
#include <string.h>

#define PASS_SPACING_MS 1000
#define READS_PER_MS 16 /* the spacing grows by 1 ms for this many records */
#define SLICE_READS 512

/* If the node cannot write now, another pass follows. */
static bool may_write(struct node *node)
{
    const char *error;
    const char *remedy;
    const bool ready = signing_ready(node, &error, &remedy) == OK && !day_start_holds(node);

    if (!ready && !feeds_own(node)->replica.ended)
        node->pending_work->reminders_known = false;
    return ready;
}

static bool next_id(struct node *node, enum tier tier)
{
    struct remind *pass = node->remind;
    const uint32_t generation = node->feeds->list[pass->feed]->stored.tier[tier].generation;
    uint8_t id[ID_SIZE];

    if (generation == 0 || store_next_id(&node->turn->txn, generation, pass->after, id) != OK)
        return false;
    memcpy(pass->after, id, ID_SIZE);
    return true;
}

/* --- the steps, which handle one item of a feed and return NOT_FOUND after the last ------- */

static enum status collect(struct node *node)
{
    struct remind *pass = node->remind;
    const struct store_feed *feed = &node->feeds->list[pass->feed]->stored;
    struct reminder reminder = { .chapter = "" };
    struct change record;
    struct mp_reader reader;
    struct slice code;

    if (!erased_next_id(node, feed->tier[TIER_FEDERATION].generation, RECORD_REMINDER,
                        pass->after))
        return NOT_FOUND;
    if (!typed_records_get(node, pass->feed, RECORD_REMINDER, pass->after, &record) ||
        !mp_map_get_text(record.value[TIER_FEDERATION], "chapter", &code) ||
        !code_valid(code) || !slice_copy_text(code, reminder.chapter, CODE_SIZE))
        return OK;
    mp_reader_init(&reader, mp_map_get(record.value[TIER_FEDERATION], "erasure"));
    mp_read_bin_exact(&reader, reminder.record, ID_SIZE);
    reminders_read_proof(record.value[TIER_FEDERATION], reminder.proof);
    return reader.status == OK ? reminders_receive(node, reminder) : OK;
}

static enum status put_record(struct node *node, const struct reminder *reminder)
{
    uint8_t bytes[128 + SIGNATURE_SIZE];
    uint8_t id[ID_SIZE];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    const size_t map = mp_map_begin(&writer);
    mp_write_key_text(&writer, "chapter", reminder->chapter);
    mp_write_text(&writer, "erasure");
    mp_write_bin(&writer, reminder->record, ID_SIZE);
    if (!sodium_is_zero(reminder->proof, SIGNATURE_SIZE)) {
        mp_write_text(&writer, "proof");
        mp_write_bin(&writer, reminder->proof, SIGNATURE_SIZE);
    }
    mp_map_end(&writer, map);
    ASSERT(writer.status == OK);
    randombytes_buf(id, ID_SIZE);
    typed_records_mark_id(RECORD_REMINDER, id);
    return typed_records_put(node, RECORD_REMINDER, id, mp_writer_bytes(&writer), SLICE_NONE);
}

/* A claim waits until its chapter is revoked, or has the erasure record itself. */
static enum status publish(struct node *node)
{
    struct remind *pass = node->remind;
    struct reminder reminder;
    struct change record;
    uint32_t feed;
    enum status status;

    if (pass->feed != node->feeds->own || reminders_next(node, pass->cursor, &reminder) != OK)
        return NOT_FOUND;
    pass->any_proven |= reminder.weight == REMINDER_PROVEN;
    if (!reminder.unpublished || (feed = feeds_find(node, reminder.chapter)) == NO_PEER)
        return OK;
    if (reminder.weight == REMINDER_CLAIMED && !node->feeds->list[feed]->replica.revoked) {
        reminder.weight = REMINDER_NONE;
        return typed_records_get(node, feed, RECORD_ERASURE, reminder.record, &record)
                   ? reminders_put(node, &reminder)
                   : OK;
    }
    if (!may_write(node))
        return OK;
    if ((status = put_record(node, &reminder)) != OK)
        return status == TOO_LARGE ? OK : status;
    reminder.unpublished = false;
    return reminders_put(node, &reminder);
}

/* R25.15: a revoked chapter cannot follow HQ's erasure of the applicant. */
static bool is_erased_applicant(struct node *node, uint32_t feed, const struct trail_stop *stop)
{
    uint8_t person[ID_SIZE];
    struct change member;
    struct slice text;

    return typed_records_get(node, feed, RECORD_MEMBER, stop->member, &member) &&
           mp_map_get_text(member.value[TIER_HQ], HQ_ID_FIELD, &text) &&
           !link_is_listed(stop->chapter, stop->member,
                           (struct slice[TIERS_ALL]){ member.value[TIER_FEDERATION],
                                                      member.value[TIER_HQ] }) &&
           uuid_parse(text, person) &&
           erased_record(node, node->feeds->own, person, &text) == OK;
}

/* A claim must not erase a member whom HQ has taken in under the same id. */
static bool is_erased_in_revoked(struct node *node, uint32_t feed,
                                 const struct trail_stop *stop)
{
    struct change member;
    struct slice erasure;

    if (!dissolution_holds(node, feed, stop->member) ||
        !(erased_trail_covers(node, stop) || is_erased_applicant(node, feed, stop)) ||
        typed_records_get(node, node->feeds->own, RECORD_MEMBER, stop->member, &member))
        return false;
    /* The tombstone of the chapter's own erasure may stay, unless a node has purged it. */
    return typed_records_get(node, feed, RECORD_MEMBER, stop->member, &member) ||
           erased_record(node, feed, stop->member, &erasure) != OK ||
           reminders_find(node, stop->chapter, stop->member) != REMINDER_NONE;
}

/* Look through this node's own members and, at HQ, those of the revoked chapters. */
static enum status erase_next(struct node *node)
{
    struct remind *pass = node->remind;
    const struct node_feed *feed = node->feeds->list[pass->feed];
    const bool is_due =
        feed->replica.own ? pass->any_proven : node->self->is_hq && feed->replica.revoked;
    enum erased_how erased = ERASED_NOT;
    struct write_result result;
    struct trail_stop stop;

    if (!is_due || !next_id(node, TIER_FEDERATION))
        return NOT_FOUND;
    stop = trail_at(feed->stored.origin, pass->after);
    if (!(pass->any_proven && erased_trail_was_forgotten(node, &stop)) &&
        !is_erased_in_revoked(node, pass->feed, &stop))
        return OK;
    if (erased_find(node, ERASED_ID, slice_of(stop.member, ID_SIZE), &erased) != OK ||
        erased == ERASED_HERE || !may_write(node))
        return OK;
    const enum status status = erase_member(node, stop.member, ERASED_BY_REMINDER, &result);

    if (status == OK && result.status == OK)
        log_event(LOG_NOTICE, "event=erased_after_reminder chapter=%s", stop.chapter);
    return status;
}

static enum status redact_next(struct node *node)
{
    const struct remind *pass = node->remind;

    if (!redact_is_due(node, pass->feed) || !next_id(node, TIER_HQ))
        return NOT_FOUND;
    return redact_row(node, pass->feed, pass->after, !pass->has_run);
}

/* --- the pass ----------------------------------------------------------------------------- */

static enum status (*const stages[])(struct node *node) = { collect, publish, erase_next,
                                                            redact_next };

#define STAGES ((int)COUNT_OF(stages))

static enum status step(struct node *node)
{
    struct remind *pass = node->remind;
    const enum status status = stages[pass->stage - 1](node);

    if (status != NOT_FOUND) {
        pass->reads++;
        return status;
    }
    memset(pass->after, 0, ID_SIZE);
    if (++pass->feed < node->feeds->replica.feed_count)
        return OK;
    pass->feed = 0;
    pass->has_run |= pass->stage == STAGES;
    pass->stage = pass->stage == STAGES ? 0 : pass->stage + 1;
    return OK;
}

void remind_restart(struct node *node)
{
    node->remind->stage = 0;
    node->remind->at_ms = turn_now(node) + PASS_SPACING_MS;
    node->pending_work->reminders_known = false;
}

void remind_turn(struct node *node)
{
    struct remind *pass = node->remind;
    enum status status = OK;

    /* A roster that has changed in this turn takes effect after the commit. */
    if (node->turn->failed || (pass->stage == 0 && node->pending_work->roster_changed) ||
        turn_now(node) < remind_next_ms(node) || turn_read(node) == NULL)
        return;
    if (pass->stage == 0) {
        *pass = (struct remind){ .stage = 1, .has_run = pass->has_run };
        node->pending_work->reminders_known = true;
    }
    for (const size_t end = pass->reads + SLICE_READS;
         status == OK && pass->stage != 0 && pass->reads < end;)
        status = step(node);
    pass->at_ms = turn_now(node);
    if (turn_check(node, status) == OK && pass->stage == 0)
        pass->at_ms += PASS_SPACING_MS + (int64_t)(pass->reads / READS_PER_MS);
}

int64_t remind_next_ms(const struct node *node)
{
    return node->remind->stage == 0 && node->pending_work->reminders_known
               ? INT64_MAX
               : node->remind->at_ms;
}

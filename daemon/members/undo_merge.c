/* SPDX-License-Identifier: MPL-2.0 */
/* undo_merge.c - Revert what the merge's mark omits, and note whose values the history has. */
#include "daemon/members/undo_merge.h"
#include "daemon/gate/gate.h"
#include "daemon/gate/membership.h"
#include "daemon/members/borrowed.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/application.h"
#include "proto/members/classes.h"

#include <string.h>

/* A deleted "applies_to" is stored as "none". */
static struct slice chapters_in(const struct slice values[TIERS_ALL])
{
    const struct slice text = history_text(values, APPLIES_TO_FIELD);

    return slice_is_text(text, APPLIES_TO_NONE) ? SLICE_NONE : text;
}

static bool is_same(const struct slice now[TIERS_ALL], const struct slice before[TIERS_ALL],
                    const char *name)
{
    return slice_equal(history_text(now, name), history_text(before, name));
}

/* Apply a test to the answer that the record's first chapter had given before the merge. */
static bool answer_was(const struct slice now[TIERS_ALL], const struct slice before[TIERS_ALL],
                       bool (*test)(struct slice answers, const char *code))
{
    struct applies_to named;

    return application_takes_part(now) && applies_to_parse(chapters_in(now), &named) == OK &&
           named.count > 0 && test(history_text(before, ANSWERS_FIELD), named.codes[0]);
}

/* --- the class and the kind (R29.16) ------------------------------------------------------ */

/* Make an edit that keeps the time of the person's last change. */
static struct write_op upkeep_of(const uint8_t id[ID_SIZE], const struct slice now[TIERS_ALL],
                                 const struct mp_writer *fields)
{
    struct write_op op = write_op_put(FROM_UPKEEP, id, mp_writer_bytes(fields));

    ASSERT(fields->status == OK);
    (void)mp_map_get_uint(now[TIER_FEDERATION], "updated", &op.updated_s);
    return op;
}

/* What a record has taken from a first answer, and still has. */
struct adopted {
    const uint8_t *id;
    const struct slice *now;
    bool member_class, kind;
};

static bool is_still_set(const struct import_mark *mark, const struct slice now[TIERS_ALL],
                         const char *name)
{
    const struct slice taken = mp_map_text(mark->fields, name);

    return taken.size != 0 && slice_equal(taken, history_text(now, name));
}

static enum status note_adopted(void *context, const struct import_mark *mark)
{
    struct adopted *adopted = context;

    if (mark->kind == MARK_CHANGED && memcmp(mark->id, adopted->id, ID_SIZE) == 0) {
        adopted->member_class |= is_still_set(mark, adopted->now, CLASS_FIELD);
        adopted->kind |= is_still_set(mark, adopted->now, "kind");
    }
    return OK;
}

static enum status find_adopted(struct node *node, uint64_t after_bulk, struct adopted *adopted)
{
    struct import bulk = { .number = UINT64_MAX };
    enum status status;

    while ((status = imports_bulk_before(node, bulk.number, &bulk)) == OK &&
           bulk.number > after_bulk) {
        uint64_t before = UINT64_MAX;

        if (strcmp(bulk.who, HISTORY_BY_ANSWER) == 0 &&
            (status = imports_scan_marks(&node->turn->txn, &bulk, SIZE_MAX, &before,
                                         note_adopted, adopted)) != NOT_FOUND)
            return status;
    }
    return status == NOT_FOUND ? OK : status;
}

enum status undo_merge_begin(struct node *node, const struct import *merge,
                             const struct history_entry *change, const char *who)
{
    struct slice now[TIERS_ALL];
    struct adopted adopted = { .id = change->id, .now = now };
    struct mp_writer writer;
    uint8_t bytes[64];

    if (!node->self->is_hq || !typed_records_get_member(node, change->id, now) ||
        !answer_was(now, change->before, application_is_unanswered))
        return OK;
    const enum status status = find_adopted(node, merge->number, &adopted);

    if (status != OK || (!adopted.member_class && !adopted.kind))
        return status;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, (size_t)adopted.kind + adopted.member_class);
    if (adopted.kind)
        mp_write_key_text(&writer, "kind", member_kind_name(KIND_INDIVIDUAL));
    if (adopted.member_class) {
        mp_write_text(&writer, CLASS_FIELD);
        mp_write_nil(&writer);
    }
    const struct write_op op = upkeep_of(change->id, now, &writer);

    return gate_apply(node, &op, who, &(struct write_result){ .status = OK });
}

/* Only the chapter can tell whose answer it has given during the merge.  An earlier approval
 * must not be read again, although the member may be pending while the chapter follows. */
static enum status settle_answer(struct node *node, const struct history_entry *change,
                                 const char *who)
{
    struct slice now[TIERS_ALL];
    struct mp_writer writer;
    uint8_t bytes[64];

    if (!node->self->is_hq || !typed_records_get_member(node, change->id, now))
        return OK;
    const bool reopens = answer_was(now, change->before, application_is_unanswered);

    if (!reopens && !answer_was(now, change->before, application_is_approved))
        return OK;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, reopens);
    if (reopens)
        mp_write_key_text(&writer, REOPENED_FIELD, "yes");
    struct write_op op = upkeep_of(change->id, now, &writer);

    op.separates = !reopens; /* the gate then notes the approval as decided */
    return gate_apply(node, &op, who, &(struct write_result){ .status = OK });
}

/* --- the status --------------------------------------------------------------------------- */

static enum member_status own_status(const struct slice values[TIERS_ALL])
{
    struct chapter_view room;

    return member_status_of(history_text(history_chapter_view(values, &room), "status"));
}

static bool has_ended(struct node *node, const struct slice values[TIERS_ALL])
{
    struct chapter_view room;

    return history_date(history_chapter_view(values, &room), "expires", INT32_MAX) <
           membership_dates(node).ended_before;
}

struct merge_outcome undo_merge_outcome(struct node *node, const struct history_entry *change)
{
    const enum member_status before = own_status(change->before);
    struct slice now[TIERS_ALL];

    if (!typed_records_get_member(node, change->id, now))
        return (struct merge_outcome){ .approved = false };
    return (struct merge_outcome){
        .approved = !node->self->is_hq && history_text(now, HQ_ID_FIELD).size != 0 &&
                    before == MEMBER_PENDING && own_status(now) == MEMBER_ACTIVE,
        .expired =
            before == MEMBER_ACTIVE && own_status(now) == MEMBER_LAPSED && has_ended(node, now)
    };
}

static enum status make_active(struct node *node, struct write_op op, const char *who)
{
    struct mp_writer writer;
    uint8_t bytes[32];

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 1);
    mp_write_key_text(&writer, "status", "active");
    op.fields = mp_writer_bytes(&writer);
    return gate_apply(node, &op, who, &(struct write_result){ .status = OK });
}

/* Make the member active again if their own end date, which is back now, has not passed. */
static enum status take_lapse_back(struct node *node, const uint8_t id[ID_SIZE],
                                   const char *who)
{
    struct slice now[TIERS_ALL];

    return typed_records_get_member(node, id, now) && !has_ended(node, now)
               ? make_active(node, write_op_put(FROM_UPKEEP, id, SLICE_NONE), who)
               : OK;
}

/* An approval during the merge has filled in no date where the other person had one. */
static enum status repeat_approval(struct node *node, const struct history_entry *change,
                                   const char *who)
{
    struct write_op op = write_op_put(FROM_MERGE, change->id, SLICE_NONE);
    struct slice now[TIERS_ALL];

    /* If the status has gone back, the approval was the other person's. */
    if (!typed_records_get_member(node, change->id, now) || own_status(now) == MEMBER_PENDING)
        return OK;
    op.approves = true;
    return make_active(node, op, who);
}

/* --- the other hidden fields, and the history --------------------------------------------- */

static void write_former(struct mp_writer *writer, const struct slice before[TIERS_ALL],
                         const char *name)
{
    const struct slice raw = history_field(before, slice_of_text(name));

    mp_write_text(writer, name);
    if (raw.size == 0)
        mp_write_nil(writer);
    else
        mp_write_raw(writer, raw);
}

static enum status put_hidden_back(struct node *node, const struct history_entry *change,
                                   const char *who)
{
    const struct slice *before = change->before;
    uint8_t bytes[RECORD_SIZE_MAX];
    struct slice now[TIERS_ALL];
    struct write_result result;
    struct mp_writer writer;

    if (!node->self->is_hq || !typed_records_get_member(node, change->id, now))
        return OK;
    /* The other person's application would reopen an answer or end a membership (R29.1). */
    const bool applied = !is_same(now, before, APPLIED_FIELD) &&
                         slice_equal(chapters_in(now), chapters_in(before));
    /* Taking the other person's class or kind away says nothing about this one's (R29.16). */
    const bool decided = !is_same(now, before, DECIDED_FIELD) &&
                         is_same(now, before, CLASS_FIELD) && is_same(now, before, "kind");

    if (!applied && !decided)
        return OK;
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, (size_t)applied + decided);
    if (applied)
        write_former(&writer, before, APPLIED_FIELD);
    if (decided)
        write_former(&writer, before, DECIDED_FIELD);
    const struct write_op op = write_op_put(FROM_LINK, change->id, mp_writer_bytes(&writer));

    return writer.status == OK ? gate_apply(node, &op, who, &result) : writer.status;
}

/* A merge has two marks: that of the other record's removal, and that of the edit. */
static enum status note_borrowed(struct node *node, const struct import *merge,
                                 const uint8_t keep[ID_SIZE])
{
    struct store_history_entry stored;
    struct history_entry removal;
    const enum status status = store_next_history(&node->turn->txn, merge->first - 1, &stored);

    if (status != OK)
        return status;
    return history_read_head(stored.value, &removal)
               ? borrowed_note(node, keep, removal.id, merge->last)
               : STORE_DAMAGED;
}

enum status undo_merge_finish(struct node *node, const struct import *merge,
                              const struct history_entry *change, struct merge_outcome outcome,
                              const char *who)
{
    enum status status = put_hidden_back(node, change, who);

    if (status == OK)
        status = settle_answer(node, change, who);
    if (status == OK && outcome.expired)
        status = take_lapse_back(node, change->id, who);
    if (status == OK && outcome.approved)
        status = repeat_approval(node, change, who);
    /* A merge that a restore has lost has no marks, and the recovery has made the note. */
    return status == OK && merge->first != 0 ? note_borrowed(node, merge, change->id) : status;
}

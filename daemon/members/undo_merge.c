/* SPDX-License-Identifier: MPL-2.0 */
/* undo_merge.c - Put the hidden fields back, and note whose values the history has. */
#include "daemon/members/undo_merge.h"
#include "daemon/gate/gate.h"
#include "daemon/members/borrowed.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/application.h"
#include "proto/members/classes.h"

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
                              const struct history_entry *change, const char *who)
{
    const enum status status = put_hidden_back(node, change, who);

    return status == OK ? note_borrowed(node, merge, change->id) : status;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* hand_over.c - Compare two versions of a member, and write the difference both ways. */
#include "daemon/applications/hand_over.h"
#include "daemon/gate/gate.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"
#include "proto/members/application.h"

#define EDIT_SIZE_MAX (2 * LAYERS_SIZE_MAX)

/* Write the edit from one version to another, without the link.  An answer keeps its date,
 * which decides whether a later application has reopened it. */
static enum status write_own_edit(const struct slice first[TIERS_ALL],
                                  const struct slice second[TIERS_ALL],
                                  struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer edit = { 0 };

    mp_writer_init_heap(&edit, EDIT_SIZE_MAX);
    mp_writer_init_heap(writer, EDIT_SIZE_MAX);
    history_write_edit(first, second, &edit);
    if (edit.status != OK)
        return edit.status;
    struct mp_fields field = mp_fields_of_validated(mp_writer_bytes(&edit), SIZE_MAX, SIZE_MAX);
    const size_t map = mp_map_begin(writer);

    while (mp_fields_next(&field))
        if (!layers_is_link(field.name) || slice_is_text(field.name, ANSWERED_FIELD)) {
            mp_write_str(writer, field.name);
            mp_write_raw(writer, field.raw);
        }
    mp_map_end(writer, map);
    return writer->status;
}

/* Do the same, but always with the status, which a second decline does not change. */
static enum status write_answer(const struct slice before[TIERS_ALL],
                                const struct slice after[TIERS_ALL], struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer edit = { 0 };
    const enum status status = write_own_edit(before, after, &edit);
    struct chapter_view room;
    struct mp_writer answer;
    uint8_t bytes[32];

    if (status != OK)
        return status;
    mp_writer_init(&answer, bytes, sizeof bytes);
    mp_write_map(&answer, 1);
    mp_write_text(&answer, "status");
    mp_write_str(&answer, history_text(history_chapter_view(after, &room), "status"));
    ASSERT(answer.status == OK);
    mp_writer_init_heap(writer, EDIT_SIZE_MAX);
    return history_fields(
        (struct slice[TIERS_ALL]){ mp_writer_bytes(&answer), mp_writer_bytes(&edit) }, writer);
}

/* The chapter has admitted all these values before. */
static enum status apply(struct node *node, struct write_op op, bool is_trial)
{
    struct write_result result;

    op.again = true;
    op.trial = is_trial;
    const enum status status = gate_apply(node, &op, HISTORY_BY_HQ, &result);

    if (status != OK || result.status == OK)
        return status;
    return is_trial ? NOT_FOUND : turn_check(node, result.status); /* keep no half of it */
}

enum status hand_over_edits(struct node *node, const uint8_t from[ID_SIZE],
                            const struct slice before[TIERS_ALL], const uint8_t to[ID_SIZE],
                            bool is_answered)
{
    CLEANUP(mp_writer_done) struct mp_writer back = { 0 };
    CLEANUP(mp_writer_done) struct mp_writer onward = { 0 };
    struct slice now[TIERS_ALL];
    enum status status;

    if (!typed_records_get_member(node, from, now))
        return NOT_FOUND;
    if ((status = write_own_edit(now, before, &back)) != OK)
        return status;
    status =
        is_answered ? write_answer(before, now, &onward) : write_own_edit(before, now, &onward);
    if (status != OK)
        return status;
    const struct write_op take = write_op_put(FROM_UNDO, from, mp_writer_bytes(&back));
    struct write_op give = write_op_put(FROM_MERGE, to, mp_writer_bytes(&onward));

    give.approves = is_answered;
    give.free_number = mp_map_get(give.fields, "external_id");
    if ((status = apply(node, take, true)) != OK || (status = apply(node, give, true)) != OK ||
        (status = apply(node, take, false)) != OK)
        return status;
    return apply(node, give, false);
}

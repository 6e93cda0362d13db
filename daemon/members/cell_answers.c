/* SPDX-License-Identifier: MPL-2.0 */
/* cell_answers.c - Compare the cells with those that the user saw, and write their edit. */
#include "daemon/members/cell_answers.h"
#include "daemon/gate/base_notes.h"
#include "daemon/gate/membership.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/life.h"

void cell_answers_done(struct cell_answers *answers)
{
    waiting_done(&answers->waiting);
    mp_writer_done(&answers->edit);
}

/* --- choosing ----------------------------------------------------------------------------- */

/* Return the map that the user saw of a field, or an empty slice. */
static struct slice find_seen(struct slice seen, struct slice field)
{
    struct mp_reader reader;

    mp_reader_init(&reader, seen);
    for (size_t left = mp_read_array(&reader, THREE_WAY_FIELDS_MAX); left > 0; left--) {
        const struct slice cell = mp_read_raw(&reader, SIZE_MAX);

        if (slice_equal(mp_map_text(cell, "field"), field))
            return cell;
    }
    return SLICE_NONE;
}

/* Return false after a refusal. */
static bool choose(const struct review_answer *answer, const struct slice view[TIERS_ALL],
                   struct cell_answers *answers, struct write_result *result)
{
    bool any = false;

    for (size_t i = 0; i < answers->waiting.count; i++) {
        const struct waiting_cell *cell = &answers->waiting.cells[i];
        const struct slice seen = find_seen(answer->seen, cell->field);

        if ((answer->field.size != 0 && !slice_equal(answer->field, cell->field)) ||
            (answer->seen.size != 0 && seen.size == 0))
            continue;
        if (seen.size != 0 &&
            (!slice_equal(mp_map_text(seen, "listed"), cell->listed) ||
             !slice_equal(mp_map_text(seen, "stored"), base_notes_value(view, cell->field))))
            return fields_refuse(result, REFUSAL("conflict"), REFUSED, cell->field,
                                 "has changed since it was shown, so the row still waits");
        any = answers->chosen[i] = true;
    }
    return any || fields_fail(result, NOT_FOUND, SLICE_NONE, "no such cell of that row waits");
}

static void add_value(struct waiting *edit, const char *field, struct slice value)
{
    waiting_add(edit, &(struct waiting_cell){ .field = slice_of_text(field), .listed = value });
}

/* An accepted end date has the same effect before and after its status is accepted. */
static void write_edit(struct cell_answers *answers, const struct slice view[TIERS_ALL])
{
    const struct slice status = history_text(view, "status");
    struct waiting edit = {};

    for (size_t i = 0; i < answers->waiting.count; i++)
        if (answers->chosen[i])
            waiting_add(&edit, &answers->waiting.cells[i]);
    const struct waiting_cell *end = waiting_find(&edit, slice_of_text("expires"));

    if (end != NULL && end->listed.size == 0)
        add_value(&edit, LIFE_FIELD, SLICE_NONE);
    if (end != NULL && answers->waiting.accepted != MEMBER_NONE &&
        answers->waiting.accepted == member_status_of(status))
        add_value(&edit, "status", status);
    mp_writer_init_heap(&answers->edit, CONTROL_SIZE_MAX);
    waiting_write_fields(&edit, &answers->edit);
}

enum status cell_answers_choose(struct node *node, const struct review *review,
                                const struct review_answer *answer, struct cell_answers *out,
                                struct write_result *out_result)
{
    struct slice values[TIERS_ALL] = {};
    struct chapter_view room;
    const bool accepts = answer->word == REVIEW_ACCEPT || answer->word == REVIEW_SAME;
    const bool is_member = typed_records_get_member(node, review->member, values);
    const struct slice *view = history_chapter_view(values, &room);
    const enum status status = waiting_read(review, &out->waiting);

    base_notes_read(&node->turn->txn, review->member, &out->base);
    if (status != OK || !choose(answer, view, out, out_result) || !accepts)
        return status;
    if (is_member)
        write_edit(out, view);
    else
        (void)fields_refuse(out_result, REFUSAL("no-member"), REFUSED, SLICE_NONE,
                            "that member is gone; reject the row");
    return out->edit.status;
}

static bool goes_on_waiting(const struct cell_answers *answers, const char *field)
{
    for (size_t i = 0; i < answers->waiting.count; i++)
        if (slice_is_text(answers->waiting.cells[i].field, field))
            return !answers->chosen[i];
    return false;
}

unsigned cell_answers_warnings(const struct cell_answers *answers, unsigned warnings)
{
    if (goes_on_waiting(answers, "status"))
        warnings &= ~(1u << WARNING_STATUS_KEPT);
    if (goes_on_waiting(answers, "expires"))
        warnings &= ~(1u << WARNING_OVERDUE);
    return warnings;
}

/* --- finishing ---------------------------------------------------------------------------- */

/* The gate has withdrawn the accepted cells already, without knowing their import. */
static enum status settle(struct node *node, const struct cell_answers *answers,
                          uint64_t import)
{
    const struct review *review = &answers->waiting.review;
    const uint32_t list = waiting_list(review);
    struct slice values[TIERS_ALL];
    struct chapter_view room;
    struct base base;

    if (!typed_records_get_member(node, review->member, values))
        return OK;
    const struct slice *view = history_chapter_view(values, &room);

    base_notes_read(&node->turn->txn, review->member, &base);
    for (size_t i = 0; i < answers->waiting.count; i++) {
        const struct waiting_cell *cell = &answers->waiting.cells[i];
        const struct base_cell *before = base_find(&answers->base, list, cell->field);
        const struct base_cell *now = base_find(&base, list, cell->field);

        if (before == NULL || now == NULL || (!answers->chosen[i] && now->waits != WAIT_NONE))
            continue;
        base.cells[now - base.cells] = *before;
        waiting_settle(&base, list, cell, base_notes_value(view, cell->field), import);
    }
    return base_notes_store(&node->turn->txn, review->member, &base);
}

enum status cell_answers_finish(struct node *node, const struct cell_answers *answers,
                                uint64_t import)
{
    CLEANUP(waiting_done) struct waiting rest = {};
    struct review review;
    enum status status = settle(node, answers, import);

    if (status == OK)
        status = review_queue_get(&node->turn->txn, answers->waiting.review.id, &review);
    if (status != OK || (status = waiting_read(&review, &rest)) != OK)
        return status == NOT_FOUND ? OK : status;
    for (size_t i = 0; i < answers->waiting.count; i++) {
        const struct waiting_cell *cell = &answers->waiting.cells[i];
        const struct waiting_cell *left = waiting_find(&rest, cell->field);

        if (answers->chosen[i] && left != NULL)
            waiting_drop(&rest, (size_t)(left - rest.cells));
        if (answers->chosen[i] && import != 0 && slice_is_text(cell->field, "status"))
            rest.accepted = member_status_of(cell->listed);
    }
    return waiting_store(&node->turn->txn, &rest);
}

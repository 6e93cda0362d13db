/* SPDX-License-Identifier: MPL-2.0 */
/* recovered_cells.c - Queue the cells under a list of their own, which has no base. */
#include "daemon/members/recovered_cells.h"
#include "daemon/gate/base_notes.h"
#include "daemon/gate/merges.h"
#include "daemon/gate/origin.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"

/* The gate and the merge have their own rules for consent and for internal fields. */
static bool must_wait(const struct waiting_cell *cell, struct slice stored)
{
    return cell->listed.size != 0 && stored.size != 0 && !slice_equal(cell->listed, stored) &&
           !slice_is_text(cell->field, "mail") && !field_is_internal(cell->field);
}

/* Copy the review's file, and give it the id of the waiting cells. */
static enum status begin(struct node *node, const struct review *review, struct waiting *held)
{
    mp_writer_init_heap(&held->copy, REVIEW_FILE_MAX + 8);
    mp_write_str(&held->copy, review->file);
    held->review = *review;
    held->review.file = waiting_text(mp_writer_bytes(&held->copy));
    const enum status status = merges_resolve(node, held->review.member);

    waiting_id(held->review.member, base_key(slice_of_text("review")), held->review.id);
    return status == OK ? held->copy.status : status;
}

enum status recovered_cells_split(struct node *node, const struct review *review,
                                  struct waiting *held, struct mp_writer *rest)
{
    struct mp_fields field = mp_fields_of(review->fields, SIZE_MAX, SIZE_MAX);
    struct slice values[TIERS_ALL] = {};
    struct chapter_view room;
    const enum status status = begin(node, review, held);

    if (origin_get(&node->turn->txn, held->review.member) == ORIGIN_RECOVERED)
        (void)typed_records_get_member(node, held->review.member, values);
    const struct slice *view = history_chapter_view(values, &room);

    mp_writer_init_heap(rest, CONTROL_SIZE_MAX);
    const size_t map = mp_map_begin(rest);

    while (mp_fields_next(&field)) {
        const struct slice stored = base_notes_value(view, field.name);
        const struct waiting_cell cell = { .field = field.name,
                                           .listed = waiting_text(field.raw),
                                           .reason = WAIT_UNKNOWN,
                                           .had = waiting_hash(stored),
                                           .import = review->import };

        if (must_wait(&cell, stored)) {
            waiting_add(held, &cell);
            continue;
        }
        mp_write_str(rest, field.name);
        mp_write_raw(rest, field.raw);
    }
    mp_map_end(rest, map);
    return status == OK ? rest->status : status;
}

/* SPDX-License-Identifier: MPL-2.0 */
/* waiting_cells.c - Encode the cells of a review, and follow their member.
 *
 * The review's fields have the listed values.  Its cells have the rest, in the same order:
 *
 *   [accepted status, [reason, had, import], ...] */
#include "daemon/gate/waiting_cells.h"
#include "daemon/gate/base_notes.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/mp_fields.h"
#include "proto/members/person.h"

#include <sodium.h>
#include <string.h>

_Static_assert(REVIEW_PREFIX_SIZE + sizeof(uint32_t) == ID_SIZE, "the list ends the id");

void waiting_id(const uint8_t member[ID_SIZE], uint32_t list, uint8_t out_id[ID_SIZE])
{
    (void)crypto_generichash(out_id, ID_SIZE, member, ID_SIZE, NULL, 0);
    uuid_mark_v8(out_id);
    for (size_t i = ID_SIZE; i-- > REVIEW_PREFIX_SIZE; list >>= 8)
        out_id[i] = (uint8_t)list;
}

uint32_t waiting_list(const struct review *review)
{
    uint32_t list = 0;

    for (size_t i = REVIEW_PREFIX_SIZE; i < ID_SIZE; i++)
        list = list << 8 | review->id[i];
    return list;
}

uint32_t waiting_hash(struct slice stored)
{
    return base_hash(0, stored);
}

/* --- encoding ----------------------------------------------------------------------------- */

struct slice waiting_text(struct slice raw)
{
    struct mp_reader reader;

    mp_reader_init(&reader, raw);
    return mp_peek(&reader) == MP_STR ? mp_read_str(&reader, SIZE_MAX) : SLICE_NONE;
}

static enum status read_cells(struct slice fields, struct slice cells, struct waiting *out)
{
    struct mp_fields field = mp_fields_of(fields, THREE_WAY_FIELDS_MAX, SIZE_MAX);
    struct mp_reader reader;

    mp_reader_init(&reader, cells);
    mp_read_array_exact(&reader, 1 + field.left);
    out->accepted = (enum member_status)mp_read_uint(&reader, UINT8_MAX);
    for (out->count = 0; mp_fields_next(&field); out->count++) {
        struct waiting_cell *cell = &out->cells[out->count];

        cell->field = field.name;
        cell->listed = waiting_text(field.raw);
        mp_read_array_exact(&reader, 3);
        cell->reason = (enum wait_reason)mp_read_uint(&reader, WAIT_REASONS - 1);
        cell->had = (uint32_t)mp_read_uint(&reader, UINT32_MAX);
        cell->import = mp_read_uint(&reader, UINT64_MAX);
    }
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

enum status waiting_read(const struct review *review, struct waiting *out)
{
    struct mp_reader reader;

    waiting_done(out);
    mp_writer_init_heap(&out->copy, CONTROL_SIZE_MAX);
    mp_write_str(&out->copy, review->file);
    mp_write_raw(&out->copy, review->fields);
    if (out->copy.status != OK)
        return out->copy.status;
    out->review = *review;
    mp_reader_init(&reader, mp_writer_bytes(&out->copy));
    out->review.file = mp_read_str(&reader, SIZE_MAX);
    out->review.fields = mp_read_raw(&reader, SIZE_MAX);
    out->review.cells = out->review.reason = SLICE_NONE;
    return read_cells(out->review.fields, review->cells, out);
}

void waiting_done(struct waiting *waiting)
{
    mp_writer_done(&waiting->copy);
}

void waiting_write_fields(const struct waiting *waiting, struct mp_writer *writer)
{
    mp_write_map(writer, waiting->count);
    for (size_t i = 0; i < waiting->count; i++) {
        mp_write_str(writer, waiting->cells[i].field);
        if (waiting->cells[i].listed.size == 0)
            mp_write_nil(writer);
        else
            mp_write_str(writer, waiting->cells[i].listed);
    }
}

enum status waiting_store(struct store_txn *txn, const struct waiting *waiting)
{
    CLEANUP(mp_writer_done) struct mp_writer fields = {};
    CLEANUP(mp_writer_done) struct mp_writer cells = {};
    struct review review = waiting->review;

    if (waiting->count == 0)
        return review_queue_delete(txn, review.id);
    mp_writer_init_heap(&fields, CONTROL_SIZE_MAX);
    mp_writer_init_heap(&cells, CONTROL_SIZE_MAX);
    waiting_write_fields(waiting, &fields);
    mp_write_array(&cells, 1 + waiting->count);
    mp_write_uint(&cells, waiting->accepted);
    for (size_t i = 0; i < waiting->count; i++) {
        const struct waiting_cell *cell = &waiting->cells[i];

        mp_write_array(&cells, 3);
        mp_write_uint(&cells, cell->reason);
        mp_write_uint(&cells, cell->had);
        mp_write_uint(&cells, cell->import);
    }
    if (fields.status != OK || cells.status != OK)
        return NO_MEMORY;
    review.reason = slice_of_text(wait_reason_text(waiting_reason(waiting)));
    review.fields = mp_writer_bytes(&fields);
    review.cells = mp_writer_bytes(&cells);
    return review_queue_put(txn, &review);
}

/* --- cells -------------------------------------------------------------------------------- */

struct waiting_cell *waiting_find(struct waiting *waiting, struct slice field)
{
    for (size_t i = 0; i < waiting->count; i++)
        if (slice_equal(waiting->cells[i].field, field))
            return &waiting->cells[i];
    return NULL;
}

void waiting_add(struct waiting *waiting, const struct waiting_cell *cell)
{
    size_t at = waiting->count;

    if (at == COUNT_OF(waiting->cells) || waiting_find(waiting, cell->field) != NULL)
        return;
    for (; at > 0 && slice_compare(waiting->cells[at - 1].field, cell->field) > 0; at--)
        waiting->cells[at] = waiting->cells[at - 1];
    waiting->cells[at] = *cell;
    waiting->count++;
}

void waiting_drop(struct waiting *waiting, size_t at)
{
    memmove(&waiting->cells[at], &waiting->cells[at + 1],
            (--waiting->count - at) * sizeof *waiting->cells);
}

enum wait_reason waiting_reason(const struct waiting *waiting)
{
    for (size_t rank = 0; rank < WAIT_RANKS; rank++)
        for (size_t i = 0; i < waiting->count; i++)
            if (waiting->cells[i].reason == wait_reason_of_rank(rank))
                return waiting->cells[i].reason;
    return WAIT_UNKNOWN;
}

static bool is_fulfilled(const struct waiting_cell *cell, struct slice stored)
{
    return cell->reason == WAIT_SUBSCRIBES ? !mail_is_refused(stored)
                                           : slice_equal(cell->listed, stored);
}

void waiting_settle(struct base *base, uint32_t list, const struct waiting_cell *cell,
                    struct slice stored, uint64_t import)
{
    const struct base_cell *found = base_find(base, list, cell->field);

    if (found == NULL || found->waits == WAIT_NONE)
        return;
    base->cells[found - base->cells] =
        (struct base_cell){ .list = list,
                            .salt = found->salt,
                            .saved_s = found->saved_s,
                            .field = found->field,
                            .said = found->other,
                            .had = base_hash(found->salt, stored),
                            .other = import != 0 ? found->said : 0,
                            .import = (uint32_t)import,
                            .agreed = is_fulfilled(cell, stored),
                            .answered = true };
}

/* --- the member --------------------------------------------------------------------------- */

/* Read a member's next review, and advance `at`. */
static enum status next_of(struct store_txn *txn, uint8_t at[ID_SIZE], struct review *out)
{
    const enum status status = review_queue_next(txn, at, at, out);

    if (status == OK)
        memcpy(at, out->id, ID_SIZE);
    return status;
}

static enum status withdraw(struct node *node, const struct review *review)
{
    CLEANUP(waiting_done) struct waiting waiting = {};
    struct store_txn *txn = &node->turn->txn;
    struct slice values[TIERS_ALL];
    struct chapter_view room;
    struct base base;
    enum status status = waiting_read(review, &waiting);

    if (status != OK || !typed_records_get_member(node, review->member, values))
        return status;
    const struct slice *view = history_chapter_view(values, &room);
    const size_t count = waiting.count;

    base_notes_read(txn, review->member, &base);
    for (size_t i = count; i-- > 0;) {
        const struct slice stored = base_notes_value(view, waiting.cells[i].field);

        if (!is_fulfilled(&waiting.cells[i], stored))
            continue;
        waiting_settle(&base, waiting_list(review), &waiting.cells[i], stored, 0);
        waiting_drop(&waiting, i);
    }
    if (waiting.count == count || (status = waiting_store(txn, &waiting)) != OK)
        return status;
    return base_notes_store(txn, review->member, &base);
}

static enum status follow(struct node *node, const uint8_t member[ID_SIZE], bool is_removed)
{
    struct store_txn *txn = &node->turn->txn;
    struct review review;
    uint8_t at[ID_SIZE];
    enum status status = OK;

    waiting_id(member, 0, at);
    while (status == OK && (status = next_of(txn, at, &review)) == OK)
        status = is_removed ? review_queue_delete(txn, at) : withdraw(node, &review);
    return status == NOT_FOUND ? OK : status;
}

enum status waiting_withdraw(struct node *node, const uint8_t member[ID_SIZE])
{
    return follow(node, member, false);
}

enum status waiting_follow(struct node *node, const struct write_op *op,
                           const uint8_t member[ID_SIZE])
{
    return op->remove || fields_is_present(&node->batch->scratch)
               ? follow(node, member, op->remove)
               : OK;
}

enum status waiting_join(struct store_txn *txn, const struct waiting *added)
{
    CLEANUP(waiting_done) struct waiting known = {};
    struct review review;
    enum status status = review_queue_get(txn, added->review.id, &review);

    if (status == NOT_FOUND)
        return waiting_store(txn, added);
    if (status != OK || (status = waiting_read(&review, &known)) != OK)
        return status;
    for (size_t i = 0; i < added->count; i++)
        waiting_add(&known, &added->cells[i]);
    return waiting_store(txn, &known);
}

static enum status move(struct store_txn *txn, const uint8_t keep[ID_SIZE],
                        const struct review *review)
{
    CLEANUP(waiting_done) struct waiting moved = {};
    const enum status status = waiting_read(review, &moved);

    memcpy(moved.review.member, keep, ID_SIZE);
    waiting_id(keep, waiting_list(review), moved.review.id);
    return status == OK ? waiting_join(txn, &moved) : status;
}

enum status waiting_move(struct store_txn *txn, const uint8_t keep[ID_SIZE],
                         const uint8_t other[ID_SIZE])
{
    struct review review;
    uint8_t at[ID_SIZE];
    enum status status = OK;

    waiting_id(other, 0, at);
    while (status == OK && (status = next_of(txn, at, &review)) == OK)
        status = move(txn, keep, &review);
    return status == NOT_FOUND ? OK : status;
}

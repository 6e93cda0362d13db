/* SPDX-License-Identifier: MPL-2.0 */
/* edit_notes.c - Make the notes of gate/base_notes.h from those of 1.9.0, or the history.
 *
 * An entry holds only the version before its change, so the history is sorted by member.  The
 * member's next entry, or else the member, has the version after it. */
#include "daemon/gate/base_notes.h"
#include "daemon/members/authors.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/steps.h"
#include "proto/base/array.h"

#include <stdlib.h>
#include <string.h>

struct step {
    uint8_t id[ID_SIZE];
    uint64_t number; /* in the history */
    bool is_edit;
};

struct steps {
    struct step *list;
    size_t count;
    size_t capacity;
};

static void steps_done(struct steps *steps)
{
    free(steps->list);
}

static enum status add_step(struct steps *steps, const struct history_entry *entry,
                            uint64_t number)
{
    struct step *list =
        array_grow(steps->list, sizeof *list, steps->count, &steps->capacity, 1024);

    if (list == NULL)
        return NO_MEMORY;
    steps->list = list;
    struct step *step = &steps->list[steps->count++];

    memcpy(step->id, entry->id, ID_SIZE);
    step->number = number;
    step->is_edit = !history_is_removal(entry) && !authors_name_automatic(entry->who);
    return OK;
}

/* List the changes of existing members.  A change is an import's if such a mark follows it. */
static enum status find_steps(struct store_txn *txn, struct steps *steps)
{
    struct store_history_entry stored = { .number = 0 };
    struct history_entry entry;
    enum status status = OK;

    while (status == OK && (status = store_next_history(txn, stored.number, &stored)) == OK) {
        struct step *last = steps->count == 0 ? NULL : &steps->list[steps->count - 1];

        if (stored.value.data == stored.expanded || !history_read(stored.value, &entry))
            continue;
        if (history_holds_member(&entry))
            status = add_step(steps, &entry, stored.number);
        else if (last != NULL && last->number + 1 == stored.number &&
                 slice_is_text(entry.op, HISTORY_OP_MARK) && entry.seq < BULK_MARK_BASE)
            last->is_edit = false;
    }
    return status == NOT_FOUND ? OK : status;
}

static int compare_steps(const void *a, const void *b)
{
    const struct step *left = a;
    const struct step *right = b;
    const int order = memcmp(left->id, right->id, ID_SIZE);

    return order != 0 ? order : (left->number > right->number) - (left->number < right->number);
}

static enum status read_step(struct store_txn *txn, const struct step *step,
                             struct history_entry *out_entry, uint64_t *out_time_s)
{
    struct store_history_entry stored;
    const enum status status = store_next_history(txn, step->number - 1, &stored);

    if (status != OK)
        return status;
    *out_time_s = stored.time_s;
    return history_read(stored.value, out_entry) ? OK : STORE_DAMAGED;
}

/* `next` is the member's following step, or NULL.  A member who has gone gets no note.
 * The edits up to `noted_s` are noted already. */
static enum status note_step(struct node *node, const struct step *step,
                             const struct step *next, uint64_t noted_s)
{
    struct store_txn *txn = &node->turn->txn;
    struct history_entry edit, later;
    uint64_t time_s = 0, later_s = 0;
    enum status status;

    if (!typed_records_get_member(node, step->id, later.before))
        return OK;
    if ((status = read_step(txn, step, &edit, &time_s)) != OK ||
        (next != NULL && (status = read_step(txn, next, &later, &later_s)) != OK))
        return status;
    return time_s > noted_s
               ? base_notes_add_edit(txn, step->id, edit.before, later.before, time_s)
               : OK;
}

static uint64_t last_noted_s(struct store_txn *txn, const uint8_t id[ID_SIZE])
{
    struct base note;

    base_notes_read(txn, id, &note);
    return note.edited_s;
}

enum status upgrade_edit_notes(struct node *node)
{
    CLEANUP(steps_done) struct steps steps = { 0 };
    enum status status = find_steps(&node->turn->txn, &steps);
    uint64_t noted_s = 0;

    if (steps.count > 0)
        qsort(steps.list, steps.count, sizeof *steps.list, compare_steps);
    for (size_t i = 0; i < steps.count && status == OK; i++) {
        const struct step *step = &steps.list[i];
        const bool is_last = i + 1 == steps.count || memcmp(step->id, step[1].id, ID_SIZE) != 0;

        if (i == 0 || memcmp(step->id, step[-1].id, ID_SIZE) != 0)
            noted_s = last_noted_s(&node->turn->txn, step->id);
        if (step->is_edit)
            status = note_step(node, step, is_last ? NULL : step + 1, noted_s);
    }
    return status;
}

/* Version 1.9.0 wrote [edited_s, status_s, entry, ...].  An entry has a hash of the field in 29
 * bits, a kind in 2 bits, and a hash of a value in 32 bits.  Kind 0 is a former value. */
static enum status convert_note(struct store_txn *txn, const uint8_t id[ID_SIZE])
{
    struct mp_reader reader;
    struct base note;

    mp_reader_init(&reader, base_notes_get(txn, id));
    base_read(id, SLICE_NONE, &note);
    const size_t size = mp_read_array(&reader, SIZE_MAX);

    for (size_t i = 0; i < size && reader.status == OK; i++) {
        const uint64_t entry = mp_read_uint(&reader, INT64_MAX);

        if (i == 0)
            note.edited_s = (uint32_t)entry;
        else if (i > 1 && (entry >> 32 & 3) == 0)
            base_append_former(&note, (struct base_former){
                                          .field = (uint32_t)(entry >> 34),
                                          .value = (uint32_t)entry,
                                          .until_ms = note.edited_s * UINT64_C(1000) + 999 });
    }
    return base_notes_store(txn, id, &note);
}

/* An older version does not delete the note of a member whom it removes or erases. */
enum status upgrade_note_form(struct node *node)
{
    struct store_txn *txn = &node->turn->txn;
    struct slice values[TIERS_ALL];
    uint8_t id[ID_SIZE] = { 0 };
    enum status status = OK;

    while (status == OK && (status = store_next_edit_note(txn, id)) == OK)
        status = typed_records_get_member(node, id, values)
                     ? convert_note(txn, id)
                     : store_put_edit_note(txn, id, SLICE_NONE);
    /* Older versions did not count their exports, so one of any age may be out. */
    return status == NOT_FOUND ? store_put_meta_uint(txn, META_EXPORTS_SINCE, 1) : status;
}

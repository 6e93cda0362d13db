/* SPDX-License-Identifier: MPL-2.0 */
/* list_row.c - Bring the list's cells up to date with a row. */
#include "proto/members/list_row.h"

#include <sys/param.h>

static bool is_same(const struct base_cell *one, const struct base_cell *other)
{
    return one->said == other->said && one->had == other->had && one->other == other->other &&
           one->agreed == other->agreed && one->waits == other->waits;
}

/* A cell that waits leaves its base as it is, so the next import asks the same. */
static void note(struct base_cell *cell, const struct three_way_field *field)
{
    const uint32_t said = three_way_said(cell->salt, field);
    const bool waits = field->verdict == CELL_WAITS;

    if (waits || cell->waits != WAIT_NONE) {
        cell->waits = waits ? field->reason : WAIT_NONE;
        cell->other = waits ? said : 0;
        cell->import = 0;
    }
    if (waits)
        return;
    if (said != cell->said) {
        const bool applies = field->verdict == CELL_APPLIES;

        cell->other = applies ? cell->said : 0;
        cell->import = applies ? BASE_THIS_IMPORT : 0;
        cell->answered = false;
    }
    cell->said = said;
    cell->had = base_hash(cell->salt, field->after);
    cell->agreed =
        field->verdict == CELL_APPLIES || base_hash(cell->salt, field->value) == cell->had;
}

/* Most empty cells are left out, to save room.  In a short file they say nothing. */
static bool is_noted(const struct three_way *row, size_t at, bool has_cell)
{
    const struct three_way_field *field = &row->fields[at];

    if (field->verdict == CELL_WAITS)
        return true;
    if (field->unnoted)
        return false;
    if (field->value.size > 0 || row->is_put)
        return true;
    if (has_cell && slice_is_text(field->name, "mail"))
        return true;
    return !row->is_short && (has_cell || at < THREE_WAY_OTHERS);
}

/* The fields of a member are sorted by name. */
static void write_waiting(const struct three_way *row, struct mp_writer *writer)
{
    const size_t map = mp_map_begin(writer);

    for (const struct three_way_field *last = NULL, *next;; last = next) {
        next = NULL;
        for (const struct three_way_field *it = row->fields; it < row->fields + row->count;
             it++)
            if (it->verdict == CELL_WAITS &&
                (last == NULL || slice_compare(it->name, last->name) > 0) &&
                (next == NULL || slice_compare(it->name, next->name) < 0))
                next = it;
        if (next == NULL)
            break;
        mp_write_str(writer, next->name);
        if (next->value.size == 0)
            mp_write_nil(writer);
        else
            mp_write_str(writer, next->value);
    }
    mp_map_end(writer, map);
}

/* Return true if `cells` now differs from the list's cells in `base`. */
static bool update(const struct base *base, const struct three_way *row, struct base *cells)
{
    const bool is_own = base_has_list(base, row->list);
    const uint32_t from = is_own ? row->list : row->former_list;
    bool differs = false;

    cells->edited_s = 0;
    cells->count = cells->former_count = 0;
    for (size_t i = 0; i < base->count; i++)
        if (base->cells[i].list == from)
            cells->cells[cells->count++] = base->cells[i];
    const uint32_t salt = cells->count > 0 ? cells->cells[0].salt : row->salt;
    uint32_t saved_s = cells->count > 0 ? cells->cells[0].saved_s : 0;

    for (size_t i = 0; i < row->count; i++) {
        const uint32_t key = base_key(row->fields[i].name);
        size_t at = 0;

        while (at < cells->count && cells->cells[at].field != key)
            at++;
        if (at == BASE_CELLS_MAX || !is_noted(row, i, at < cells->count))
            continue;
        if (at == cells->count)
            cells->cells[cells->count++] = (struct base_cell){ .salt = salt, .field = key };
        const struct base_cell old = cells->cells[at];

        note(&cells->cells[at], &row->fields[i]);
        differs |= !is_own || !is_same(&old, &cells->cells[at]);
        saved_s = old.said != cells->cells[at].said ? MAX(saved_s, row->saved_s) : saved_s;
    }
    for (size_t i = 0; i < cells->count; i++) {
        cells->cells[i].list = row->list;
        cells->cells[i].saved_s = saved_s;
    }
    return differs;
}

bool list_row_write(const struct base *base, const struct three_way *row,
                    struct mp_writer *writer)
{
    const bool waits = three_way_waits(row);
    struct base cells;

    if (!update(base, row, &cells) && !waits)
        return false;
    mp_write_array(writer, waits ? 5 : 2);
    mp_write_uint(writer, row->list);
    base_write(&cells, writer);
    if (waits) {
        write_waiting(row, writer);
        mp_write_str(writer, row->file.size <= LIST_ROW_FILE_MAX ? row->file : SLICE_NONE);
        mp_write_uint(writer, row->number);
    }
    return true;
}

void list_row_write_absent(uint32_t list, struct mp_writer *writer)
{
    mp_write_array(writer, 2);
    mp_write_uint(writer, list);
    mp_write_bin(writer, "", 0);
}

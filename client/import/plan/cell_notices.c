/* SPDX-License-Identifier: MPL-2.0 */
/* cell_notices.c - Add a notice for each cell that is not imported, and count the rows. */
#include "client/import/plan/cell_notices.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "client/base/language.h"
#include "client/csv/reader.h"
#include "client/import/plan/cells.h"
#include "client/import/plan/row_dates.h"
#include "client/import/settings.h"
#include "proto/base/array.h"

/* Return the heading as the file has it.  A field made from several columns has none. */
static const char *heading_of(const struct import *import, size_t column,
                              char buffer[FIELD_NAME_MAX + 1])
{
    const struct slice heading =
        columns_cell(csv_reader_header(import->reader), cells_source(import, column));

    return heading.size > 0 && slice_copy_text(heading, buffer, FIELD_NAME_MAX + 1)
               ? buffer
               : columns_label(&import->columns, column);
}

static const char *code_of(const struct three_way_field *field, size_t at)
{
    if (at == THREE_WAY_STATUS && member_status_of(field->stored) == MEMBER_SUSPENDED)
        return STILL_SUSPENDED;
    return at == THREE_WAY_END && slice_compare(field->value, field->stored) < 0 ? RENEWAL_KEPT
                                                                                 : EDIT_KEPT;
}

/* Check whether an empty cell may be meant to delete the value. */
static bool is_newly_empty(const struct import_cells *cells,
                           const struct three_way_field *field)
{
    const struct base_cell *cell = three_way_base(&cells->note, &cells->row, field->name);

    if (!field->emptied)
        return false;
    return cell != NULL ? cell->said != three_way_said(cell->salt, field)
                        : cells->row.is_export &&
                              base_replaced_ms(&cells->note, field->name, SLICE_NONE) == 0;
}

static void tell(struct import *import, uint64_t line, size_t at)
{
    const struct three_way_field *field = &import->cells.row.fields[at];
    const size_t column = import->cells.columns[at];
    char buffer[FIELD_NAME_MAX + 1];

    if (column == COLUMN_NONE || slice_equal(field->value, field->after) ||
        (field->verdict < CELL_KEPT && !is_newly_empty(&import->cells, field)))
        return;
    const char *label = heading_of(import, column, buffer);
    const bool subscribes = field->verdict == CELL_WAITS && field->reason == WAIT_SUBSCRIBES;
    const struct notice_cell cell = { import->columns.column[column].name,
                                      subscribes ? slice_of_text("yes") : field->value,
                                      field->after };
    const bool for_life = three_way_keeps_life(&import->cells.row, field);

    if (for_life && at == THREE_WAY_STATUS)
        return; /* the end date has the notice */
    import->counts.warnings += field->verdict != CELL_IDLE;
    import->counts.kept += field->verdict == CELL_KEPT && !for_life;
    if (for_life)
        notices_add(&import->notices, line, label, LIFE_KEPT, LIFE_KEPT_TEXT);
    else if (field->verdict == CELL_KEPT)
        notices_add_cell(&import->notices, line, label, code_of(field, at), &cell,
                         "%s has not changed in the list, and stays \"%.*s\". The row gives "
                         "\"%.*s\"",
                         label, READING_TEXT(cell.here), READING_TEXT(cell.file));
    else if (field->verdict == CELL_WAITS)
        notices_add(&import->notices, line, label, CHANGES_WAIT,
                    "%s stays \"%.*s\" until somebody accepts \"%.*s\", because %s", label,
                    READING_TEXT(cell.here), READING_TEXT(cell.file),
                    _(wait_reason_text(field->reason)));
    else
        notices_add(&import->notices, line, label, NOTICE_EMPTY_KEPT,
                    "the empty cell in \"%s\" deletes nothing, so the member keeps the value. "
                    "To delete it, edit the member",
                    label);
}

static void note_return(struct import *import, uint64_t line,
                        const struct import_member *member)
{
    if (import->plan.action != PLAN_CHANGE ||
        member_status_of(import->plan.stored.status) != MEMBER_LEFT ||
        plan_status_after(&import->plan, &import->columns) != MEMBER_ACTIVE)
        return;
    import->counts.warnings++;
    notices_add(&import->notices, line, NULL, REJOINS,
                "%.*s had left, and this row makes the member active again",
                READING_TEXT(existing_name(member)));
}

/* Check whether an earlier pass has counted the row as waiting. */
static bool has_waited(const struct import_cells *cells, uint64_t line)
{
    for (size_t i = cells->waiting_count; i-- > 0;)
        if (cells->waiting_lines[i] == line)
            return true;
    return false;
}

/* Count the row if the answer to CHANGES_WAIT would apply a cell, and show both values. */
static void count_offered(struct import_cells *cells, const struct import_member *member)
{
    for (size_t i = 0; i < cells->row.count; i++) {
        const struct three_way_field *field = &cells->row.fields[i];

        if (field->verdict != CELL_WAITS || field->reason == WAIT_SUBSCRIBES)
            continue;
        if (cells->offered++ < QUESTION_SAMPLES_MAX)
            (void)snprintf(cells->samples[cells->offered - 1], sizeof *cells->samples,
                           "%.*s, %.*s: \"%.*s\" -> \"%.*s\"",
                           READING_TEXT(existing_name(member)), READING_TEXT(field->name),
                           READING_TEXT(field->stored), READING_TEXT(field->value));
        return;
    }
}

static enum status count_waiting(struct import *import, uint64_t line,
                                 const struct import_member *member)
{
    struct import_cells *cells = &import->cells;

    if (!three_way_waits(&cells->row) || (import->replans > 0 && has_waited(cells, line)))
        return OK;
    uint64_t *lines = array_grow(cells->waiting_lines, sizeof *lines, cells->waiting_count,
                                 &cells->waiting_capacity, 64);

    if (lines == NULL)
        return NO_MEMORY;
    cells->waiting_lines = lines;
    lines[cells->waiting_count++] = line;
    import->counts.waiting++;
    count_offered(cells, member);
    return OK;
}

enum status cell_notices_add(struct import *import, uint64_t line,
                             const struct import_member *member)
{
    const struct three_way *row = &import->cells.row;
    const struct base *note = &import->cells.note;

    /* A row that is planned again has had its notices, apart from those about the other
     * writer's change, which is the member's last. */
    for (size_t i = 0; i < row->count; i++)
        if (import->replans == 0 || row->fields[i].verdict == CELL_WAITS ||
            base_changed_ms(note, row->fields[i].name) == base_changed_ms(note, SLICE_NONE))
            tell(import, line, i);
    if (import->replans == 0)
        note_return(import, line, member);
    return count_waiting(import, line, member);
}

void cell_notices_ask(struct import *import)
{
    const uint64_t count = import->cells.offered;

    /* A source has nobody to ask.  After an answer, only cells that have changed since the
     * preview are left. */
    if (count == 0 || import->settings->earlier.keys != NULL ||
        import->cells.row.accepts_waiting)
        return;
    questions_add(&import->questions, CHANGES_WAIT, SLICE_NONE,
                  ngettext("%" PRIu64 " row would replace a value that may be newer, and waits "
                           "for a review. Is the file right?",
                           "%" PRIu64 " rows would replace values that may be newer, and wait "
                           "for a review. Is the file right?",
                           count),
                  count);
    for (size_t i = 0; i < MIN(count, QUESTION_SAMPLES_MAX); i++)
        questions_sample(&import->questions, slice_of_text(import->cells.samples[i]));
    questions_choice_accept(&import->questions, N_("Yes, apply these rows"));
    questions_only_rejects(&import->questions);
}

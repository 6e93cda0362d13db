/* SPDX-License-Identifier: MPL-2.0 */
/* stale_notices.c - Compare the plan of a row with the states of its cells. */
#include "client/import/plan/stale_notices.h"

#include <string.h>

#include "client/csv/reader.h"
#include "client/import/interpret/reading.h"
#include "client/import/plan/row_dates.h"
#include "client/import/plan/stale.h"
#include "proto/base/text_add.h"
#include "proto/members/life.h"

#define FIELDS_SIZE 300

/* Return the column of the file from which a field is read, or COLUMN_NONE. */
static size_t source_of(const struct import *import, size_t column)
{
    return import->columns.column[column].classes != NULL
               ? values_reading(import->row_values)->class_at
               : values_source(import->row_values, column);
}

/* Return the heading as the file has it.  A field made from several columns has none. */
static const char *heading_of(const struct import *import, size_t column,
                              char buffer[FIELD_NAME_MAX + 1])
{
    const struct slice heading =
        columns_cell(csv_reader_header(import->reader), source_of(import, column));

    return heading.size > 0 && slice_copy_text(heading, buffer, FIELD_NAME_MAX + 1)
               ? buffer
               : columns_label(&import->columns, column);
}

/* --- cells that were kept ----------------------------------------------------------------- */

/* A row that is planned again may have its notice already.  Both passes go by line. */
static bool is_listed(struct import *import, uint64_t line, const char *field)
{
    uint64_t offset = import->edits.listed;
    struct notice notice;

    while (notices_next(&import->notices, &offset, &notice) == OK) {
        if (notice.cell.field == NULL || notice.line < line) {
            import->edits.listed = offset;
            continue;
        }
        if (notice.line > line || strcmp(notice.cell.field, field) == 0)
            return notice.line == line;
    }
    return false;
}

/* Programs know a kept renewal and a kept suspension by their own codes. */
static const char *code_of(const struct import *import, const struct csv_row *row,
                           size_t column)
{
    const struct import_columns *columns = &import->columns;
    const struct paid_term stored = import->plan.stored;
    const enum member_status status = member_status_of(stored.status);
    const struct slice end = columns_cell(row, columns->expires);
    const bool renewed = stale_cell_is(import, columns->expires, STALE_KEPT) && end.size > 0 &&
                         slice_compare(end, stored.expires) < 0;

    if (column == columns->status && status == MEMBER_SUSPENDED)
        return STILL_SUSPENDED;
    if (column == columns->status && status == MEMBER_ACTIVE && renewed)
        return "renewal-status-kept"; /* the end date has the warning */
    return column == columns->expires && renewed ? RENEWAL_KEPT : EDIT_KEPT;
}

static void note_kept(struct import *import, const struct csv_row *row, size_t column)
{
    const struct plan_change *change = plan_change_of(&import->plan, column);
    char buffer[FIELD_NAME_MAX + 1];
    const char *label = heading_of(import, column, buffer);
    const char *code = code_of(import, row, column);
    struct notice_cell cell = { .field = import->columns.column[column].name,
                                .file = stale_value(import, row, column),
                                .here =
                                    change != NULL ? change->text : import->values[column] };

    /* A new end date can give the member the status that the cell has. */
    if (slice_equal(cell.file, cell.here) ||
        (import->replans > 0 && is_listed(import, row->line, cell.field)))
        return;
    if (life_expires(cell.file).size == 0 && source_of(import, column) != COLUMN_NONE)
        cell.file = columns_cell(import->file_row, source_of(import, column)); /* a word */
    import->counts.kept++;
    import->counts.warnings += row_dates_is_warning(code);
    notices_add_cell(&import->notices, row->line, label, code, &cell,
                     "%s was edited here, and stays \"%.*s\". The row gives \"%.*s\"", label,
                     READING_TEXT(cell.here), READING_TEXT(cell.file));
}

/* --- cells that were emptied -------------------------------------------------------------- */

/* The status, the end date and the consent have their own questions. */
static bool is_emptied(const struct import *import, const struct csv_row *row, size_t at)
{
    const struct import_columns *columns = &import->columns;
    const struct import_column *column = &columns->column[at];

    if (at >= row->count || row->cells[at].size > 0 || import->values[at].size == 0 ||
        column->role != COLUMN_FIELD || column->for_new || column->fill_only ||
        at == columns->status || at == columns->expires || at == columns->mail)
        return false;
    return !stale_cell_is(import, at, STALE_SKIPPED) &&
           !(strcmp(column->name, "kind") == 0 &&
             member_kind_of(import->values[at]) == KIND_INDIVIDUAL) &&
           columns_cell(import->file_row, source_of(import, at)).size == 0;
}

static void note_emptied(struct import *import, const struct csv_row *row, size_t column)
{
    char buffer[FIELD_NAME_MAX + 1];
    const char *heading = heading_of(import, column, buffer);

    notices_add(&import->notices, row->line, heading, NOTICE_EMPTY_KEPT,
                "the empty cell in \"%s\" deletes nothing, so the member keeps the value. To "
                "delete it, edit the member",
                heading);
}

/* --- changes that may be mistakes --------------------------------------------------------- */

static bool may_revert(const struct import *import, const struct plan_change *change)
{
    const struct import_columns *columns = &import->columns;
    const struct stale_cells *edits = &import->edits;
    const bool edited = stale_cell_is(import, change->column, STALE_EDITED);

    if (edits->copy == COPY_CURRENT && !edits->predates_member)
        return false;
    if (stale_cell_is(import, change->column, STALE_ADMITTED) ||
        (edited && edits->predates_edit))
        return true;
    /* A later end date is a renewal, and an earlier one has its own warning. */
    if ((change->column == columns->status || change->column == columns->expires) &&
        member_status_of(change->old) != MEMBER_LEFT &&
        plan_change_of(&import->plan, columns->expires) != NULL)
        return false;
    return (edited && !edits->is_change) || (edits->predates_member && change->old.size > 0);
}

static void note_reverted(struct import *import, const struct csv_row *row,
                          const struct import_member *member)
{
    char fields[FIELDS_SIZE];

    fields[0] = '\0';
    for (size_t i = 0; i < import->plan.change_count; i++) {
        const struct plan_change *change = &import->plan.changes[i];
        const char *field = import->columns.column[change->column].name;

        if (may_revert(import, change) && strlen(fields) + strlen(field) + 3 <= FIELDS_SIZE)
            text_add_item(fields, FIELDS_SIZE, ", ", field);
    }
    if (fields[0] == '\0')
        return;
    import->counts.warnings++;
    notices_add(&import->notices, row->line, NULL, REVERTS_EDIT,
                "the row replaces values of %.*s that may be newer (%s)",
                READING_TEXT(existing_name(member)), fields);
}

static void note_rejoining(struct import *import, const struct csv_row *row,
                           const struct import_member *member)
{
    const struct plan_change *change = plan_change_of(&import->plan, import->columns.status);

    if (!member->layered && change == NULL)
        return;
    const struct slice was =
        member->layered ? layers_get(&import->before, "status").shown : change->old;
    const struct slice now =
        member->layered ? layers_get(&import->after, "status").shown : change->text;

    if (member_status_of(was) != MEMBER_LEFT || member_status_of(now) != MEMBER_ACTIVE)
        return;
    import->counts.warnings++;
    notices_add(&import->notices, row->line, NULL, REJOINS,
                "%.*s had left, and this row makes the member active again. If that is wrong, "
                "correct the row or delete it",
                READING_TEXT(existing_name(member)));
}

void stale_notices_add(struct import *import, const struct csv_row *row,
                       const struct import_member *member)
{
    if (import->plan.action == PLAN_REJECT)
        return;
    /* A row without a name, such as an unsubscription, leaves its other cells empty too. */
    const bool updates = import->mode == PLAN_UPDATE && import->replans == 0 &&
                         columns_cell(row, import->columns.name).size > 0;

    for (size_t i = 0; i < import->columns.count; i++)
        if (import->edits.cells[i] == STALE_KEPT)
            note_kept(import, row, i);
        else if (updates && is_emptied(import, row, i))
            note_emptied(import, row, i);
    if (import->plan.action != PLAN_CHANGE)
        return;
    if (import->mode != PLAN_MIRROR && !import->plan.enters)
        note_reverted(import, row, member);
    note_rejoining(import, row, member);
}
